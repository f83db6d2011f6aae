import {type EtcdLine, etcdStatus} from '../../../src/admin/topics/masters/etcd-status.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {type Result, shown} from '../../../src/cli/output/view.js'
import {etcdView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdStatus extends BaseCommand<typeof MasterEtcdStatus> {
  static override summary = 'Show the role, size and alarms of each etcd endpoint.'
  static override description =
    'BYTES is the size of the file, USED the part in use. If they differ a lot, run vearchctl master etcd defrag. Exit code 8 if an endpoint does not respond, 10 if there is an alarm.'
  static override examples = ['<%= config.bin %> master etcd status', '<%= config.bin %> master etcd status -o wide']

  async run(): Promise<Result<EtcdLine>> {
    const {signal, options} = this.session
    return shown(
      await etcdStatus(await this.session.maintenance(), {signal, timeoutMs: options.nodeTimeoutMs}),
      etcdView,
    )
  }
}
