/**
 * Backs up the state of a partition and restores it. The files of a checkpoint go to the storage and come from there;
 * the log is not part of a backup, but may be shipped beside it (`log-shipping.ts`).
 *
 * Every replica of a restored partition begins with the same files, as a snapshot at index 1, and with a log that is compacted up
 * to there. A replica that joins the group afterwards therefore gets a checkpoint, as it must: a log from entry 1 on would give it
 * an empty engine.
 */
import {blocksIn, encodeStoredPartition, readStoredPartition} from '../../backup/backup-catalogue.js'
import type {ObjectStore, StoreEnv} from '../../backup/object-calls.js'
import {openObjectStore} from '../../backup/object-store.js'
import {type FilesWrite, storeFiles, writeFiles} from '../../backup/stored-files.js'
import type {PartitionSummary, StoredPartition} from '../../entity/backup.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {paramError} from '../../errors/coded-error.js'
import type {GroupLog} from '../../raftstore/log.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import {assertDiskRoom} from '../server/resources.js'
import {type Checkpoint, type Checkpoints, engineDirectoryOf} from './checkpoints.js'
import {type ReplayHost, replayShippedLog} from './log-replay.js'

/** The log index and term assigned to a state that is restored from a backup. */
const restoredEntry = {index: 1, term: 1} as const

/** Stores a checkpoint. Errors: those of the storage; DATA_CORRUPT if the checkpoint is damaged. */
export async function storeCheckpoint(
  env: StoreEnv,
  checkpoints: Checkpoints,
  checkpoint: Checkpoint,
  {partitionId, storage, source, mark, isFull, time}: PsRequest<'backUpPartition'> & {readonly time: number},
  {signal, pace, onStored}: Omit<FilesWrite, 'isFull'>,
): Promise<PartitionSummary> {
  const store = openObjectStore(storage, env)
  await assertShared(store, {partitionId, storage, mark}, signal)
  const blocks = blocksIn(store, source)
  const {appliedIndex, term, nextDocid, documents, space} = await checkpoints.image(checkpoint)
  const files = await storeFiles(env.disk, engineDirectoryOf(checkpoint), blocks, {signal, isFull, onStored, pace})
  await checkpoints.assertIntact(checkpoint, files)
  const summary = {
    partition_id: partitionId,
    applied_index: appliedIndex,
    term,
    time,
    next_docid: nextDocid,
    documents,
    bytes: files.reduce((sum, {bytes}) => sum + bytes, 0),
  }
  const state: StoredPartition = {...summary, space, files}
  return {...summary, state: await blocks.write(encodeStoredPartition(state), {signal, isFull})}
}

/** Errors: PARAM_ERROR if this server does not see the object `mark`, which the master has written. */
export async function assertShared(
  store: ObjectStore,
  {partitionId, storage, mark}: Pick<PsRequest<'backUpPartition'>, 'partitionId' | 'storage' | 'mark'>,
  signal: AbortSignal,
): Promise<void> {
  if ((await store.size(mark, signal)) !== null) return
  const what = storage.kind === 'directory' ? 'directory' : 'storage'
  throw paramError(
    `the server of partition ${partitionId} does not find ${mark} in ${store.place}, where the master wrote it: the ${what} must be one that all servers share`,
  )
}

/** The initial state of a new replica. */
export interface FirstState {
  readonly appliedIndex: number
  readonly term: number
  readonly nextDocid: number
  readonly documents: number
  readonly bytes: number
  /** Writes the engine's files and returns them; there are none if the engine is empty. */
  writeEngine(directory: string): Promise<readonly FileSummary[]>
  /** Changes the files that were written, and returns what differs then. */
  advance?(directory: string): Promise<Pick<FirstState, 'nextDocid' | 'documents'> & {files: readonly FileSummary[]}>
}

export const emptyState: FirstState = {
  appliedIndex: 0,
  term: 0,
  nextDocid: 0,
  documents: 0,
  bytes: 0,
  writeEngine: () => Promise.resolve([]),
}

/** Errors: those of the storage; DATA_CORRUPT if the backup is damaged. */
export async function stateFrom(
  host: ReplayHost,
  {storage, source, state, replay}: Omit<PsRequest<'restorePartition'>, 'partitionId' | 'space'>,
  signal: AbortSignal,
): Promise<FirstState> {
  const {env} = host
  const store = openObjectStore(storage, env)
  const blocks = blocksIn(store, source)
  if (storage.kind === 'directory' && (await store.size(blocks.keyOf(state), signal)) === null) {
    throw paramError(
      `a partition server does not find ${blocks.keyOf(state)} in ${store.place}: the directory must be one that all servers share, and the backup whole (vearchctl backup verify)`,
    )
  }
  const stored = await readStoredPartition(blocks, state)
  const {next_docid: nextDocid, documents, bytes, files} = stored
  return {
    appliedIndex: restoredEntry.index,
    term: restoredEntry.term,
    nextDocid,
    documents,
    bytes,
    async writeEngine(directory) {
      // The check before the first block is not enough: other restores and the log take room meanwhile.
      await writeFiles(env.disk, directory, blocks, {files, signal}, (more) =>
        assertDiskRoom(env.disk, directory, more),
      )
      return files.map(({path, bytes, crc}) => ({path, bytes, crc}))
    },
    ...(replay && {advance: (directory) => replayShippedLog(host, directory, {store, state: stored, replay}, signal)}),
  }
}

/** Initialises the log of a new replica so that it continues after the initial state. */
export async function beginLog(log: GroupLog, {appliedIndex, term}: FirstState): Promise<void> {
  if (appliedIndex === 0) return
  await Promise.all([log.restart(appliedIndex, term), log.saveHardState({term, vote: 0, commit: appliedIndex})])
}
