/**
 * A replica of a deleted space waits in quarantine, with a note that says so, and can return from there as it was: with its
 * log, its term and its vote. For its group that is no more than a restart.
 */
import {join} from 'node:path'
import type {Config} from '../../config/config.js'
import type {PartitionId} from '../../entity/ids.js'
import type {QuarantinedReplica} from '../../entity/report.js'
import {isSameSpace, type SpaceIdentity} from '../../entity/space.js'
import type {Disk} from '../../env/disk.js'
import {writeSealed} from '../../env/files/sealed-file.js'
import {withLog} from '../../raftstore/wal/write-ahead-log.js'
import {PartitionFiles, partitionsOnDisk} from '../replica/partition-files.js'
import {storedOwner} from '../replica/replica-owner.js'
import {diskRoom, isExhausted, reservedShare} from '../server/resources.js'
import {
  copyGroupLog,
  finishQuarantine,
  forgetLog,
  listQuarantined,
  moveDurably,
  newestNote,
  type QuarantineParts,
  quarantineNoteName,
} from './quarantine.js'

/** Returns the note of the partition's shelved copy, or null. A move to the shelf that has failed is completed first. */
export async function shelvedCopy(parts: QuarantineParts, files: PartitionFiles): Promise<QuarantinedReplica | null> {
  if ((await files.readQuarantineNote())?.shelved !== undefined) await finishQuarantine(parts, files)
  const note = await newestNote(files)
  return note?.shelved === undefined ? null : note
}

/**
 * Moves a shelved copy of this space back, if the partition has no files. Its small files go last, so after a crash the move
 * is repeated.
 */
export async function unshelve(parts: QuarantineParts, files: PartitionFiles, space: SpaceIdentity): Promise<void> {
  const {env, sharedLog} = parts
  const note = await shelvedCopy(parts, files)
  if (note === null) return
  const copy = new PartitionFiles(env.disk, note.directory, files.id)
  if (await files.hasSpace()) return (await copy.hasSpace()) ? undefined : env.disk.remove(copy.root)
  const owner = await storedOwner(copy)
  if (owner === null || !isSameSpace(owner, space)) return
  const directory = join(copy.root, 'raft')
  await withLog(env, {directory}, async (log) => {
    await forgetLog(sharedLog.group(files.id), sharedLog)
    await copyGroupLog(log.group(files.id), sharedLog.group(files.id))
  })
  await moveDurably(parts, copy.data, files.data)
  await moveDurably(parts, copy.meta, files.meta)
  await env.disk.remove(copy.root)
  env.log.info('ps.partition.unshelved', {partitionId: files.id})
}

/** The partitions that have files on a disk that is full, or nearly: room is to be made before writes are refused. */
export async function onFullDisks(disk: Disk, {data, resource_limit_rate}: Config['global']): Promise<PartitionId[]> {
  const full: string[] = []
  for (const root of data)
    if (isExhausted([await diskRoom(disk, root)], resource_limit_rate - reservedShare)) full.push(root)
  const copies = (await listQuarantined(disk, full)).map(({partition_id}) => partition_id)
  return [...copies, ...(await partitionsOnDisk(disk, full))]
}

/** A new replica makes a shelved one outdated, which stays in quarantine like any other. */
export async function outdateShelved(files: PartitionFiles): Promise<void> {
  const found = await newestNote(files)
  if (found?.shelved === undefined) return
  const {shelved: _, ...note} = found
  await writeSealed(files.disk, join(note.directory, quarantineNoteName), note)
}
