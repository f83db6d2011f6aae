import {findPlan} from '../../src/admin/plan/find-plan.js'
import {type Rehearsal, rehearse} from '../../src/admin/plan/rehearsal.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {rehearsalText, rehearsalView} from '../../src/cli/views/plan-view.js'

export default class PlanRehearse extends BaseCommand<typeof PlanRehearse> {
  static override summary = 'Simulate a plan without changing the cluster.'
  static override description =
    'Shows health and findings before and after the plan, steps during which a partition has no spare replica, the bytes to copy, and the replicas on each server.'
  static override examples = ['<%= config.bin %> plan rehearse p1f3a9c2b07']
  static override args = {plan: string({description: 'plan id, or a file with a plan', required: true})}

  async run(): Promise<Result<Rehearsal>> {
    const {plan} = await findPlan(this.session, this.args.plan)
    const rehearsal = rehearse(await collectSnapshot(this.session), plan)
    const text = rehearsalText(rehearsal, this.words.catalogue)
    return {rows: [rehearsal], source: null, warnings: [], view: rehearsalView, text}
  }
}
