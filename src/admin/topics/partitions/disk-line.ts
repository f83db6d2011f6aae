/** `partitions disk`: one directory of a replica, and whether the metadata knows of it. */
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {holdersOf} from '../../snapshot/replica-facts.js'

export interface DiskLine {
  readonly node: NodeId
  readonly partition: PartitionId
  readonly path: string | null
  /** Null if the size is unknown. */
  readonly dataBytes: number | null
  /** Known only if the directory itself was read. */
  readonly raftBytes: number | null
  /**
   * `doomed`: the next start of a Vearch server deletes it. `orphan`: no record names the partition, and clean_task
   * deletes it.
   */
  readonly verdict: 'ok' | 'doomed' | 'orphan' | 'extra'
}

export function diskLines(snapshot: ClusterSnapshot, only?: NodeId): DiskLine[] {
  const lines: DiskLine[] = []
  for (const observed of snapshot.partitions.values()) {
    for (const {node, info, onDisk} of holdersOf(observed)) {
      if (only !== undefined && node !== only) continue
      lines.push({
        node,
        partition: observed.id,
        path: onDisk?.path ?? info?.path ?? null,
        dataBytes: onDisk?.dataBytes ?? info?.size ?? null,
        raftBytes: onDisk?.raftBytes ?? null,
        verdict: verdictOf(observed, node),
      })
    }
  }
  return lines.sort((a, b) => a.node - b.node || a.partition - b.partition)
}

function verdictOf(observed: ObservedPartition, node: NodeId): DiskLine['verdict'] {
  const owners = observed.record?.value.replicas
  if (owners !== undefined && !owners.includes(node)) return 'doomed'
  if (intendedReplicas(observed).includes(node)) return 'ok'
  return owners === undefined ? 'orphan' : 'extra'
}
