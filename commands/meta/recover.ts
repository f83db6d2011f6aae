import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string as word} from '../../src/cli/parameters/args.js'
import {string} from '../../src/cli/parameters/flags.js'
import {changedView} from '../../src/cli/views/audit-view.js'

export default class MetaRecover extends BaseCommand<typeof MetaRecover> {
  static override summary = 'Restore a metadata record that was deleted or is damaged.'
  static override description =
    'Writes back its last valid value, from the history of etcd or from the copy that the last command on this machine kept.\n\nWith --as, a space is recovered from its partition servers instead, which needs no earlier version. Its db is created if it is lost too. Its aliases and engine settings are not recovered.'
  static override examples = [
    '<%= config.bin %> meta recover space/1/3',
    '<%= config.bin %> meta recover partition/7 --dry-run',
    '<%= config.bin %> meta recover space/1/3 --as web/images',
  ]
  static override args = {
    key: word({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }
  static override flags = {
    as: string({description: 'recover a space from its servers, under this name', helpValue: 'DB/SPACE'}),
  }

  protected override readonly createsRecords = true
  /** With --as, it waits for the space to serve. */
  protected override timeoutMs = 60_000

  async run() {
    const [key, {as}] = [this.args.key ?? '', this.flags]
    if (as !== undefined) {
      const {spaceFromServers} = await import('../../src/admin/topics/meta/recover-space.js')
      return this.change(await spaceFromServers(this.session, key, as), changedView)
    }
    const {prepareRecovery} = await import('../../src/admin/topics/meta/recover-record.js')
    return this.change(await prepareRecovery(this.session, key), changedView)
  }
}
