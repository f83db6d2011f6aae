import type {PartitionId} from '../../entity/ids.js'
import {shellCommand} from '../../entity/shell-word.js'
import {type ClusterSnapshot, reportsAmong} from './cluster-snapshot.js'
import type {ObservedPartition} from './observed-partition.js'
import {metadataLoss} from './replica-facts.js'

/** Metadata of an earlier time than the servers' data, as after etcd was restored from a snapshot. */
export interface OlderMetadata {
  /** Partitions with documents that were created after that time. */
  readonly partitions: readonly PartitionId[]
  /** The command that brings their records back, to be run while the partition servers are stopped. */
  readonly restore: string
}

/**
 * Null if no server has data of a partition whose id the metadata has not assigned yet, or if all records are lost. A server that
 * starts raises the sequence and leaves such replicas closed; then it counts that this machine has seen their records.
 */
export function olderMetadata(snapshot: ClusterSnapshot): OlderMetadata | null {
  const {metadata, nodes, former, deletions} = snapshot
  if (metadata.rememberedAtMs !== undefined) return null
  const lastId = Number(metadata.sequences.get('partition')?.value ?? 0)
  const seen = new Set(former?.partitions.filter((id) => deletions?.has(metadata.keys.partition(id)) !== true))
  const newer = new Set<PartitionId>()
  for (const {partitions: open, unopened = []} of reportsAmong(nodes.values())) {
    for (const {pid, doc_num} of open) if (doc_num > 0 && pid > lastId) newer.add(pid)
    for (const {partition_id: id, needs_restart} of unopened) if (needs_restart && seen.has(id)) newer.add(id)
  }
  const partitions = [...newer].filter((id) => isForgotten(snapshot.partitions.get(id))).sort((a, b) => a - b)
  if (partitions.length === 0 || metadataLoss(snapshot) !== null) return null
  const file = (partitions.some((id) => seen.has(id)) && former?.path) || 'FILE'
  return {
    partitions,
    restore: shellCommand`vearchctl meta restore ${file} --only dbs,spaces,partitions,aliases,sequences`,
  }
}

/** Whether only servers know the partition, with a replica that is open or not. */
export function isForgotten(observed: ObservedPartition | undefined): boolean {
  return observed?.listing === null && observed.record === null && observed.broken === null && !observed.isRemoved
}
