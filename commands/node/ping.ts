import {isWell, type PingLine, pingNodes} from '../../src/admin/topics/nodes/ping.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {wordIds} from '../../src/cli/flags/value-flags.js'
import type {Result} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {integer as number} from '../../src/cli/parameters/flags.js'
import {pingView} from '../../src/cli/views/node-card-view.js'
import {sentence} from '../../src/entity/sentence.js'

export default class NodePing extends BaseCommand<typeof NodePing> {
  static override strict = false
  static override summary = 'Test every port of the partition servers.'
  static override description =
    'Tests RPC, raft heartbeat and raft replication separately. A server that responds on one port but not on another is a common cause of lost leaders. Exit code 8 if a port does not respond. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = [
    '<%= config.bin %> node ping',
    '<%= config.bin %> node ping 3 4 --count 10 --node-timeout 500ms',
  ]
  static override args = {
    id: integer({description: 'node ids of the servers; default: all registered servers', min: 1}),
  }

  static override flags = {
    count: number({
      description: 'number of requests; RTT then shows minimum, mean and maximum',
      min: 1,
      max: 100,
      default: 1,
    }),
  }

  async run(): Promise<Result<PingLine>> {
    const {rows, warnings} = await pingNodes(this.session, wordIds(this.argvWords), this.flags.count)
    if (rows.length === 0)
      return {
        rows,
        source: null,
        warnings: [...warnings, sentence`no server is registered, so none was asked`],
        view: pingView,
      }
    const isAllWell = warnings.length === 0 && rows.every(isWell)
    return {rows, source: null, warnings, view: pingView, exit: isAllWell ? 'ok' : 'partial'}
  }
}
