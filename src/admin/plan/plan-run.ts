/**
 * Applies a plan. It first checks that the cluster still satisfies the plan's preconditions, then executes the steps in
 * order, recording each before and after, and finally verifies the result.
 *
 * - An interrupted plan (by a crash, a cancel or a failure) resumes with the first step that is not done. If that step
 *   may have happened, the run checks this before it executes the step again.
 * - A cancel ends the run between two steps, or ends the wait for the current step, which the master completes. The run's timeout has
 *   the same effect.
 * - A failed step always ends the run, because the later steps were planned on its result. A run also ends early when
 *   the requested number of steps is done or the cluster's health has become worse; the next run continues.
 * - Nothing is undone automatically. The plan's `inverse` names the step that would undo each one.
 */

import type {ReplicaChange} from '../../entity/replica-change.js'
import {sentence} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import {CodedError, refused, toCodedError} from '../../errors/coded-error.js'
import {findingTexts} from '../diagnosis/diagnose.js'
import type {Message} from '../messages/message.js'
import {requireCapability} from '../session/product/capabilities.js'
import {productOf} from '../session/product/product.js'
import {recordAt} from '../session/records/metadata-reader.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {changedPartition, type Plan, type Step} from './plan.js'
import {hasBegunNext, type PlanHistory, type PlanJournal, type UndatedPlanEvent} from './plan-journal.js'
import {isDone, unmet} from './progress.js'

/**
 * Executes the steps of a plan: by requests to a master, which completes them even if this process ends, and by guarded
 * writes of metadata.
 */
export interface StepExecutor {
  /** Set if this process changes replicas in several requests. Nobody completes such a step, so a resumed run executes it again. */
  readonly changesReplicasItself?: boolean
  /**
   * Idempotent. Resolves when the change is complete, not when it has begun. A record that is written must still be at
   * `modRevision`. If that is null, because the plan itself has changed the key, its value must equal `before`. Errors:
   * those of the master; GUARD_FAILED for a record.
   */
  execute(step: Step, modRevision: number | null, signal: AbortSignal): Promise<void>
}

export interface RunParts {
  readonly journal: PlanJournal
  readonly executor: StepExecutor
  readonly look: () => Promise<ClusterSnapshot>
  readonly clock: Pick<Clock, 'wallMs' | 'sleep'>
  readonly signal: AbortSignal
  /** Revisions of records that may differ from the plan's preconditions (`changes-under.ts`). */
  readonly harmless?: ReadonlyMap<string, number> | undefined
  /** The maximum number of steps to execute in this run. */
  readonly stepsMax?: number | undefined
  /**
   * If true, the cluster is checked between steps. A critical finding that did not exist when the run began pauses the
   * run.
   */
  readonly stopsOnError?: boolean
  /** Aborted at the run's timeout; the run is then paused. */
  readonly late?: AbortSignal | undefined
  /**
   * Waits for the change if a master is already carrying out this step, and returns its final state; null if no such
   * change exists. This keeps a resumed run from requesting a step twice.
   */
  whenEnded?(step: Step, signal: AbortSignal): Promise<ReplicaChange['state'] | null>
  /** Called before each step. Tells whether another machine has cancelled the plan. */
  isCancelledAt?(at: number): Promise<boolean>
  onStep?(progress: StepProgress): void
}

export interface StepProgress {
  readonly step: Step
  readonly at: number
  readonly of: number
  /** `awaited`: the step may be in flight since an earlier run. */
  readonly state: 'awaited' | 'begun' | 'done' | 'found done'
}

export interface RunResult {
  readonly state: 'applied' | 'paused' | 'cancelled' | 'failed'
  readonly done: number
  readonly of: number
  readonly error: CodedError | null
  /** Expectations that are not met although every step was done. */
  readonly unmet: readonly Message[]
}

/**
 * After a change, the sources need a moment to agree, so critical findings are checked again up to this number of
 * times.
 */
const triesMax = 20
const retryMs = 500

const deadlineReason = '--deadline'
const onlyCritical = {severity: 'critical'} as const

/** Starts or resumes the plan. Errors: GUARD_FAILED if the preconditions do not hold; nothing is done then. */
export async function runPlan(plan: Plan, parts: RunParts): Promise<RunResult> {
  const history = await parts.journal.keep(plan)
  if (history.state === 'applied')
    return {state: 'applied', done: history.done, of: plan.steps.length, error: null, unmet: []}
  const snapshot = await parts.look()
  refuseUnsafe(plan.steps.slice(history.done), snapshot)
  refuseStale(history, snapshot, parts.harmless)
  return new PlanRun(history, snapshot, parts).run()
}

