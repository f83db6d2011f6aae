/** The writes that a replica in quarantine has in its log alone, because it was not closed cleanly. */
import {join} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import type {LogTail} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {noFailpoints} from '../../env/failpoints.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import {commandOf, decodeEntry} from '../../raftstore/group/entry-payload.js'
import type {GroupLog} from '../../raftstore/log.js'
import {WriteAheadLog} from '../../raftstore/wal/write-ahead-log.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import type {ReplayHost} from '../checkpoint/log-replay.js'
import {statesOf} from '../conversion/old-states.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {decodeCommand} from '../state/command.js'
import type {SavedImage} from '../state/partition-state-machine.js'
import {gap} from './restore.js'

/** Null if no write follows the newest checkpoint, or if the log cannot be applied to it: after a gap, or to data in zvec. */
export async function logTail(files: PartitionFiles, log: GroupLog): Promise<LogTail | null> {
  const [state] = await statesOf(
    files,
    new Checkpoints({disk: files.disk, failpoints: noFailpoints}, files.checkpoints),
  )
  if (state === undefined || state.isOld || gap({log, lostThrough: 0}, state.image) !== null) return null
  let writes = 0
  for await (const entry of log.read(state.image.appliedIndex + 1))
    if (['upsert', 'delete', 'take'].includes(decodeCommand(commandOf(decodeEntry(entry)).payload).kind)) writes++
  return writes === 0 ? null : {writes, term: log.lastTerm, index: log.lastIndex}
}

/**
 * Yields the commands after the image. Those that the replica did not know to be committed are included, because a majority may have
 * acknowledged them. Errors: DATA_CORRUPT.
 */
export async function* commandsAfter(env: ReplayHost['env'], copy: string, id: PartitionId, image: SavedImage) {
  const directory = join(copy, 'raft')
  const shared = new WriteAheadLog(env, {directory})
  try {
    await shared.start()
    const log = shared.group(id)
    const fault = gap({log, lostThrough: 0}, image)
    if (fault !== null) throw new CodedError('DATA_CORRUPT', `the log does not continue the checkpoint: ${fault}`)
    for await (const entry of log.read(image.appliedIndex + 1)) yield [commandOf(decodeEntry(entry))]
  } catch (thrown) {
    const hint = sentence`to restore the checkpoint without the later writes, move ${directory} elsewhere`
    throw isDamage(thrown) ? new CodedError('DATA_CORRUPT', toCodedError(thrown).detail, {hint}) : thrown
  } finally {
    await shared.close()
  }
}
