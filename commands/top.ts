import {askForPasswords, collectSnapshot} from '../src/admin/snapshot/collect-snapshot.js'
import {knownRouterFigures} from '../src/admin/topics/requests/rate-figures.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import type {OutputFormat} from '../src/cli/flags/global-flags.js'
import {hasColors} from '../src/cli/output/output.js'
import {shownRows} from '../src/cli/output/view.js'
import {boolean} from '../src/cli/parameters/flags.js'
import {runTop, type TopReading} from '../src/cli/top/top.js'
import {paneRows, paneView} from '../src/cli/top/top-views.js'

/** Refresh interval of the screen without `--watch`. */
const everyMsDefault = 2_000

export default class Top extends BaseCommand<typeof Top> {
  static override summary = 'Show the load of all partition servers on a live screen.'
  static override description =
    `Shows the state of the cluster and below it the servers, partitions, routers or masters, refreshed every 2 s or as set by --watch. If the cluster cannot be reached, the last data stays on the screen with its age. Keys: n, p, o and m (or Tab) switch between them, left and right choose the sort column, r reverses the order, arrows and page keys scroll, Enter shows the details of the marked row, space pauses, ? shows all keys, q quits.

If the output is not a terminal, or with --output, --columns, --limit, --snapshot or --at, prints the data once, by default as JSON lines. With --watch it repeats and prints a line for each change.

STATE silent: the server has a lease but does not respond. ghost: partitions list the server, but it is not registered.`
  static override examples = [
    '<%= config.bin %> top',
    '<%= config.bin %> top --partitions --sort lag:desc --watch 5s',
    '<%= config.bin %> top --watch --filter \'state != "up"\' -o jsonl',
  ]
  static override flags = {
    partitions: boolean({description: 'show the partitions first'}),
    routers: boolean({description: 'show the routers first', exclusive: ['partitions']}),
    masters: boolean({description: 'show the masters first', exclusive: ['partitions', 'routers']}),
  }

  async run() {
    const pane = (['partitions', 'routers', 'masters'] as const).find((name) => this.flags[name]) ?? 'nodes'
    if (!this.#isLive) {
      const {snapshot, routers} = await this.#read()
      return {...paneRows(pane, snapshot, routers), source: snapshot.metadata.place, warnings: []}
    }
    await this.session.onItsOwnTime(() => askForPasswords(this.session))
    const {sort, filter, color, words} = this.presentation
    await runTop({
      terminal: process,
      readCluster: (signal) => this.#collect(signal),
      everyMs: this.globals.watch ?? everyMsDefault,
      clock: this.env.clock,
      interrupt: this.interrupt,
      ...{pane, sort, filter, words},
      colors: hasColors(process.stdout, color),
    })
    return {...shownRows([], paneView(pane)), isShown: true}
  }

  protected override get watchesItself(): boolean {
    return this.#isLive
  }

  protected override get formatDefault(): OutputFormat {
    return process.stdout.isTTY === true ? 'table' : 'jsonl'
  }

  get #isLive(): boolean {
    const {output, json, quiet, columns, limit} = this.globals
    const isForPrograms = json || quiet || [output, columns, limit].some((each) => each !== undefined)
    return this.hasScreen && !isForPrograms && this.session.isLive
  }

  async #read(session = this.session): Promise<TopReading> {
    const [snapshot, routers] = await Promise.all([
      collectSnapshot(session, {canUseRemembered: true}),
      knownRouterFigures(session),
    ])
    return {snapshot, routers}
  }

  async #collect(signal: AbortSignal): Promise<TopReading> {
    const session = this.anew(signal)
    try {
      return await this.#read(session)
    } catch (thrown) {
      // the reason of the interruption says more than the error of the interrupted call
      throw session.signal.aborted ? session.signal.reason : thrown
    }
  }
}
