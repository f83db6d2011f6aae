/** The writes that a replica in quarantine has in its log alone, because it was not closed cleanly. */
import {join} from 'node:path'
import type {LogTail, QuarantinedReplica} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import {noFailpoints} from '../../env/failpoints.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {dataCorrupt, toCodedError} from '../../errors/coded-error.js'
import {commandOf, decodeEntry} from '../../raftstore/group/entry-payload.js'
import type {GroupLog} from '../../raftstore/log.js'
import {WriteAheadLog} from '../../raftstore/wal/write-ahead-log.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import {statesOf} from '../conversion/old-states.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {decodeCommand} from '../state/command.js'
import type {SavedImage} from '../state/partition-state-machine.js'
import {gap} from './restore.js'

/** The image of the newest checkpoint. Null if there is none, or if its documents are in zvec, to which no log can be applied. */
export async function replayableImage(files: PartitionFiles): Promise<SavedImage | null> {
  const checkpoints = new Checkpoints({disk: files.disk, failpoints: noFailpoints}, files.checkpoints)
  const [state] = await statesOf(files, checkpoints)
  return state?.isOld === false ? state.image : null
}

/** Null if no write follows the newest checkpoint, or if the log does not continue it. */
export async function logTail(files: PartitionFiles, log: GroupLog, lostThrough: number): Promise<LogTail | null> {
  const image = await replayableImage(files)
  if (image === null || gap({log, lostThrough}, image) !== null) return null
  let writes = 0
  for await (const entry of log.read(image.appliedIndex + 1))
    if (['upsert', 'delete', 'take'].includes(decodeCommand(commandOf(decodeEntry(entry)).payload).kind)) writes++
  return writes === 0 ? null : {writes, term: log.lastTerm, index: log.lastIndex}
}

/**
 * Yields the commands that continue the image, if any do. Those that the replica did not know to be committed are included, because a
 * majority may have acknowledged them. Errors: DATA_CORRUPT if the log is damaged, or lacks writes that the copy's note counts.
 */
export async function* commandsAfter(env: Env, copy: QuarantinedReplica, image: SavedImage) {
  const {tail, lostThrough = 0} = copy
  const directory = join(copy.directory, 'raft')
  const shared = new WriteAheadLog(env, {directory})
  try {
    await shared.start()
    const log = shared.group(copy.partition_id)
    const isContinued = gap({log, lostThrough}, image) === null
    if (tail !== undefined && !(isContinued && log.term(tail.index) === tail.term))
      throw dataCorrupt(`${directory} lacks entries from ${image.appliedIndex + 1} to ${tail.index}`)
    if (isContinued) for await (const entry of log.read(image.appliedIndex + 1)) yield [commandOf(decodeEntry(entry))]
  } catch (thrown) {
    const hint = sentence`to restore the checkpoint without the later writes, move ${directory} elsewhere`
    throw isDamage(thrown) ? dataCorrupt(toCodedError(thrown).detail, hint) : thrown
  } finally {
    await shared.close()
  }
}
