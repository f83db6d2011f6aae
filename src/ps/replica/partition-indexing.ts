/**
 * Runs the index builds of an open partition, one at a time: those that clients ask for, and those that
 * `engine/index-policy.ts` allows. A checkpoint follows each, so that a restart need not repeat it.
 */
import type {BuildOptions} from '../../engine/engine.js'
import {IndexPolicy} from '../../engine/index-policy.js'
import type {Clock} from '../../env/clock.js'
import type {Log} from '../../env/log.js'
import {Turns} from '../../env/tasks/turns.js'
import type {GroupLog} from '../../raftstore/log.js'
import type {Checkpoints} from '../checkpoint/checkpoints.js'
import type {PartitionStateMachine} from '../state/partition-state-machine.js'
import {Upkeep} from './upkeep.js'

export interface IndexingParts {
  readonly state: PartitionStateMachine
  readonly isLeader: () => boolean
  readonly log: Pick<GroupLog, 'lastIndex'>
  readonly checkpoints: Pick<Checkpoints, 'assertRoom'>
  /** Takes a checkpoint even if no document has changed. */
  readonly renew: () => Promise<void>
  readonly clock: Clock
  readonly events: Log
}

export class PartitionIndexing {
  readonly #turns = new Turns()
  readonly #policy = new IndexPolicy()
  readonly #upkeep: Upkeep
  /** Builds that are running or queued. */
  #builds = 0
  #isClosed = false

  constructor(private readonly parts: IndexingParts) {
    this.#upkeep = new Upkeep(parts.clock, parts.events)
  }

  /** As `IndexPolicy.awaitsPause`. */
  get awaitsPause(): boolean {
    return this.#policy.awaitsPause
  }

  /** Starts a build if one is due and returns its promise, or null. */
  tick(refreshIntervalMs: number): Promise<void> | null {
    if (this.#builds > 0) return null
    return this.#upkeep.begin(() => {
      const options = this.#wanted(refreshIntervalMs)
      return options === null || this.parts.state.engine.buildBytes(options) === null ? null : this.build(options)
    })
  }

  /** Resolves when the documents that existed at the start of the build are indexed, or the partition closes. */
  async build(options: BuildOptions): Promise<void> {
    this.#builds++
    try {
      await this.#turns.run(() => this.#build(options))
    } catch (thrown) {
      if (!this.#isClosed) throw thrown
    } finally {
      this.#builds--
    }
  }

  /** Begins no further build. The running one ends when the engine is closed. */
  close(): void {
    this.#isClosed = true
  }

  #wanted(refreshIntervalMs: number): BuildOptions | null {
    const {state, log, isLeader, clock} = this.parts
    const {documents, indexed, isOutdated} = state.engine.status()
    if (isOutdated) return {onlyStructure: true}
    const nowMs = clock.nowMs()
    // Writing has not paused while a write waits for an fsync, a quorum or a flush.
    const changedAtMs = log.lastIndex > state.appliedIndex ? nowMs : state.changedAtMs
    const figures = {
      space: state.space,
      refreshIntervalMs,
      changedAtMs,
      changes: state.appliedDocuments,
      isLeader: isLeader(),
      documents,
      indexed,
      nowMs,
    }
    const automatic = this.#policy.allowed(figures)
    return automatic === null ? null : {automatic}
  }

  async #build(options: BuildOptions): Promise<void> {
    const {state, checkpoints, renew, events, clock} = this.parts
    const {engine} = state
    if (this.#isClosed) return
    await checkpoints.assertRoom(engine.buildBytes(options) ?? 0)
    if (this.#isClosed) return
    const startedAtMs = clock.nowMs()
    events.info('partition.index.started', {documents: engine.status().documents, rebuild: false, ...options})
    await engine.buildIndex(options)
    const ms = Math.round(clock.nowMs() - startedAtMs)
    events.info('partition.index.built', {indexed: engine.status().indexed, ms})
    await renew()
    if (options.automatic === 'quiet') this.#policy.noteQuietBuild(startedAtMs, clock.nowMs())
  }
}
