/**
 * Carries out the changes of partitions that the records of spaces ask for (`partition-changes.ts`), step by step
 * (`partition-change-steps.ts`), until each is done or undone.
 *
 * One master at a time does this (`tasks/leader-elected-task.ts`). A change that fails permanently, or makes no progress for
 * `stuckMsMax`, is rolled back. Changes do not wait for each other.
 */
import type {DbId, SpaceId} from '../../entity/ids.js'
import {partitionChangeUnderWay} from '../../entity/partition-change.js'
import type {PartitionChange, Space} from '../../entity/space.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {ViewChange} from '../../meta/live-view.js'
import type {Stored} from '../../meta/repository.js'
import {type Call, type Dependencies, ownCall} from '../dependencies.js'
import type {LeaderElectedTask} from '../tasks/leader-elected-task.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'
import {type PartitionChangeSteps, type StepOutcome, staysFailed} from './partition-change-steps.js'
import {msAtStage, type StageTimes} from './stage-times.js'

/** The time between two rounds while a change is under way, unless the metadata changes. */
const paceMs = 500
/** The time between two rounds while no change is under way. Each round also tries to acquire the leader-elected task. */
const idleMs = 5_000
const stepTimeoutMs = 60_000
/** The delay before an incomplete step is retried. */
const againMs = 20
const stuckMsMax = 300_000

export class PartitionChangeRunner {
  readonly rounds: RepeatedRounds<void>
  readonly #advancing = new Map<SpaceId, Promise<void>>()
  /** When the last step of each change succeeded. */
  readonly #advanced: StageTimes = new Map()
  /** Why the last step of each change has failed. */
  readonly #delays = new Map<SpaceId, string>()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly task: LeaderElectedTask,
    private readonly steps: PartitionChangeSteps,
  ) {
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => this.#matters(changes),
      round: (call) => this.#round(call),
      onFailure: (error) => dependencies.log.warn('master.partitions.blind', {error}),
      pause: () => ({ms: this.#underWay().length > 0 ? paceMs : idleMs, canEndEarly: true}),
    })
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    await this.rounds.stop()
    await Promise.all(this.#advancing.values())
  }

  /** Null if the last step succeeded, or if another master takes the steps. */
  delayOf(space: SpaceId): string | null {
    return this.#delays.get(space) ?? null
  }

  #matters(changes: readonly ViewChange[]): boolean {
    if (changes.some(({key, type}) => key === this.task.key && type === 'delete')) return true
    const concernsPartitions = changes.some(({parsed: {kind}}) => kind === 'space' || kind === 'partition')
    return concernsPartitions && this.#underWay().length > 0
  }

  #underWay(): readonly Space[] {
    return [...this.dependencies.view.spaces.values()].filter((space) => partitionChangeUnderWay(space) !== null)
  }

  /** Resumes every pending change. */
  async #round(call: Call): Promise<void> {
    if (!(await this.task.isHeldHere(call))) return
    for (const {db_id, id, name} of this.#underWay()) {
      if (this.#advancing.has(id)) continue
      const step = this.#carryOut(db_id, id)
        .catch((thrown: unknown) => {
          if (this.rounds.signal.aborted) return
          const {message} = toCodedError(thrown)
          this.dependencies.log.warn('master.partitions.delayed', {space: name, error: message})
        })
        .finally(() => this.#advancing.delete(id))
      this.#advancing.set(id, step)
    }
  }

  /** Takes steps until the change has ended, has to wait or fails, or another request has changed the record. */
  async #carryOut(db: DbId, id: SpaceId): Promise<void> {
    const {clock, repository} = this.dependencies
    const {signal} = this.rounds
    const call = () => ownCall(clock, signal, stepTimeoutMs)
    while (!signal.aborted && (await this.task.isHeldHere(call()))) {
      // The record is read again each time, because the change may have been cancelled.
      const stored = await repository.space(db, id, call())
      const change = stored === null ? null : partitionChangeUnderWay(stored.value)
      if (stored === null || change === null) return
      const next = await this.#takeStep(stored, change, call)
      if (next === null) return
      if (next === stored) await clock.sleep(againMs, signal).catch(() => {})
    }
  }

  async #takeStep(stored: Stored<Space>, change: PartitionChange, call: () => Call): Promise<StepOutcome> {
    const {clock, log} = this.dependencies
    const {id, name} = stored.value
    try {
      const next = await this.steps.take(stored, change, call())
      this.#advanced.set(id, {stage: change.id, atMs: clock.nowMs()})
      this.#delays.delete(id)
      return next
    } catch (thrown) {
      if (this.rounds.signal.aborted) return null
      const error = toCodedError(thrown)
      if (this.#delays.get(id) !== error.message)
        log.warn('master.partitions.delayed', {space: name, id, change: change.id, error: error.message})
      this.#delays.set(id, error.message)
      const isLost = staysFailed(error) || msAtStage(this.#advanced, id, change.id, clock.nowMs()) > stuckMsMax
      return isLost && mayBeUndone(change) ? this.steps.undo(stored, change, error, call()) : null
    }
  }
}

function mayBeUndone({state}: PartitionChange): boolean {
  return state !== 'switching' && state !== 'undoing'
}
