/** Determines which space owns a replica's files, and builds the error for a call that names another space. */
import type {PartitionId} from '../../entity/ids.js'
import {isSameSpace, type Space, type SpaceIdentity} from '../../entity/space.js'
import {CodedError} from '../../errors/coded-error.js'
import {newestImage} from '../recovery/quarantined-state.js'
import type {PartitionFiles} from './partition-files.js'

/** Null if no file names the owner. Images take precedence over `meta.txt`, because they have checksums. */
export async function storedOwner(files: PartitionFiles): Promise<Space | null> {
  const found = await newestImage(files.disk, files.root, files.id).catch(() => null)
  return found?.image.space ?? files.readSpace()
}

/** Like `storedOwner`, but with the changes of the space since the last image, which `meta.txt` has. */
export async function newestOwner(files: PartitionFiles): Promise<Space | null> {
  const [owner, written] = await Promise.all([storedOwner(files), files.readSpace()])
  return isSameOwner(owner, written) && (written?.version ?? 0) > (owner?.version ?? 0) ? written : owner
}

/** Whether both are known to be the same space, or neither is known. */
export function isSameOwner(one: SpaceIdentity | null, other: SpaceIdentity | null): boolean {
  return one === null || other === null ? one === other : isSameSpace(one, other)
}

export function ownedByAnother(
  errorName: 'PARTITION_EXIST' | 'PARTITION_NOT_EXIST',
  partition: PartitionId,
  {id, name}: Space,
): CodedError {
  return new CodedError(
    errorName,
    `partition ${partition} already exists on this node and belongs to space ${id} (${name}), which is not the one that was meant`,
    {hint: 'the metadata may be older than the data of this server: vearchctl doctor'},
  )
}
