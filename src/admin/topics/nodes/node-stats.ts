import {sentence, type Text} from '../../../entity/sentence.js'
import {unknownNode} from '../../session/node-calls.js'
import {type ClusterSnapshot, nodeReport} from '../../snapshot/cluster-snapshot.js'
import {rateFigures} from '../requests/rate-figures.js'
import {type NodeLine, nodeLines} from './node-line.js'

export type NodeStats = Readonly<NonNullable<ReturnType<typeof statsOf>>>

/**
 * The statistics of the nodes in `ids`, or of all if it is empty. A node without statistics is a warning. Errors:
 * PARTITION_SERVER_NOT_EXIST.
 */
export function nodeStats(snapshot: ClusterSnapshot, ids: readonly number[]): {rows: NodeStats[]; warnings: Text[]} {
  const lines = nodeLines(snapshot)
  const asked = ids.length === 0 ? lines.map(({id}) => id).filter((id) => snapshot.nodes.has(id)) : ids
  const rows: NodeStats[] = []
  const warnings: Text[] = []
  for (const id of asked) {
    const line = lines.find((each) => each.id === id)
    if (line === undefined) throw unknownNode(id)
    const row = statsOf(snapshot, line)
    if (row === null) warnings.push(sentence`no data from node ${id}: it is ${line.state}`)
    else rows.push(row)
  }
  return {rows, warnings}
}

function statsOf(snapshot: ClusterSnapshot, {id, address, partitions, leaders, docs, lag}: NodeLine) {
  const stats = nodeReport(snapshot, id)?.stats ?? null
  if (stats === null) return null
  const {mem, fs, cpu} = stats
  return {
    id,
    address,
    partitions,
    leaders,
    docs,
    lag,
    memoryBytes: mem.used_in_bytes,
    memoryPercent: mem.used_percent,
    diskFreeBytes: fs.free_in_bytes,
    diskPercent: fs.used_percent,
    cpuPercent: cpu.user_percent + cpu.sys_percent,
    ...rateFigures(stats.requests),
  }
}
