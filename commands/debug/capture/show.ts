import {capturedSnapshots} from '../../../src/admin/topics/debug/capture/captured-timeline.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {capturedSnapshotView} from '../../../src/cli/views/capture-view.js'

export default class DebugCaptureShow extends BaseCommand<typeof DebugCaptureShow> {
  static override summary = 'Show the health of the cluster over the time of a capture.'
  static override description =
    'To examine one sample, pass the file with --snapshot and the time with --at, for example to vearchctl doctor or vearchctl node stats.'
  static override examples = [
    '<%= config.bin %> debug capture show night.jsonl',
    `<%= config.bin %> debug capture show night.jsonl --filter 'health != "OK"'`,
  ]
  static override args = {file: string({description: 'bundle written by a capture', required: true})}

  async run() {
    const rows = await capturedSnapshots(this.session, this.args.file)
    return shownRows(rows, capturedSnapshotView(this.words.catalogue), this.args.file)
  }
}
