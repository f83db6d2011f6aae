import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import type {GuardedWriter} from '../session/changes/guarded-writer.js'
import type {Session} from '../session/session.js'
import {planJournal} from './apply-plan.js'
import {changedPartition} from './plan.js'
import {hasBegunNext, type PlanHistory} from './plan-journal.js'

/**
 * Cancels a plan. A process that applies it stops before the next step. If masters have begun the current step, they
 * are asked to cancel it, which may be too late.
 */
export async function cancelPlan(session: Session, writer: GuardedWriter, history: PlanHistory): Promise<PlanHistory> {
  const {plan, done, state} = history
  if (state === 'applied')
    throw new CodedError('GUARD_FAILED', sentence`plan ${plan.id} is already applied`, {
      hint: 'there is nothing to cancel',
    })
  const current = plan.steps[done]
  const partition = current !== undefined && hasBegunNext(history) ? changedPartition(current) : null
  if (partition !== null) {
    const path = `/schedule/replica_changes/${partition}`
    const masters = await session.masters()
    await writer.request({action: `plan cancel ${plan.id}`, request: `DELETE ${path}`}, () =>
      masters.call('DELETE', path).catch(ignoreEnded),
    )
  }
  const journal = await planJournal(session)
  await journal.keep(plan)
  const at = new Date(session.env.clock.wallMs()).toISOString()
  await journal.record(plan.id, {at, event: 'cancelled', step: done})
  return journal.read(plan.id)
}

/** Ignores a refusal, which means that no change is in flight or that it can no longer be cancelled. */
function ignoreEnded(thrown: unknown): void {
  const isRefusal =
    thrown instanceof CodedError && thrown.outcome === 'rejected' && thrown.errorName !== 'SERVICE_UNAVAILABLE'
  if (!isRefusal || thrown.errorName === 'AUTHENTICATION_FAILED') throw thrown
}
