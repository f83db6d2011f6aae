/**
 * Carries out the core's ready batches. This happens once at the end of each turn of the event loop in which anything
 * changed, so that everything of one turn is written, sent and applied together.
 */
import type {PartitionId} from '../../entity/ids.js'
import type {Env} from '../../env/env.js'
import type {Pool} from '../../env/tasks/pool.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {RaftMessage} from '../../raft/message.js'
import type {Raft} from '../../raft/raft.js'
import type {LogRange, Ready, SoftState} from '../../raft/ready.js'
import type {Snapshots} from '../snapshots.js'
import type {Applier} from './applier.js'
import type {EntryWindow} from './entry-window.js'
import type {MembershipHistory} from './membership-history.js'
import type {ReadBarriers} from './read-barriers.js'
import type {ReadyWriter} from './ready-writer.js'

export interface DriveParts {
  readonly env: Pick<Env, 'clock' | 'log'>
  readonly group: PartitionId
  readonly machine: {readonly appliedIndex: number}
  readonly snapshots: Snapshots
  /**
   * Limits how many groups of a node read old log entries at once, because each read brings up to a megabyte into
   * memory.
   */
  readonly catchingUp: Pool
  send(message: RaftMessage): void
}

/** What the handling of raft's `Ready` needs of the replica. */
export interface DriveTarget {
  readonly window: EntryWindow
  readonly writer: ReadyWriter
  readonly barriers: ReadBarriers
  readonly memberships: MembershipHistory
  readonly applier: Pick<Applier<unknown>, 'apply'>
  /** The current term if this node leads, otherwise null. */
  ledTerm(): number | null
  /** Runs the change if the replica is running. */
  enter(change: (core: Raft) => void): void
  leadershipChanged(state: SoftState): void
  /** The log cannot be read. */
  unreadable(thrown: unknown): void
}

export class Drive {
  /** Whether a run is scheduled for the end of this turn. */
  #isScheduled = false
  #isRunning = false
  /**
   * Start indexes of the log reads that are waiting or running. The core repeats its request with every heartbeat, and
   * a repeated one is ignored.
   */
  readonly #loading = new Set<number>()

  constructor(
    private readonly parts: DriveParts,
    private readonly replica: DriveTarget,
  ) {}

  soon(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.parts.env.clock.soon(this.#runScheduled)
  }

  readonly #runScheduled = (): void => {
    this.#isScheduled = false
    this.now()
  }

  now(): void {
    this.#isRunning = true
    this.replica.enter(this.#carryOutAll)
    this.#isRunning = false
  }

  readonly #carryOutAll = (core: Raft): void => {
    this.replica.barriers.ask((context) => core.readIndex(context))
    for (let ready = core.ready(); ready !== null; ready = core.ready()) this.#carryOut(core, ready)
  }

  /** The ready batch is durable. */
  durable(ready: Ready): void {
    this.replica.enter((core) => {
      this.replica.window.push(ready.entries)
      core.persisted(ready.number)
      for (const message of ready.messagesAfter) this.#send(core, message)
      if (!this.#isRunning) this.soon()
    })
  }

  #carryOut(core: Raft, ready: Ready): void {
    const {writer, barriers, memberships, applier} = this.replica
    for (const message of ready.messages) this.#send(core, message)
    if (ready.softState !== null) this.replica.leadershipChanged(ready.softState)
    for (const {context, index} of ready.reads) {
      barriers.answered(context, index, this.parts.machine.appliedIndex, this.replica.ledTerm())
    }
    writer.write(ready)
    if (ready.committed.length > 0) {
      memberships.add(ready.committed)
      applier.apply(ready.committed)
    }
    for (const range of ready.entriesWanted) void this.#load(core, range)
    if (ready.snapshotWanted) this.parts.snapshots.wanted()
  }

  #send(core: Raft, message: RaftMessage): void {
    if (message.type !== 'snapshot') {
      this.parts.send(message)
      return
    }
    const {to, snapshot} = message
    this.parts.snapshots.send(to, snapshot).then(
      () => {
        this.parts.send(message)
        core.reportSnapshot(to, true)
      },
      (thrown: unknown) => {
        const {group: partitionId, env} = this.parts
        env.log.warn('replica.snapshot.unsent', {
          partitionId,
          to,
          index: snapshot.index,
          error: toCodedError(thrown).message,
        })
        core.reportSnapshot(to, false)
      },
    )
  }

  async #load(core: Raft, range: LogRange): Promise<void> {
    if (this.#loading.has(range.from)) return
    this.#loading.add(range.from)
    try {
      await this.parts.catchingUp.run(() => this.replica.window.load(range))
      core.entriesLoaded()
      this.soon()
    } catch (thrown) {
      this.replica.unreadable(thrown)
    } finally {
      this.#loading.delete(range.from)
    }
  }
}
