import {type Diagnosis, diagnose, diagnosisExit} from '../../src/admin/diagnosis/diagnose.js'
import {junitOf} from '../../src/admin/diagnosis/doctor/junit.js'
import {sarifOf} from '../../src/admin/diagnosis/doctor/sarif.js'
import {type Finding, groups, severities} from '../../src/admin/diagnosis/finding.js'
import type {Catalogue} from '../../src/admin/messages/message.js'
import {planJournal} from '../../src/admin/plan/apply-plan.js'
import {baselineOf} from '../../src/admin/plan/news.js'
import {type ClusterSnapshot, originOf} from '../../src/admin/snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {outputFlag} from '../../src/cli/flags/global-flags.js'
import {jsonText, notify} from '../../src/cli/output/output.js'
import type {Result} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {findingView, gapLines} from '../../src/cli/views/finding-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellCommand} from '../../src/entity/shell-word.js'
import {misuse} from '../../src/errors/coded-error.js'
import {exitNameOf} from '../../src/errors/codes.js'

const reports = ['sarif', 'junit'] as const
type Report = (typeof reports)[number]

export default class Doctor extends BaseCommand<typeof Doctor> {
  static override strict = false
  static override summary = 'Check the cluster for problems, with evidence and the command to run next.'
  static override description =
    `Runs all checks, or the ones you name. Checks whose data is unavailable are listed as skipped and never count as passed.

Exit code 0: no problems, or notes only; 10: warnings; 11: critical problems; 8: no problems found, but the cluster did not answer what some checks need; 4: nothing could be checked.`
  static override examples = [
    '<%= config.bin %> doctor',
    '<%= config.bin %> doctor VC101 VC104 -o wide',
    '<%= config.bin %> doctor --group metadata --severity warning --snapshot prod.db',
    '<%= config.bin %> doctor --data-dir /export/vearch/datas',
    '<%= config.bin %> doctor --since-plan p1f3a9c2b07',
    '<%= config.bin %> doctor --fix-plan repairs.json; <%= config.bin %> plan rehearse repairs.json',
    '<%= config.bin %> doctor -o sarif > doctor.sarif',
  ]
  static override args = {check: string({description: 'codes of the checks to run; default: all'})}
  static override flags = {
    group: text({description: 'only checks of this group', options: [...groups]}),
    severity: text({description: 'only findings of this severity or worse', options: [...severities]}),
    'data-dir': text({
      description: 'also check this data directory of a server on this machine',
      multiple: true,
      helpValue: 'DIR',
    }),
    'since-plan': text({
      description: 'only findings that are new since this plan was made on this machine',
      helpValue: 'PLAN',
    }),
    'fix-plan': text({
      description: 'write a plan that repairs all repairable findings to this new file',
      helpValue: 'FILE',
    }),
    output: outputFlag<Report>(reports),
  }

  async run(): Promise<Result<Finding>> {
    const {'data-dir': directories = [], 'since-plan': plan, 'fix-plan': file, output} = this.flags
    const group = groups.find((name) => name === this.flags.group)
    const severity = severities.find((name) => name === this.flags.severity)
    const snapshot = await collectSnapshot(this.session, {
      canUseRemembered: true,
      isPatient: true,
      dataDirectories: directories.map((directory) => [directory]),
    })
    const baseline = plan === undefined ? null : await baselineOf(await planJournal(this.session), plan, snapshot)
    const diagnosis = diagnose(snapshot, {codes: this.argvWords, group, severity, known: baseline?.known})
    if (diagnosis.results.length === 0)
      throw misuse(sentence`none of these checks is in the group ${group}`, 'vearchctl doctor list')
    const {findings, unchecked} = diagnosis
    if (file !== undefined) await this.#writeFixes(file, snapshot, findings)
    const {catalogue} = this.words
    const text = reportText(output?.report ?? null, diagnosis, catalogue)
    const {gone = []} = baseline ?? {}
    const [skipped, all] = [unchecked.length, diagnosis.results.length]
    return {
      rows: findings,
      source: originOf(snapshot),
      warnings: [
        ...gapLines(diagnosis, {isComplete: this.globals.verbose || this.presentation.format !== 'table'}),
        ...(gone.length === 0 ? [] : [sentence`fixed since that plan: ${gone.join(', ')}`]),
        ...(skipped === 0 ? [] : [sentence`not checked: ${skipped} of ${all} checks, so there may be more problems`]),
      ],
      view: findingView(catalogue),
      exit: exitNameOf(diagnosisExit(diagnosis)),
      ...(text === null ? {} : {text}),
    }
  }

  async #writeFixes(file: string, snapshot: ClusterSnapshot, findings: readonly Finding[]): Promise<void> {
    const [{isRepairable, planRepairs}, {writePlan}] = await Promise.all([
      import('../../src/admin/plan/repair.js'),
      import('../../src/admin/plan/plan-file.js'),
    ])
    this.warnOfRowFlags()
    // A note without a repair would make every such plan partial.
    const wanted = findings.filter(({code, severity}) => severity !== 'note' || isRepairable(code))
    const plan = planRepairs(snapshot, wanted, {action: `doctor --fix-plan ${file}`})
    await writePlan(this.env.disk, file, plan)
    const next = this.words.toApply(shellCommand`vearchctl plan apply ${file}`)
    notify(plan.steps.length > 0 ? next : this.words.noRepairs)
  }
}

function reportText(report: Report | null, diagnosis: Diagnosis, catalogue: Catalogue): string | null {
  if (report === null) return null
  return report === 'sarif' ? `${jsonText(sarifOf(diagnosis, catalogue), 2)}\n` : junitOf(diagnosis, catalogue)
}
