import {planTransferFrom} from '../../src/admin/plan/node-plans.js'
import {planTransfer} from '../../src/admin/plan/replica-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean, integer as number} from '../../src/cli/parameters/flags.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class PartitionsTransferLeader extends PlanCommand<typeof PartitionsTransferLeader> {
  static override aliases = ['leaders:transfer']
  static override summary = 'Transfer leadership to another replica.'
  static override description =
    'Without --to, chooses the server that leads the fewest partitions. With --from instead of a partition id, transfers all leaders of that server, or --max of them. Requires vearchctl masters; original Vearch masters do not support it.'
  static override examples = [
    '<%= config.bin %> partitions transfer-leader 3 --to 2',
    '<%= config.bin %> partitions transfer-leader --all --from 4',
    '<%= config.bin %> partitions transfer-leader --from 4 --to 2 --max 10',
  ]
  static override args = {id: integer({description: 'partition id', min: 1})}
  static override flags = {
    to: number({description: 'server that becomes the leader', min: 1, helpValue: 'NODE'}),
    from: number({description: 'transfer all leaders away from this server', min: 1, helpValue: 'NODE'}),
    all: boolean({
      description: 'transfer all leaders of --from (the default without --max)',
      dependsOn: ['from'],
      exclusive: ['max'],
    }),
    max: number({description: 'maximum number of leaders to transfer', min: 1, helpValue: 'N', dependsOn: ['from']}),
  }

  run() {
    const {to, from, max = null} = this.flags
    const {id} = this.args
    const target = to === undefined ? null : nodeId(to)
    if (id !== undefined && from === undefined) {
      return this.propose((snapshot) => planTransfer(snapshot, partitionId(id), target))
    }
    if (id === undefined && from !== undefined) {
      return this.propose((snapshot) => planTransferFrom(snapshot, nodeId(from), {to: target, max}))
    }
    throw misuse(
      sentence`give a partition id, or a server with --from`,
      sentence`example: ${'vearchctl partitions transfer-leader 3'}`,
    )
  }
}
