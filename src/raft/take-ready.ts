/** How a ready batch is assembled, and how the shell's acknowledgements are handled. */
import {assert} from '../errors/assert.js'
import {countOwnVote} from './election.js'
import type {Entry} from './entry.js'
import {entriesOf, markApplied, markDurable, markInstalled} from './log.js'
import {isVoter, type Membership} from './membership.js'
import {leaveIfDue} from './proposal.js'
import {beginRound, confirmReads} from './read-only.js'
import type {Ready, SoftState} from './ready.js'
import {advanceCommit, flushAppends} from './replicate.js'
import {becomeFollower, syncProgress} from './role.js'
import {type Core, lastIndex} from './state.js'
import {completeIfCaughtUp} from './transfer.js'

const nothing: readonly never[] = []

/**
 * Returns null when there is nothing to do. This runs after every event of every group, so that case allocates nothing.
 */
export function takeReady(core: Core): Ready | null {
  flush(core)
  const committed = takeCommitted(core)
  for (const entry of committed) if (entry.kind === 'membership') enact(core, entry.membership)
  leaveIfDue(core)
  if (committed.length > 0) flush(core)
  if (committed.length === 0 && isIdle(core)) return null
  const {hardState, entries, snapshot, mustSync} = takeWrites(core)
  const {snapshotWanted} = core
  core.snapshotWanted = false
  core.lastReady += 1
  core.log.inFlightWrites.push({number: core.lastReady, hardState, snapshot, lastIndex: core.log.submitted})
  return {
    number: core.lastReady,
    hardState,
    entries,
    snapshot,
    mustSync,
    messages: taken(core.messages),
    messagesAfter: taken(core.messagesAfter),
    committed,
    reads: taken(core.reads.confirmed),
    softState: takeSoftState(core),
    entriesWanted: taken(core.entriesWanted),
    snapshotWanted,
  }
}

export function acknowledgeReady(core: Core, number: number): void {
  const write = core.log.inFlightWrites.shift()
  assert(write?.number === number, 'ready batches become durable in their order')
  if (write.hardState !== null) core.durableHardState = write.hardState
  if (write.snapshot !== null) markInstalled(core.log, write.snapshot)
  markDurable(core.log, write.lastIndex)
  countOwnVote(core)
  if (core.role === 'leader') advanceCommit(core)
}

export function acknowledgeApplied(core: Core, index: number): void {
  // A snapshot that replaced the state makes the entries that were being applied irrelevant.
  if (core.log.restoring === null && index > core.log.applied) markApplied(core.log, index)
}

function flush(core: Core): void {
  if (core.role !== 'leader') return
  beginRound(core)
  flushAppends(core)
}

/**
 * Only entries that are durable here are applied: the state must not be ahead of the log that it will be rebuilt from.
 */
function takeCommitted(core: Core): readonly Entry[] {
  const {log, config, reader} = core
  const from = log.applying + 1
  const to = Math.min(log.commit, log.durable) + 1
  if (log.restoring !== null || from >= to || log.applyingBatches.length >= config.applyBatchesMax) return nothing
  if (core.awaitsCommitted) return nothing
  const entries = entriesOf(log, reader, {from, to, bytesMax: config.applyBytesMax})
  if (entries === null) {
    core.awaitsCommitted = true
    core.entriesWanted.push({from, to})
    return nothing
  }
  log.applying += entries.length
  log.applyingBatches.push(log.applying)
  return entries
}

function enact(core: Core, membership: Membership): void {
  core.membership = membership
  if (core.role !== 'leader') return
  // The other members know that this entry is committed, and one of them will lead (thesis §4.2.2).
  if (!isVoter(membership, core.config.id)) {
    becomeFollower(core, core.term, null)
    return
  }
  syncProgress(core)
  if (core.transfer !== null && !isVoter(membership, core.transfer.to)) core.transfer = null
  completeIfCaughtUp(core)
  // The new membership may need fewer acknowledgements.
  advanceCommit(core)
  confirmReads(core)
}

/** Whether a ready batch would contain nothing apart from committed entries. */
function isIdle(core: Core): boolean {
  const {messages, messagesAfter, reads, entriesWanted, snapshotWanted} = core
  if (messages.length > 0 || messagesAfter.length > 0 || reads.confirmed.length > 0) return false
  if (entriesWanted.length > 0 || snapshotWanted) return false
  return !(hasEntries(core) || hasSnapshot(core) || hasHardState(core) || hasSoftState(core))
}

type Writes = Pick<Ready, 'hardState' | 'entries' | 'snapshot' | 'mustSync'>

function takeWrites(core: Core): Writes {
  const {log, term, vote} = core
  const mustSync = hasEntries(core) || hasSnapshot(core) || isBinding(core)
  const snapshot = hasSnapshot(core) ? (log.restoring?.snapshot ?? null) : null
  if (log.restoring !== null) log.restoring.isSubmitted = true
  const entries = hasEntries(core) ? log.unstable.slice(log.submitted - log.durable) : nothing
  log.submitted = lastIndex(core)
  const hardState = hasHardState(core) ? {term, vote, commit: writtenCommit(core)} : null
  core.submittedHardState = hardState ?? core.submittedHardState
  return {hardState, entries, snapshot, mustSync}
}

function hasEntries({log}: Core): boolean {
  return log.unstable.length > log.submitted - log.durable
}

function hasSnapshot({log}: Core): boolean {
  return log.restoring !== null && !log.restoring.isSubmitted
}

function hasHardState(core: Core): boolean {
  return isBinding(core) || writtenCommit(core) !== core.submittedHardState.commit
}

function isBinding({term, vote, submittedHardState}: Core): boolean {
  return term !== submittedHardState.term || vote !== submittedHardState.vote
}

/**
 * The stored commit index covers only entries that are already durable, and a snapshot only once it is installed.
 * Otherwise, after a torn write, it would declare entries committed that were about to be replaced.
 */
function writtenCommit({log, submittedHardState}: Core): number {
  return log.restoring === null
    ? Math.max(Math.min(log.commit, log.durable), submittedHardState.commit)
    : submittedHardState.commit
}

function hasSoftState({role, leader, term, reportedSoftState: reported}: Core): boolean {
  return role !== reported.role || leader !== reported.leader || term !== reported.term
}

function takeSoftState(core: Core): SoftState | null {
  if (!hasSoftState(core)) return null
  const {role, leader, term} = core
  core.reportedSoftState = {role, leader, term}
  return core.reportedSoftState
}

function taken<T>(list: T[]): readonly T[] {
  return list.length === 0 ? nothing : list.splice(0)
}
