/**
 * A member of a raft group: it connects the core with the group's log, the state machine and the other members.
 *
 * Every event (a message, a tick, a proposal, an acknowledgement) goes into the core at once. The drive carries out the
 * consequences at the end of the turn of the event loop.
 *
 * - Entries are applied in order, one batch after the other; a batch is applied while later ones are written and sent.
 * - A proposal is answered when it is applied here. Once this node no longer leads, the outcome is unknown.
 * - If the state machine throws or the log can no longer be trusted, the replica stops; its owner opens a new one from
 *   disk.
 *
 * Reading order: `entry-payload.ts`, `entry-window.ts` (the log as the core sees it), `ready-writer.ts`,
 * `proposals.ts`, `read-barriers.ts`, `drive.ts`, this file; `raft-host.ts` holds all groups of a node.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {RaftStatus} from '../../entity/report.js'
import type {Env} from '../../env/env.js'
import {assert} from '../../errors/assert.js'
import {CodedError, exhausted, toCodedError} from '../../errors/coded-error.js'
import type {Entry} from '../../raft/entry.js'
import type {JoinPoint} from '../../raft/join-point.js'
import type {Membership, MembershipChange} from '../../raft/membership.js'
import type {RaftMessage} from '../../raft/message.js'
import type {ChangeProposalRefusal, ProposalRefusal} from '../../raft/proposal.js'
import {Raft} from '../../raft/raft.js'
import type {RaftRole, Ready, SoftState} from '../../raft/ready.js'
import type {RaftReport} from '../../raft/status.js'
import type {GroupLog} from '../log.js'
import type {AppliedState, Leadership, StateMachine} from '../state-machine.js'
import {Applier} from './applier.js'
import {CatchUp} from './catch-up.js'
import {coreConfig, type TickSchedule} from './core-config.js'
import {Drive, type DriveParts} from './drive.js'
import {EntryWindow} from './entry-window.js'
import {LeadershipFeed} from './leadership-feed.js'
import {LeadershipTransfer} from './leadership-transfer.js'
import {termIndexOf} from './load-term-index.js'
import {MembershipHistory} from './membership-history.js'
import {leadershipLost, Proposals, refusalOf} from './proposals.js'
import {raftStatus} from './raft-status.js'
import {ReadBarriers, type ReadScope} from './read-barriers.js'
import {ReadyWriter} from './ready-writer.js'

export interface RaftReplicaParts<Result> extends DriveParts {
  readonly env: Pick<Env, 'clock' | 'random' | 'log' | 'failpoints'>
  readonly node: NodeId
  readonly log: GroupLog
  readonly machine: StateMachine<Result>
  readonly state: AppliedState
  /** Absent on the first members of a group. */
  readonly joinPoint?: JoinPoint | undefined
  readonly tickSchedule: TickSchedule
  /** The node that campaigns at once while the group is new; null if none should. */
  readonly preferred: NodeId | null
}

type Phase = 'new' | 'running' | 'stopped'

export class RaftReplica<Result> {
  readonly transfer: LeadershipTransfer
  readonly #window: EntryWindow
  readonly #writer: ReadyWriter
  readonly #proposals = new Proposals<Result>()
  readonly #barriers: ReadBarriers
  readonly #applier: Applier<Result>
  readonly #memberships: MembershipHistory
  readonly #leadership = new LeadershipFeed()
  readonly #catchUp: CatchUp
  readonly #drive: Drive
  readonly #stopped = new AbortController()
  #core: Raft | null = null
  #phase: Phase = 'new'
  #role: RaftRole = 'follower'
  /** Since when no leader is known, unless one is. */
  #leaderlessSinceMs: number
  /** Wall time of the last message from each node, for operators. */
  readonly #lastMessageAt = new Map<NodeId, number>()
  #failure: Error | null = null
  /** Ends a start that waits for its log to be applied, with an error or without. */
  #endStart: (error: CodedError | null) => void = () => {}

