import {changeTimeoutMs, prepareRemoval} from '../../../src/admin/topics/masters/etcd-members.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {memberView} from '../../../src/cli/views/etcd-view.js'

export default class MasterMembersRemove extends BaseCommand<typeof MasterMembersRemove> {
  static override summary = 'Remove a member from the etcd that the masters run, and its master record.'
  static override description =
    'The data directory of the member cannot be used again. The last member cannot be removed. If no majority of the remaining members is up, this needs --force=quorum.'
  static override examples = ['<%= config.bin %> master members remove m3 --dry-run']
  static override args = {member: string({description: 'name or id of the etcd member', required: true})}
  protected override readonly timeoutMs = 2 * changeTimeoutMs

  async run() {
    const [etcd, meta] = await Promise.all([this.session.maintenance(), this.session.reading()])
    const {signal, options} = this.session
    return this.change(
      await prepareRemoval(etcd, meta, this.args.member, {signal, timeoutMs: options.nodeTimeoutMs}),
      memberView,
    )
  }
}
