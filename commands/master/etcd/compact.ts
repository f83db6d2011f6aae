import {defragTimeoutMs, prepareCompact, prepareReclaim} from '../../../src/admin/topics/masters/etcd-space.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {integer} from '../../../src/cli/parameters/args.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {compactedView, defragmentedView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdCompact extends BaseCommand<typeof MasterEtcdCompact> {
  static override summary = 'Delete the metadata history before a revision.'
  static override description =
    'Current data stays. Older revisions are no longer available to --at, meta history, meta diff and events. Masters that run etcd themselves do this every hour. To shrink the file, run vearchctl master etcd defrag afterwards.'
  static override examples = [
    '<%= config.bin %> master etcd compact',
    '<%= config.bin %> master etcd compact --reclaim',
    '<%= config.bin %> master etcd compact 88000 --dry-run',
  ]
  static override args = {revision: integer({description: 'oldest revision to keep; default: the current one', min: 1})}
  static override flags = {reclaim: boolean({description: 'also defragment etcd and clear its NOSPACE alarm'})}
  protected override readonly timeoutMs = defragTimeoutMs

  async run() {
    const etcd = await this.session.maintenance()
    const {signal} = this.session
    const revision = this.args.revision ?? (await (await this.session.observed()).status({signal})).revision
    if (!this.flags.reclaim) {
      return this.change(prepareCompact(etcd, revision, signal), compactedView)
    }
    return this.change(await prepareReclaim(etcd, revision, signal), defragmentedView)
  }
}
