/**
 * Opens a replica that has lost entries through damage to the node's WAL (`raftstore/wal/open-shared-log.ts`).
 *
 * Until it is repaired, it takes no part in its raft group. It is repaired if a checkpoint on this disk includes every lost entry,
 * or if it has been restored from the leader. If there is no other replica, the loss is permanent, and the partition opens without
 * those entries once an operator has accepted it.
 */

import type {NodeId} from '../../entity/ids.js'
import {damagedLog} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {dataCorrupt, refused, toCodedError, tolerating} from '../../errors/coded-error.js'
import {commitInvariant} from '../../raft/log.js'
import type {LogDamage} from '../../raftstore/wal/log-damage.js'
import {inUnusedTerm} from '../../raftstore/wal/open-shared-log.js'
import type {GroupDamage} from '../../raftstore/wal/survey.js'
import type {LogLoss} from '../../rpc/ps-messages.js'
import {adoptCleanStop} from '../conversion/old-states.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {firstMembership} from '../replica/partition-opening.js'
import type {SavedImage} from '../state/partition-state-machine.js'
import {continueAfter, type PeerRestoreParts, restoreFromLeader} from './restore-from-peer.js'

export interface DamagedReplicaParts extends PeerRestoreParts {
  readonly files: PartitionFiles
}

/**
 * Marks the log as damaged if it was truncated, and its durable end (`raftstore/wal/durable-end.ts`) is missing or too old to
 * show that. Two other things tell it from a torn last write:
 *
 * - The replica has failed (`failure`) because its leader committed an entry beyond the log's end.
 * - A checkpoint is ahead of the log, and is no snapshot from a leader: it is that of a clean stop, or of the only voter.
 */
export async function noteCutLog(parts: DamagedReplicaParts, damage: LogDamage, failure: Error | null): Promise<void> {
  const {id, log, files, host} = parts
  if (damage.of(id) !== null) return
  const [newest] = await parts.checkpoints.list()
  const image = (newest?.appliedIndex ?? 0) > log.lastIndex ? await newestImage(parts) : null
  const isOwn = image?.membership?.voters.join() === String(host.nodeId)
  const applied = isOwn ? image.appliedIndex : ((await files.readStop())?.appliedIndex ?? 0)
  if (applied <= log.lastIndex && failure?.message !== commitInvariant) return
  await log.saveHardState({...log.hardState, ...inUnusedTerm(Math.max(log.hardState.term, image?.term ?? 0))})
  await damage.cut(id)
  parts.events.error('partition.log.cut', {lastIndex: log.lastIndex})
}

/**
 * Repairs the replica, or finds that a checkpoint may do so. Returns the last lost entry: the caller must open only a
 * checkpoint that includes it. 0 means that nothing is lost any more. Errors: DATA_CORRUPT if it
 * must stay closed, with what is lost and what to do; with `mayFetch` only after other replicas were asked.
 */
export async function repairLogLoss(
  parts: DamagedReplicaParts,
  damage: GroupDamage,
  {mayFetch, signal}: {readonly mayFetch: boolean; readonly signal: AbortSignal},
): Promise<number> {
  const {id, log, files} = parts
  await adoptCleanStop(files, parts.checkpoints)
  if (!damage.mayLackEntries && (await intactImage(parts, damage.through)) !== null) return damage.through
  const others = await othersOf(parts)
  const isAlone = others.length === 0
  const stop = isAlone ? await files.readStop() : null
  const clean = stop === null ? null : await intactImage(parts, stop.appliedIndex)
  if (clean !== null) {
    // Everything that was acknowledged was applied, and nothing was acknowledged after the clean stop.
    await continueAfter(log, {index: clean.appliedIndex, term: clean.term ?? log.lastTerm})
    return 0
  }
  const lost = `${damagedLog} has lost ${lossOf(damage)} of partition ${id}`
  if (isAlone) {
    throw dataCorrupt(
      `${lost}, which has no other replica. To open it without what is lost: vearchctl partitions salvage ${id}`,
    )
  }
  // In a group of two, the other member has no quorum without this one.
  const advice =
    others.length === 1
      ? `. If it has no leader: vearchctl partitions salvage ${id}`
      : `. If most replicas have a damaged log: vearchctl partitions restore ${id}`
  if (!mayFetch) throw dataCorrupt(`${lost}; it will be restored from its leader${advice}`)
  await restoreFromLeader(parts, signal).catch((cause: unknown) => {
    signal.throwIfAborted()
    const fault = `${lost}; restoring it from its leader failed: ${toCodedError(cause).detail}`
    throw dataCorrupt(`${fault}${advice}`)
  })
  return 0
}

