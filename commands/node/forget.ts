import {planForget} from '../../src/admin/plan/node-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeForget extends PlanCommand<typeof NodeForget> {
  static override summary = 'Delete the failure record of a server.'
  static override description =
    'Refused while partitions still have replicas on the server; first move them with vearchctl node replace. A server that comes back registers again by itself.'
  static override examples = ['<%= config.bin %> node forget 4']
  static override args = {id: integer({description: 'node id of the failed server', required: true, min: 1})}

  run() {
    return this.propose((snapshot) => planForget(snapshot, nodeId(this.args.id), {force: this.forced}))
  }
}
