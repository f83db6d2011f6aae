/**
 * The command that brings back a replica which a server has on its disk and does not serve. Pure.
 *
 * A server that may not open enough files names the setting, and is started again with a higher limit.
 *
 * A server that has lost a part of its log names the command itself. It is meant for a partition without a leader,
 * because a leader restores the replica without help.
 */
import {raisedFileLimit, restartCommand} from '../nodes/node-state.js'
import {stopObjections} from '../nodes/stop-objections.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition, ObservedReplica} from '../snapshot/observed-partition.js'

/** Null if there is none, or if the replica is served. */
export function replicaRemedy(
  {raft}: ObservedPartition,
  replica: ObservedReplica,
  snapshot: ClusterSnapshot,
): string | null {
  const [salvage = null] = /vearchctl partitions salvage \d+/.exec(replica.info?.error ?? '') ?? []
  if (salvage !== null) return raft?.leader == null ? salvage : null
  const [, files = null] = /may have (\d+) files open.*LimitNOFILE/.exec(replica.info?.error ?? '') ?? []
  if (files !== null) {
    const isForced = stopObjections(snapshot, [replica.node]).length > 0
    return raisedFileLimit(replica.node, Number(files), snapshot, {isForced})
  }
  return awaitsRestart(replica) ? restartCommand(replica.node, snapshot) : null
}

/** Whether the server opens the replica when it is restarted. */
export function awaitsRestart({info, unopened}: ObservedReplica): boolean {
  return info === null && unopened?.needs_restart === true
}