/** A stored plan may have been edited, or made while the product was not known. Errors: GUARD_FAILED. */
function refuseUnsafe(steps: readonly Step[], {metadata}: ClusterSnapshot): void {
  const product = productOf(metadata)
  for (const step of steps) {
    if (step.do === 'moveReplica' && step.bytesPerSecond !== undefined) requireCapability(product, 'limitMove')
    if (step.do === 'transferLeader') requireCapability(product, 'transferLeader')
  }
}

/** Errors: GUARD_FAILED. */
export function refuseOtherCluster(plan: Plan, cluster: string): void {
  if (cluster === plan.cluster) return
  throw refused(`the plan is for cluster ${plan.cluster}, but this is ${cluster}`)
}

/** The first step whose preconditions must hold. A step that has begun may already have changed its records. */
export function firstCondition(history: PlanHistory): number {
  return hasBegunNext(history) ? history.done + 1 : history.done
}

/** `changes` describes the preconditions that do not hold any more. */
export function stalePlan(history: PlanHistory, changes: readonly string[]): CodedError {
  const {plan, done} = history
  const detail = sentence`the cluster has changed since plan ${plan.id} was made: ${changes.join('; ')}`
  const hint = hasBegunNext(history)
    ? sentence`step ${done + 1} of ${plan.steps.length} was begun and may be done; make a new plan: vearchctl ${plan.action}`
    : done === 0
      ? sentence`nothing was done; make a new plan: vearchctl ${plan.action}`
      : sentence`only ${done} of ${plan.steps.length} steps were done; make a new plan: vearchctl ${plan.action}`
  return refused(detail, hint)
}

function refuseStale(history: PlanHistory, {metadata}: ClusterSnapshot, harmless?: ReadonlyMap<string, number>): void {
  const {plan} = history
  refuseOtherCluster(plan, metadata.keys.cluster)
  const changes = plan.preconditions.flatMap(({step, key, modRevision}) => {
    const now = recordAt(metadata, key)?.modRevision ?? 0
    if (step < firstCondition(history) || now === modRevision || now === harmless?.get(key)) return []
    return `${key} was at revision ${modRevision}, now ${now === 0 ? 'deleted' : `at ${now}`}`
  })
  if (changes.length > 0) throw stalePlan(history, changes)
}

class PlanRun {
  readonly #plan: Plan
  #criticalBefore: ReadonlySet<string> | null = null

  constructor(
    private readonly history: PlanHistory,
    private readonly snapshot: ClusterSnapshot,
    private readonly parts: RunParts,
  ) {
    this.#plan = history.plan
  }

