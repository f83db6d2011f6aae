import {changeTimeoutMs, prepareAddition} from '../../../src/admin/topics/masters/etcd-members.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {memberView} from '../../../src/cli/views/etcd-view.js'

export default class MasterMembersAdd extends BaseCommand<typeof MasterMembersAdd> {
  static override summary = 'Add a member to the etcd that the masters run.'
  static override description =
    'A new vearchctl master adds itself when it starts. Use this for a master of Vearch. Afterwards start the new master with all [[masters]] in its configuration file and cluster_state = "existing". The member counts towards the majority immediately. If the running members alone are not a majority until it starts, this needs --force=quorum.'
  static override examples = ['<%= config.bin %> master members add http://10.0.0.4:2390']
  static override args = {peer: string({description: 'peer URL of the new member', required: true})}
  protected override readonly timeoutMs = 2 * changeTimeoutMs

  async run() {
    const etcd = await this.session.maintenance()
    const {signal, options} = this.session
    return this.change(
      await prepareAddition(etcd, this.args.peer, {signal, timeoutMs: options.nodeTimeoutMs}),
      memberView,
    )
  }
}
