/**
 * Finds replicas that have applied the same entries but hold different data. Replicas at different applied indexes may
 * rightly differ, so they are never compared. Neither are those that are applying entries at that moment.
 */

import type {NodeId} from '../../entity/ids.js'
import {addTo} from '../../entity/maps.js'
import type {PartitionInfo} from '../../entity/report.js'
import type {Source} from './answer.js'
import {type ClusterSnapshot, clusterSnapshot} from './cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition, type ObservedReplica} from './observed-partition.js'

export interface ReplicaContent {
  readonly node: NodeId
  readonly docs: number
  readonly maxDocid: number
  readonly source: Source
  readonly isOfVearch?: boolean
}

export function divergence({replicas}: ObservedPartition) {
  return [...contentsByApplied(replicas.values())]
    .filter(([, contents]) => contents.some((one) => !isAlike(one, contents[0] ?? one)))
    .map(([applied, contents]) => ({applied, replicas: contents}))
}

/** Equal replicas of Vearch may have different docids. */
function isAlike(one: ReplicaContent, other: ReplicaContent): boolean {
  return one.docs === other.docs && (one.isOfVearch === true || one.maxDocid === other.maxDocid)
}

/** The replicas that differ from a majority of the partition's replicas; none if no majority agrees. */
export function outvotedReplicas(observed: ObservedPartition): NodeId[] {
  const majority = Math.floor(intendedReplicas(observed).length / 2) + 1
  return divergence(observed).flatMap(({replicas}) => {
    const alike = (one: ReplicaContent) => replicas.filter((other) => isAlike(one, other))
    const outvoted = replicas.filter((one) => alike(one).length < majority)
    return outvoted.length === replicas.length ? [] : outvoted.map(({node}) => node)
  })
}

/** Groups the replicas that can be compared with each other. */
export function contentsByApplied(replicas: Iterable<ObservedReplica>): Map<number, ReplicaContent[]> {
  const groups = new Map<number, ReplicaContent[]>()
  for (const {node, info, source, isOfVearch} of replicas) {
    if (info?.raft_status === undefined || info.applying === true || source === null) continue
    const applied = Number(info.raft_status.Applied)
    const content = {node, docs: info.doc_num, maxDocid: info.max_docid, source, ...(isOfVearch && {isOfVearch})}
    addTo(groups, applied, content)
  }
  return groups
}

/** Whether replicas differ whose servers do not tell if they are applying entries. That proves nothing without a second reading. */
export function mayDiverge({partitions}: ClusterSnapshot): boolean {
  return [...partitions.values()].some(
    (observed) =>
      [...observed.replicas.values()].some(({info}) => info !== null && info.applying === undefined) &&
      divergence(observed).length > 0,
  )
}

/** Replicas whose servers do not tell count as applying entries if their figures have changed since the `earlier` reading. */
export function withApplying(snapshot: ClusterSnapshot, earlier: ClusterSnapshot): ClusterSnapshot {
  const figures = (info?: PartitionInfo | null) => `${info?.raft_status?.Applied} ${info?.doc_num} ${info?.max_docid}`
  const nodes = new Map(snapshot.nodes)
  for (const [node, answer] of snapshot.nodes) {
    if (!answer.answered) continue
    const partitions = answer.value.partitions.map((info) => {
      const before = earlier.partitions.get(info.pid)?.replicas.get(node)?.info
      return {...info, applying: info.applying ?? figures(info) !== figures(before)}
    })
    nodes.set(node, {...answer, value: {...answer.value, partitions}})
  }
  return clusterSnapshot({...snapshot, nodes})
}
