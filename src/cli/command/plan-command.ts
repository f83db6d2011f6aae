/**
 * Base class of commands that change a cluster step by step. The plan is made from a snapshot of the cluster, saved in the
 * journal of plans, shown, confirmed, and then run by this process or in the background. A dry run only saves the plan; `plan
 * apply` finds it by its id.
 */

import type {InferredFlags} from '@oclif/core/interfaces'
import {type ForcibleGuard, forcibleGuards} from '../../admin/diagnosis/placement/guards.js'
import {type Message, messageText, texts} from '../../admin/messages/message.js'
import {type AppliedStep, type ApplyOptions, applyPlan, planJournal, proposalOf} from '../../admin/plan/apply-plan.js'
import {changesUnder} from '../../admin/plan/changes-under.js'
import {type Plan, planStepMessage} from '../../admin/plan/plan.js'
import type {PlanHistory} from '../../admin/plan/plan-journal.js'
import {firstCondition, refuseOtherCluster, stalePlan} from '../../admin/plan/plan-run.js'
import type {GuardedWriter} from '../../admin/session/changes/guarded-writer.js'
import type {Proposal, ProposedStep} from '../../admin/session/changes/proposal.js'
import type {ClusterSnapshot} from '../../admin/snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../admin/snapshot/collect-snapshot.js'
import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {startDetached} from '../../env/process/detached.js'
import {type CodedError, refused} from '../../errors/coded-error.js'
import {carriedFlags, isOfTarget} from '../flags/carried-flags.js'
import {duration} from '../flags/value-flags.js'
import {notify, notifyWarning} from '../output/output.js'
import {type Result, shown} from '../output/view.js'
import {boolean, integer} from '../parameters/flags.js'
import type {Parameters} from '../parameters/usual-line.js'
import {planView} from '../views/plan-view.js'
import {appliedView, planHistoryView} from '../views/step-view.js'
import {BaseCommand} from './base-command.js'

const planText = texts({'change.otherPlan': 'the cluster changed; a new plan would be: {steps}'})

/** Enough to copy a replica. If a plan takes longer, the command says how to continue it. */
const planTimeoutMs = 600_000

export const deadlineFlag = duration({
  description: 'start no new step after this time, and list what is unfinished; exit code 8',
  helpValue: '30m',
})

/** Flags of the commands that run an existing plan. */
export const runFlags = {
  deadline: deadlineFlag,
  step: integer({min: 1, helpValue: 'N', description: 'run only the next N steps'}),
  'stop-on-error': boolean({
    description: 'check the cluster after each step, and stop if vearchctl doctor finds a new critical problem',
  }),
}

export abstract class PlanCommand<C extends Parameters> extends BaseCommand<C> {
  protected override timeoutMs = planTimeoutMs

  protected get forced(): readonly ForcibleGuard[] {
    const {force = []} = this.globals
    return forcibleGuards.filter((guard) => force.includes(guard))
  }

  protected runOptions({step, deadline, 'stop-on-error': stopsOnError}: InferredFlags<typeof runFlags>) {
    return {stopsOnError, deadlineMs: deadline ?? null, ...(step === undefined ? {} : {stepsMax: step})}
  }

  protected async propose(
    make: Planner,
    options: Pick<CarryOutOptions, 'isDetached' | 'deadlineMs'> = {},
  ): Promise<Result<PlanRow>> {
    const snapshot = await collectSnapshot(this.session)
    return this.carryOutPlan(make(snapshot), {snapshot, make, ...options})
  }

  /**
   * Shows a plan and a final action as one proposal, asks once, and runs the action after the plan. Errors: GUARD_FAILED if a
   * part of the plan is blocked; then nothing is changed.
   */
  protected async proposeBefore<Row>(
    make: Planner,
    snapshot: ClusterSnapshot,
    {proposal: rest, act}: Sequel<Row>,
  ): Promise<Result<Row> | Result<ProposedStep>> {
    const plan = make(snapshot)
    if (plan.blocked.length > 0) throw this.#blockedError(plan)
    if (plan.steps.length === 0) return this.carryOut(rest, act)
    await this.#keep(plan, snapshot)
    const first = proposalOf(plan, this.words.catalogue)
    const proposal = {...rest, steps: [...first.steps, ...rest.steps]}
    return this.carryOut(proposal, async (writer) => {
      const harmless = await this.#settleChanges(plan, proposal, plan.revision, make)
      await this.#apply(writer, plan, {harmless})
      return act(writer)
    })
  }

  protected async carryOutPlan(plan: Plan, options: CarryOutOptions = {}): Promise<Result<PlanRow>> {
    const {done = 0, isOnlyPlanned = this.globals['dry-run'], isDetached = false, snapshot, make, ...run} = options
    const {catalogue, say} = this.words
    const blocked = plan.blocked.map((reason) => this.#text(reason))
    if (plan.steps.length === 0 && blocked.length > 0) throw this.#blockedError(plan)
    refuseOtherCluster(plan, await this.session.cluster())
    if (plan.steps.length > 0) await this.#keep(plan, snapshot)
    const proposal = proposalOf(plan, catalogue, {done, ...run})
    if (isOnlyPlanned) {
      this.warnOfRowFlags()
      if (plan.steps.length > 0) notify(this.words.toApply(`vearchctl plan apply ${plan.id}`))
      notify(this.words.planned)
      const exit = blocked.length > 0 ? 'partial' : 'ok'
      return shown({rows: proposal.steps, source: null, warnings: blocked, exit}, planView)
    }
    if (plan.steps.length === 0) return shown({rows: [], source: null, warnings: []}, appliedView(catalogue))
    for (const reason of plan.blocked) this.#warn(reason)
    // a plan made earlier is first compared with the current cluster
    const {revision} = snapshot === undefined ? await this.#showChanges(plan, plan.revision) : plan
    return this.carryOut(proposal, async (writer): Promise<Result<PlanRow>> => {
      const harmless = await this.#settleChanges(plan, proposal, revision, make)
      if (isDetached) return this.#runInBackground(plan, run)
      const applied = await this.#apply(writer, plan, {...run, harmless})
      const resume = `vearchctl plan resume ${plan.id}`
      if (applied.rows.length < plan.steps.length) notify(say`To continue this plan: ${resume}`)
      return shown(applied, appliedView(catalogue))
    })
  }

  #apply(writer: GuardedWriter, plan: Plan, run: RunOptions) {
    return applyPlan(this.session, writer, plan, {
      catalogue: this.words.catalogue,
      ...run,
      onWait: (waits) => notify(`  ${this.#text(waits)}`),
      onStep: ({step, at, of, state}) => {
        if (state === 'begun') notify(`${at + 1}/${of} ${this.#text(planStepMessage(step))}`)
      },
    })
  }

