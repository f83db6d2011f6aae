/**
 * A cluster snapshot: everything that was observed of a cluster at one time, as plain data. It holds the metadata at
 * one revision, the answer of every master and server, and the contents of the disks that could be read. `doctor`,
 * `health`, `why` and `plan` are pure functions of it.
 *
 * - Every fact has its source. A source that could not be asked is recorded with the reason, and never looks like an
 *   empty answer.
 * - The metadata alone is enough for a snapshot: that of a snapshot file, of an old revision, or of a cluster whose
 *   servers speak another protocol.
 * - `partitions` joins the sources by partition, once. This and all that is built on it takes linear time: a cluster of
 *   100,000 partitions takes a hundred times as long as one of 1,000.
 *
 * Reading order: answer, metadata, snapshot-facts, this file, observed-partition, collect.
 */

import type {DbId, NodeId, PartitionId} from '../../entity/ids.js'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Server} from '../../entity/server.js'
import type {Space} from '../../entity/space.js'
import type {Metadata} from '../session/records/metadata.js'
import {type Answer, unanswered} from './answer.js'
import {type ObservedPartition, observedPartitions} from './observed-partition.js'
import type {NodeReport} from './reports.js'
import {clusterSettingsDefault, type SnapshotFacts} from './snapshot-facts.js'

export interface ClusterSnapshot extends SnapshotFacts {
  /** Every partition that any source names, by id. */
  readonly partitions: ReadonlyMap<PartitionId, ObservedPartition>
}

export function clusterSnapshot(facts: SnapshotFacts): ClusterSnapshot {
  return {...facts, partitions: observedPartitions(facts)}
}

/** A snapshot without the answers of servers, which proves nothing about them. */
export function recordsAlone(metadata: Metadata): ClusterSnapshot {
  const notAsked = unanswered('notAsked', 'only records are checked', {from: 'store', question: 'records'})
  return clusterSnapshot({
    takenAtMs: 0,
    metadata,
    store: notAsked,
    leases: notAsked,
    masters: [],
    nodes: new Map(),
    failedNodes: new Map(),
    routers: new Map(),
    disks: [],
    config: notAsked,
    lastBackup: notAsked,
    settings: clusterSettingsDefault,
  })
}

/** The source of a listing that is made from this snapshot. */
export function originOf({metadata}: Pick<SnapshotFacts, 'metadata'>): string {
  return `${metadata.place}, revision ${metadata.revision}`
}

/** Warnings for a listing that depends on the servers' reports. */
export function unreachableWarnings({nodes}: Pick<SnapshotFacts, 'nodes'>): Text[] {
  return [...nodes].flatMap(([id, answer]) =>
    answer.answered ? [] : [sentence`no response from node ${id}: ${answer.noAnswer.detail}`],
  )
}

/** Until then it is assumed that partitions are where the records have them if their servers do not answer. */
const trustedMs = 3_600_000

/** Whether remembered records are so stale that partitions which no server reports may have been deleted or moved. */
export function areRecordsOld({metadata, takenAtMs}: Pick<SnapshotFacts, 'metadata' | 'takenAtMs'>): boolean {
  return metadata.rememberedAtMs !== undefined && takenAtMs - metadata.rememberedAtMs > trustedMs
}

/** Whether the node's lease is alive. The node may still not answer. */
export function isAlive({metadata}: Pick<SnapshotFacts, 'metadata'>, node: NodeId): boolean {
  return metadata.servers.has(node)
}

/** Whether any server answered. Without a report, nothing is known of the running replicas. */
export function hasNodeReports({nodes}: Pick<SnapshotFacts, 'nodes'>): boolean {
  for (const answer of nodes.values()) if (answer.answered) return true
  return false
}

/** The name of a db, also if only the index of names still has it. */
export function dbNameOf({dbs, dbNames}: Pick<Metadata, 'dbs' | 'dbNames'>, id: DbId): string | null {
  return dbs.get(id)?.value.name ?? dbNames.get(id)?.value ?? null
}

/** For example `web/img`. If the db has no name, its id is used. */
export function spaceName(
  {metadata}: Pick<SnapshotFacts, 'metadata'>,
  {db_id, name}: Pick<Space, 'db_id' | 'name'>,
): string {
  return `${dbNameOf(metadata, db_id) ?? `#${db_id}`}/${name}`
}

/** The record of a live server, or the last one of a failed server. */
export function serverOf({metadata}: Pick<SnapshotFacts, 'metadata'>, node: NodeId): Server | null {
  return metadata.servers.get(node)?.value ?? metadata.failServers.get(node)?.value.server ?? null
}

/**
 * The address of each router, by its name: that of its registration, or `ip:port` of one that was started, was not stopped, and has
 * no registration. Such a router has crashed.
 */
export function knownRouters({
  routers,
  startedRouters,
}: Pick<Metadata, 'routers' | 'startedRouters'>): ReadonlyMap<string, string> {
  // The record of one of Vearch's routers may hold only the IP.
  const addresses = [...routers].map(([name, {value}]) => [name, value || name] as const)
  // After an upgrade, the registration of the former process may still be there under another name.
  const known = new Map(addresses.filter(([name, address]) => name === address || !routers.has(address)))
  const registered = new Set(known.values())
  for (const address of startedRouters.keys()) if (!registered.has(address)) known.set(address, address)
  return known
}

/** Without the port. An IPv6 address stays whole, because that of a Vearch router has no port. */
export function machineOfRouter(address: string): string {
  return /^([^:]+):\d+$/.exec(address)?.[1] ?? address
}

/** Null if the server has not answered. */
export function nodeReport({nodes}: Pick<SnapshotFacts, 'nodes'>, node: NodeId): NodeReport | null {
  const answer = nodes.get(node)
  return answer?.answered === true ? answer.value : null
}

/** The values of the answers that arrived. */
export function reportsAmong<T>(answers: Iterable<Answer<T>>): T[] {
  return [...answers].flatMap((answer) => (answer.answered ? [answer.value] : []))
}
