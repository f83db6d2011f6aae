import type {Plan} from '../../src/admin/plan/plan.js'
import type {PointInTime} from '../../src/admin/topics/meta/point-in-time.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {jsonText} from '../../src/cli/output/output.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {differenceView, planFileView} from '../../src/cli/views/difference-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class MetaDiff extends BaseCommand<typeof MetaDiff> {
  static override summary = 'Compare the metadata of two points in time, files or clusters.'
  static override description =
    `Each side is one of: live, @REVISION, @TIME (for example @2h-ago or @14:02: the state at that time), a file (etcd snapshot or backup, also FILE@REVISION), or the name of a context.

--format patch prints a plan that changes the first state into the second; run it with vearchctl plan apply. The plan leaves out users, servers and other records with a lease. It is refused if one of its records has changed in the meantime.

Exit code 12 if there are differences, 0 if not.`
  static override examples = [
    '<%= config.bin %> meta diff @88 live',
    '<%= config.bin %> meta diff @2h-ago live',
    '<%= config.bin %> meta diff yesterday.db live --filter \'kind == "partitions"\'',
    '<%= config.bin %> meta diff prod staging --columns key,field,before,after',
    '<%= config.bin %> meta diff live @88 --format patch > back.json; <%= config.bin %> plan apply back.json',
  ]
  static override args = {
    before: string({description: 'first state: live, @REVISION, @TIME, a file or a context', required: true}),
    after: string({description: 'second state, in the same syntax', default: 'live'}),
  }

  static override flags = {
    format: text({description: 'output format of the differences', options: ['table', 'patch'], default: 'table'}),
  }

  async run() {
    const {filter, limit} = this.globals
    if (this.flags.format === 'patch' && (filter ?? limit) !== undefined)
      throw misuse(sentence`a patch has every difference, so it takes no --filter or --limit`)
    const [{pointInTimeNamed}, {metaDifference}] = await Promise.all([
      import('../../src/admin/topics/meta/point-in-time.js'),
      import('../../src/admin/topics/meta/difference.js'),
    ])
    const {before: earlier, after: later = 'live'} = this.args
    const before = await pointInTimeNamed(this.session, this.contexts, earlier)
    const after = await pointInTimeNamed(this.session, this.contexts, later)
    try {
      if (this.flags.format === 'patch') return await this.#patch(before, after, `${earlier} ${later}`)
      return shown(await metaDifference(before.reading, after.reading), differenceView)
    } finally {
      await Promise.all([before.close(), after.close()])
    }
  }
  async #patch({reading, isOfCluster}: PointInTime, after: PointInTime, points: string): Promise<Result<Plan>> {
    const {metaPatch} = await import('../../src/admin/topics/meta/patch.js')
    const action = `meta diff ${points} --format patch`
    const options = {action, isOfCluster, nowMs: this.env.clock.wallMs()}
    const {plan, warnings} = await metaPatch(reading, after.reading, options)
    const exit = plan.steps.length === 0 ? 'ok' : 'different'
    return {rows: [plan], source: null, warnings, exit, view: planFileView, text: `${jsonText(plan)}\n`}
  }
}
