import {findPlan} from '../../src/admin/plan/find-plan.js'
import {PlanCommand, runFlags} from '../../src/cli/command/plan-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {sentence} from '../../src/entity/sentence.js'
import {refused} from '../../src/errors/coded-error.js'

export default class PlanResume extends PlanCommand<typeof PlanResume> {
  static override summary = 'Continue a plan that failed, was paused, cancelled or interrupted.'
  static override description =
    'Starts with the first unfinished step. If a step may already have been done, the cluster is checked before the step is repeated.'
  static override examples = [
    '<%= config.bin %> plan resume p1f3a9c2b07',
    '<%= config.bin %> plan resume p1f3a9c2b07 --step 1',
  ]
  static override args = {plan: string({description: 'plan id', required: true})}
  static override flags = runFlags

  async run() {
    const {plan, done, state} = await findPlan(this.session, this.args.plan)
    if (state === 'new' || state === 'applied') {
      const hint = state === 'new' ? `vearchctl plan apply ${plan.id}` : sentence`nothing to do`
      throw refused(
        state === 'new'
          ? sentence`plan ${plan.id} has not been applied yet`
          : sentence`plan ${plan.id} is already applied`,
        hint,
      )
    }
    if (state === 'running') {
      throw refused(
        sentence`plan ${plan.id} is being applied by another process`,
        sentence`to stop it before its next step: vearchctl plan cancel ${plan.id}`,
      )
    }
    return this.carryOutPlan(plan, {done, ...this.runOptions(this.flags)})
  }
}
