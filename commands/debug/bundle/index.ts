import {hasServerLogs} from '../../../src/admin/topics/debug/bundle-logs.js'
import {writeBundle} from '../../../src/admin/topics/debug/write-bundle.js'
import {requireNode} from '../../../src/admin/topics/nodes/registered.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {list} from '../../../src/cli/flags/global-flags.js'
import {redactFlag, redactionOf} from '../../../src/cli/flags/redact-flag.js'
import {byteSize, duration, wordIds} from '../../../src/cli/flags/value-flags.js'
import {notify, notifyWarning} from '../../../src/cli/output/output.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {bundleView} from '../../../src/cli/views/capture-view.js'
import {nodeId} from '../../../src/entity/ids.js'
import {isError} from '../../../src/errors/coded-error.js'

const logsForMsDefault = 3_600_000

export default class DebugBundle extends BaseCommand<typeof DebugBundle> {
  static override summary = 'Write the state of the cluster to a file that you can attach to a bug report.'
  static override description =
    `Contains the metadata and the status of masters, servers and etcd, but no passwords, configuration files or documents. A server that does not respond takes at most --node-timeout. It also has the last hour of the servers' logs, or as much as --since says; read them with vearchctl node logs --snapshot FILE. --redact=strict replaces addresses and user-defined names by placeholders; the same name always gets the same placeholder.

Commands that only read can use the file instead of the cluster: --snapshot FILE.`
  static override examples = [
    '<%= config.bin %> debug bundle',
    '<%= config.bin %> debug bundle prod.jsonl --exclude-nodes 4 --size-limit 20MB',
    '<%= config.bin %> debug bundle prod.jsonl --since 8h',
    '<%= config.bin %> debug bundle prod.jsonl --redact strict',
    '<%= config.bin %> health --explain --snapshot prod.jsonl',
  ]
  static override flags = {
    nodes: list({description: 'ask only these servers', helpValue: 'ID,ID'}),
    'exclude-nodes': list({description: 'do not ask these servers', helpValue: 'ID,ID', exclusive: ['nodes']}),
    since: duration({description: 'include server logs from this last period; default: 1h', helpValue: '8h'}),
    'no-logs': boolean({description: 'leave out the logs', exclusive: ['since']}),
    redact: redactFlag,
    'size-limit': byteSize({description: 'refuse to write a larger bundle'}),
  }
  static override args = {file: string({description: 'file to write; default: a name with the current time'})}

  async run() {
    const {nodes, 'exclude-nodes': excluded = [], 'size-limit': sizeMax = null, since} = this.flags
    const [only, without] = [nodes === undefined ? null : new Set(wordIds(nodes)), new Set(wordIds(excluded))]
    for (const id of [...(only ?? []), ...without]) await this.#warnIfUnknown(id)
    const isAsked = (node: number) => (only?.has(node) ?? true) && !without.has(node)
    const row = await writeBundle(this.session, {
      path: this.args.file ?? null,
      sizeMax,
      isAsked,
      logsForMs: this.flags['no-logs'] ? null : (since ?? (hasServerLogs(this.session) ? logsForMsDefault : null)),
      redaction: redactionOf(this.flags.redact),
    })
    if (this.globals['dry-run']) notify(this.words.planned)
    return shownRows([row], bundleView)
  }

  /** A list of servers may be older than the removal of one, which must not prevent a bundle. */
  async #warnIfUnknown(id: number): Promise<void> {
    await requireNode(await this.session.reading(), nodeId(id)).catch((thrown: unknown) => {
      if (!isError(thrown, 'NOT_FOUND')) throw thrown
      notifyWarning(this.words, thrown.said.detail)
    })
  }
}
