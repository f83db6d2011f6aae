import {listAudit} from '../../src/admin/session/changes/audit.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {auditView} from '../../src/cli/views/audit-view.js'

export default class AuditList extends BaseCommand<typeof AuditList> {
  static override summary = 'List changes made from this machine, newest first.'
  static override description =
    'Reads the local journal, which records every change before it is made. OUTCOME unknown: the change may or may not have happened. For changes made elsewhere, see vearchctl meta history.'
  static override examples = [
    '<%= config.bin %> audit list --limit 10',
    '<%= config.bin %> audit list --filter \'outcome != "done"\'',
  ]

  async run() {
    return shown(await listAudit(await this.session.journal()), auditView)
  }
}
