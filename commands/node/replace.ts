import {planReplace} from '../../src/admin/plan/node-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {string} from '../../src/cli/parameters/flags.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeReplace extends PlanCommand<typeof NodeReplace> {
  static override summary = 'Move all replicas of one server to another.'
  static override description =
    'Works for failed servers and for servers that are up. Servers are given by id, because both may have had the same address.'
  static override examples = ['<%= config.bin %> node replace 4 7 --dry-run']
  static override args = {
    old: integer({description: 'node id of the server to replace', required: true, min: 1}),
    new: integer({description: 'node id of the new server', required: true, min: 1}),
  }
  static override flags = {
    by: string({description: 'what identifies the servers (always the node id)', options: ['id'], default: 'id'}),
  }

  run() {
    const {old, new: successor} = this.args
    return this.propose((snapshot) => planReplace(snapshot, nodeId(old), nodeId(successor), {force: this.forced}))
  }
}
