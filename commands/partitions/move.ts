import {planMove} from '../../src/admin/plan/replica-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {byteSize} from '../../src/cli/flags/value-flags.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean, integer as number} from '../../src/cli/parameters/flags.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'

export default class PartitionsMove extends PlanCommand<typeof PartitionsMove> {
  static override summary = 'Move a replica from one server to another.'
  static override description =
    `The new replica is created first and catches up; if the old one was leader, leadership is transferred; then the old replica is removed. Without --to, the placement rules choose the server.

--rate limits the copy of the partition's files. What the leader still has in its raft log arrives through the log, at full speed; as long as no entries were deleted from it (see ps.raft_truncate_count), that is the whole partition. A copy that is not finished after 10 minutes starts again, so choose a rate that copies the whole partition in less than that.`
  static override examples = [
    '<%= config.bin %> partitions move 3 --from 1 --to 4 --dry-run',
    '<%= config.bin %> partitions move 3 --from 1 --yes',
    '<%= config.bin %> partitions move 3 --from 1 --to 4 --rate 20MB --timeout 30m',
  ]
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  static override flags = {
    from: number({description: 'server that gives up the replica', required: true, min: 1, helpValue: 'NODE'}),
    to: number({
      description: 'server that gets the replica; default: chosen by the placement rules',
      min: 1,
      helpValue: 'NODE',
    }),
    wait: boolean({description: 'wait until it is done (always the case)'}),
    rate: byteSize({
      description:
        'limit for copying the files of the partition, in bytes per second; what the raft log has is not limited',
    }),
  }

  run() {
    const {from, to, rate} = this.flags
    const placement = {from: nodeId(from), to: to === undefined ? null : nodeId(to), rate}
    return this.propose((snapshot) => planMove(snapshot, partitionId(this.args.id), placement, {force: this.forced}))
  }
}
