import {readFindings} from '../../src/admin/plan/plan-file.js'
import {planRepairs} from '../../src/admin/plan/repair.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {string} from '../../src/cli/parameters/flags.js'

export default class RepairPlan extends PlanCommand<typeof RepairPlan> {
  static override summary = 'Repair all repairable findings of the doctor with one plan.'
  static override description =
    'Reads the findings from the output of vearchctl doctor --json; delete those that you do not want to repair. Findings that no longer exist, or that need your decision, are skipped with a message.'
  static override examples = ['<%= config.bin %> repair plan --from doctor.json --dry-run']
  static override flags = {
    from: string({description: 'output file of doctor --json', required: true, helpValue: 'FILE'}),
  }

  async run() {
    const {from} = this.flags
    const wanted = await readFindings(this.env.disk, from)
    return this.propose((snapshot) =>
      planRepairs(snapshot, wanted, {action: `repair plan --from ${from}`, force: this.forced}),
    )
  }
}
