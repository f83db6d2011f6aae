/**
 * The identity of this node: its id is stored in the file `server_meta.txt` in the first data directory.
 *
 * An id is used only after its file is durable. A node that crashes before that wastes an id, but never shares one. If
 * the file belongs to another cluster or cannot be read, the start fails and leaves the file as it is.
 *
 * The node's votes are in its raft log, so the id must not be used without that log. A random log id is therefore
 * written first beside the log and then beside the node id, and a start is refused unless both are the same. A node
 * that has lost its log must return under another id.
 */

import {Buffer} from 'node:buffer'
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import type {Config} from '../../config/config.js'
import {type NodeId, nodeId} from '../../entity/ids.js'
import {encodeJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {type Disk, writeFileAtomic} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import {readSealed, writeSealed} from '../../env/files/sealed-file.js'
import {CodedError, dataCorrupt, refused} from '../../errors/coded-error.js'
import {partitionsOnDisk} from '../replica/partition-files.js'

export interface NodeIdentity {
  readonly nodeId: NodeId
  /** Whether this start allocated the id. */
  readonly isNew: boolean
}

const fileName = 'server_meta.txt'
const markName = 'log_id.txt'
const markBytes = 12

interface IdentityFile {
  readonly Id: number
  readonly ClusterName: string
  /** The log id; files of earlier versions have none. */
  readonly LogId?: string
  readonly Crc32?: number
}

/**
 * Returns the id in the directory's file, or null if there is none. Changes nothing. Errors: FOREIGN_NODE_ID,
 * DATA_CORRUPT, DATA_DIR_UNWRITABLE.
 */
export async function readIdentity(disk: Disk, directory: string, cluster: string): Promise<NodeId | null> {
  const file = await readOwnFile(disk, directory, cluster)
  return file === null ? null : nodeId(file.Id)
}

async function readOwnFile(disk: Disk, directory: string, cluster: string): Promise<IdentityFile | null> {
  const path = identityPath(directory)
  const bytes = await disk.readFile(path).catch((cause: Error) => {
    throw new CodedError('DATA_DIR_UNWRITABLE', cause.message, {cause})
  })
  if (bytes === null) return null
  const record = parsed(bytes)
  if (record === null) {
    throw dataCorrupt(
      sentence`${path} does not contain a valid node id`,
      `Restore ${fileName} from a backup. The list of servers in the metadata also shows the id of this node.`,
    )
  }
  if (record.ClusterName !== cluster) {
    const detail = sentence`${path} belongs to cluster ${record.ClusterName}, but the configuration is for cluster ${cluster}`
    throw new CodedError('FOREIGN_NODE_ID', detail, {
      hint: sentence`Correct global.name, or set global.data to another directory.`,
    })
  }
  await assertLog(disk, directory, record)
  return record
}

/** Checks that the log in the directory is the one with the votes cast under this node id. */
async function assertLog(disk: Disk, directory: string, {Id, LogId}: IdentityFile): Promise<void> {
  const mark = await readMark(disk, directory)
  // Files of earlier versions have no log id. If there is data without a log, the log was lost.
  const partitions = await partitionsOnDisk(disk, [directory])
  const isWhole = LogId === undefined ? (await hasLog(disk, directory)) || partitions.length === 0 : mark === LogId
  if (isWhole) return
  const found = mark === null ? 'is missing' : 'belongs to another node'
  throw dataCorrupt(
    `the raft log of node ${Id} ${found}: ${raftDirectory(directory)}`,
    sentence`Without this log, its earlier votes are unknown, so it must not run as node ${Id}. Move the original raft directory back. If it is lost, copy the data directory and keep it. Then move server_meta.txt and what is left of raft/ away, and start again: the server takes a new id and puts its replicas into quarantine. vearchctl partitions restore ID --force=down brings back those without a majority elsewhere, and vearchctl node replace ${Id} --to NEW the others`,
  )
}

export async function hasLog(disk: Disk, directory: string): Promise<boolean> {
  return (await disk.list(raftDirectory(directory))).some((name) => name.endsWith('.wal'))
}

async function readMark(disk: Disk, directory: string): Promise<string | null> {
  return (await readSealed<{LogId: string}>(disk, logMarkPath(directory)).catch(() => null))?.LogId ?? null
}

export function identityPath(directory: string): string {
  return join(directory, fileName)
}

/** The file beside the log that ties it to the node id. */
export function logMarkPath(directory: string): string {
  return join(raftDirectory(directory), markName)
}

/** The directory of the log that all raft groups of the node share. */
export function raftDirectory(directory: string): string {
  return join(directory, 'raft')
}

type Place = Pick<Config['global'], 'name' | 'data'>

/**
 * Checks that the data belongs to the named node, if one is named, or is unused. If only the file with the id is missing,
 * a new id would put intact replicas into quarantine. Errors: GUARD_FAILED.
 */
export async function assertIdentity(disk: Disk, {name, data}: Place, known: NodeId | null, named?: NodeId) {
  const [directory = ''] = data
  if (known !== null) {
    if (known === (named ?? known)) return
    throw refused(
      `${directory} belongs to node ${known}, so it cannot be used for node ${named}`,
      'Omit --node-id, or keep this directory as it is and start with another, empty one.',
    )
  }
  for (const other of data.slice(1))
    if (await disk.exists(identityPath(other)))
      throw refused(
        `${other} has the id of this server, but is not its first directory`,
        'Put it first in global.data.',
      )
  const hasPartitions = (await partitionsOnDisk(disk, data)).length > 0
  const isLogThere = await hasLog(disk, directory)
  // Without the log, no id could be used again, and partitions restore can take the replicas from quarantine.
  const isRefused = named === undefined ? hasPartitions && isLogThere : hasPartitions || isLogThere
  if (!isRefused) return
  throw refused(
    `${directory} contains data of a server whose id is missing`,
    `Put ${fileName} back. If it is lost, write {"Id":N,"ClusterName":${JSON.stringify(name)}} into it, where N is the id that this server had: see its log, or vearchctl node list.`,
  )
}

/** Returns the node's id; if there is none, allocates one and writes it to disk first. */
export async function takeIdentity(
  {disk, random, failpoints}: Pick<Env, 'disk' | 'random' | 'failpoints'>,
  directory: string,
  cluster: string,
  allocate: () => Promise<number>,
): Promise<NodeIdentity> {
  const known = await readOwnFile(disk, directory, cluster)
  const id = known?.Id ?? (await allocate())
  if (known === null) await failpoints.hit('identity.allocated')
  if (known?.LogId === undefined) {
    const LogId = Buffer.from(random.bytes(markBytes)).toString('hex')
    await disk.makeDirectory(raftDirectory(directory))
    await writeSealed(disk, logMarkPath(directory), {LogId})
    const identity: IdentityFile = {Id: id, ClusterName: cluster, LogId, Crc32: checksum(id, cluster)}
    await writeFileAtomic(disk, identityPath(directory), encodeJson(identity))
    await failpoints.hit('identity.written')
  }
  return {nodeId: nodeId(id), isNew: known === null}
}

/**
 * A checksum of the id, which Vearch's file does not have. With a flipped digit the node would act under the id of
 * another node.
 */
function checksum(id: number, cluster: string): number {
  return crc32(`${id} ${cluster}`)
}

function parsed(bytes: Uint8Array): IdentityFile | null {
  try {
    const text = new TextDecoder('utf-8', {fatal: true}).decode(bytes)
    const {Id, ClusterName, LogId, Crc32} = JSON.parse(text) as Record<string, unknown>
    if (typeof ClusterName !== 'string' || !Number.isSafeInteger(Id) || Number(Id) <= 0) return null
    if (Crc32 !== undefined && Crc32 !== checksum(Number(Id), ClusterName)) return null
    return {Id: Number(Id), ClusterName, ...(typeof LogId === 'string' ? {LogId} : {})}
  } catch {
    return null
  }
}
