/** Tells whether a server has room for a replica, by the stats of the servers. Pure. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {ReplicaChange} from '../../entity/replica-change.js'
import type {ServerStats} from '../../entity/report.js'
import type {Server} from '../../entity/server.js'

/** Whether the server still takes writes with `bytes` more, and with the share `reserve` of its disk to spare. True without `stats`. */
export function hasRoom(stats: ServerStats | undefined, bytes: number, reserve = 0): boolean {
  if (stats === undefined) return true
  const {fs, mem, resource_limit_rate: limit = 1} = stats
  const share = (fs.used_in_bytes + bytes) / (fs.used_in_bytes + fs.free_in_bytes)
  return share < limit - reserve && mem.used_in_bytes < limit * mem.total_in_bytes
}

/** The servers that have room for a replica of the partition, beside those that the `running` changes copy to them. */
export function withRoomFor(
  partition: PartitionId,
  servers: readonly Server[],
  stats: ReadonlyMap<NodeId, ServerStats>,
  running: readonly ReplicaChange[],
): Server[] {
  const infos = [...stats.values()].flatMap(({partition_infos = []}) => partition_infos)
  const sizeOf = (id: PartitionId) => Math.max(0, ...infos.filter(({pid}) => pid === id).map(({size = 0}) => size))
  const coming = (node: NodeId) =>
    running.reduce((sum, one) => sum + (one.add === node ? sizeOf(one.partition_id) : 0), 0)
  return servers.filter(({name}) => hasRoom(stats.get(name), sizeOf(partition) + coming(name)))
}