  async #keep(plan: Plan, snapshot: ClusterSnapshot | undefined): Promise<void> {
    const journal = await planJournal(this.session)
    await journal.keep(plan)
    if (snapshot === undefined) return
    const {findingTexts} = await import('../../admin/diagnosis/diagnose.js')
    await journal.keepFindings(plan.id, findingTexts(snapshot))
  }

  /**
   * The cluster may change while the user thinks about the question. Shows the changes after `shownRevision` and asks again.
   * Errors: GUARD_FAILED if the plan can no longer be applied; UNCONFIRMED.
   */
  async #settleChanges(plan: Plan, proposal: Proposal, shownRevision: number, make: Planner | undefined) {
    const isAsked = !this.globals.yes && this.globals.confirm === undefined
    let since = shownRevision
    let {steps} = plan
    for (;;) {
      const changes = await this.#showChanges(plan, since)
      const currentSteps = isAsked && make !== undefined ? make(await collectSnapshot(this.session)).steps : steps
      const isDifferent = timeless(currentSteps) !== timeless(steps)
      if (isDifferent) {
        const texts = currentSteps.map((step) => this.#text(planStepMessage(step)))
        this.#warn(planText('change.otherPlan', {steps: texts}))
      }
      if (!isAsked || (changes.count === 0 && !isDifferent)) return changes.harmless
      await this.agree(proposal)
      since = changes.revision
      steps = currentSteps
    }
  }

  /** Shows what has changed since a revision. Errors: GUARD_FAILED if the plan can no longer be applied. */
  async #showChanges(plan: Plan, since: number) {
    const {session} = this
    const history = await (await planJournal(session)).keep(plan)
    const journal = await (await session.journal()).changes()
    const [then, now] = await Promise.all([session.readingAt(since), session.readAnew()])
    const {broken, notes, harmless} = await changesUnder(plan, {fromStep: firstCondition(history), then, now, journal})
    const reasons = broken.map((each) => messageText(each))
    if (reasons.length > 0) throw stalePlan(history, reasons)
    for (const each of notes) this.#warn(each)
    return {count: notes.length, revision: Math.max(since, now.revision), harmless}
  }

  /** Runs the plan in a background process. The plan is in the journal, so the user can follow, cancel and resume it. */
  async #runInBackground({id}: Plan, {deadlineMs = null}: RunOptions): Promise<Result<PlanHistory>> {
    const {say} = this.words
    // the user has confirmed here, so the flags that answer the confirmation are passed on too
    const isPassedOn = (name: string) => isOfTarget(name) || name === 'confirm' || name === 'force'
    const carried = [...carriedFlags(this.globals, this.typedFlags)].filter(([name]) => isPassedOn(name))
    const deadline = deadlineMs === null ? [] : ['--deadline', `${deadlineMs}ms`]
    startDetached(['plan', 'apply', id, '--yes', ...deadline, ...carried.flatMap(([, words]) => words)]).leave()
    notify(say`Running in the background. To follow it: ${`vearchctl plan show ${id}`}`)
    const journal = await planJournal(this.session)
    return shown({rows: [await journal.read(id)], source: null, warnings: []}, planHistoryView)
  }

  #blockedError({blocked}: Plan): CodedError {
    const reasons = blocked.map((reason) => this.#text(reason))
    return refused(reasons.join('; '), sentence`nothing was changed`)
  }

  #warn(warning: Message): void {
    notifyWarning(this.words, this.#text(warning))
  }

  #text(of: Message): string {
    return messageText(of, this.words.catalogue)
  }
}

/** The steps as text, for comparing plans. It omits `update_time`, which in a new record is the time of planning. */
const timeless = (steps: Plan['steps']) => stringifyJson(steps).replace(/update_time\\*":\d+/g, '')

type Planner = (snapshot: ClusterSnapshot) => Plan
type PlanRow = AppliedStep | ProposedStep | PlanHistory

/** An action that follows a plan once the plan has succeeded. */
interface Sequel<Row> {
  readonly proposal: Proposal
  act(writer: GuardedWriter): Promise<Result<Row>>
}

type RunOptions = Pick<ApplyOptions, 'stepsMax' | 'stopsOnError' | 'deadlineMs' | 'harmless'>

interface CarryOutOptions extends RunOptions {
  readonly done?: number
  readonly isOnlyPlanned?: boolean
  /** Runs the plan in a background process. */
  readonly isDetached?: boolean
  /** The snapshot from which the plan was just made, and the function that made it. */
  readonly snapshot?: ClusterSnapshot
  readonly make?: Planner
}
