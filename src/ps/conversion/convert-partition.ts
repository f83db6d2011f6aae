/**
 * Replaces the old states of a partition (`old-states.ts`) by one checkpoint of the present engine.
 *
 *     1. copy      the newest old state that the log continues, to data/<id>/converting/, and check its checksums
 *     2. convert   write its documents to new files there, reopen these, and compare each document
 *     3. commit    make the files a checkpoint with the same image; this is the only step that counts after a crash
 *     4. clear     remove the old states
 *
 * - Until step 3 nothing but `converting/` is written, so an earlier version can go on with the partition.
 * - A state that proves damaged is skipped in favour of the next older one, and is quarantined only once that one is converted.
 * - After a crash, the steps begin again at 1, or at 4 if the checkpoint exists.
 */
import {join} from 'node:path'
import {type ConvertedFiles, convertDocuments, type DocumentConversion} from '../../conversion/convert-documents.js'
import type {OldDocuments, OldEngine} from '../../conversion/old-engine.js'
import type {Env} from '../../env/env.js'
import {fileSummaries, firstDifference} from '../../env/files/file-summary.js'
import {changedFile, isDamage} from '../../env/files/sealed-file.js'
import {dataCorrupt, toCodedError} from '../../errors/coded-error.js'
import {gap, type RestoreFrom, startCandidates} from '../recovery/restore.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {assertDiskRoom} from '../server/resources.js'
import {cleanStopPath, type FoundState, oldCleanStop, statesOf} from './old-states.js'

export interface ConversionParts extends Omit<RestoreFrom, 'env'> {
  readonly env: Pick<Env, 'disk' | 'clock'>
  readonly oldEngine: OldEngine
}

export interface ConversionRun {
  readonly signal: AbortSignal
  /** Runs the conversion of a state once the server has a free slot and enough disk space. */
  inTurn<T>(state: FoundState, convert: () => Promise<T>): Promise<T>
  onProgress(state: FoundState, ...progress: Parameters<DocumentConversion['onProgress']>): void
}

/** Returns the state with which the partition would start if that is old; null if there is nothing to convert. */
export async function stateToConvert(parts: Omit<ConversionParts, 'oldEngine'>): Promise<FoundState | null> {
  const states = await statesOf(parts.files, parts.checkpoints)
  const first = states.find((state) => logFault(parts, state, states) === null)
  return first?.isOld ? first : null
}

/**
 * Runs the remaining steps of those listed above. Errors: DATA_CORRUPT, which lists every state that was tried; those of `run`, of
 * the old engine and of the disk; the reason of the signal.
 */
export async function convertPartition(parts: ConversionParts, run: ConversionRun): Promise<void> {
  const {files, checkpoints, events} = parts
  const states = await statesOf(files, checkpoints)
  if (!states.some(({isOld}) => isOld) && !(await files.disk.exists(scratchOf(files)))) return
  const faults: string[] = []
  for (const state of states) {
    try {
      const fault = logFault(parts, state, states)
      if (fault !== null) throw dataCorrupt(fault)
      if (state.isOld) await run.inTurn(state, () => convertState(parts, run, state))
      else if (state.checkpoint !== null)
        await checkpoints.verify(state.checkpoint).then(() => setNewerAside(parts, state))
      return await clear(parts, state)
    } catch (thrown) {
      if (!isDamage(thrown)) throw thrown
      const [name, fault] = [nameOf(state), toCodedError(thrown).detail]
      events.error('partition.conversion.refused', {state: name, fault})
      faults.push(`${name}: ${fault}`)
    }
  }
  throw dataCorrupt(`${files.data} contains no usable state: ${faults.join('; ')}`)
}

/** Returns why the log does not continue the state, or null. A log that has lost everything must not make the partition empty. */
function logFault(
  parts: Pick<ConversionParts, 'log' | 'lostThrough'>,
  {image}: FoundState,
  all: readonly FoundState[],
): string | null {
  const {log} = parts
  const isBehindStop = all.some((state) => state.checkpoint === null && state.image.appliedIndex > log.lastIndex)
  const isCandidate = startCandidates(
    all.map((state) => state.image),
    log,
  ).includes(image)
  if (image.appliedIndex === 0 && (isBehindStop || !isCandidate))
    return 'it is empty, and the log has lost what followed it'
  return gap(parts, image)
}

