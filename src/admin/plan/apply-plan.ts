/**
 * Applies and cancels plans on a session's cluster. The masters carry out the steps and finish a step even if this
 * process ends, unless they are Vearch's (`vearch-step-executor.ts`); records are written by the guarded writer.
 */

import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {CodedError, refused} from '../../errors/coded-error.js'
import {Keys} from '../../meta/keys.js'
import {type Catalogue, type Message, messageText, texts} from '../messages/message.js'
import type {GuardedWriter} from '../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../session/changes/proposal.js'
import type {Listing} from '../session/listing.js'
import type {Session} from '../session/session.js'
import {collectSnapshot} from '../snapshot/collect-snapshot.js'
import {type MasterCaller, MasterStepExecutor, type RecordWriter} from './master-step-executor.js'
import {changedPartition, type Plan, planStepMessage, type Step} from './plan.js'
import {hasBegunNext, type PlanHistory, PlanJournal, planDirectory} from './plan-journal.js'
import {PlanListing} from './plan-listing.js'
import {type RunParts, type RunResult, runPlan, type StepExecutor, type StepProgress} from './plan-run.js'
import {changeUnderWay, reportWaits, whenChangeEnds} from './step-waits.js'
import {VearchStepExecutor} from './vearch-step-executor.js'

const say = texts({
  'plan.open': '{step}: not started before the deadline',
  'plan.begun': '{step}: requested before the deadline; it may have run already, or may still run',
  'plan.underWay': '{step}: still running at the deadline; the masters continue it ({at}, waiting for {waitsFor})',
})

export async function planJournal({env, options, connections}: Session): Promise<PlanJournal> {
  return new PlanJournal(env.disk, planDirectory(options.stateDirectory, await connections.cluster()))
}

/** The proposal that the operator approves: the remaining steps, or the next few of them. */
export function proposalOf(plan: Plan, catalogue: Catalogue, {done = 0, stepsMax = plan.steps.length} = {}): Proposal {
  const open = plan.steps.slice(done, done + stepsMax)
  const steps = open.map((step) => ({
    step: messageText(planStepMessage(step), catalogue),
    subject: subjectOf(step),
    before: step.do === 'writeRecord' ? step.before : null,
    after: step.do === 'writeRecord' ? step.after : null,
  }))
  return proposal(plan.action, steps, {isDestructive: open.some(isDestructive)})
}

function subjectOf(step: Step): string {
  if (step.do === 'writeRecord') return step.key
  return step.do === 'forgetNode' ? `node ${step.node}` : `partition ${step.partition}`
}

function isDestructive(step: Step): boolean {
  return step.do === 'removeReplica' || step.do === 'forgetNode' || (step.do === 'writeRecord' && step.after === null)
}

export interface AppliedStep {
  readonly plan: string
  /** Counted from 1. */
  readonly step: number
  readonly does: Step
  readonly state: 'done'
}

export interface ApplyOptions extends Pick<RunParts, 'stepsMax' | 'stopsOnError' | 'harmless'> {
  readonly catalogue: Catalogue
  /**
   * The timeout of the whole run, independent of the session's own; null for the session's. Steps that are not done by then
   * are listed, and the plan can be resumed.
   */
  readonly deadlineMs?: number | null
  /** Called with what the current step waits for. */
  onWait(message: Message): void
  onStep(progress: StepProgress): void
}

/**
 * Starts or resumes a plan. Errors: that of the failed step, with the command to resume; GUARD_FAILED if the cluster
 * has changed.
 */
export async function applyPlan(
  session: Session,
  writer: GuardedWriter,
  plan: Plan,
  {deadlineMs = null, ...options}: ApplyOptions,
): Promise<Listing<AppliedStep>> {
  const {timeoutMs} = session.options
  if (deadlineMs === null) return runAndReport(session, writer, plan, {...options, timeoutMs})
  // The masters get a longer timeout than the run. If a master gave up first, the run would fail instead of being paused.
  const longerMs = Math.ceil(deadlineMs + timeoutMs)
  const run = (late: AbortSignal) => runAndReport(session, writer, plan, {...options, timeoutMs: longerMs, late})
  return session.onItsOwnTime(() => withTimeout({clock: session.env.clock}, deadlineMs, run))
}

interface RunOptions extends Omit<ApplyOptions, 'deadlineMs'>, Pick<RunParts, 'late'> {
  readonly timeoutMs: number
}

async function runAndReport(
  session: Session,
  writer: GuardedWriter,
  plan: Plan,
  {catalogue, timeoutMs, onWait, onStep, ...options}: RunOptions,
): Promise<Listing<AppliedStep>> {
  const {env, signal} = session
  let stepEnded = new AbortController()
  const listed = (await session.isVearch()) ? null : new PlanListing(session, await writer.forProgress(), plan)
  const journal = await planJournal(session)
  const result = await runPlan(plan, {
    journal,
    executor: await executorOf(session, writer, plan, {timeoutMs, onWait}),
    look: () => collectSnapshot(session),
    clock: env.clock,
    signal,
    ...options,
    whenEnded: (step, until) => whenChangeEnds(session, step, until),
    isCancelledAt: async (at) => (await listed?.isCancelledAt(at)) ?? false,
    onStep: (progress) => {
      stepEnded.abort()
      if (progress.state === 'begun' || progress.state === 'awaited') {
        stepEnded = new AbortController()
        // A failure to read the progress must not end the run.
        reportWaits(session, progress.step, onWait, AbortSignal.any([session.signal, stepEnded.signal])).catch(() => {})
      }
      onStep(progress)
    },
  }).finally(() => {
    stepEnded.abort()
    return listed?.end()
  })
  if (result.error !== null) throw stopped(plan, result, result.error)
  const rows = plan.steps
    .slice(0, result.done)
    .map((does, at) => ({plan: plan.id, step: at + 1, does, state: 'done' as const}))
  const isLate = result.state === 'paused' && options.late?.aborted === true
  const open = isLate ? await openSteps(session, await journal.read(plan.id), catalogue) : []
  const warnings = [...open, ...(result.state === 'paused' ? [] : plan.blocked), ...result.unmet]
  const listing = {rows, source: null, warnings: warnings.map((each) => messageText(each, catalogue))}
  return isLate ? {...listing, exit: 'partial'} : listing
}

