/**
 * Verifies the data directory of a stopped node against the checksums stored in it: the node id, the log, and the small
 * files and checkpoints of each partition. The live engine does not count, because the next start replaces it by a
 * checkpoint. Nothing is changed.
 */
import {join} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import {asText, isObject, jsonOrNull} from '../../entity/json.js'
import {bytesBelow, type Disk, withFile} from '../../env/disk.js'
import {noFailpoints} from '../../env/failpoints.js'
import {readSealed} from '../../env/files/sealed-file.js'
import {CodedError, isError} from '../../errors/coded-error.js'
import {verifyLog} from '../../raftstore/wal/verification.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import {cleanStopPath} from '../conversion/old-states.js'
import {PartitionFiles, partitionsOnDisk} from '../replica/partition-files.js'
import {identityPath, raftDirectory, readIdentity} from '../server/node-identity.js'

export interface VerifiedFile {
  readonly what: 'identity' | 'log' | 'state' | 'checkpoint' | 'engine' | 'partition'
  /** Null for files that do not belong to a single partition. */
  readonly partition: PartitionId | null
  readonly path: string
  readonly bytes: number
  /**
   * `torn`: the log ends with an unacknowledged write, which the next start cuts off. `unchecked`: there is no
   * checksum, or a newer version wrote the file.
   */
  readonly state: 'sound' | 'torn' | 'damaged' | 'unchecked'
  readonly fault: string | null
}

export async function* verifyDirectory(disk: Disk, root: string): AsyncGenerator<VerifiedFile> {
  const identity = identityPath(root)
  if (await disk.exists(identity)) {
    yield await verified({what: 'identity', partition: null, path: identity}, async () => {
      await readIdentity(disk, root, await clusterIn(disk, identity))
      return {bytes: await bytesOf(disk, identity)}
    })
  }
  for await (const segment of verifyLog(disk, raftDirectory(root))) {
    const {path, bytes, state, fault} = segment
    yield {what: 'log', partition: null, path, bytes, state, fault}
  }
  for (const id of await partitionsOnDisk(disk, [root])) {
    const files = new PartitionFiles(disk, root, id)
    if (!(await files.isDiscarded())) yield* verifyPartition(files)
  }
}

async function* verifyPartition(files: PartitionFiles): AsyncGenerator<VerifiedFile> {
  const {disk, id: partition, meta, data} = files
  const marks = ['settings.json', 'joined.json', 'aside.json'].map((name) => join(meta, name))
  for (const path of [...marks, join(data, 'stopped.json')]) {
    if (!(await disk.exists(path))) continue
    yield await verified({what: 'state', partition, path}, async () => {
      await readSealed(disk, path)
      return {bytes: await bytesOf(disk, path)}
    })
  }
  const images: VerifiedFile[] = []
  const clean = cleanStopPath(files)
  // The engine of an earlier version's clean stop is converted at the next start. It has no checksums.
  if (await disk.exists(clean)) {
    const engine = await verified({what: 'engine', partition, path: files.live}, async () => {
      await readSealed(disk, clean)
      return {bytes: await bytesBelow(disk, files.live), isChecked: false}
    })
    images.push(engine)
    yield engine
  }
  const checkpoints = new Checkpoints({disk, failpoints: noFailpoints}, files.checkpoints)
  for (const checkpoint of await checkpoints.list()) {
    const image = await verified({what: 'checkpoint', partition, path: checkpoint.directory}, () =>
      checkpoints.verify(checkpoint),
    )
    images.push(image)
    yield image
  }
  if (images.some(({state}) => state !== 'damaged')) return
  const fault = 'no undamaged copy of its state is left here; rebuild the partition from another replica'
  yield {what: 'partition', partition, path: data, bytes: 0, state: 'damaged', fault}
}

type Subject = Pick<VerifiedFile, 'what' | 'partition' | 'path'>

/** An unreadable file counts as damaged, a file of a newer version as unchecked. */
async function verified(
  subject: Subject,
  verify: () => Promise<{readonly bytes: number; readonly isChecked?: boolean}>,
): Promise<VerifiedFile> {
  try {
    const {bytes, isChecked = true} = await verify()
    return {...subject, bytes, state: isChecked ? 'sound' : 'unchecked', fault: null}
  } catch (thrown) {
    const fault = thrown instanceof CodedError ? thrown.detail : (thrown as Error).message
    return {...subject, bytes: 0, state: isError(thrown, 'DATA_TOO_NEW') ? 'unchecked' : 'damaged', fault}
  }
}

/** Returns the cluster that the file itself names; this function does not check whether it is the right one. */
async function clusterIn(disk: Disk, path: string): Promise<string> {
  const record = jsonOrNull(await disk.readFile(path).catch(() => null))
  return isObject(record) ? asText(record.ClusterName) : ''
}

function bytesOf(disk: Disk, path: string): Promise<number> {
  return withFile(disk, path, {readOnly: true}, (file) => file.size())
}
