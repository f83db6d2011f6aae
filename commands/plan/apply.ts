import {findPlan} from '../../src/admin/plan/find-plan.js'
import {PlanCommand, runFlags} from '../../src/cli/command/plan-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class PlanApply extends PlanCommand<typeof PlanApply> {
  static override summary = 'Apply a saved plan.'
  static override description =
    'Refused, without any change, if a record that the plan uses has changed since. You are warned if a server of the plan appeared, disappeared or was cordoned in the meantime. The plan stops at the first step that fails, because later steps depend on it. Continue with vearchctl plan resume, also after --step and --stop-on-error.'
  static override examples = [
    '<%= config.bin %> plan apply p1f3a9c2b07',
    '<%= config.bin %> plan apply drain.json --yes',
    '<%= config.bin %> plan apply p1f3a9c2b07 --step 1',
    '<%= config.bin %> plan apply p1f3a9c2b07 --stop-on-error',
  ]
  static override args = {plan: string({description: 'plan id, or a file with a plan', required: true})}
  static override flags = runFlags

  async run() {
    const {plan, done} = await findPlan(this.session, this.args.plan)
    return this.carryOutPlan(plan, {done, ...this.runOptions(this.flags)})
  }
}