/** Describes the steps that were not done at the timeout, and the progress of the first if a master still works on it. */
export async function openSteps(session: Session, history: PlanHistory, catalogue: Catalogue): Promise<Message[]> {
  const steps = history.plan.steps.slice(history.done)
  const [first] = steps
  const change = first === undefined ? null : await changeUnderWay(session, first).catch(() => null)
  return steps.map((step, at) => {
    const text = messageText(planStepMessage(step), catalogue)
    if (at > 0) return say('plan.open', {step: text})
    if (change === null) return say(hasBegunNext(history) ? 'plan.begun' : 'plan.open', {step: text})
    return say('plan.underWay', {step: text, at: change.step, waitsFor: change.waits_for || '–'})
  })
}

/** A step that failed would fail again, so the cause comes first. The error of a cancelled run says what to do by itself. */
function stopped({id}: Plan, {state, done, of}: RunResult, error: CodedError): CodedError {
  if (state === 'cancelled') return error
  const {errorName, detail, outcome} = error
  return new CodedError(errorName, sentence`plan ${id} stopped after ${done} of ${of} steps: ${detail}`, {
    outcome,
    hint: sentence`remove the cause (see vearchctl doctor), then continue: vearchctl plan resume ${id}`,
  })
}

/** Passes the timeout on to the master, which would otherwise give up sooner. */
async function executorOf(
  session: Session,
  writer: GuardedWriter,
  {action}: Plan,
  {timeoutMs, onWait}: Pick<RunOptions, 'timeoutMs' | 'onWait'>,
): Promise<StepExecutor> {
  const masters = await session.masters()
  const caller: MasterCaller = {
    call: async (method, path, body, signal) => {
      const request = `${method} ${path}${body === undefined ? '' : ` ${stringifyJson(body)}`}`
      const send = () => masters.call(method, `${path}?timeout=${timeoutMs}`, body, signal)
      return (await writer.request({action, request}, send)).value.data
    },
  }
  const records: RecordWriter = {
    get: async (key) => (await session.readAnew()).get(key),
    apply: (of, changes) => writer.apply(of, changes),
  }
  const keys = new Keys(await session.cluster())
  const executor = new MasterStepExecutor(caller, records, keys, action)
  if (!(await session.isVearch())) return executor
  const stats = async (signal: AbortSignal) => (await masters.call('GET', '/cluster/stats', undefined, signal)).data
  return new VearchStepExecutor({executor, stats, records, keys, action, clock: session.env.clock, onWait})
}

/**
 * Cancels a plan. A process that applies it stops before the next step. If masters have begun the current step, they
 * are asked to cancel it, which may be too late. A change of the partition between other nodes is left alone.
 */
export async function cancelPlan(session: Session, writer: GuardedWriter, history: PlanHistory): Promise<PlanHistory> {
  const {plan, done, state} = history
  if (state === 'applied') throw refused(sentence`plan ${plan.id} is already applied`, 'there is nothing to cancel')
  const current = plan.steps[done]
  const partition = current !== undefined && hasBegunNext(history) ? changedPartition(current) : null
  if (partition !== null && (await session.reading().then(() => session.isVearch()))) {
    if (state !== 'running')
      session.warn(
        sentence`partition ${partition} may have one replica too many: vearchctl partitions show ${partition}`,
      )
  } else if (partition !== null && current !== undefined && (await changeUnderWay(session, current)) !== null) {
    await cancelMove(session, writer, `plan cancel ${plan.id}`, partition)
  }
  const journal = await planJournal(session)
  await journal.keep(plan)
  const at = new Date(session.env.clock.wallMs()).toISOString()
  await journal.record(plan.id, {at, event: 'cancelled', step: done})
  return journal.read(plan.id)
}

/**
 * Asks the masters to cancel the move of a partition. Returns false if it has ended already, or if they refuse; a refusal is a
 * warning of the session, so that it does not keep the caller from cancelling the rest.
 */
export async function cancelMove(session: Session, writer: GuardedWriter, action: string, partition: number) {
  const path = `/schedule/replica_changes/${partition}`
  const masters = await session.masters()
  try {
    await writer.request({action, request: `DELETE ${path}`}, () => masters.call('DELETE', path))
    return true
  } catch (thrown) {
    const isRefusal = thrown instanceof CodedError && thrown.outcome === 'rejected'
    if (!isRefusal || ['SERVICE_UNAVAILABLE', 'AUTHENTICATION_FAILED'].includes(thrown.errorName)) throw thrown
    // The only guard of this route is that a move is running.
    if (thrown.errorName !== 'GUARD_FAILED')
      session.warn(sentence`the move of partition ${partition} was not cancelled: ${thrown.said.detail}`)
    return false
  }
}
