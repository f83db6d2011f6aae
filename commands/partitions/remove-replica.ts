import {planRemoveReplica} from '../../src/admin/plan/replica-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {integer as number} from '../../src/cli/parameters/flags.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'

export default class PartitionsRemoveReplica extends PlanCommand<typeof PartitionsRemoveReplica> {
  static override summary = 'Remove a replica of a partition.'
  static override description =
    'If the replica is the leader, leadership is transferred first. Refused for the last replica, and if no majority of the remaining replicas is up.'
  static override examples = ['<%= config.bin %> partitions remove-replica 3 --from 4']
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  static override flags = {
    from: number({description: 'server from which the replica is removed', required: true, min: 1, helpValue: 'NODE'}),
  }

  run() {
    const from = nodeId(this.flags.from)
    return this.propose((snapshot) =>
      planRemoveReplica(snapshot, partitionId(this.args.id), from, {force: this.forced}),
    )
  }
}
