import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {changedView} from '../../src/cli/views/audit-view.js'

export default class MetaUndo extends BaseCommand<typeof MetaUndo> {
  static override summary = 'Undo a metadata change that was made from this machine.'
  static override description =
    'Restores the old value of every key of the change, or none if one of them has changed since. If later changes need what the change wrote, it takes --force=later. Without an id it undoes the last change; run it again to go further back. What a master or a server did, such as deleting a space, cannot be undone, and is never skipped. To redo a change, undo its undo by id.'
  static override aliases = ['audit:undo']
  static override examples = ['<%= config.bin %> meta undo', '<%= config.bin %> meta undo 5f0c3a9b2e11 --dry-run']
  static override args = {txn: string({description: 'change id from vearchctl audit list; default: the last change'})}

  protected override readonly createsRecords = true

  async run() {
    const {prepareUndo} = await import('../../src/admin/topics/meta/undo.js')
    const [meta, journal] = await Promise.all([this.session.reading(), this.session.journal()])
    const prepared = await prepareUndo(meta, await journal.changes(), this.args.txn ?? null)
    return this.change(prepared, changedView)
  }
}
