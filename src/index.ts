/**
 * vearchctl as a library: the functions behind the commands, for use in other programs.
 *
 * ```ts
 * const target = chooseTarget({
 *   named: null, flags: {conf: '/etc/vearch/config.toml'}, environment: {}, inUse: null, contexts: new Map(),
 * })
 * const connections = new Connections(target, {...systemEnv(silentLog), secrets: {}, askPassword: null})
 * const session = new Session(connections, {
 *   timeoutMs: 10_000, nodeTimeoutMs: 2_000, isDryRun: false, stateDirectory: '/var/lib/vearchctl',
 *   interrupt: new AbortController().signal,
 * })
 * const {rows} = await listPartitions(await session.reading(), {nodeId: nodeId(3)})
 * session.end()
 * await connections.close()
 * ```
 *
 * This is the only barrel, and nothing in the project imports it.
 */
import {inEnglish} from './library.js'

export type {Change, GuardedWriter} from './admin/session/changes/guarded-writer.js'
export {Connections, type ConnectionsEnv} from './admin/session/connections.js'
export type {Target, TargetSources} from './admin/session/contexts/target.js'
export {Session, type SessionOptions} from './admin/session/session.js'
export type {NodeRow} from './admin/topics/nodes/list-nodes.js'
export type {PartitionFilter, PartitionRow} from './admin/topics/partitions/partition-row.js'
export type {Config} from './config/config.js'
export {requireConfig} from './config/loaded.js'
export {nodeId, partitionId} from './entity/ids.js'
export type {Env} from './env/env.js'
export {type Log, silentLog} from './env/log.js'
export {openLog} from './env/process/log-file.js'
export {systemEnv} from './env/system-env.js'
export {CodedError} from './errors/coded-error.js'
export type {
  EnglishConfig as LoadedConfig,
  EnglishListing as Listing,
  EnglishNodeOptions as NodeOptions,
} from './library.js'
export {EmbeddedStore} from './meta/embedded/embedded-store.js'
export {EtcdStore} from './meta/etcd-store.js'
export {Keys} from './meta/keys.js'
export type {MetaReading} from './meta/reading.js'
export {MetaRepository} from './meta/repository.js'
export type {MetaStore} from './meta/store.js'
export type {RunningNode} from './node/cluster-node.js'
export const {
  allocateIds,
  checkConfig,
  chooseTarget,
  embeddedConfig,
  listMeta,
  listNodes,
  listPartitions,
  loadConfig,
  peekSequences,
  readConfig,
  registerNode,
  showConfig,
  startNode,
  summarizeMeta,
} = inEnglish
