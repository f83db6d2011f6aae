/**
 * Opens an engine that matches its image, from the files that a stop or a crash left on disk.
 *
 * The engine is opened on links to the files of the newest checkpoint that the log continues, and reads only what it needs.
 * After it has met a damaged file, all files of a checkpoint are verified first, which finds the newest one without that
 * file. If there is none, every checkpoint stays as it is.
 */
import type {OpenReplicaEngine, ReplicaEngine} from '../../engine/engine.js'
import {isDiskFull} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import {dataCorrupt} from '../../errors/coded-error.js'
import type {GroupLog} from '../../raftstore/log.js'
import type {Checkpoint, ReplicaRecords} from '../checkpoint/checkpoints.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {assertDiskRoom} from '../server/resources.js'
import type {SavedImage, StateImage} from '../state/partition-state-machine.js'

export interface Restored {
  readonly engine: ReplicaEngine
  readonly image: StateImage
  readonly source: 'clean stop' | 'checkpoint'
}

export interface RestoreFrom extends ReplicaRecords {
  readonly env: Pick<Env, 'disk' | 'failpoints'>
  readonly files: PartitionFiles
  readonly openEngine: OpenReplicaEngine
  /** The last entry that the log has lost; the log can only continue an image that includes it. 0 if none is lost. */
  readonly lostThrough: number
}

/**
 * Errors: DATA_CORRUPT, which lists every image that was tried and its fault; DATA_TOO_NEW; the errors of a full disk,
 * after which all images are kept.
 */
export async function restoreState(from: RestoreFrom): Promise<Restored> {
  const {failpoints} = from.env
  const faults: string[] = []
  // On a full disk, the replica would stay a member of its group without being able to apply its log.
  await assertDiskRoom(from.env.disk, from.files.root, 0)
  const isSuspect = await from.files.isSuspect()
  await failpoints.hit('restore.clean.before')
  const stop = await from.files.takeStop()
  await failpoints.hit('restore.clean.after')
  const refused: Checkpoint[] = []
  for (const checkpoint of startCandidates(await from.checkpoints.list(), from.log)) {
    const restored = await fromCheckpoint(from, checkpoint, isSuspect)
    if (typeof restored !== 'string') {
      await settle(from, refused, isSuspect).catch(async (thrown: unknown) => {
        await restored.engine.close()
        throw thrown
      })
      return {...restored, source: stop?.appliedIndex === checkpoint.appliedIndex ? 'clean stop' : 'checkpoint'}
    }
    refused.push(checkpoint)
    faults.push(`checkpoint ${checkpoint.appliedIndex}: ${restored}`)
    from.events.error('partition.checkpoint.refused', {checkpoint: checkpoint.appliedIndex, fault: restored})
  }
  if (faults.length === 0) faults.push('there is no checkpoint')
  throw dataCorrupt(`${from.files.data} contains no usable state: ${faults.join('; ')}`)
}

/**
 * Returns the checkpoints that a start may try. Any log that begins with entry 1 continues the empty checkpoint, even a log that
 * has lost everything, so the empty checkpoint is excluded if the log looks lost. An intact log is behind at most one checkpoint: a
 * snapshot that a leader sent after this replica had persisted its term.
 */
export function startCandidates<State extends Pick<Checkpoint, 'appliedIndex'>>(
  all: readonly State[],
  log: GroupLog,
): readonly State[] {
  const ahead = all.filter(({appliedIndex}) => appliedIndex > log.lastIndex)
  const isLogLost = ahead.length > (log.hardState.term === 0 ? 0 : 1)
  return isLogLost ? all.filter(({appliedIndex}) => appliedIndex > 0) : all
}

/** A successful restore proves that the rejected checkpoints are damaged, and that the machine was not at fault. */
async function settle(from: RestoreFrom, refused: readonly Checkpoint[], wasSuspect: boolean): Promise<void> {
  if (refused.length > 0) await from.env.failpoints.hit('restore.aside.before')
  for (const broken of refused) await from.checkpoints.quarantine(broken)
  if (wasSuspect) await from.files.clearSuspect()
}

/** Returns the open engine with its image, or the fault of the checkpoint. */
async function fromCheckpoint(
  from: RestoreFrom,
  checkpoint: Checkpoint,
  isSuspect: boolean,
): Promise<Omit<Restored, 'source'> | string> {
  const {env, checkpoints, files} = from
  try {
    const image = await checkpoints.image(checkpoint)
    const fault = gap(from, image)
    if (fault !== null) return fault
    if (isSuspect) await checkpoints.verify(checkpoint)
    await env.failpoints.hit('restore.copy.before')
    await checkpoints.linkEngine(checkpoint, files.live)
    await env.failpoints.hit('restore.copy.after')
    return {engine: await open(from, image), image}
  } catch (thrown) {
    if (!isOfCheckpoint(thrown)) throw thrown
    return (thrown as Error).message
  }
}

/** A lack of disk space, memory, open files or permissions, or a file of a newer version, does not prove that the checkpoint is damaged. */
function isOfCheckpoint(thrown: unknown): boolean {
  const {code, errorName} = Object(thrown) as {code?: string; errorName?: string}
  const ofMachine = ['EMFILE', 'ENFILE', 'ENOMEM', 'EACCES', 'EPERM', 'PARTITION_RESOURCE_EXHAUSTED', 'DATA_TOO_NEW']
  return !isDiskFull(thrown) && !ofMachine.includes(errorName ?? code ?? '')
}

/**
 * Returns the reason why the log does not continue the image, or null. A checkpoint that was fetched from another
 * server but never installed may have another term than the log's entry at that index. Images of earlier versions have
 * no term.
 */
export function gap(
  {log, lostThrough}: Pick<RestoreFrom, 'log' | 'lostThrough'>,
  {appliedIndex, term}: Pick<SavedImage, 'appliedIndex'> & Partial<SavedImage>,
): string | null {
  if (appliedIndex < lostThrough)
    return `it ends at entry ${appliedIndex}, but the log has lost entries up to entry ${lostThrough}`
  if (log.firstIndex > appliedIndex + 1)
    return `it ends at entry ${appliedIndex}, but the log starts at entry ${log.firstIndex}`
  if (log.lastIndex < appliedIndex)
    return `it ends at entry ${appliedIndex}, but the log ends earlier, at entry ${log.lastIndex}`
  const logged = log.term(appliedIndex)
  if (term !== undefined && term !== logged)
    return `its entry ${appliedIndex} has term ${term}, but term ${logged} in the log`
  return null
}

async function open({env, files, openEngine}: RestoreFrom, image: SavedImage): Promise<ReplicaEngine> {
  await env.failpoints.hit('restore.open.before')
  const engine = await openEngine(files.live, image.space)
  try {
    await env.failpoints.hit('restore.open.after')
    const {documents} = engine.status()
    if (documents === image.documents) return engine
    throw new Error(`it contains ${documents} documents instead of ${image.documents}`)
  } catch (thrown) {
    await engine.close()
    throw thrown
  }
}
