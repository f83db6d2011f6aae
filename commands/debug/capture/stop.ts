import {captureRow} from '../../../src/admin/topics/debug/capture/captures.js'
import {captureToStop, stopCapture} from '../../../src/admin/topics/debug/capture/stop-capture.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {captureView} from '../../../src/cli/views/capture-view.js'

export default class DebugCaptureStop extends BaseCommand<typeof DebugCaptureStop> {
  static override summary = 'Stop a capture and print the name of its bundle.'
  static override description =
    'If the capture process was killed, its bundle is written now from the samples recorded so far.'
  static override examples = ['<%= config.bin %> debug capture stop', '<%= config.bin %> debug capture stop c1a2b3c4']
  static override args = {id: string({description: 'id of the capture; default: the only running one'})}

  async run() {
    this.announceDryRun()
    const capture = await captureToStop(this.session, this.args.id ?? null)
    const row = this.globals['dry-run']
      ? await captureRow(this.env.disk, capture)
      : await stopCapture(this.session, capture)
    return shownRows([row], captureView)
  }
}
