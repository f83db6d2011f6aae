import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {AppliedStep} from '../../admin/plan/apply-plan.js'
import {planStepMessage} from '../../admin/plan/plan.js'
import type {PlanEvent, PlanHistory} from '../../admin/plan/plan-journal.js'
import {fieldColumns, tonedColumn, type View, viewOf} from '../output/view.js'

export function appliedView(catalogue: Catalogue): View<AppliedStep> {
  return viewOf('plan', {
    ...fieldColumns('plan', 'step'),
    does: {get: ({does}) => messageText(planStepMessage(does), catalogue)},
    state: {get: ({state}) => state, tone: () => 'good'},
  })
}

export const planHistoryView = viewOf<PlanHistory>(({plan}) => plan.id, {
  plan: {get: ({plan}) => plan.id},
  made: {get: ({plan}) => plan.madeAt},
  state: tonedColumn('state', {applied: 'good', failed: 'bad'}, null),
  done: {get: ({done, plan}) => `${done}/${plan.steps.length}`},
  action: {get: ({plan}) => plan.action},
  blocked: {get: ({plan}) => plan.blocked.length, wide: true},
})

export function planText({plan, events, state, done}: PlanHistory, catalogue: Catalogue): string {
  const steps = plan.steps.map(
    (step, at) =>
      `${at < done ? 'x' : '-'} ${String(at + 1).padStart(2)} ${messageText(planStepMessage(step), catalogue)}`,
  )
  const next = `next: vearchctl plan ${state === 'new' ? 'apply' : 'resume'} ${plan.id}`
  return [
    `${plan.id}  ${plan.action}`,
    `cluster ${plan.cluster}, revision ${plan.revision}, made ${plan.madeAt}, ${state}, ${done} of ${plan.steps.length} steps done`,
    ...steps,
    ...plan.blocked.map((reason) => `blocked: ${messageText(reason, catalogue)}`),
    ...events.flatMap(endLine),
    ...(state === 'running' || state === 'applied' ? [] : [next]),
    '',
  ].join('\n')
}

/** Why a run of the plan stopped early. */
function endLine(event: PlanEvent): string[] {
  if (event.event === 'failed') return [`! step ${event.step + 1}: ${event.reason}`]
  if (event.event !== 'paused') return []
  return [`! before step ${event.step + 1}: ${event.reason ?? '--step'}`]
}
