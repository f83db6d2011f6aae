import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {slowView} from '../../src/cli/views/request-view.js'

export default class RequestsSlow extends BaseCommand<typeof RequestsSlow> {
  static override summary = 'List the newest slow requests, and where their time went.'
  static override description =
    `A request is slow from slow_search_time of its space on, 1000 ms by default; vearchctl space config set changes it, and 0 turns the list off. Each router and server keeps its last 200, until it restarts.

PHASES, in ms, at a router: receive (until the whole request was there), partitions (waiting for servers), router (the rest). At a server: queue (until it began), ready (until the replica might answer), work (the rest).`
  static override examples = [
    '<%= config.bin %> requests slow',
    '<%= config.bin %> requests slow --filter \'space == "web/images"\' --sort ms:desc --limit 10',
  ]

  async run() {
    const {listSlow} = await import('../../src/admin/topics/requests/list-requests.js')
    return shown(await listSlow(this.session), slowView)
  }
}
