import {partitionStates} from '../src/admin/snapshot/states/partition-health.js'
import {listAliases} from '../src/admin/topics/entities/account-row.js'
import {listDbs} from '../src/admin/topics/entities/db-row.js'
import {listSpaces, spaceNamed} from '../src/admin/topics/entities/space-row.js'
import {listLocks} from '../src/admin/topics/meta/lock-list.js'
import {listNodes, nodeStates} from '../src/admin/topics/nodes/list-nodes.js'
import {listPartitions} from '../src/admin/topics/partitions/list-partitions.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {wordIds} from '../src/cli/flags/value-flags.js'
import {type Result, shown} from '../src/cli/output/view.js'
import {string} from '../src/cli/parameters/args.js'
import {boolean, string as text} from '../src/cli/parameters/flags.js'
import {aliasView, dbView, spaceView} from '../src/cli/views/entity-view.js'
import {lockView} from '../src/cli/views/meta-view.js'
import {nodeView} from '../src/cli/views/node-view.js'
import {partitionView} from '../src/cli/views/partition-view.js'
import {sentence} from '../src/entity/sentence.js'
import {misuse} from '../src/errors/coded-error.js'
import type {MetaReading} from '../src/meta/reading.js'

const things: Readonly<Record<string, (meta: MetaReading) => Promise<Result<unknown>>>> = {
  partitions: async (meta) => shown(await listPartitions(meta), partitionView),
  nodes: async (meta) => shown(await listNodes(meta, {}), nodeView),
  dbs: async (meta) => shown(await listDbs(meta), dbView),
  spaces: async (meta) => shown(await listSpaces(meta), spaceView),
  aliases: async (meta) => shown(await listAliases(meta), aliasView),
  locks: async (meta) => shown(await listLocks(meta, null), lockView),
}
const singular: Readonly<Record<string, string>> = {
  partition: 'partitions',
  node: 'nodes',
  db: 'dbs',
  space: 'spaces',
  alias: 'aliases',
  lock: 'locks',
}

const states: Readonly<Record<string, readonly string[]>> = {partitions: partitionStates, nodes: nodeStates}

const timeoutMsDefault = 60_000

export default class Wait extends BaseCommand<typeof Wait> {
  static override summary = 'Wait until objects in the metadata reach a state; exit code 124 on timeout.'
  static override description =
    'Succeeds when the condition holds for every object selected by --filter, --db and --space, and at least one exists; with --gone, when none exists. Waits for at most --timeout (default 60 s), also while the cluster does not respond.'
  static override examples = [
    '<%= config.bin %> wait partitions --state ok --space web/images --timeout 5m',
    '<%= config.bin %> wait node 4 --state up',
    "<%= config.bin %> wait partitions --for 'replicas.length == 3' --filter 'db == \"web\"'",
    '<%= config.bin %> wait spaces web/images --for enabled',
    '<%= config.bin %> wait locks --gone',
  ]
  static override args = {
    things: string({
      description: 'kind of object to wait for',
      options: [...Object.keys(things), ...Object.keys(singular)],
      required: true,
    }),
    name: string({description: 'id or name of one object, as printed by -q'}),
  }
  static override flags = {
    for: text({
      description: 'condition to wait for, in the syntax of --filter',
      helpValue: 'EXPR',
      exclusive: ['gone'],
    }),
    state: text({description: 'state to wait for', helpValue: 'STATE', exclusive: ['gone']}),
    db: text({description: 'only objects of this db', helpValue: 'NAME'}),
    space: text({description: 'only objects of this space', helpValue: '[DB/]SPACE'}),
    gone: boolean({description: 'wait until no matching object exists'}),
  }

  async run() {
    const {waitFor} = await import('../src/cli/command/wait.js')
    const {for: condition, state, gone} = this.flags
    const {timeout = timeoutMsDefault} = this.globals
    const {things: named} = this.args
    if (this.globals.at !== undefined) throw misuse(sentence`the past does not change, so leave out --at`)
    const kind = singular[named] ?? named
    // A name of the wrong form would match nothing, which --gone takes for success.
    if (kind === 'spaces' && this.args.name !== undefined) spaceNamed(this.args.name)
    if (kind === 'partitions' && this.args.name !== undefined) wordIds([this.args.name])
    const list = things[kind] ?? (() => Promise.reject(new Error('an option that is not offered')))
    const known = states[kind]
    if (state !== undefined && known?.includes(state) === false) {
      throw misuse(sentence`${kind} never have the state ${state}`, sentence`the states are ${known.join(', ')}`)
    }
    const read = async () => list(await this.session.readingAt(null))
    return this.session.onItsOwnTime(() =>
      waitFor(read, {
        until: gone ? null : (allOf([condition, equals('state', state)]) ?? 'true'),
        filter: this.#filter(),
        name: this.args.name ?? null,
        timeoutMs: timeout,
        clock: this.env.clock,
        signal: this.session.signal,
      }),
    )
  }

  #filter(): string | null {
    const {space: written} = this.flags
    const {db: dbOfSpace, space} = written?.includes('/') ? spaceNamed(written) : {db: undefined, space: written}
    return allOf([this.globals.filter, equals('db', this.flags.db), equals('db', dbOfSpace), equals('space', space)])
  }
}

function equals(field: string, value: string | undefined): string | undefined {
  return value === undefined ? undefined : `${field} == ${JSON.stringify(value)}`
}

function allOf(expressions: readonly (string | undefined)[]): string | null {
  const defined = expressions.filter((expression) => expression !== undefined)
  return defined.length === 0 ? null : defined.map((expression) => `(${expression})`).join(' && ')
}
