import {messageText} from '../../src/admin/messages/message.js'
import {restartNodes, restartsOf} from '../../src/admin/topics/nodes/restart-nodes.js'
import {lockStops} from '../../src/admin/topics/nodes/stop-lock.js'
import {prepareClusterRestart} from '../../src/admin/topics/restart/restart-cluster.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {notify, notifyWarning} from '../../src/cli/output/output.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer, string as text} from '../../src/cli/parameters/flags.js'
import {restartedView} from '../../src/cli/views/node-card-view.js'
import {restartedProcessView} from '../../src/cli/views/routine-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse, refused} from '../../src/errors/coded-error.js'

const restartTimeoutMs = 600_000
const clusterTimeoutMs = 3_600_000

export default class NodeRestart extends BaseCommand<typeof NodeRestart> {
  protected override timeoutMs = restartTimeoutMs
  static override strict = false
  static override summary = 'Restart partition servers of this machine, or restart or upgrade the whole cluster.'
  static override description =
    `Each server is stopped and started in the background; the next one follows when all partitions of the server are healthy. Servers with the fewest leaders go first. A file stands for every server that was started with it, also with other data directories. --max-unavailable allows several servers to be down at once. Refused if partitions would lose their majority, and during another node stop or node restart. To restart a server on another machine, use vearchctl node stop ID, if a supervisor there starts it again.

With --all, restarts masters, partition servers and routers on all machines, one process at a time and only while the cluster is healthy. The plan says what pauses meanwhile. If the command is interrupted, the masters continue; with --exec, the same command does, on any machine.`
  static override examples = [
    '<%= config.bin %> node restart ps1.toml ps2.toml --rolling --conf ps1.toml',
    '<%= config.bin %> node restart ps*.toml --max-unavailable 2 --conf ps1.toml',
    '<%= config.bin %> node restart 2 --dry-run --conf ps1.toml',
    '<%= config.bin %> node restart --all',
    '<%= config.bin %> node restart --all --upgrade',
  ]
  static override args = {
    file: string({description: 'configuration files of the servers, or their node ids'}),
  }
  static override flags = {
    all: boolean({
      description: 'restart every process of the cluster',
      exclusive: ['max-unavailable', 'leaders-last', 'wait-healthy'],
    }),
    upgrade: boolean({
      description: 'restart only the processes of other versions, which must return with that of this command',
      dependsOn: ['all'],
    }),
    exec: text({
      description: 'shell command that restarts a process, with {host}, {role} and {name} filled in',
      helpValue: 'COMMAND',
      dependsOn: ['all'],
    }),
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
    if (this.flags.all) return this.#restartAll()
    if (this.argvWords.length === 0)
      throw misuse(
        sentence`a node id or a configuration file is missing`,
        sentence`example: vearchctl node restart ps1.toml`,
      )
    const {'max-unavailable': unavailableMax, 'leaders-last': leadersLast, 'wait-healthy': waitHealthy} = this.flags
    const {plan, groups} = await restartsOf(this.session, this.argvWords, {unavailableMax, leadersLast})
    const forced = this.globals.force ?? []
    return this.carryOut(plan, async (writer) => {
      const unlock = await lockStops(this.session, writer, {forced, warn: (text) => notifyWarning(this.words, text)})
      return shown(
        await restartNodes(this.session, writer, groups, {waitHealthy, forced}).finally(unlock),
        restartedView,
      )
    })
  }

  async #restartAll() {
    if (this.argvWords.length > 0) throw misuse(sentence`give either servers or --all`)
    if (this.flags.exec?.trim() === '') throw misuse(sentence`--exec needs a command`)
    this.timeoutMs = clusterTimeoutMs
    const {session, words} = this
    const version = this.flags.upgrade ? await this.commands.packageVersion() : null
    if (version !== null) {
      await session.reading()
      await session.require('serverCalls')
      const {checkUpgrade} = await import('../../src/admin/topics/upgrade/check-upgrade.js')
      const {word} = (await checkUpgrade(session, {version, directories: []})).check
      if (word === 'BLOCKED' || word === 'UNKNOWN')
        throw refused(sentence`the check of the upgrade ends with ${word}`, 'vearchctl upgrade check')
    }
    const {plan, apply} = await prepareClusterRestart(session, {
      ...{version, exec: this.flags.exec ?? null, forced: this.globals.force ?? []},
      onProgress: (...messages) => notify(messages.map((one) => messageText(one, words.catalogue)).join(': ')),
    })
    return this.carryOut(plan, async (writer) => shown(await apply(writer), restartedProcessView))
  }
}
