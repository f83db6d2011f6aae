/**
 * The whole state of a core as plain data; the other files are functions on it. Plain data can be copied, which lets
 * the explorer in the tests follow every branch of a run.
 */

import type {NodeId} from '../entity/ids.js'
import {assert} from '../errors/assert.js'
import type {LogReader, RaftConfig} from './config.js'
import type {HardState} from './entry.js'
import type {JoinPoint} from './join-point.js'
import {copyLog, newLog, type RaftLog} from './log.js'
import type {Membership} from './membership.js'
import type {RaftMessage} from './message.js'
import {copyProgress, type Progress} from './progress.js'
import {copyReads, newReads, type Reads} from './reads.js'
import type {LogRange, RaftRole, SoftState} from './ready.js'
import {lastTermOf, type TermIndex} from './term-index.js'

/** What a node restarts with: the hard state and the log from its disk, and the progress of its state machine. */
export interface RaftStart {
  readonly hardState: HardState
  /** Covers the whole log on disk; see `emptyTermIndex` and `pushEntry`. */
  readonly termIndex: TermIndex
  /** The last index that the state machine has applied. The log must not begin after the next one. */
  readonly applied: number
  /** The membership in force at `applied`. It has no voters on a node that is being added to an existing group. */
  readonly membership: Membership
  /** Absent on the first members of a group. */
  readonly joinPoint?: JoinPoint | undefined
}

export interface Transfer {
  readonly to: NodeId
  ticks: number
  isRequested: boolean
}

export interface RaftState {
  term: number
  vote: NodeId | null
  role: RaftRole
  leader: NodeId | null
  membership: Membership
  log: RaftLog
  /** The highest commit index that a leader sent, whether or not this log reaches that far. */
  leaderCommit: number

  /** Ticks since a message from the leader arrived; on a leader, ticks since its last quorum check. */
  electionElapsed: number
  heartbeatElapsed: number
  electionTimeout: number

  /** Replies to this node's own campaign. */
  votes: Map<NodeId, boolean>

  /** Progress of all other members while this node leads. */
  progress: Map<NodeId, Progress>
  transfer: Transfer | null
  /**
   * The log may contain a membership change up to this index; another change is refused until this index is in force.
   */
  changeIndex: number
  /** This leader's proposals that are not committed yet. */
  uncommitted: {readonly index: number; readonly bytes: number}[]
  uncommittedBytes: number
  reads: Reads

  messages: RaftMessage[]
  messagesAfter: RaftMessage[]
  entriesWanted: LogRange[]
  snapshotWanted: boolean
  /** Committed entries that are not in memory were requested from the shell. */
  awaitsCommitted: boolean

  lastReady: number
  submittedHardState: HardState
  durableHardState: HardState
  reportedSoftState: SoftState
}

/** A core is its state together with its collaborators. */
export interface Core extends RaftState {
  readonly config: RaftConfig
  readonly reader: LogReader
  /** The entry of the join point; index and term are 0 on the first members of a group. */
  readonly joinedAfter: JoinPoint['committed']
}

export function newCore(config: RaftConfig, reader: LogReader, start: RaftStart): Core {
  assert(config.heartbeatTicks < config.electionTicks, 'followers hear their leader before they miss it')
  const log = newLog(start.termIndex, start.applied, start.hardState.commit)
  const {term, vote} = firstTermAndVote(start)
  return {
    config,
    reader,
    joinedAfter: start.joinPoint?.committed ?? {index: 0, term: 0},
    term,
    vote,
    role: 'follower',
    leader: null,
    membership: start.membership,
    log,
    leaderCommit: 0,
    electionElapsed: 0,
    heartbeatElapsed: config.heartbeatPhase,
    electionTimeout: config.electionTicks + config.electionJitter(),
    votes: new Map(),
    progress: new Map(),
    transfer: null,
    changeIndex: 0,
    uncommitted: [],
    uncommittedBytes: 0,
    reads: newReads(),
    messages: [],
    messagesAfter: [],
    entriesWanted: [],
    snapshotWanted: false,
    awaitsCommitted: false,
    lastReady: 0,
    submittedHardState: start.hardState,
    durableHardState: start.hardState,
    reportedSoftState: {role: 'follower', leader: null, term},
  }
}

function firstTermAndVote({hardState, termIndex, joinPoint}: RaftStart): Pick<HardState, 'term' | 'vote'> {
  // A torn write may have kept entries of a new term but lost the hard state with that term. No vote was granted in it.
  const isTorn = lastTermOf(termIndex) > hardState.term
  const stored = isTorn ? {term: lastTermOf(termIndex), vote: null} : hardState
  if (joinPoint === undefined || stored.term > joinPoint.term) return stored
  const isSameTerm = stored.term === joinPoint.term
  return {term: joinPoint.term, vote: (isSameTerm ? stored.vote : null) ?? joinPoint.leader}
}

/** The copy shares nothing mutable with the original. */
export function copyCore(core: Core, config: RaftConfig, reader: LogReader): Core {
  return {
    ...core,
    config,
    reader,
    log: copyLog(core.log),
    votes: new Map(core.votes),
    progress: new Map([...core.progress].map(([node, progress]) => [node, copyProgress(progress)])),
    transfer: core.transfer === null ? null : {...core.transfer},
    uncommitted: [...core.uncommitted],
    reads: copyReads(core.reads),
    messages: [...core.messages],
    messagesAfter: [...core.messagesAfter],
    entriesWanted: [...core.entriesWanted],
  }
}

export function lastIndex({log}: Core): number {
  return log.termIndex.lastIndex
}

/**
 * The index up to which a member's log is known to be durable. The leader counts its own log only up to its durable
 * index.
 */
export function matchOf(core: Core, node: NodeId): number {
  return node === core.config.id ? core.log.durable : (core.progress.get(node)?.match ?? 0)
}

type Unaddressed<M> = M extends RaftMessage ? Omit<M, 'from' | 'term'> & {readonly term?: number} : never

/** Queues a message that is sent as soon as the ready batch is taken. */
export function send(core: Core, message: Unaddressed<RaftMessage>): void {
  core.messages.push(addressed(core, message))
}

/** Queues a message that is sent when everything submitted for writing so far is durable. */
export function sendAfter(core: Core, message: Unaddressed<RaftMessage>): void {
  core.messagesAfter.push(addressed(core, message))
}

function addressed(core: Core, message: Unaddressed<RaftMessage>): RaftMessage {
  return {from: core.config.id, term: core.term, ...message}
}
