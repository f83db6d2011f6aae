import {prepareEtcdRecovery} from '../../../src/admin/topics/masters/migrate-metadata.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {migratedView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdRecover extends BaseCommand<typeof MasterEtcdRecover> {
  static override summary = 'Go on with the etcd of one master, after most masters have lost their data.'
  static override description =
    'Stop all masters, and run this on the machine of one that has its data, with its configuration file. Start that master, and then the others with empty data directories. Partition servers and routers can keep running. Changes that had not reached this master are lost: run doctor afterwards.'
  static override examples = ['<%= config.bin %> master etcd recover --conf cluster.toml']
  static override args = {
    name: string({description: 'the [[masters]] entry; default: the one with an address of this machine'}),
  }
  protected override readonly timeoutMs = 600_000

  async run() {
    const {signal} = this.session
    const config = await this.session.config()
    const recovery = {config, name: this.args.name, environment: this.environment, signal}
    return this.change(prepareEtcdRecovery(this.env, recovery), migratedView)
  }
}
