import {healthExit} from '../src/admin/diagnosis/health/health.js'
import {collectSnapshot} from '../src/admin/snapshot/collect-snapshot.js'
import {knownRouterFigures} from '../src/admin/topics/requests/rate-figures.js'
import {type StatusCard, statusCard} from '../src/admin/topics/status-card.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import type {Result} from '../src/cli/output/view.js'
import {statusText, statusView} from '../src/cli/views/health-view.js'
import {exitNameOf} from '../src/errors/codes.js'

export default class Status extends BaseCommand<typeof Status> {
  static override summary = 'Show a summary of the cluster.'
  static override description =
    'Shows masters, etcd, servers, spaces, partitions by state, the requests of the last minute, and the reasons if the cluster is not healthy. The exit code is the same as for vearchctl health.'
  static override examples = ['<%= config.bin %> status', '<%= config.bin %> status --snapshot prod.db']

  async run(): Promise<Result<StatusCard>> {
    const card = statusCard(
      ...(await Promise.all([
        collectSnapshot(this.session, {canUseRemembered: true}),
        knownRouterFigures(this.session),
      ])),
    )
    const text = statusText(card, await this.catalogue())
    const exit = exitNameOf(healthExit[card.health.word])
    return {rows: [card], source: null, warnings: [], view: statusView, text, exit}
  }
}
