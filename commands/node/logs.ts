import {bundledLogs} from '../../src/admin/topics/debug/bundle-logs.js'
import {followLogs, type LogSource, localLogs, nodeLogs, readLogs} from '../../src/admin/topics/nodes/read-logs.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {duration, idOrName, wordIds} from '../../src/cli/flags/value-flags.js'
import {notify} from '../../src/cli/output/output.js'
import {shown} from '../../src/cli/output/view.js'
import {string as word} from '../../src/cli/parameters/args.js'
import {boolean, integer, string} from '../../src/cli/parameters/flags.js'
import {logView} from '../../src/cli/views/node-view.js'
import {logLevels} from '../../src/env/log.js'
import {CodedError} from '../../src/errors/coded-error.js'

const linesDefault = 100

export default class NodeLogs extends BaseCommand<typeof NodeLogs> {
  static override strict = false
  static override summary = 'Show the logs of nodes, merged by time.'
  static override description =
    'Fetches the logs of the named partition servers, masters and routers from any machine, with the signkey. Requires vearchctl nodes; original Vearch does not support it. Without names, reads the logs on this machine, from the log directory of --conf or from --log-dir. With --snapshot, reads the logs in a debug bundle. Only the end of a large log is read.'
  static override examples = [
    '<%= config.bin %> node logs 3 4 m1 --level warn',
    '<%= config.bin %> node logs 3 --follow --grep leader',
    '<%= config.bin %> node logs --log-dir /var/log/vearch --since 10m --partition 3',
    '<%= config.bin %> node logs 3 --snapshot prod.jsonl',
  ]
  static override args = {
    id: word({description: 'node id of a partition server, name of a master, or address of a router'}),
  }
  static override flags = {
    'log-dir': string({description: 'log directories to read', multiple: true, helpValue: 'DIR'}),
    level: string({description: 'only messages of this level or worse', options: [...logLevels], default: 'info'}),
    since: duration({description: 'only messages from this last period', helpValue: '10m'}),
    grep: string({description: 'only lines that match this regular expression', helpValue: 'REGEX'}),
    partition: integer({description: 'only messages about this partition', min: 1, helpValue: 'ID'}),
    lines: integer({
      char: 'n',
      description: 'show this many of the latest lines',
      min: 1,
      max: 10_000,
      default: linesDefault,
    }),
    follow: boolean({char: 'f', description: 'keep showing new lines until interrupted or --timeout'}),
  }

  async run() {
    const {grep, lines: linesMax, follow} = this.flags
    const choice = {pattern: grep === undefined ? null : expression(grep), linesMax}
    const sources = await this.#sources()
    if (!follow) return shown(await readLogs(sources, choice), logView)
    const {clock} = this.env
    return this.stream(logView, (signal) => followLogs(sources, choice, {clock, signal, onUnreachable: notify}))
  }

  async #sources() {
    const {level, since, partition = null} = this.flags
    const filter = {
      level: logLevels.find((name) => name === level) ?? 'info',
      sinceMs: since === undefined ? null : this.env.clock.wallMs() - since,
      partition,
    } as const
    const {session, argvWords} = this
    const {snapshot} = session.target
    if (snapshot !== null) return bundledLogs(session, snapshot, wordIds(argvWords), filter)
    const nodes = argvWords.map((text) => idOrName(text, 'ID'))
    const ids = nodes.filter((node) => typeof node === 'number')
    const names = nodes.filter((node) => typeof node === 'string')
    const sources: LogSource[] = ids.length === 0 ? [] : await nodeLogs(session, ids, filter)
    if (names.length > 0) {
      const {processLogs} = await import('../../src/admin/topics/nodes/process-logs.js')
      sources.push(...(await processLogs(session, names, filter)))
    }
    if (sources.length > 0) return sources
    const directories = this.flags['log-dir'] ?? [(await this.session.config()).global.log]
    return localLogs(this.env.disk, directories, filter)
  }
}

function expression(text: string): RegExp {
  try {
    return new RegExp(text)
  } catch (cause) {
    throw new CodedError('USAGE', `--grep ${text} is not a regular expression`, {cause})
  }
}
