import {restartNodes, restartsOf} from '../../src/admin/topics/nodes/restart-nodes.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer} from '../../src/cli/parameters/flags.js'
import {restartedView} from '../../src/cli/views/node-card-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {CodedError} from '../../src/errors/coded-error.js'

const restartTimeoutMs = 600_000

export default class NodeRestart extends BaseCommand<typeof NodeRestart> {
  protected override readonly timeoutMs = restartTimeoutMs
  static override strict = false
  static override summary = 'Restart partition servers of this machine, one after the other.'
  static override description =
    'Each server is stopped and started in the background; the next one follows when all partitions of the server are healthy. Servers with the fewest leaders go first. A file stands for every server that was started with it, also with other data directories. --max-unavailable allows several servers to be down at once. Refused if partitions would lose their majority. To restart a server on another machine, use vearchctl node stop ID, if a supervisor there starts it again.'
  static override examples = [
    '<%= config.bin %> node restart ps1.toml ps2.toml --rolling --conf ps1.toml',
    '<%= config.bin %> node restart ps*.toml --max-unavailable 2 --conf ps1.toml',
    '<%= config.bin %> node restart 2 --dry-run --conf ps1.toml',
  ]
  static override args = {
    file: string({description: 'configuration files of the servers, or their node ids', required: true}),
  }
  static override flags = {
    rolling: boolean({description: 'restart one server after the other (always the case)', default: true}),
    'max-unavailable': integer({
      description: 'maximum number of servers down at the same time',
      min: 1,
      default: 1,
      helpValue: 'N',
    }),
    'leaders-last': boolean({
      description: 'restart the servers with the fewest leaders first; --no-leaders-last: in the given order',
      default: true,
      allowNo: true,
    }),
    'wait-healthy': boolean({
      description:
        'continue when all partitions of a restarted server are healthy; --no-wait-healthy: as soon as it is up',
      default: true,
      allowNo: true,
    }),
  }

  async run() {
    if (this.argvWords.length === 0)
      throw new CodedError('USAGE', sentence`a node id or a configuration file is missing`, {
        hint: sentence`example: vearchctl node restart ps1.toml`,
      })
    const {'max-unavailable': unavailableMax, 'leaders-last': leadersLast, 'wait-healthy': waitHealthy} = this.flags
    const {plan, groups} = await restartsOf(this.session, this.argvWords, {unavailableMax, leadersLast})
    const care = {waitHealthy, forced: this.globals.force ?? []}
    return this.carryOut(plan, async (writer) =>
      shown(await restartNodes(this.session, writer, groups, care), restartedView),
    )
  }
}
