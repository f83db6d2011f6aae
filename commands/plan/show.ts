import {findPlan} from '../../src/admin/plan/find-plan.js'
import type {PlanHistory} from '../../src/admin/plan/plan-journal.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {planHistoryView, planText} from '../../src/cli/views/step-view.js'

export default class PlanShow extends BaseCommand<typeof PlanShow> {
  static override summary = 'Show the steps of a plan, their progress and errors.'
  static override description =
    'With --json, prints the whole plan; save it to a file to have it reviewed and applied by someone else.'
  static override examples = [
    '<%= config.bin %> plan show p1f3a9c2b07',
    '<%= config.bin %> plan show p1f3a9c2b07 --json',
  ]
  static override args = {plan: string({description: 'plan id, or a file with a plan', required: true})}

  async run(): Promise<Result<PlanHistory>> {
    const history = await findPlan(this.session, this.args.plan)
    const text = planText(history, this.words.catalogue)
    return {rows: [history], source: null, warnings: [], view: planHistoryView, text}
  }
}
