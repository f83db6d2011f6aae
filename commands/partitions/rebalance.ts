import {rebalanceMeasures} from '../../src/admin/diagnosis/placement/balance.js'
import {planRebalance} from '../../src/admin/plan/rebalance.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {notify} from '../../src/cli/output/output.js'
import {boolean, integer, string} from '../../src/cli/parameters/flags.js'
import {poolLine} from '../../src/cli/views/plan-view.js'

export default class PartitionsRebalance extends PlanCommand<typeof PartitionsRebalance> {
  static override summary = 'Balance the load between the servers of each pool.'
  static override description =
    'Only makes a plan unless --apply or --yes is given. The score before and after is how far the most loaded server is above the average.'
  static override examples = [
    '<%= config.bin %> partitions rebalance',
    '<%= config.bin %> partitions rebalance --by leaders --max-moves 5 --apply',
  ]
  static override flags = {
    by: string({description: 'what to balance', options: [...rebalanceMeasures], default: 'count'}),
    space: string({description: 'only partitions of this space', helpValue: 'DB/SPACE'}),
    'max-moves': integer({description: 'maximum number of moves', min: 1, helpValue: '20'}),
    threshold: integer({description: 'accepted load above the average, in percent', min: 0, helpValue: '10'}),
    apply: boolean({description: 'apply the plan'}),
  }

  async run() {
    const {space, 'max-moves': maxMoves, threshold, apply} = this.flags
    const snapshot = await collectSnapshot(this.session)
    const {plan, pools} = planRebalance(snapshot, {
      by: rebalanceMeasures.find((measure) => measure === this.flags.by) ?? 'count',
      force: this.forced,
      ...(space === undefined ? {} : {space}),
      ...(maxMoves === undefined ? {} : {maxMoves}),
      ...(threshold === undefined ? {} : {threshold: threshold / 100}),
    })
    for (const pool of pools) notify(poolLine(pool))
    return this.carryOutPlan(plan, {isOnlyPlanned: this.globals['dry-run'] || !(apply || this.globals.yes), snapshot})
  }
}
