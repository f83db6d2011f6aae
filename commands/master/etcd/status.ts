import {collectSnapshot} from '../../../src/admin/snapshot/collect-snapshot.js'
import {type EtcdLine, etcdStatus} from '../../../src/admin/topics/masters/etcd-status.js'
import {type StoreFacts, storeFacts} from '../../../src/admin/topics/masters/store-facts.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {type Result, shown, shownRows} from '../../../src/cli/output/view.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {etcdView} from '../../../src/cli/views/etcd-view.js'
import {storeView} from '../../../src/cli/views/process-view.js'

export default class MasterEtcdStatus extends BaseCommand<typeof MasterEtcdStatus> {
  static override hiddenAliases = ['master:etcd']
  static override summary = 'Show the role, size and alarms of each etcd endpoint.'
  static override description =
    'BYTES is the size of the file, USED the part in use. If they differ a lot, run vearchctl master etcd defrag. Exit code 8 if an endpoint does not respond, 10 if there is an alarm.'
  static override examples = ['<%= config.bin %> master etcd status', '<%= config.bin %> master etcd status -o wide']
  static override flags = {
    summary: boolean({
      description: 'show one row for the whole of etcd; CONTENT is the size of the data without its history',
    }),
  }

  async run(): Promise<Result<EtcdLine> | Result<StoreFacts>> {
    if (this.flags.summary || this.id === 'master:etcd') {
      const facts = storeFacts(await collectSnapshot(this.session))
      return {...shownRows([facts], storeView), exit: facts.errors.length > 0 ? 'degraded' : 'ok'}
    }
    const {signal, options} = this.session
    return shown(
      await etcdStatus(await this.session.maintenance(), {signal, timeoutMs: options.nodeTimeoutMs}),
      etcdView,
    )
  }
}