  async run(): Promise<RunResult> {
    const {steps} = this.#plan
    const {signal, stepsMax = steps.length, stopsOnError = false, late: deadline} = this.parts
    const {done: first} = this.history
    for (const [at, step] of steps.entries()) {
      if (at < first) continue
      if (signal.aborted || (await this.#wasCancelled()) || (await this.parts.isCancelledAt?.(at)))
        return this.#cancelled(at)
      if (deadline?.aborted) return this.#paused(at, deadlineReason)
      if (at - first >= stepsMax) return this.#paused(at, null)
      const newFindings = stopsOnError && at > first ? await this.#newCriticalFindings() : []
      if (newFindings.length > 0) return this.#pausedByFindings(at, newFindings.join(', '))
      const error = await this.#execute(step, at)
      if (error === null) continue
      if (deadline?.aborted && !signal.aborted) return this.#paused(at, deadlineReason)
      return signal.aborted ? this.#cancelled(at, step) : this.#ended('failed', at, error)
    }
    const failures = unmet(this.#plan, await this.parts.look())
    await this.#record({event: 'verified', step: steps.length})
    return {...this.#ended('applied', steps.length, null), unmet: failures}
  }

  async #execute(step: Step, at: number): Promise<CodedError | null> {
    const report = (state: StepProgress['state']) => this.parts.onStep?.({step, at, of: this.#plan.steps.length, state})
    const mayHaveHappened = at === this.history.done && hasBegunNext(this.history)
    const {executor, signal, late: deadline} = this.parts
    const stopSignal = deadline === undefined ? signal : AbortSignal.any([signal, deadline])
    try {
      if (mayHaveHappened && !this.#needsThisProcess(step) && (await this.#isDone(step, at, stopSignal))) {
        await this.#record({event: 'done', step: at})
        report('found done')
        return null
      }
    } catch (thrown) {
      return toCodedError(thrown)
    }
    await this.#record({event: 'begun', step: at})
    report('begun')
    try {
      await executor.execute(step, this.#revisionFor(step, at), stopSignal)
    } catch (thrown) {
      const error = toCodedError(thrown)
      if (!stopSignal.aborted) {
        await this.#record({event: 'failed', step: at, outcome: error.outcome, reason: error.message})
      }
      return error
    }
    await this.#record({event: 'done', step: at})
    report('done')
    return null
  }

  #needsThisProcess(step: Step): boolean {
    return this.parts.executor.changesReplicasItself === true && changedPartition(step) !== null
  }

  /** Whether `plan cancel` was run since this run began. */
  async #wasCancelled(): Promise<boolean> {
    const {events} = await this.parts.journal.read(this.#plan.id)
    return events.slice(this.history.events.length).some(({event}) => event === 'cancelled')
  }

  async #isDone(step: Step, at: number, signal: AbortSignal): Promise<boolean> {
    if (isDone(step, this.snapshot)) return true
    this.parts.onStep?.({step, at, of: this.#plan.steps.length, state: 'awaited'})
    return (await this.parts.whenEnded?.(step, signal)) === 'done'
  }

  /** Null in an undo plan, which has no preconditions and compares the record's value instead. */
  #revisionFor(step: Step, at: number): number | null {
    if (step.do !== 'writeRecord') return null
    return this.#plan.preconditions.find(({key, step: first}) => key === step.key && first === at)?.modRevision ?? null
  }

  async #newCriticalFindings(): Promise<string[]> {
    const {look, clock, signal} = this.parts
    this.#criticalBefore ??= new Set(findingTexts(this.snapshot, onlyCritical))
    for (let tries = 1; ; tries++) {
      const fresh = findingTexts(await look(), onlyCritical).filter((text) => this.#criticalBefore?.has(text) === false)
      if (fresh.length === 0 || tries === triesMax || signal.aborted) return fresh
      await clock.sleep(retryMs, signal).catch(() => {})
    }
  }

  async #paused(at: number, reason: string | null, error: CodedError | null = null): Promise<RunResult> {
    await this.#record({event: 'paused', step: at, reason})
    return this.#ended('paused', at, error)
  }

  #pausedByFindings(at: number, reason: string): Promise<RunResult> {
    const error = refused(sentence`a new critical problem appeared: ${reason}`, 'vearchctl doctor')
    return this.#paused(at, reason, error)
  }

  /** `begun` is the step that was interrupted. The masters complete what they have begun. */
  async #cancelled(at: number, begun: Step | null = null): Promise<RunResult> {
    await this.#record({event: 'cancelled', step: at})
    const {id, steps} = this.#plan
    const {errorName, outcome} = toCodedError(this.parts.signal.reason ?? new CodedError('CANCELED'))
    const isHalfDone = begun !== null && this.#needsThisProcess(begun)
    const goesOn = begun !== null && begun.do !== 'writeRecord' && !isHalfDone
    const ended =
      errorName === 'TIMEOUT'
        ? sentence`timed out after ${at} of ${steps.length} steps`
        : sentence`cancelled after ${at} of ${steps.length} steps`
    const detail = goesOn
      ? sentence`${ended}; the masters complete the step that they have begun`
      : isHalfDone
        ? sentence`${ended}; the current step is unfinished, so its partition may have one replica too many`
        : ended
    const hint =
      goesOn && changedPartition(begun) !== null
        ? sentence`to stop that step as well: vearchctl plan cancel ${id}; to continue: vearchctl plan resume ${id}`
        : sentence`to continue: vearchctl plan resume ${id}`
    return this.#ended('cancelled', at, new CodedError(errorName, detail, {outcome, hint}))
  }

  #ended(state: RunResult['state'], done: number, error: CodedError | null): RunResult {
    return {state, done, of: this.#plan.steps.length, error, unmet: []}
  }

  #record(event: UndatedPlanEvent): Promise<void> {
    const at = new Date(this.parts.clock.wallMs()).toISOString()
    return this.parts.journal.record(this.#plan.id, {at, ...event})
  }
}
