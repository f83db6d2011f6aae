import {defragTimeoutMs, prepareDefrag} from '../../../src/admin/topics/masters/etcd-space.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {defragmentedView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdDefrag extends BaseCommand<typeof MasterEtcdDefrag> {
  static override strict = false
  static override summary = 'Shrink the database file of etcd, one endpoint after the other.'
  static override description =
    'An endpoint does not respond while it is defragmented: a few seconds for each GB. Run vearchctl master etcd compact first, which creates the free space.'
  static override examples = [
    '<%= config.bin %> master etcd defrag',
    '<%= config.bin %> master etcd defrag 10.0.0.1:2370 --yes',
  ]
  static override args = {endpoint: string({description: 'etcd endpoints; default: all of the cluster'})}
  protected override readonly timeoutMs = defragTimeoutMs

  async run() {
    const etcd = await this.session.maintenance()
    const endpoints = this.argvWords.length > 0 ? this.argvWords : etcd.endpoints
    return this.change(prepareDefrag(etcd, endpoints, this.session.signal), defragmentedView)
  }
}
