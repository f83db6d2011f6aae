import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {nodeStats} from '../../src/admin/topics/nodes/node-stats.js'
import type {RouterFigures} from '../../src/admin/topics/requests/rate-figures.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {wordIds} from '../../src/cli/flags/value-flags.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {string} from '../../src/cli/parameters/flags.js'
import {nodeStatsView, routerFiguresView} from '../../src/cli/views/node-stats-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class NodeStatsCommand extends BaseCommand<typeof NodeStatsCommand> {
  static override strict = false
  static override summary =
    'Show memory, disk, CPU, partitions and requests of the partition servers, or the requests of the routers.'
  static override description =
    'RATE: requests per second. P50, P99: half, and 99 % of them, took no longer than this many milliseconds. ERRORS: how many failed. All four cover the last minute.'
  static override examples = [
    '<%= config.bin %> node stats',
    '<%= config.bin %> node stats 3 --watch',
    '<%= config.bin %> node stats --role router',
  ]
  static override flags = {
    role: string({description: 'kind of node', options: ['ps', 'router'], default: 'ps'}),
  }
  static override args = {
    id: integer({description: 'node ids of the servers; default: all registered servers', min: 1}),
  }

  async run() {
    if (this.flags.role === 'router') return this.#routers()
    const {rows, warnings} = nodeStats(await collectSnapshot(this.session), wordIds(this.argvWords))
    return {rows, source: null, warnings, view: nodeStatsView}
  }

  async #routers(): Promise<Result<RouterFigures>> {
    if (this.argvWords.length > 0) {
      throw misuse(sentence`routers have no node id`, sentence`leave out the ids, or --role router`)
    }
    const {routerFigures} = await import('../../src/admin/topics/requests/rate-figures.js')
    return shown(await routerFigures(this.session), routerFiguresView)
  }
}
