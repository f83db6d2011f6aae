import {planAddReplica} from '../../src/admin/plan/replica-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {integer as number} from '../../src/cli/parameters/flags.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'

export default class PartitionsAddReplica extends PlanCommand<typeof PartitionsAddReplica> {
  static override summary = 'Add a replica to a partition.'
  static override description = 'Without --to, the placement rules choose the server.'
  static override examples = [
    '<%= config.bin %> partitions add-replica 3',
    '<%= config.bin %> partitions add-replica 3 --to 4 --force anti-affinity',
  ]
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  static override flags = {
    to: number({
      description: 'server that gets the replica; default: chosen by the placement rules',
      min: 1,
      helpValue: 'NODE',
    }),
  }

  run() {
    const {to} = this.flags
    const target = to === undefined ? null : nodeId(to)
    return this.propose((snapshot) => planAddReplica(snapshot, partitionId(this.args.id), target, {force: this.forced}))
  }
}
