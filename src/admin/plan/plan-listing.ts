/**
 * Lists a plan in the metadata while this process applies it, so that other machines see and can cancel it, and masters do not
 * balance meanwhile. The record goes with its lease if the process dies. It is no change of the cluster, so it is not journalled.
 */
import {hostname} from 'node:os'
import type {RunningPlan} from '../../entity/routine.js'
import {sentence} from '../../entity/sentence.js'
import {toCodedError} from '../../errors/coded-error.js'
import {amend, asRead} from '../../master/amend.js'
import {Keys} from '../../meta/keys.js'
import {MetaRepository, putRecord} from '../../meta/repository.js'
import type {LeaseId, MetaStore} from '../../meta/store.js'
import type {Session} from '../session/session.js'
import {changedPartition, type Plan} from './plan.js'

const ttlSeconds = 15
const limits = {timeoutMs: 2_000}

export class PlanListing {
  readonly #ended = new AbortController()
  readonly #sinceMs: number
  #lease: LeaseId | null = null
  #done = 0
  #renewing: Promise<void> | null = null

  constructor(
    private readonly session: Session,
    private readonly store: MetaStore,
    private readonly plan: Plan,
  ) {
    this.#sinceMs = session.env.clock.wallMs()
  }

  /** Shows that this step is next. Returns whether the plan was cancelled. A plan goes on if it cannot be listed. */
  async isCancelledAt(done: number): Promise<boolean> {
    this.#done = done
    this.#renewing ??= this.#keepListed()
    return this.#write().catch((thrown: unknown) => {
      this.session.warn(sentence`other machines may not have seen this plan: ${toCodedError(thrown).message}`)
      return false
    })
  }

  async end(): Promise<void> {
    this.#ended.abort()
    await this.#renewing
    if (this.#lease !== null) await this.store.revokeLease(this.#lease, limits).catch(() => {})
  }

  async #keepListed(): Promise<void> {
    const {signal} = this.#ended
    for (;;) {
      await this.session.env.clock.sleep((ttlSeconds * 1_000) / 3, signal).catch(() => {})
      if (signal.aborted) return
      await this.#write().catch(() => {})
    }
  }

  async #write(): Promise<boolean> {
    const {store, plan} = this
    if (this.#lease === null || (await store.renewLease(this.#lease, limits)) === 0)
      this.#lease = (await store.grantLease(ttlSeconds, limits)).id
    const lease = this.#lease
    const repository = new MetaRepository(store, new Keys(plan.cluster))
    const key = repository.keys.runningPlan(plan.id)
    const decide = async () => {
      const known = await repository.record<RunningPlan>(key, limits)
      const done = this.#done
      // A record under another lease is that of an earlier run, whose cancellation does not concern this one.
      if (known?.lease === lease && (known.value.cancelled || known.value.done === done))
        return {transaction: null, result: known.value.cancelled === true}
      const step = plan.steps[done]
      const progress = {done, of: plan.steps.length, partition: step === undefined ? null : changedPartition(step)}
      const record: RunningPlan = {action: plan.action, place: hostname(), ...progress, sinceMs: this.#sinceMs}
      return {transaction: {compare: asRead(key, known), then: [putRecord(key, record, lease)]}, result: false}
    }
    return amend(store, limits, decide)
  }
}
