/** Applies entries to the files of a backup or a quarantined copy, before they become the first checkpoint of a new replica. */
import {dirname} from 'node:path'
import {shippedEntries} from '../../backup/log/log-chunks.js'
import type {LogReplay} from '../../backup/log/restore-point.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import type {OpenReplicaEngine} from '../../engine/engine.js'
import type {StoredPartition} from '../../entity/backup.js'
import type {PartitionId} from '../../entity/ids.js'
import type {Env} from '../../env/env.js'
import type {LogEntry} from '../../raftstore/log.js'
import {assertDiskRoom} from '../server/resources.js'
import {PartitionStateMachine, type StateImage} from '../state/partition-state-machine.js'
import {replayBytesMax} from './checkpoint-policy.js'

export interface ReplayHost {
  readonly env: Env
  readonly openEngine: OpenReplicaEngine
}

/** Errors: those of the storage and the disk; DATA_CORRUPT if the log is damaged. */
export function replayShippedLog(
  host: ReplayHost,
  directory: string,
  {store, state, replay}: {readonly store: ObjectStore; readonly state: StoredPartition; readonly replay: LogReplay},
  signal: AbortSignal,
) {
  // A checkpoint may be older than the start of the log, if the entries in between were no commands.
  const after = Math.max(state.applied_index, replay.after)
  async function* batches() {
    let bytes = 0
    for await (const entries of shippedEntries(store, replay.prefix, {after, index: replay.index}, signal)) {
      const later = entries.findIndex(({second}) => second >= replay.at)
      const due = entries.slice(0, later < 0 ? undefined : later)
      for (const {payload} of due) bytes += payload.length
      // What the engine has in memory is written at the end.
      await assertDiskRoom(host.env.disk, dirname(directory), Math.min(bytes, replayBytesMax))
      yield due.map((entry) => ({term: 0, ...entry}))
      if (later >= 0) return
    }
  }
  return replayLog(host, directory, {appliedIndex: after, nextDocid: state.next_docid, space: state.space}, batches())
}

/** Replaces the engine's files in `directory`, which match `image`. With `id`, writes that a repartitioning refused are refused again. */
export async function replayLog(
  {env, openEngine}: ReplayHost,
  directory: string,
  image: StateImage,
  batches: AsyncIterable<readonly LogEntry[]>,
  id?: PartitionId,
) {
  const scratch = `${directory}.replay`
  if (await env.disk.exists(directory)) await env.disk.rename(directory, scratch)
  const engine = await openEngine(scratch, image.space)
  try {
    const saveNothing = async () => {}
    const machine = new PartitionStateMachine(engine, image, saveNothing, env, (prepare) => prepare(), id)
    for await (const entries of batches) await machine.apply(entries)
    const files = await engine.checkpoint(directory)
    return {files, nextDocid: machine.nextDocid, documents: engine.status().documents}
  } finally {
    await engine.close()
    await env.disk.remove(scratch)
  }
}
