/** The lines of `partitions disk`: everything that servers keep on their disks, also what no replica uses any more. */

import {join} from 'node:path'
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import type {PartitionBytes, QuarantinedData} from '../../../entity/report.js'
import {bytesBelow, type Disk} from '../../../env/disk.js'
import {quarantinedData} from '../../../ps/recovery/quarantined-data.js'
import {diskUsage} from '../../../ps/server/disk-usage.js'
import type {Session} from '../../session/session.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {hasReport, holdersOf} from '../../snapshot/replica-facts.js'
import {registeredServers, rpcAddress} from '../nodes/registered.js'

export interface DiskUsageLine extends Omit<DiskLine, 'partition' | 'verdict'> {
  /** Null for the log of a stopped server, which its partitions share, and for what was damaged in it. */
  readonly partition: PartitionId | null
  /** Null if the server does not tell. */
  readonly checkpointBytes: number | null
  readonly quarantinedBytes: number | null
  /** `quarantine`: no replica uses the data; that of a deleted space may still be undeleted. */
  readonly verdict: DiskLine['verdict'] | 'quarantine'
}

interface Usage {
  readonly partitions: readonly PartitionBytes[]
  readonly quarantined: readonly QuarantinedData[]
  /** The log that the partitions share, if its size is not known for each of them. */
  readonly log: {readonly path: string; readonly bytes: number} | null
}

/**
 * Asks the servers that answered for the snapshot. `directories` are data directories on this machine, a list for each of the
 * snapshot's disks, which are read instead.
 */
export async function diskUsageLines(
  session: Session,
  snapshot: ClusterSnapshot,
  {only, directories}: {readonly only: NodeId | undefined; readonly directories: readonly (readonly string[])[]},
): Promise<DiskUsageLine[]> {
  const served = session.isLive ? await askServers(session, snapshot, only) : new Map<NodeId, Usage>()
  const local = new Map<NodeId, Usage>()
  for (const [at, disk] of snapshot.disks.entries()) {
    const node = disk.answered ? disk.value.identity?.node : undefined
    if (node === undefined || (only !== undefined && node !== only)) continue
    local.set(node, await readUsage(session.env.disk, directories[at] ?? []))
  }
  const lines = diskLines(snapshot, only)
  const listed = lines.map((line): DiskUsageLine => {
    const bytesIn = (usage?: Usage) => usage?.partitions.find(({partition_id: id}) => id === line.partition)
    const [read, told] = [bytesIn(local.get(line.node)), bytesIn(served.get(line.node))]
    return {
      ...line,
      dataBytes: read?.engine_bytes ?? line.dataBytes,
      raftBytes: line.raftBytes || (told?.log_bytes ?? null),
      checkpointBytes: (read ?? told)?.checkpoint_bytes ?? null,
      quarantinedBytes: (read ?? told)?.quarantined_bytes ?? null,
    }
  })
  const isListed = (node: NodeId, id: PartitionId) => lines.some((line) => line.node === node && line.partition === id)
  const others = [...new Map([...served, ...local])].flatMap(([node, {partitions, quarantined, log}]) => [
    ...partitions
      .filter(({partition_id: id}) => !isListed(node, id))
      .map((bytes) => unlisted(node, bytes.partition_id, bytes.quarantined_bytes, bytes)),
    ...quarantined
      .filter(({partition_id: id}) => id === null)
      .map(({bytes, directory: path}) => ({...unlisted(node, null, bytes), path})),
    ...(log === null || served.has(node)
      ? []
      : [{...unlisted(node, null, 0), path: log.path, raftBytes: log.bytes, verdict: 'ok' as const}]),
  ])
  return [...listed, ...others].sort((a, b) => a.node - b.node || (a.partition ?? 0) - (b.partition ?? 0))
}

function unlisted(
  node: NodeId,
  partition: PartitionId | null,
  quarantinedBytes: number,
  {engine_bytes: dataBytes = 0, checkpoint_bytes: checkpointBytes = 0}: Partial<PartitionBytes> = {},
): DiskUsageLine {
  const verdict = dataBytes + checkpointBytes > 0 ? 'orphan' : 'quarantine'
  return {node, partition, path: null, dataBytes, checkpointBytes, raftBytes: null, quarantinedBytes, verdict}
}

async function askServers(
  session: Session,
  snapshot: ClusterSnapshot,
  only: NodeId | undefined,
): Promise<Map<NodeId, Usage>> {
  const [{servers}, nodes] = await Promise.all([registeredServers(await session.reading(), []), session.nodes()])
  const isAsked = (node: NodeId) => (only ?? node) === node && hasReport(snapshot, node)
  const addresses = servers.filter(({name}) => isAsked(name)).map(rpcAddress)
  const [sizes, quarantines] = await Promise.all([
    nodes.askAll(addresses, 'diskUsage', () => ({})),
    nodes.askAll(addresses, 'quarantine', () => ({})),
  ])
  const quarantined = new Map(quarantines.map((answer) => [answer.node, answer.answered ? answer.value.data : []]))
  const usages = new Map<NodeId, Usage>()
  for (const {node, value} of sizes.filter((answer) => answer.answered))
    usages.set(node, {partitions: value.partitions, quarantined: quarantined.get(node) ?? [], log: null})
  return usages
}

async function readUsage(disk: Disk, directories: readonly string[]): Promise<Usage> {
  const path = join(directories[0] ?? '.', 'raft')
  const quarantined = await quarantinedData(disk, directories)
  // damaged segments stay below the log
  const damaged = quarantined.reduce((sum, {partition_id: id, bytes}) => sum + (id === null ? bytes : 0), 0)
  // original Vearch has a directory for each partition instead
  const isShared = (await disk.list(path)).some((name) => name.endsWith('.wal'))
  return {
    partitions: await diskUsage(disk, directories, () => null),
    quarantined,
    log: isShared ? {path, bytes: (await bytesBelow(disk, path)) - damaged} : null,
  }
}

/** The data directories of each server: its identity is in the first of them. */
export async function directoriesByServer(disk: Disk, directories: readonly string[]): Promise<string[][]> {
  const servers: string[][] = []
  for (const directory of directories) {
    const last = servers.at(-1)
    if (last === undefined || (await disk.exists(join(directory, 'server_meta.txt')))) servers.push([directory])
    else last.push(directory)
  }
  return servers
}

/** `partitions disk`: one directory of a replica, and whether the metadata knows of it. */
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
  if (observed.change?.add === node) return 'ok'
  const owners = observed.record?.value.replicas
  if (owners !== undefined && !owners.includes(node)) return 'doomed'
  if (intendedReplicas(observed).includes(node)) return 'ok'
  return owners === undefined ? 'orphan' : 'extra'
}
