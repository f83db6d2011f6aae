/**
 * Decides what a request to delete a replica may do. Data is deleted only if it is known to belong to the space that was
 * removed; in doubt it goes into quarantine.
 */
import {isSameSpace, type SpaceIdentity} from '../../entity/space.js'
import {decodeEntry} from '../../raftstore/group/entry-payload.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import {newestNote, removeQuarantined} from '../recovery/quarantine.js'
import {decodeCommand} from '../state/command.js'
import type {PartitionHost} from './partition-opening.js'
import type {ReplicaLifecycle} from './replica-lifecycle.js'
import {ownedByAnother} from './replica-owner.js'

/**
 * Removes the replica and its copies in quarantine, as far as they belong to the space that is meant. Must run in the
 * partition's turn. Errors: PARTITION_EXIST if the replica belongs to another space.
 */
export async function removeReplica(
  host: PartitionHost,
  lifecycle: ReplicaLifecycle,
  {partitionId: id, owner: meant, isUnused = false}: PsRequest<'deletePartition'>,
): Promise<void> {
  const {files} = lifecycle
  const isMeant = async (space: SpaceIdentity) =>
    meant === undefined ? host.isRemoved(space.id, id) : isSameSpace(space, meant)
  const wasShelved = !isUnused && (await newestNote(files))?.shelved !== undefined
  // An earlier attempt may have put the documents there.
  if (!isUnused) await removeQuarantined(files, isMeant)
  if (await files.isDiscarded()) return lifecycle.remove()
  const owner = await lifecycle.owner()
  // The log still has the vote of a shelved replica.
  if (wasShelved && owner === null && (await newestNote(files)) === null && !(await files.disk.exists(files.data)))
    await host.sharedLog.dropGroup(id)
  if (owner === null)
    await lifecycle.quarantine('it was to be deleted, but its files do not say which space it belongs to')
  else if (!(await isMeant(owner))) throw ownedByAnother('PARTITION_EXIST', id, owner)
  else if (isUnused && (await mayHaveDocuments(host, lifecycle)))
    await lifecycle.quarantine(`it has documents, but space ${owner.name} never used it, as after a failed restore`)
  else await lifecycle.remove()
}

/** Scans the log, because a replica that is closed or still replaying cannot count its documents. */
async function mayHaveDocuments({sharedLog, damage}: PartitionHost, {id}: ReplicaLifecycle): Promise<boolean> {
  const log = sharedLog.group(id)
  if (log.firstIndex > 1 || damage?.of(id) != null) return true
  for await (const stored of log.read(log.firstIndex)) {
    const entry = decodeEntry(stored)
    if (entry.kind === 'command' && decodeCommand(entry.payload).kind === 'upsert') return true
  }
  return false
}
