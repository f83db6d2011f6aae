import {catalogue as checks} from '../../src/admin/diagnosis/diagnose.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {checkView} from '../../src/cli/views/finding-view.js'

export default class DoctorList extends BaseCommand<typeof DoctorList> {
  static override summary = 'List all checks.'
  static override description = 'REPAIR yes: vearchctl repair can fix what the check finds.'
  static override examples = ['<%= config.bin %> doctor list', '<%= config.bin %> doctor list -o wide']

  async run() {
    return shownRows(checks, checkView(this.words.catalogue))
  }
}
