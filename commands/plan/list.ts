import {planJournal} from '../../src/admin/plan/apply-plan.js'
import type {PlanHistory} from '../../src/admin/plan/plan-journal.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {planHistoryView} from '../../src/cli/views/step-view.js'

export default class PlanList extends BaseCommand<typeof PlanList> {
  static override summary = 'List the plans made on this machine for this cluster, oldest first.'
  static override description = 'Plans are stored on this machine, with the result of each step.'
  static override examples = [
    '<%= config.bin %> plan list',
    '<%= config.bin %> plan list --filter \'state == "failed"\'',
  ]

  async run(): Promise<Result<PlanHistory>> {
    const rows = await (await planJournal(this.session)).list()
    return shown({rows, source: null, warnings: []}, planHistoryView)
  }
}
