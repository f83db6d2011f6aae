/**
 * Simulates steps on a cluster snapshot, assuming that all succeed. Nothing is requested or changed. A new replica is
 * assumed to equal a healthy existing one; membership, records and leadership are updated accordingly.
 */

import {type NodeId, nodeId, type PartitionId} from '../../entity/ids.js'
import {addTo} from '../../entity/maps.js'
import type {PartitionInfo, RaftStatus} from '../../entity/report.js'
import type {PartitionPlacement} from '../diagnosis/placement/candidates.js'
import type {Metadata} from '../session/records/metadata.js'
import {MetadataReader} from '../session/records/metadata-reader.js'
import {type ClusterSnapshot, clusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import {soundReplicas} from '../snapshot/replica-facts.js'
import {Placements, withPlacement} from './placements.js'
import type {Step} from './plan.js'

export function simulatePlan(snapshot: ClusterSnapshot, steps: readonly Step[]): ClusterSnapshot {
  const placements = new Placements(snapshot)
  for (const step of steps) placements.apply(step)
  const metadata = metadataAfter(snapshot, placements, steps)
  return clusterSnapshot({...snapshot, metadata, nodes: nodesAfter(snapshot, placements, steps)})
}

function metadataAfter(
  {metadata, partitions}: ClusterSnapshot,
  placements: Placements,
  steps: readonly Step[],
): Metadata {
  const spaces = new Map(metadata.spaces)
  const records = new Map(metadata.partitions)
  const servers = new Map(metadata.servers)
  const failServers = new Map(metadata.failServers)
  for (const [id, {replicas, leader}] of placements.changed) {
    const observed = partitions.get(id)
    const record = records.get(id)
    if (record !== undefined) {
      records.set(id, {...record, value: {...record.value, replicas, leader_name: leader ?? nodeId(0)}})
    }
    if (observed === undefined) continue
    const space = observed.listing === null ? undefined : spaces.get(observed.listing.space.value.id)
    if (space !== undefined) spaces.set(space.value.id, {...space, value: withPlacement(space.value, id, replicas)})
    // A node that has left the group no longer lists the partition.
    for (const node of observed.replicas.keys()) {
      const server = servers.get(node)
      if (server === undefined || replicas.includes(node)) continue
      const p_ids = (server.value.p_ids ?? []).filter((held) => held !== id)
      servers.set(node, {...server, value: {...server.value, p_ids}})
    }
  }
  for (const step of steps) if (step.do === 'forgetNode') failServers.delete(step.node)
  return rewritten({...metadata, spaces, partitions: records, servers, failServers}, steps)
}

function rewritten(metadata: Metadata, steps: readonly Step[]): Metadata {
  const writes = steps.filter((step) => step.do === 'writeRecord')
  if (writes.length === 0) return metadata
  const reader = MetadataReader.of(metadata)
  for (const {key, after} of writes) {
    reader.remove(key)
    if (after === null) continue
    const value = new TextEncoder().encode(after)
    reader.add({key, value, createRevision: metadata.revision, modRevision: metadata.revision, version: 1, lease: null})
  }
  return reader.metadata
}

function nodesAfter(
  snapshot: ClusterSnapshot,
  placements: Placements,
  steps: readonly Step[],
): ClusterSnapshot['nodes'] {
  const isNew = (id: PartitionId, node: NodeId) =>
    steps.some((step) => step.do === 'addReplica' && step.partition === id && step.node === node)
  // For each node that keeps or gets a changed partition, its new reports of these partitions.
  const reports = new Map<NodeId, PartitionInfo[]>()
  for (const [id, placement] of placements.changed) {
    const observed = snapshot.partitions.get(id)
    if (observed === undefined) continue
    for (const node of placement.replicas) {
      const info = infoAt(observed, node, placement, isNew(id, node))
      if (info !== null) addTo(reports, node, info)
    }
  }
  const nodes = new Map(snapshot.nodes)
  for (const [node, answer] of snapshot.nodes) {
    if (!answer.answered) continue
    const kept = answer.value.partitions.filter(({pid}) => !placements.changed.has(pid))
    nodes.set(node, {...answer, value: {...answer.value, partitions: [...kept, ...(reports.get(node) ?? [])]}})
  }
  return nodes
}

/** The node's own report of the replica, or for a new replica that of any healthy one; null if there is no report. */
function infoAt(
  observed: ObservedPartition,
  node: NodeId,
  placement: PartitionPlacement,
  isNew: boolean,
): PartitionInfo | null {
  const own = isNew ? null : observed.replicas.get(node)?.info
  const model = own ?? soundReplicas(observed)[0]?.info ?? null
  if (model === null) return null
  const {raft_status} = model
  return {
    ...model,
    node_id: node,
    ...(raft_status === undefined ? {} : {raft_status: raftAfter(raft_status, observed, node, placement)}),
  }
}

function raftAfter(
  status: RaftStatus,
  observed: ObservedPartition,
  node: NodeId,
  {replicas, leader}: PartitionPlacement,
): RaftStatus {
  const known = [...observed.replicas.values()].find(
    ({info}) => Object.keys(info?.raft_status?.Replicas ?? {}).length > 0,
  )
  const progress = known?.info?.raft_status?.Replicas ?? {}
  const {Commit} = status
  const caughtUp = Object.values(progress).map((any) => ({...any, Match: Commit, Commit, Next: Commit + 1}))[0]
  const members = replicas.flatMap((member) => {
    const own = progress[String(member)] ?? caughtUp
    return own === undefined ? [] : [[String(member), own] as const]
  })
  const leads = leader === node
  const State = leads ? 'StateLeader' : 'StateFollower'
  return {...status, NodeID: node, Leader: leader ?? 0, State, Replicas: leads ? Object.fromEntries(members) : {}}
}
