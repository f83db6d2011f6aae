/**
 * While etcd does not answer, the records are those that a command on this machine read last (`remembered-metadata.ts`).
 * Leaders, replicas and servers may have changed since. What servers answer now replaces what the records say; a record
 * that this leaves in doubt proves nothing. Pure.
 */

import type {NodeId} from '../../entity/ids.js'
import {type Partition, sameNodes} from '../../entity/partition.js'
import {type Server, unknownServer} from '../../entity/server.js'
import {advisable} from '../session/product/capabilities.js'
import {productOf} from '../session/product/product.js'
import type {Metadata, StoredRecord} from '../session/records/metadata.js'
import {areRecordsOld, type ClusterSnapshot} from './cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition, type ObservedRaft, observedPartitions} from './observed-partition.js'
import {hasReport, running} from './replica-facts.js'
import type {SnapshotFacts} from './snapshot-facts.js'
import {fullResources} from './states/conditions.js'

/** When the records were read, as ISO 8601; null if they are current. */
export function recordsAsOf({metadata}: Pick<SnapshotFacts, 'metadata'>): string | null {
  return metadata.rememberedAtMs === undefined ? null : new Date(metadata.rememberedAtMs).toISOString()
}

/**
 * Whether remembered records do not prove the state of the partition: a server that should have a replica has none, or no server
 * has one and the records are old.
 */
export function isOvertaken(observed: ObservedPartition, snapshot: ClusterSnapshot): boolean {
  if (recordsAsOf(snapshot) === null) return false
  if (observed.listing === null) return true
  if (areRecordsOld(snapshot) && running(observed).length === 0) return true
  return intendedReplicas(observed).some(
    (node) => hasReport(snapshot, node) && observed.replicas.get(node)?.info == null,
  )
}

/** Whether every server that should have the partition answered, and none has it. */
export function hasVanished(observed: ObservedPartition, snapshot: ClusterSnapshot): boolean {
  const nodes = intendedReplicas(observed)
  return running(observed).length === 0 && nodes.length > 0 && nodes.every((node) => hasReport(snapshot, node))
}

/** Commands that change the metadata, or work on current records only. */
const needsStore =
  /^vearchctl (?:repair|meta recover|partitions (?:move|restore|salvage|transfer-leader|add-replica)|node (?:recover|replace|forget|uncordon|ping)) /

/**
 * The command to run next, unless the cluster would refuse it. While etcd does not answer, nothing in the metadata can be changed, so it
 * comes first.
 */
export function possibleNow(next: string, snapshot: Pick<SnapshotFacts, 'metadata'>): string {
  if (recordsAsOf(snapshot) !== null && needsStore.test(next)) return 'vearchctl master etcd status'
  return advisable(productOf(snapshot.metadata), next)
}

/** Corrects remembered records by what the servers answered. */
export function withAnswers(facts: SnapshotFacts): SnapshotFacts {
  const returned = [...facts.failedNodes].filter(([, answer]) => answer.answered)
  const nodes = new Map([...facts.nodes, ...returned])
  const failedNodes = new Map([...facts.failedNodes].filter(([node]) => !nodes.has(node)))
  const metadata = withServers(facts.metadata, new Set(returned.map(([node]) => node)))
  const present = {...facts, nodes, failedNodes, metadata}
  const rafts = new Map([...observedPartitions(present)].map(([id, {raft}]) => [id, raft]))
  const full = new Set(fullResources(present).flatMap(({node, isOver}) => (isOver ? [node] : [])))
  const corrected = <T extends Partition>(partition: T): T => {
    const raft = rafts.get(partition.id)
    return raft?.leader == null ? partition : {...partition, ...reported(raft, raft.leader, partition, full)}
  }
  const servers = new Map(metadata.servers)
  const partitions = mapValues(metadata.partitions, corrected)
  const spaces = mapValues(metadata.spaces, (space) => ({...space, partitions: space.partitions.map(corrected)}))
  for (const raft of rafts.values()) {
    for (const node of [...(raft?.members ?? []), ...(raft?.leader == null ? [] : [raft.leader])]) {
      if (!servers.has(node) && !metadata.failServers.has(node)) servers.set(node, newServer(node, metadata))
    }
  }
  const correctedKeys = new Set<string>()
  for (const [node, {key}] of servers) if (!metadata.servers.has(node)) correctedKeys.add(key)
  for (const [id, {key, value}] of partitions) {
    if (!hasSamePlace(value, metadata.partitions.get(id)?.value)) correctedKeys.add(key)
  }
  for (const [id, {key, value}] of spaces) {
    const before = metadata.spaces.get(id)?.value.partitions ?? []
    if (!value.partitions.every((partition, at) => hasSamePlace(partition, before[at]))) correctedKeys.add(key)
  }
  return {...present, metadata: {...metadata, servers, partitions, spaces, correctedKeys}}
}

function reported(
  {term, members}: ObservedRaft,
  leader: NodeId,
  {leader_name, replicas = [], resourceExhausted}: Partition,
  full: ReadonlySet<NodeId>,
): Partial<Partition> {
  return {
    ...(leader_name === undefined ? {} : {leader_name: leader, term, status: {}}),
    replicas: members.length > 0 ? members : replicas,
    resourceExhausted: resourceExhausted && full.has(leader),
  }
}

function hasSamePlace(one: Partition, other: Partition | undefined): boolean {
  return one.leader_name === other?.leader_name && sameNodes(one.replicas ?? [], other?.replicas ?? [])
}

/** The servers that were recorded as failed and answer now have records like all others. */
function withServers(metadata: Metadata, returned: ReadonlySet<NodeId>): Metadata {
  const servers = new Map(metadata.servers)
  const failServers = new Map(metadata.failServers)
  for (const node of returned) {
    const failed = failServers.get(node)
    servers.set(node, failed === undefined ? newServer(node, metadata) : {...failed, value: failed.value.server})
    failServers.delete(node)
  }
  return {...metadata, servers, failServers}
}

/** A server that registered after the records were read. Only its id is known, so it is not asked. */
function newServer(name: NodeId, {keys}: Metadata): StoredRecord<Server> {
  return {key: keys.server(name), value: unknownServer(name), createRevision: 0, modRevision: 0, lease: null}
}

function mapValues<Id, T>(
  records: ReadonlyMap<Id, StoredRecord<T>>,
  change: (value: T) => T,
): ReadonlyMap<Id, StoredRecord<T>> {
  return new Map([...records].map(([id, record]) => [id, {...record, value: change(record.value)}]))
}
