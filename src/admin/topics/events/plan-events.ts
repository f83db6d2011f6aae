import type {Clock} from '../../../env/clock.js'
import {type Catalogue, messageText} from '../../messages/message.js'
import {planStepMessage} from '../../plan/plan.js'
import type {PlanEvent, PlanHistory, PlanJournal} from '../../plan/plan-journal.js'
import type {ClusterEvent} from '../../snapshot/cluster-event.js'

/** Other processes write the plans as files on this machine, so the files are polled. */
const pollMs = 1_000

export interface PlanEventOptions {
  readonly catalogue: Catalogue
  readonly clock: Pick<Clock, 'sleep'>
  readonly signal: AbortSignal
}

/** Yields new events of all plans, until the signal is aborted. */
export async function* planEvents(
  journal: Pick<PlanJournal, 'list'>,
  {catalogue, clock, signal}: PlanEventOptions,
): AsyncGenerator<ClusterEvent> {
  const reported = new Map<string, number>()
  for (const {plan, events} of await journal.list()) reported.set(plan.id, events.length)
  while (!signal.aborted) {
    await clock.sleep(pollMs, signal).catch(() => {})
    if (signal.aborted) return
    for (const history of await journal.list()) {
      const {plan, events} = history
      for (const event of events.slice(reported.get(plan.id) ?? 0)) yield planEvent(history, event, catalogue)
      reported.set(plan.id, events.length)
    }
  }
}

function planEvent({plan}: PlanHistory, event: PlanEvent, catalogue: Catalogue): ClusterEvent {
  const step = plan.steps[event.step]
  const which =
    step === undefined ? '' : ` ${event.step + 1}/${plan.steps.length} ${messageText(planStepMessage(step), catalogue)}`
  const change = `${event.event}${which}${whyOf(event)}`
  return {at: event.at, revision: null, kind: 'plan', subject: `plan ${plan.id} ${plan.action}`, change}
}

function whyOf(event: PlanEvent): string {
  if (event.event === 'failed') return `: ${event.reason} (${event.outcome})`
  return event.event === 'paused' && event.reason !== null ? `: ${event.reason}` : ''
}