async function convertState(parts: ConversionParts, run: ConversionRun, state: FoundState): Promise<void> {
  const {env, files, checkpoints, openEngine, events} = parts
  const {disk, clock} = env
  const {image} = state
  const [scratch, startedAtMs] = [scratchOf(files), clock.nowMs()]
  events.info('partition.conversion.started', {state: nameOf(state), documents: image.documents})
  await disk.remove(scratch)
  await disk.syncDirectory(files.data)
  await disk.makeDirectory(scratch)
  let converted: ConvertedFiles
  try {
    const old = await openCopy(parts, state, run.signal)
    const onProgress: DocumentConversion['onProgress'] = (...progress) => run.onProgress(state, ...progress)
    const conversion = {disk, openEngine, old, image, scratch, signal: run.signal, onProgress}
    converted = await convertDocuments(conversion).finally(() => old.close())
  } catch (thrown) {
    // On a full disk, zvec reports intact files as damaged.
    await assertDiskRoom(disk, files.data, 0).finally(() => disk.remove(scratch))
    throw thrown
  }
  await setNewerAside(parts, state)
  await checkpoints.write(async (directory) => {
    await disk.makeDirectory(directory)
    for (const {path} of converted.files) await disk.link(join(converted.directory, path), join(directory, path))
    return {image, files: converted.files}
  })
  const bytes = converted.files.reduce((sum, file) => sum + file.bytes, 0)
  const ms = Math.round(clock.nowMs() - startedAtMs)
  events.info('partition.converted', {appliedIndex: image.appliedIndex, documents: image.documents, bytes, ms})
}

const noDocuments: OldDocuments = {async *batches() {}, close: async () => {}}

async function openCopy(parts: ConversionParts, state: FoundState, signal: AbortSignal): Promise<OldDocuments> {
  const {disk, clock} = parts.env
  if (state.image.documents === 0) return noDocuments
  if (!(await disk.exists(state.directory))) throw dataCorrupt(`${state.directory} is missing`)
  // A unique name, because the reader process of a killed server may still be using the previous copy.
  const copy = join(scratchOf(parts.files), `old-${clock.wallMs()}`)
  await disk.copyTree(state.directory, copy)
  const changed = state.files === undefined ? null : firstDifference(state.files, await fileSummaries(disk, copy))
  if (changed !== null) throw changedFile(join(state.directory, changed))
  signal.throwIfAborted()
  return parts.oldEngine.open(copy, state.image.space, signal)
}

/** Quarantines the newer checkpoints, which were rejected. Their files stay for diagnosis until the next checkpoint. */
async function setNewerAside({env, checkpoints}: ConversionParts, {image}: FoundState): Promise<void> {
  for (const checkpoint of await checkpoints.list())
    if (checkpoint.appliedIndex > image.appliedIndex) await checkpoints.quarantine(checkpoint)
  // An interrupted run may have left directory entries that are not fsynced, and the next steps rely on them.
  await env.disk.syncDirectory(checkpoints.directory)
}

/** What old versions kept beside their checkpoints: the live engine, engines that failed to open, and a marker file. */
const oldNames = /^(?:live(?:\..+)?|opening)$/

/**
 * Removes the old states. Each is renamed before its files are deleted, so that a crash leaves no partial state. `converting/` goes
 * last.
 */
async function clear({files, checkpoints}: ConversionParts, kept: FoundState): Promise<void> {
  const {disk, data} = files
  const {appliedIndex} = kept.image
  if ((await oldCleanStop(files))?.image.appliedIndex === appliedIndex) await files.markStopped({appliedIndex})
  await disk.remove(cleanStopPath(files))
  await disk.syncDirectory(data)
  for (const {isOld, checkpoint} of await statesOf(files, checkpoints)) {
    if (!isOld || checkpoint === null) continue
    await checkpoints.quarantine(checkpoint)
    await disk.remove(`${checkpoint.directory}.broken`)
  }
  await disk.remove(join(files.checkpoints, `${appliedIndex}.replaced`))
  for (const name of await disk.list(data)) if (oldNames.test(name)) await disk.remove(join(data, name))
  for (const directory of [files.checkpoints, data]) await disk.syncDirectory(directory)
  await disk.remove(scratchOf(files))
}

function scratchOf({data}: PartitionFiles): string {
  return join(data, 'converting')
}

function nameOf({checkpoint}: FoundState): string {
  return checkpoint === null ? 'live engine' : `checkpoint ${checkpoint.appliedIndex}`
}
