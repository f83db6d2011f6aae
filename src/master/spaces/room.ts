/** Tells whether a server has room for a replica, by the stats of the servers. Pure. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {ReplicaChange} from '../../entity/replica-change.js'
import type {ServerStats} from '../../entity/report.js'

/** Whether the server still takes writes with `bytes` more, and with the share `reserve` of its disk to spare. True without `stats`. */
export function hasRoom(stats: ServerStats | undefined, bytes: number, reserve = 0): boolean {
  if (stats === undefined) return true
  const {fs, mem, resource_limit_rate: limit = 1} = stats
  const share = (fs.used_in_bytes + bytes) / (fs.used_in_bytes + fs.free_in_bytes)
  return share < limit - reserve && mem.used_in_bytes < limit * mem.total_in_bytes
}

/** Whether a node has room for a replica of the partition, beside those that the `running` changes copy to it. */
export type RoomCheck = (node: NodeId, partition: PartitionId, running: readonly ReplicaChange[]) => boolean

export function roomCheckOf(stats: ReadonlyMap<NodeId, ServerStats>): RoomCheck {
  const sizes = new Map<PartitionId, number>()
  const sizeOf = (partition: PartitionId) => sizes.get(partition) ?? 0
  for (const {partition_infos = []} of stats.values())
    for (const {pid, size = 0} of partition_infos) sizes.set(pid, Math.max(size, sizeOf(pid)))
  return (node, partition, running) => {
    const coming = running.reduce((sum, {add, partition_id}) => sum + (add === node ? sizeOf(partition_id) : 0), 0)
    return hasRoom(stats.get(node), coming + sizeOf(partition))
  }
}
