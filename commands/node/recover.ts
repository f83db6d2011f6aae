import {planRecover} from '../../src/admin/plan/node-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {integer as number} from '../../src/cli/parameters/flags.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeRecover extends PlanCommand<typeof NodeRecover> {
  static override summary = 'Rebuild a dead server’s replicas on other servers.'
  static override description =
    'Works for partitions with a majority of their replicas up; the others are listed. At the end the failure record of the server is deleted.'
  static override examples = ['<%= config.bin %> node recover 4 --dry-run', '<%= config.bin %> node recover 4 --to 7']
  static override args = {id: integer({description: 'node id of the server that is down', required: true, min: 1})}
  static override flags = {
    to: number({
      description: 'move all replicas to this server; default: chosen by the placement rules',
      min: 1,
      helpValue: 'NODE',
    }),
  }

  run() {
    const {to} = this.flags
    const target = to === undefined ? null : nodeId(to)
    return this.propose((snapshot) => planRecover(snapshot, nodeId(this.args.id), {to: target, force: this.forced}))
  }
}
