import {planDecommission} from '../../../src/admin/plan/node-plans.js'
import {PlanCommand} from '../../../src/cli/command/plan-command.js'
import {integer} from '../../../src/cli/parameters/args.js'
import {boolean, integer as number} from '../../../src/cli/parameters/flags.js'
import {nodeId} from '../../../src/entity/ids.js'

export default class NodeDecommission extends PlanCommand<typeof NodeDecommission> {
  static override summary = 'Move all replicas off a server that you want to remove for good.'
  static override description =
    'Cordon the server first, or it can get replicas again: vearchctl node cordon. Each replica is first copied to another server and removed only when the copy is up to date. At the end the failure record of the server is deleted, if there is one. Then stop the server.'
  static override examples = [
    '<%= config.bin %> node decommission 4 --dry-run',
    '<%= config.bin %> node decommission 4 --to 7 --yes',
  ]
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}
  static override flags = {
    to: number({
      description: 'move all replicas to this server; default: chosen by the placement rules',
      min: 1,
      helpValue: 'NODE',
    }),
    target: number({min: 1, hidden: true, exclusive: ['to']}),
    wait: boolean({description: 'wait until it is done (the default)', exclusive: ['detach']}),
    detach: boolean({
      description: 'run in the background; follow it with vearchctl node decommission status',
    }),
  }

  run() {
    const {to: target = this.flags.target, detach: isDetached} = this.flags
    const to = target === undefined ? null : nodeId(target)
    return this.propose((snapshot) => planDecommission(snapshot, nodeId(this.args.id), {to, force: this.forced}), {
      isDetached,
    })
  }
}