/** Errors: GUARD_FAILED if several other servers have the partition: they can elect a leader, which restores this one. */
export async function lossFor(parts: DamagedReplicaParts, damage: GroupDamage): Promise<LogLoss> {
  const others = await othersOf(parts)
  if (others.length > 1) {
    throw refused(
      sentence`partition ${parts.id} has other replicas on nodes ${others.join(', ')}, so it can only be restored from one of them`,
      `vearchctl why partition ${parts.id}`,
    )
  }
  return {
    other: others[0] ?? null,
    lost: damage.lost,
    mayLackMore: damage.mayLackEntries,
    cutBytes: damage.cutBytes,
    checkpoint: (await newestImage(parts))?.appliedIndex ?? null,
    lastIndex: parts.log.lastIndex,
  }
}

/**
 * Lets the replica rejoin its group without the lost entries.
 *
 * - A replica that is alone keeps its log, with empty entries in place of the lost ones.
 * - A replica in a group of two returns with the state of its newest checkpoint. Whatever was committed is on the other one as
 *   well, because both had to acknowledge it, and that one becomes the leader, because it has the longer log.
 */
export async function acceptLoss(parts: DamagedReplicaParts, {other}: LogLoss): Promise<void> {
  const newest = await newestImage(parts)
  if (newest === null || (other === null && newest.appliedIndex <= parts.log.lastIndex)) return
  await continueAfter(parts.log, {index: newest.appliedIndex, term: newest.term ?? parts.log.lastTerm})
}

/** Describes the loss, for example "log entries 12 to 14, 20". */
function lossOf({lost, mayLackEntries}: GroupDamage): string {
  if (lost.length === 0) return 'perhaps the last log entries'
  const ranges = lost.map(([from, to]) => (from === to ? String(from) : `${from} to ${to}`))
  const isOne = lost.length === 1 && lost[0]?.[0] === lost[0]?.[1]
  return `log ${isOne ? 'entry' : 'entries'} ${ranges.join(', ')}${mayLackEntries ? ' and perhaps more' : ''}`
}

/** Returns the image of the newest undamaged checkpoint that includes the entry; null if there is none. */
async function intactImage({checkpoints}: DamagedReplicaParts, atLeast: number): Promise<SavedImage | null> {
  for (const checkpoint of await checkpoints.list()) {
    if (checkpoint.appliedIndex < atLeast) continue
    const verified = await checkpoints.verify(checkpoint).catch(tolerating('DATA_CORRUPT', null))
    if (verified !== null) return checkpoints.image(checkpoint)
  }
  return null
}

/** Returns the newest readable checkpoint; its engine may still be damaged. */
async function newestImage({checkpoints}: DamagedReplicaParts): Promise<SavedImage | null> {
  for (const checkpoint of await checkpoints.list()) {
    const image = await checkpoints.image(checkpoint).catch(tolerating('DATA_CORRUPT', null))
    if (image !== null) return image
  }
  return null
}

/** Returns the other members. If the metadata does not know the partition, they come from its newest checkpoint. */
async function othersOf(parts: DamagedReplicaParts): Promise<readonly NodeId[]> {
  const {id, host} = parts
  const listed = await host.membersOf(id)
  const image = listed.length > 0 ? null : await newestImage(parts)
  // Images of earlier versions have no membership.
  const voters = image === null ? [] : (image.membership ?? firstMembership(id, image.space, host.nodeId)).voters
  return [...listed, ...voters].filter((node) => node !== host.nodeId)
}
