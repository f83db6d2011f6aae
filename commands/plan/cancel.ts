import {cancelPlan} from '../../src/admin/plan/apply-plan.js'
import {findPlan} from '../../src/admin/plan/find-plan.js'
import {proposal} from '../../src/admin/session/changes/proposal.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {planHistoryView} from '../../src/cli/views/step-view.js'

export default class PlanCancel extends BaseCommand<typeof PlanCancel> {
  static override summary = 'Cancel a plan.'
  static override description =
    'Completed steps stay. A running move is reverted if that is still possible. vearchctl plan resume continues the plan later.'
  static override examples = ['<%= config.bin %> plan cancel p1f3a9c2b07']
  static override args = {plan: string({description: 'plan id', required: true})}

  async run() {
    const history = await findPlan(this.session, this.args.plan)
    const {id, action} = history.plan
    const step = {
      step: `cancel ${action} after ${history.done} of ${history.plan.steps.length} steps`,
      subject: id,
    }
    return this.carryOut(proposal(`plan cancel ${id}`, [step], {needsApproval: false}), async (writer) =>
      shown({rows: [await cancelPlan(this.session, writer, history)], source: null, warnings: []}, planHistoryView),
    )
  }
}
