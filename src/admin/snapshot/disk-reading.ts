/** Reads what the data directories of a server contain, whether it runs or not. Changes nothing. */
import {join} from 'node:path'
import {type NodeId, nodeId} from '../../entity/ids.js'
import {isObject, parseJson} from '../../entity/json.js'
import {bytesBelow, type Disk} from '../../env/disk.js'
import {type Answer, settled} from './answer.js'
import type {DiskPartition, DiskReport} from './reports.js'

export function readDataDirectories(disk: Disk, directories: readonly string[]): Promise<Answer<DiskReport>> {
  return settled(reportOf(disk, directories), {from: 'disk', path: directories.join(',')})
}

async function reportOf(disk: Disk, directories: readonly string[]): Promise<DiskReport> {
  const partitions: DiskPartition[] = []
  for (const root of directories) partitions.push(...(await partitionsIn(disk, root)))
  return {identity: await identityIn(disk, directories[0] ?? '.'), partitions}
}

async function identityIn(disk: Disk, root: string): Promise<{node: NodeId; cluster: string} | null> {
  const bytes = await disk.readFile(join(root, 'server_meta.txt'))
  if (bytes === null) return null
  const value = parseJson(new TextDecoder().decode(bytes))
  if (!isObject(value)) return null
  return {node: nodeId(Number(value.Id)), cluster: String(value.ClusterName)}
}

/** Finds partitions where Vearch looks for them: in directories under `meta` or `data` whose name is a number. */
async function partitionsIn(disk: Disk, root: string): Promise<DiskPartition[]> {
  const names = new Set([...(await disk.list(join(root, 'meta'))), ...(await disk.list(join(root, 'data')))])
  const ids = [...names].filter((name) => /^\d{1,10}$/.test(name)).map(Number)
  const found: DiskPartition[] = []
  for (const id of ids.sort((a, b) => a - b)) {
    // This partition is being created or removed, so its files do not count (`ps/replica/partition-files.ts`).
    if (await disk.exists(join(root, 'meta', String(id), 'discard'))) continue
    const path = join(root, 'data', String(id))
    const dataBytes = await bytesBelow(disk, path)
    found.push({id, path, dataBytes, raftBytes: await bytesBelow(disk, join(root, 'raft', String(id)))})
  }
  return found
}
