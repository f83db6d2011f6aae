/**
 * The core's view of the log: the term index of all entries, the entries that are not durable yet, and the progress
 * indexes.
 *
 *    compacted ≤ applied ≤ applying ≤ commit        applying ≤ durable ≤ submitted ≤ last
 *
 * Entries are `submitted` when a ready batch hands them to the shell for writing, and `durable` when the shell
 * acknowledges that batch. If entries of an in-flight write are replaced meanwhile, its acknowledgement covers only the
 * entries that remain of it: otherwise the late acknowledgement of an earlier write would pass for one of a later write
 * at the same index.
 */
import {assert} from '../errors/assert.js'
import type {LogReader} from './config.js'
import {type Entry, type HardState, type SnapshotMeta, withinBytes} from './entry.js'
import {copyTermIndex, cutFrom, cutThrough, emptyTermIndex, pushEntry, type TermIndex, termAt} from './term-index.js'

/** What a ready batch that is not acknowledged yet makes durable. */
export interface InFlightWrite {
  readonly number: number
  readonly hardState: HardState | null
  readonly snapshot: SnapshotMeta | null
  /** Index of the last entry; it is lowered when later entries replace some of this write. */
  lastIndex: number
}

export interface RaftLog {
  termIndex: TermIndex
  /** The entries after `durable`. */
  readonly unstable: Entry[]
  durable: number
  submitted: number
  /** Oldest first. */
  readonly inFlightWrites: InFlightWrite[]
  commit: number
  /** Entries up to here were given to the state machine, and their membership changes are in force. */
  applying: number
  applied: number
  /** Last indexes of the batches that the state machine is applying. */
  readonly applyingBatches: number[]
  /** The snapshot that replaces the log; no entry is applied before it is installed. */
  restoring: {readonly snapshot: SnapshotMeta; isSubmitted: boolean} | null
}

/**
 * A leader proposes a membership change only when the previous one is in force, so all changes in a log but the last
 * are known to be committed. The commit index must reflect this: otherwise the node could campaign under a membership
 * that was replaced twice, whose quorums need not overlap with those of the current one.
 */
export function newLog(termIndex: TermIndex, applied: number, commit: number): RaftLog {
  const {beforeIndex, lastIndex} = termIndex
  assert(applied >= beforeIndex && applied <= lastIndex, 'log and state meet')
  assert(commit <= lastIndex, 'what was committed is in the log')
  return {
    termIndex: copyTermIndex(termIndex),
    unstable: [],
    durable: lastIndex,
    submitted: lastIndex,
    inFlightWrites: [],
    commit: Math.max(commit, applied, termIndex.changes.at(-2) ?? 0),
    applying: applied,
    applied,
    applyingBatches: [],
    restoring: null,
  }
}

export function copyLog(log: RaftLog): RaftLog {
  return {
    ...log,
    termIndex: copyTermIndex(log.termIndex),
    unstable: [...log.unstable],
    inFlightWrites: log.inFlightWrites.map((write) => ({...write})),
    applyingBatches: [...log.applyingBatches],
    restoring: log.restoring === null ? null : {...log.restoring},
  }
}

/** Appends entries to the log; they replace the entries that the log holds from the index of the first one on. */
export function replaceSuffix(log: RaftLog, entries: readonly Entry[]): void {
  const first = entries[0]?.index
  if (first === undefined) return
  assert(first > log.commit, 'a committed entry is never replaced')
  cutFrom(log.termIndex, first)
  const kept = log.unstable.findIndex(({index}) => index >= first)
  if (kept >= 0) log.unstable.length = kept
  log.durable = Math.min(log.durable, first - 1)
  log.submitted = Math.min(log.submitted, first - 1)
  lowerInFlightWrites(log, first - 1)
  for (const entry of entries) {
    pushEntry(log.termIndex, entry)
    log.unstable.push(entry)
  }
}

/**
 * Returns the part of the leader's entries that must be appended: from the first one that is missing or differs (§5.3).
 */
export function newEntries(log: RaftLog, entries: readonly Entry[]): readonly Entry[] {
  const at = entries.findIndex(({index, term}) => termAt(log.termIndex, index) !== term)
  return at < 0 ? [] : entries.slice(at)
}

/** A leader commits only what a follower has acknowledged, so one that breaks this invariant has lost a part of its log. */
export const commitInvariant = 'only entries that are there are committed'

export function commitTo(log: RaftLog, index: number): boolean {
  if (index <= log.commit) return false
  assert(index <= log.termIndex.lastIndex, commitInvariant)
  log.commit = index
  return true
}

export function markDurable(log: RaftLog, index: number): void {
  if (index <= log.durable) return
  const first = log.unstable.findIndex((entry) => entry.index > index)
  log.unstable.splice(0, first < 0 ? log.unstable.length : first)
  log.durable = index
}

/** Replaces the whole log, because the state up to `snapshot` comes from another node. */
export function restoreLog(log: RaftLog, snapshot: SnapshotMeta): void {
  assert(snapshot.index > log.commit, 'a snapshot never takes the state back')
  log.termIndex = emptyTermIndex(snapshot.index, snapshot.term)
  log.unstable.length = 0
  log.durable = snapshot.index
  log.submitted = snapshot.index
  lowerInFlightWrites(log, snapshot.index)
  log.commit = snapshot.index
  log.restoring = {snapshot, isSubmitted: false}
}

/** The state machine has installed the snapshot. */
export function markInstalled(log: RaftLog, snapshot: SnapshotMeta): void {
  // A newer snapshot may have replaced this one while it was being installed.
  if (log.restoring?.snapshot !== snapshot) return
  log.restoring = null
  log.applyingBatches.length = 0
  log.applying = snapshot.index
  log.applied = snapshot.index
}

export function markApplied(log: RaftLog, index: number): void {
  assert(index <= log.applying, 'only entries that were handed out are applied')
  log.applied = Math.max(log.applied, index)
  while ((log.applyingBatches[0] ?? Number.POSITIVE_INFINITY) <= index) log.applyingBatches.shift()
}

export function compactLog(log: RaftLog, index: number): void {
  assert(index <= log.applied, 'only applied entries are compacted')
  if (index > log.termIndex.beforeIndex) cutThrough(log.termIndex, index)
}

/** Returns entries from `from` to below `to`, or null if they must be loaded first. */
export function entriesOf(
  log: RaftLog,
  reader: LogReader,
  {from, to, bytesMax}: {from: number; to: number; bytesMax: number},
): readonly Entry[] | null {
  assert(from > log.termIndex.beforeIndex && to <= log.termIndex.lastIndex + 1, 'only entries that are there are read')
  if (from >= to) return []
  if (from <= log.durable) return reader.entries(from, Math.min(to, log.durable + 1), bytesMax)
  const unstable = log.unstable.slice(from - log.durable - 1, to - log.durable - 1)
  return withinBytes(unstable, bytesMax)
}

function lowerInFlightWrites(log: RaftLog, index: number): void {
  for (const write of log.inFlightWrites) write.lastIndex = Math.min(write.lastIndex, index)
}
