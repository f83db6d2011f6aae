import {prepareMigration} from '../../../src/admin/topics/masters/migrate-metadata.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {migratedView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdMigrate extends BaseCommand<typeof MasterEtcdMigrate> {
  static override summary = 'Move the embedded metadata of a master to an etcd that it runs.'
  static override description =
    `Several masters need etcd. Stop the master, run this on its machine with its configuration file, and start it again. Partition servers and routers can keep running; documents are served meanwhile.

If the move fails or is interrupted, the master starts as before. Afterwards the embedded metadata is kept under another name, and nothing uses it.`
  static override examples = ['<%= config.bin %> master etcd migrate --conf cluster.toml']
  static override args = {
    name: string({description: 'the [[masters]] entry; default: the one with an address of this machine'}),
  }
  protected override readonly timeoutMs = 600_000

  async run() {
    const {signal} = this.session
    const config = await this.session.config()
    const migration = {config, name: this.args.name, environment: this.environment, signal}
    return this.change(prepareMigration(this.env, migration), migratedView)
  }
}
