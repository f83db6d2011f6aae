import {checkOf} from '../../src/admin/diagnosis/diagnose.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {checkView, explainedCheck} from '../../src/cli/views/finding-view.js'

export default class DoctorExplain extends BaseCommand<typeof DoctorExplain> {
  static override summary = 'Explain a check: what it compares, what a finding means and what to do.'
  static override examples = ['<%= config.bin %> doctor explain VC104']
  static override args = {code: string({description: 'code of the check, for example VC103', required: true})}

  async run() {
    const {catalogue} = this.words
    const check = checkOf(this.args.code)
    const text = explainedCheck(check, catalogue)
    return {...shownRows([check], checkView(catalogue)), text}
  }
}
