/**
 * Opens an engine that matches its image, from the files that a stop or a crash left on disk.
 *
 * There are two sources, in this order: the live engine after a clean stop, and a copy of the newest checkpoint that
 * opens. Both match their image exactly, so the log can be replayed from there. A live engine is never opened after a
 * crash: if zvec was killed while it sealed or optimised a segment, its files may not open, or may open with a wrong
 * number of documents.
 */
import type {OpenReplicaEngine, ReplicaEngine} from '../engine/engine.js'
import type {Space} from '../entity/space.js'
import type {Env} from '../env/env.js'
import type {Log} from '../env/log.js'
import {CodedError} from '../errors/coded-error.js'
import type {GroupLog} from '../raftstore/log.js'
import type {Checkpoint, Checkpoints} from './checkpoints.js'
import type {PartitionFiles} from './partition-files.js'
import type {SavedImage, StateImage} from './partition-state-machine.js'
import {assertDiskRoom} from './resources.js'

/** Opens the engine in another process; resolves with the fault, or null if there is none. */
export type ProbeEngine = (directory: string, space: Space) => Promise<string | null>

export interface Restored {
  readonly engine: ReplicaEngine
  readonly image: StateImage
  readonly source: 'clean stop' | 'checkpoint'
}

export interface RestoreFrom {
  readonly env: Pick<Env, 'disk' | 'failpoints'>
  readonly files: PartitionFiles
  readonly checkpoints: Checkpoints
  readonly log: GroupLog
  readonly openEngine: OpenReplicaEngine
  readonly probeEngine: ProbeEngine
  readonly events: Log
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
  // without room on the disk, zvec would report an undamaged image as damaged
  await assertDiskRoom(from.env.disk, from.files.root, 0)
  const suspect = await from.files.diedOpening()
  await failpoints.hit('restore.clean.before')
  const clean = await from.files.takeClean()
  await failpoints.hit('restore.clean.after')
  if (clean !== null) {
    const fault = gap(from, clean)
    if (fault === null) {
      const opened = await open(from, clean, suspect)
      if (typeof opened !== 'string') return {engine: opened, image: clean, source: 'clean stop'}
      faults.push(`live engine: ${opened}`)
      const quarantine = await from.files.quarantineLive()
      from.events.error('partition.live.broken', {fault: opened, setAside: quarantine})
    } else faults.push(`live engine: ${fault}`)
  }
  const refused: Checkpoint[] = []
  for (const checkpoint of await from.checkpoints.list()) {
    const restored = await fromCheckpoint(from, checkpoint, suspect)
    if (typeof restored !== 'string') {
      // The successful restore proves that the refused checkpoints are damaged, and that the reason was not a full
      // disk.
      if (refused.length > 0) await failpoints.hit('restore.aside.before')
      for (const broken of refused) await from.checkpoints.quarantine(broken)
      return restored
    }
    refused.push(checkpoint)
    faults.push(`checkpoint ${checkpoint.appliedIndex}: ${restored}`)
    from.events.error('partition.checkpoint.refused', {checkpoint: checkpoint.appliedIndex, fault: restored})
  }
  if (faults.length === 0) faults.push('there is no checkpoint')
  throw new CodedError('DATA_CORRUPT', `${from.files.data} contains no usable state: ${faults.join('; ')}`)
}

async function fromCheckpoint(from: RestoreFrom, checkpoint: Checkpoint, suspect: boolean): Promise<Restored | string> {
  try {
    const image = await from.checkpoints.image(checkpoint)
    const fault = gap(from, image)
    if (fault !== null) return fault
    await from.env.failpoints.hit('restore.copy.before')
    await from.checkpoints.copyEngine(checkpoint, from.files.live)
    await from.env.failpoints.hit('restore.copy.after')
    const opened = await open(from, image, suspect)
    return typeof opened === 'string' ? opened : {engine: opened, image, source: 'checkpoint'}
  } catch (thrown) {
    if (!isOfCheckpoint(thrown)) throw thrown
    return (thrown as Error).message
  }
}

/** A full disk, a file of a newer version or the loss of the engines' process does not prove that the checkpoint is damaged. */
function isOfCheckpoint(thrown: unknown): boolean {
  const {code, errorName} = Object(thrown) as {code?: unknown; errorName?: unknown}
  return (
    code !== 'ENOSPC' &&
    code !== 'EDQUOT' &&
    errorName !== 'PARTITION_RESOURCE_EXHAUSTED' &&
    errorName !== 'DATA_TOO_NEW' &&
    !isEngineLoss(thrown)
  )
}

function isEngineLoss(thrown: unknown): boolean {
  return thrown instanceof CodedError && thrown.errorName === 'CALL_RPCCLIENT_FAILED'
}

/**
 * Returns the reason why the log does not continue the image, or null. A checkpoint that was fetched from another
 * server but never installed may have another term than the log's entry at that index. Images of earlier versions have
 * no term.
 */
function gap(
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

/** Returns the open engine, or its fault. A missing directory is an empty engine. */
async function open(from: RestoreFrom, image: SavedImage, suspect: boolean): Promise<ReplicaEngine | string> {
  const {files} = from
  if (suspect && (await files.disk.exists(files.live))) {
    const fault = await from.probeEngine(files.live, image.space)
    if (fault !== null) return fault
  }
  await files.markOpening()
  const opened = await openWhole(from, image)
  await files.markOpened()
  return opened
}

/**
 * Throws if the process of the engines ends meanwhile. Another partition may have caused that, so the next attempt finds the
 * mark of this one, and tries the files in a process of their own.
 */
async function openWhole(from: RestoreFrom, image: SavedImage): Promise<ReplicaEngine | string> {
  try {
    await from.env.failpoints.hit('restore.open.before')
    const engine = await from.openEngine(from.files.live, image.space)
    await from.env.failpoints.hit('restore.open.after')
    const {documents} = engine.status()
    if (documents === image.documents) return engine
    await engine.close()
    return `it contains ${documents} documents instead of ${image.documents}`
  } catch (thrown) {
    if (isEngineLoss(thrown)) throw thrown
    return (thrown as Error).message
  }
}
