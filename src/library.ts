/**
 * The functions of the package whose results contain texts. Programs get the texts as English strings; commands, which translate
 * them, call the original functions. Filters and options of programs are checked for keys that would be ignored.
 */
import {readConfig} from './admin/session/config/read-config.js'
import {checkConfig, showConfig} from './admin/session/config/show-config.js'
import {chooseTarget, type Target, type TargetFields, type TargetSources} from './admin/session/contexts/target.js'
import type {Listing} from './admin/session/listing.js'
import {allocateIds, peekSequences} from './admin/topics/meta/sequence-ids.js'
import {listMeta, summarizeMeta} from './admin/topics/meta/show-meta.js'
import {listNodes} from './admin/topics/nodes/list-nodes.js'
import {registerNode} from './admin/topics/nodes/register-node.js'
import {listPartitions} from './admin/topics/partitions/list-partitions.js'
import {embeddedConfig} from './config/embedded.js'
import {loadConfig} from './config/load.js'
import {type EnglishFinding, englishFinding, type LoadedConfig} from './config/loaded.js'
import {requireOptions} from './errors/known-options.js'
import {type NodeOptions, type RunningNode, startNode} from './node/cluster-node.js'
import type {NodeWait} from './node/start-waits.js'

export interface EnglishListing<Row> extends Listing<Row> {
  readonly warnings: readonly string[]
}

export interface EnglishConfig extends LoadedConfig {
  readonly findings: readonly EnglishFinding[]
}

interface EnglishWait extends NodeWait {
  readonly reason: string
  readonly hint: string | null
}

export interface EnglishNodeOptions extends Omit<NodeOptions, 'onWait'> {
  readonly onWait?: (wait: EnglishWait) => void
}

function listing<Given extends unknown[], Row>(list: (...given: Given) => Promise<Listing<Row>>) {
  return async (...given: Given): Promise<EnglishListing<Row>> => {
    const listed = await list(...given)
    return {...listed, warnings: listed.warnings.map(String)}
  }
}

/** Refuses unknown keys in the argument at this position. The type of `known` makes the compiler notice a new key. */
function checked<Given extends unknown[], At extends number, Result>(
  call: (...given: Given) => Result,
  at: At,
  known: Readonly<Record<keyof NonNullable<Given[At]>, 1>>,
): (...given: Given) => Result {
  return (...given) => {
    if (given[at] !== undefined) requireOptions(call.name, given[at] as Record<string, unknown>, Object.keys(known))
    return call(...given)
  }
}

const nodeOptions = {
  config: 1,
  hasConfigFile: 1,
  roles: 1,
  masterName: 1,
  nodeId: 1,
  servers: 1,
  shared: 1,
  env: 1,
  process: 1,
  environment: 1,
  console: 1,
  onStep: 1,
  onWait: 1,
  onRestartAsked: 1,
  continueRestart: 1,
} as const
const noSource = {named: null, flags: {}, environment: {}, inUse: null, contexts: new Map()}

function englishConfig(loaded: LoadedConfig): EnglishConfig {
  return {...loaded, findings: loaded.findings.map(englishFinding)}
}

export const inEnglish = {
  chooseTarget(sources: TargetSources): Target {
    const {context: _, readOnlyBecause: __, ...fields} = chooseTarget(noSource)
    const known = [...Object.keys(fields), 'isReadOnly'] as (keyof TargetFields)[]
    for (const given of [sources.flags, sources.environment]) requireOptions('chooseTarget', given, known)
    return chooseTarget(sources)
  },
  allocateIds: listing(allocateIds),
  listMeta: listing(checked(listMeta, 2, {selector: 1, isRaw: 1})),
  listNodes: listing(checked(listNodes, 1, {role: 1, state: 1, zone: 1})),
  listPartitions: listing(checked(listPartitions, 1, {nodeId: 1, db: 1, space: 1, state: 1, role: 1, unhealthy: 1})),
  peekSequences: listing(peekSequences),
  registerNode: listing(checked(registerNode, 2, {directory: 1, namedId: 1, ip: 1, ports: 1, onRetry: 1})),
  showConfig: listing(showConfig),
  summarizeMeta: listing(summarizeMeta),
  async checkConfig(...given: Parameters<typeof checkConfig>): Promise<EnglishListing<EnglishFinding>> {
    const {rows, ...found} = await listing(checkConfig)(...given)
    return {...found, rows: rows.map(englishFinding)}
  },
  embeddedConfig: (...given: Parameters<typeof embeddedConfig>) => englishConfig(embeddedConfig(...given)),
  loadConfig: (...given: Parameters<typeof loadConfig>) =>
    englishConfig(checked(loadConfig, 2, {isStrict: 1})(...given)),
  startNode: async ({onWait = () => {}, ...options}: EnglishNodeOptions): Promise<RunningNode> =>
    checked(
      startNode,
      0,
      nodeOptions,
    )({
      ...options,
      onWait: ({seconds, reason, hint}) =>
        onWait({seconds, reason: String(reason), hint: hint === null ? null : String(hint)}),
    }),
  readConfig: async (...given: Parameters<typeof readConfig>) => englishConfig(await readConfig(...given)),
}
