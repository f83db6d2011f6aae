import {mastersOnDuty} from '../../src/admin/topics/masters/master-line.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {masterDutyView} from '../../src/cli/views/process-view.js'
import {sourceOf} from '../../src/meta/reading.js'

export default class MasterLeader extends BaseCommand<typeof MasterLeader> {
  static override summary = 'Show which master runs the background tasks.'
  static override description =
    'Every master answers requests, but background tasks run on only one master at a time. Original Vearch masters do not record which one it is.'
  static override examples = ['<%= config.bin %> master leader']

  async run() {
    const meta = await this.session.reading()
    const rows = await mastersOnDuty(meta)
    return shownRows(rows, masterDutyView, sourceOf(meta))
  }
}
