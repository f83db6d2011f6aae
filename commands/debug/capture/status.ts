import {listCaptures} from '../../../src/admin/topics/debug/capture/captures.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {captureView} from '../../../src/cli/views/capture-view.js'

export default class DebugCaptureStatus extends BaseCommand<typeof DebugCaptureStatus> {
  static override summary = 'List the running and recent captures of this machine.'
  static override description =
    'STATE cut off: the process was killed before it wrote its bundle. To write the bundle now, run vearchctl debug capture stop.'
  static override examples = ['<%= config.bin %> debug capture status']

  async run() {
    const rows = await listCaptures(this.session)
    return shownRows(rows, captureView)
  }
}
