/**
 * The consensus core: the raft of one group on one node, after Ongaro's thesis. It is pure and synchronous: messages
 * and ticks go in, and `ready()` returns what is to be written, sent and applied. It has no I/O, clock, randomness or
 * logger; `raftstore` is its shell.
 *
 * How a shell drives it: after any call, it takes ready batches until `ready()` returns null. For each batch, in order,
 * it does the following:
 * 1. Send `messages` at once. A `snapshot` message is sent with its data, over a connection of its own, and its outcome
 *    is reported with `reportSnapshot`; the receiver steps the message when it has all of the data. Answer `reads` when
 *    the state machine has applied their index.
 * 2. Install `snapshot`, and write `hardState` and `entries`. Writes may be grouped with those of other groups, and may
 *    begin while earlier batches are still being written. When this batch and all before it are durable, send
 *    `messagesAfter` and call `persisted(number)`.
 * 3. Give `committed` to the state machine, without waiting for step 2. When they are applied, call `applied(index)`.
 * Both acknowledgements can make new ready batches available. Reads and proposals may be lost when the leadership
 * changes, so a caller that waits for one watches `softState`. A broken invariant stops the replica: either its disk
 * lost data, or this code is wrong.
 *
 * Invariants, asserted at run time: there is one vote per node and one leader in a term; the term never regresses; a
 * committed entry is never replaced; the commit index never regresses; ready batches become durable in order.
 * These messages wait for the disk: vote requests, granted votes, and every statement about what a log holds. A
 * leader's appends do not wait, because the leader counts itself only up to its own durable index.
 *
 * Reading order: state, log, step, election (vote, role, join-point), replicate (progress, inflight, quorum), follow, proposal
 * (membership), read-only, transfer, tick, take-ready.
 */
import type {NodeId} from '../entity/ids.js'
import type {LogReader, RaftConfig} from './config.js'
import {campaign} from './election.js'
import {compactLog} from './log.js'
import type {MembershipChange} from './membership.js'
import type {RaftMessage} from './message.js'
import {probe} from './progress.js'
import {
  type ChangeProposalRefusal,
  type ProposalRefusal,
  type Proposed,
  proposeChange,
  proposeCommand,
} from './proposal.js'
import {type ReadDecision, requestRead} from './read-only.js'
import type {Ready} from './ready.js'
import {stepDown} from './role.js'
import {type Core, copyCore, newCore, type RaftStart, type RaftState} from './state.js'
import {type RaftReport, report} from './status.js'
import {stepMessage} from './step.js'
import {acknowledgeApplied, acknowledgeReady, takeReady} from './take-ready.js'
import {passTick} from './tick.js'
import {beginTransfer, type TransferDecision} from './transfer.js'

export class Raft {
  readonly #core: Core

  private constructor(core: Core) {
    this.#core = core
  }

  /** Starts a node, for the first time or after a restart. */
  static start(config: RaftConfig, reader: LogReader, start: RaftStart): Raft {
    return new Raft(newCore(config, reader, start))
  }

  /** Returns an independent copy of this node, with collaborators of its own. */
  fork(config: RaftConfig, reader: LogReader): Raft {
    return new Raft(copyCore(this.#core, config, reader))
  }

  /** The whole state, for checkers in tests; it must not be changed. */
  get state(): Readonly<RaftState> {
    return this.#core
  }

  status(): RaftReport {
    return report(this.#core)
  }

  tick(): void {
    passTick(this.#core)
  }

  /**
   * `message.to` must be this node; its sender need not be a member. Lost, repeated and reordered messages do no harm.
   */
  step(message: RaftMessage): void {
    stepMessage(this.#core, message)
  }

  /** Campaigns without waiting for the election timeout. Does nothing if this node must not campaign. */
  campaign(): void {
    campaign(this.#core)
  }

  propose(payload: Uint8Array): Proposed<ProposalRefusal> {
    return proposeCommand(this.#core, payload)
  }

  /** The change is in force when `ready()` returns its entry in `committed`; until then another change is refused. */
  proposeMembership(change: MembershipChange): Proposed<ChangeProposalRefusal> {
    return proposeChange(this.#core, change)
  }

  /**
   * Asks for an index at which a state includes every write that was committed before this call. The index arrives in
   * `reads` with `context`. It may never arrive, because a message was lost or the leader changed, so the caller asks
   * again after a while. A node must never use a context twice, not even after a restart: a late reply would pass for
   * the reply to a later request.
   */
  readIndex(context: number): ReadDecision {
    return requestRead(this.#core, context)
  }

  /** Proposals are refused until the transfer completes, or is given up after an election timeout. */
  transferLeadership(to: NodeId): TransferDecision {
    return beginTransfer(this.#core, to)
  }

  /** Gives up leadership at once, and lets the others campaign first. */
  stepDown(): void {
    stepDown(this.#core)
  }

  /**
   * Messages to the node were lost, so entries are sent again from the index up to which the logs are known to agree.
   */
  reportUnreachable(node: NodeId): void {
    const progress = this.#core.progress.get(node)
    if (progress?.mode === 'replicate') probe(progress)
  }

  /**
   * Reports whether the data of a snapshot message reached the node's shell. The shell must call this for each such
   * message.
   */
  reportSnapshot(node: NodeId, hasArrived: boolean): void {
    const progress = this.#core.progress.get(node)
    if (progress?.mode !== 'snapshot') return
    if (!hasArrived) progress.snapshotIndex = 0
    probe(progress)
    // The follower needs time to install the snapshot, or the leader to find a newer one; the follower's next reply
    // resumes replication.
    progress.isPaused = true
  }

  /** Returns null when there is nothing to do. */
  ready(): Ready | null {
    return takeReady(this.#core)
  }

  /** This ready batch and all before it are durable, and its snapshot is installed. */
  persisted(ready: number): void {
    acknowledgeReady(this.#core, ready)
  }

  /** The state machine has applied everything up to `index`. */
  applied(index: number): void {
    acknowledgeApplied(this.#core, index)
  }

  /** The log has removed its entries up to `index`, all of which were applied. */
  compacted(index: number): void {
    compactLog(this.#core.log, index)
  }

  /** At least some of the `entriesWanted` are in memory. */
  entriesLoaded(): void {
    this.#core.awaitsCommitted = false
    for (const progress of this.#core.progress.values()) progress.awaitsEntries = false
  }
}
