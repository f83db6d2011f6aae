import {showAudit} from '../../src/admin/session/changes/audit.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {auditedFieldView} from '../../src/cli/views/audit-view.js'
import {Keys} from '../../src/meta/keys.js'

export default class AuditShow extends BaseCommand<typeof AuditShow> {
  static override summary = 'Show the old and new values of one change.'
  static override description = 'Passwords are never shown.'
  static override examples = ['<%= config.bin %> audit show 5f0c3a9b2e11']
  static override args = {txn: string({description: 'change id from vearchctl audit list', required: true})}

  async run() {
    const [journal, cluster] = await Promise.all([this.session.journal(), this.session.cluster()])
    return shown(await showAudit(journal, new Keys(cluster), this.args.txn), auditedFieldView)
  }
}