  constructor(private readonly parts: RaftReplicaParts<Result>) {
    const {env, log, machine, tickSchedule, state} = parts
    this.#leaderlessSinceMs = env.clock.nowMs()
    this.#window = new EntryWindow(log)
    this.#barriers = new ReadBarriers(env.random, this.#name, tickSchedule.electionTicks)
    this.#catchUp = new CatchUp(env.clock, this.#leadership)
    this.#memberships = new MembershipHistory({index: machine.appliedIndex, membership: state.membership})
    this.#applier = new Applier(machine, {
      applied: (entries, results) => this.#applied(entries, results),
      failed: (thrown) => this.#fail('replica.apply.failed', thrown),
    })
    this.#writer = new ReadyWriter(log, env.clock, {
      durable: (ready) => this.#drive.durable(ready),
      refused: (error, isFirst) => this.#refused(error, isFirst),
      lost: (error) => this.#fail('replica.log.failed', error),
      install: (ready) => this.#install(ready),
    })
    this.#drive = new Drive(parts, {
      window: this.#window,
      writer: this.#writer,
      barriers: this.#barriers,
      memberships: this.#memberships,
      applier: this.#applier,
      ledTerm: () => (this.isLeader ? this.leadership.term : null),
      enter: (change) => this.#enter(change),
      leadershipChanged: (state) => this.#leadershipChanged(state),
      unreadable: (thrown) => this.#fail('replica.log.unreadable', thrown),
    })
    this.transfer = new LeadershipTransfer({
      node: parts.node,
      name: this.#name,
      failpoints: env.failpoints,
      leadership: this.#leadership,
      core: () => this.#running(),
      changed: () => this.#drive.soon(),
    })
  }

  /**
   * Starts the replica. If it is the only voter, this resolves when its whole log is applied, or earlier if the state
   * machine is out of disk space or the log adds another voter. Otherwise it resolves as soon as the replica takes part
   * in the group. Errors: DATA_CORRUPT if the log does not continue from the state; PARTITION_RESOURCE_EXHAUSTED if an
   * only voter cannot write; PARTITION_IS_CLOSED; any error that the state machine threw.
   *
   * After `replayWaitMs`, an only voter applies the rest of its log in the background, as other replicas do.
   */
  async start(replayWaitMs: number | null = null): Promise<void> {
    assert(this.#phase === 'new', 'a replica is started once')
    const {node, log, machine, state, snapshots, env, tickSchedule, preferred, joinPoint} = this.parts
    const config = coreConfig(node, tickSchedule, env.random)
    const reader = {
      entries: (from: number, to: number, bytesMax: number) => this.#window.entries(from, to, bytesMax),
      snapshot: () => snapshots.newest(),
    }
    const termIndex = await termIndexOf(log, machine.appliedIndex)
    const {term, vote, commit} = log.hardState
    const hardState = {term, vote: vote === 0 ? null : (vote as NodeId), commit}
    const {membership} = state
    if (this.#phase !== 'new') return
    this.#core = Raft.start(config, reader, {
      hardState,
      termIndex,
      applied: machine.appliedIndex,
      membership,
      joinPoint,
    })
    this.#phase = 'running'
    const {voters} = membership
    const hasJoined = machine.appliedIndex >= (joinPoint?.committed.index ?? 0)
    const isSoleVoter = hasJoined && voters.length === 1 && voters[0] === node
    // Neither a sole voter nor the preferred node of a new group has a leader to wait for.
    if (isSoleVoter || (termIndex.lastIndex === 0 && preferred === node)) this.#core.campaign()
    const caughtUp = this.#catchUp.run(() => this.readBarrier(), this.#stopped.signal)
    this.#drive.now()
    if (isSoleVoter) await this.#unlessRefused(caughtUp, replayWaitMs)
  }

  /**
   * Waits until the log is applied. The start fails if the disk is full, because a sole voter that cannot write is of
   * no use.
   */
  async #unlessRefused(replayed: Promise<void>, waitMs: number | null): Promise<void> {
    const ended = new Promise<void>((resolve, reject) => {
      this.#endStart = (error) => (error === null ? resolve() : reject(error))
    })
    const timer = waitMs === null ? null : this.parts.env.clock.after(waitMs, () => this.#endStart(null))
    try {
      await Promise.race([ended, replayed])
      this.#running()
    } catch (thrown) {
      await this.stop()
      throw thrown
    } finally {
      timer?.cancel()
      this.#endStart = () => {}
    }
  }

  get group(): PartitionId {
    return this.parts.group
  }

  get leadership(): Leadership {
    return this.#leadership.current
  }

  get isLeader(): boolean {
    return this.leadership.leader === this.parts.node
  }

  /** For how long no leader has been known; null if one is known. */
  get leaderlessMs(): number | null {
    return this.leadership.leader === null ? this.parts.env.clock.nowMs() - this.#leaderlessSinceMs : null
  }

  onLeadership(listener: (leadership: Leadership) => void): () => void {
    return this.#leadership.listen(listener)
  }

  /** The membership in force at the state machine's applied index. */
  get membership(): Membership {
    return this.#memberships.at(this.parts.machine.appliedIndex)
  }

  /** Whether the group has no other member and none is being added. */
  get isAlone(): boolean {
    const {voters, votersOutgoing, learners} = this.membership
    return voters.length + votersOutgoing.length + learners.length === 1
  }

  /**
   * Returns the term and the membership at `index`, which the state machine must have applied. The indexes of
   * successive calls must not decrease.
   */
  appliedStateAt(index: number): AppliedState {
    return {term: this.parts.log.term(index) ?? this.parts.state.term, membership: this.#memberships.at(index)}
  }

  tick(): void {
    this.#enter(this.#passTick)
  }

  readonly #passTick = (core: Raft): void => {
    core.tick()
    const mustAsk = this.#barriers.tick()
    const {messages, messagesAfter, leader, term} = core.state
    // Most ticks of an idle group change nothing.
    const isIdle = messages.length === 0 && messagesAfter.length === 0 && !mustAsk
    const known = this.#leadership.current
    if (!isIdle || leader !== known.leader || term !== known.term) this.#drive.soon()
  }

  step(message: RaftMessage): void {
    this.#lastMessageAt.set(message.from, this.parts.env.clock.wallMs())
    this.#enter((core) => {
      core.step(message)
      this.#drive.soon()
    })
  }

  /** Messages to the node may have been lost. */
  unreachable(node: NodeId): void {
    this.#core?.reportUnreachable(node)
  }

  /**
   * Resolves with the command's result when it is committed and applied here. Errors: PARTITION_NOT_LEADER with the
   * current leader, PARTITION_NO_LEADER, PARTITION_RESOURCE_EXHAUSTED (all rejected); PARTITION_NOT_LEADER and
   * PARTITION_IS_CLOSED with outcome `unknown` if this node stopped leading meanwhile.
   */
  async propose(command: Uint8Array): Promise<Result> {
    assert(command.length > 0 && command[0] !== 0, 'a command begins with a byte that is not zero')
    if (this.#writer.isFull) throw exhausted(`${this.#name}: the disk is full`)
    const proposed = this.#running().propose(command)
    if (!proposed.isAccepted) throw this.#refusal(proposed.reason)
    this.#drive.soon()
    return this.#proposals.wait(proposed)
  }

  /**
   * Resolves when the change is in the log; it is in force when `membership` shows it. Errors: as `propose`,
   * GUARD_FAILED.
   */
  async changeMembership(change: MembershipChange): Promise<void> {
    const {failpoints} = this.parts.env
    await failpoints.hit('membership.propose.before')
    const proposed = this.#running().proposeMembership(change)
    if (!proposed.isAccepted && this.#writer.isFull) {
      const detail = `${this.#name}: the disk of node ${this.parts.node} is full, so its log cannot take the change; free some space there`
      throw exhausted(detail)
    }
    if (!proposed.isAccepted) throw this.#refusal(proposed.reason)
    this.#drive.soon()
    await failpoints.hit('membership.propose.after')
  }

  /**
   * Resolves when the state includes everything that was committed before the call or, for the scope `acknowledged` on the
   * leader, at least what was acknowledged. Errors, all rejected: PARTITION_NO_LEADER, PARTITION_IS_CLOSED,
   * PARTITION_RESOURCE_EXHAUSTED.
   */
  async readBarrier(scope: ReadScope = 'committed'): Promise<void> {
    this.#running()
    this.#drive.soon()
    return this.#barriers.wait(scope)
  }

  /** Whether this member has, once since its start, applied everything that was acknowledged before the start. */
  get hasCaughtUp(): boolean {
    return this.#catchUp.isDone
  }

  /** The number of entries that this member knows to be committed and has not applied. */
  get lag(): number {
    const {leaderCommit, log} = this.#running().state
    return Math.max(0, Math.max(leaderCommit, log.commit) - this.parts.machine.appliedIndex)
  }

  /** Whether a change of the members waits because the disk is full. */
  get isHoldingChange(): boolean {
    return this.#writer.isHoldingChange
  }

  /** Whether an election may be waiting for this member, whose disk is full. */
  get isHoldingVote(): boolean {
    return this.#writer.isFull && this.leadership.leader === null
  }

  /** The error that ended this replica; null while it runs or after a regular stop. */
  get failure(): Error | null {
    return this.#failure
  }

  /** The log has removed its entries up to `index`. */
  compacted(index: number): void {
    this.#core?.compacted(index)
  }

  /** The group as the core sees it; a stopped replica has no leader. Errors: PARTITION_NO_LEADER before the start. */
  report(): RaftReport {
    const report = (this.#core ?? this.#running()).status()
    return this.#phase === 'stopped' ? {...report, role: 'follower', leader: null} : report
  }

  status(): RaftStatus {
    const queues = {
      pending: this.#proposals.size,
      applying: this.#applier.size,
      stopped: this.#phase === 'stopped',
    }
    const {env, node: own} = this.parts
    const lastMessageAt = (node: NodeId) =>
      node === own ? env.clock.wallMs() : (this.#lastMessageAt.get(node) ?? null)
    return raftStatus(this.group, this.report(), queues, lastMessageAt)
  }

  async stop(): Promise<void> {
    this.#end(this.#closed('unknown'))
    await this.#writer.stop()
    await this.#applier.idle()
  }

  /** Runs the change if the replica is running. A broken invariant of the core stops only this replica. */
  #enter(change: (core: Raft) => void): void {
    if (this.#core === null || this.#phase !== 'running') return
    try {
      change(this.#core)
    } catch (thrown) {
      this.#fail('replica.core.failed', thrown)
    }
  }

  /** The disk is full, so another voter should lead. */
  #refused(error: CodedError, isFirst: boolean): void {
    if (isFirst) this.parts.env.log.warn('replica.log.refused', {partitionId: this.group, error: error.message})
    this.#endStart(error)
    this.resign()
  }

  /**
   * The state machine waits because the disk has no room for its next entries. The start counts as finished, and
   * another member should serve the readers.
   */
  applyBlocked(): void {
    this.#endStart(null)
    this.resign()
  }

  /** Asks another voter to lead, if this one does. */
  resign(): void {
    this.#enter((core) => this.transfer.resign(core))
  }

  /** As `Raft.stepDown`. */
  stepDown(): void {
    this.#enter((core) => {
      core.stepDown()
      this.#drive.soon()
    })
  }

  async #install({snapshot}: Ready): Promise<void> {
    assert(snapshot !== null, 'the ready batch has a snapshot')
    await this.#applier.idle()
    await this.parts.snapshots.install(snapshot)
    this.#end(this.#closed('unknown'))
  }

  #applied(entries: readonly Entry[], results: readonly Result[]): void {
    this.#proposals.settle(entries, results)
    const last = entries.at(-1)?.index ?? 0
    this.#core?.applied(last)
    this.#barriers.applied(last)
    // With another voter, the rest of the log depends on a server that may be down, or waiting for this one to start.
    if (entries.some((entry) => addsVoterBeside(this.parts.node, entry))) this.#endStart(null)
    this.#drive.soon()
  }

  #leadershipChanged({role, leader, term}: SoftState): void {
    if (this.isLeader && role !== 'leader') this.#proposals.abandon(leadershipLost(this.#name, leader))
    if (this.leadership.leader !== null) this.#leaderlessSinceMs = this.parts.env.clock.nowMs()
    this.#leadership.publish({term, leader})
    if (role === this.#role) return
    this.parts.env.log.info('raft.role', {partitionId: this.group, from: this.#role, to: role, term})
    this.#role = role
  }

  /** The replica can no longer keep log and state consistent; only a restart from disk can. */
  #fail(event: string, thrown: unknown): void {
    if (this.#phase === 'stopped') return
    this.parts.env.log.error(event, {partitionId: this.group, error: thrown})
    this.#failure = thrown instanceof Error ? thrown : new Error(String(thrown))
    this.#end(this.#closed('unknown', thrown))
  }

  #end(error: CodedError): void {
    if (this.#phase === 'stopped') return
    this.#phase = 'stopped'
    this.#endStart(this.#failure === null ? error : toCodedError(this.#failure))
    this.#proposals.abandon(error)
    this.#barriers.close(this.#closed('rejected'))
    this.#applier.stop()
    this.#stopped.abort()
    if (this.leadership.leader !== null) this.#leadership.publish({...this.leadership, leader: null})
  }

  #running(): Raft {
    if (this.#phase === 'stopped') throw this.#closed('rejected')
    if (this.#core === null) throw new CodedError('PARTITION_NO_LEADER', this.#name, {retryable: true})
    return this.#core
  }

  #refusal(reason: ProposalRefusal | ChangeProposalRefusal): CodedError {
    return refusalOf(reason, `${this.#name}: ${reason}`, this.leadership.leader)
  }

  #closed(outcome: 'rejected' | 'unknown', cause?: unknown): CodedError {
    return new CodedError('PARTITION_IS_CLOSED', this.#name, {outcome, cause})
  }

  get #name(): string {
    return `partition ${this.parts.group}`
  }
}

function addsVoterBeside(node: NodeId, entry: Entry): boolean {
  return entry.kind === 'membership' && entry.membership.voters.some((voter) => voter !== node)
}
