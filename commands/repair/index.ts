import {planRepair} from '../../src/admin/plan/repair.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class Repair extends PlanCommand<typeof Repair> {
  static override summary = 'Repair the problems that one doctor check finds.'
  static override description =
    'Repairs only problems with a single safe solution. If you have to decide, it shows what to look at. vearchctl doctor list shows which checks can be repaired.'
  static override examples = [
    '<%= config.bin %> repair VC111 --dry-run',
    "<%= config.bin %> repair VC104 'partition 3'",
  ]
  static override args = {
    code: string({description: 'code of the check, for example VC103', required: true}),
    subject: string({description: "subject of one finding, for example 'partition 3'; default: all"}),
  }

  run() {
    const {code, subject = null} = this.args
    return this.propose((snapshot) => planRepair(snapshot, code, subject, {force: this.forced}))
  }
}
