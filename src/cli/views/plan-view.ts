import {type Finding, subjectText} from '../../admin/diagnosis/finding.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {PoolBalance} from '../../admin/plan/rebalance.js'
import type {Rehearsal} from '../../admin/plan/rehearsal.js'
import {objectChanges} from '../../admin/session/changes/field-change.js'
import type {ProposedStep} from '../../admin/session/changes/proposal.js'
import {fieldColumns, viewOf, wideColumns} from '../output/view.js'

export const planView = viewOf<ProposedStep>('subject', {
  ...fieldColumns('step'),
  ...wideColumns('subject'),
  before: {get: (step) => differing(step, 'before')},
  after: {get: (step) => differing(step, 'after')},
})

/** Of a record that is changed, only the fields that differ. */
function differing(step: ProposedStep, side: 'before' | 'after'): unknown {
  if (step.isInWords) return null
  const changes = objectChanges(step.before, step.after)
  return changes === null ? step[side] : Object.fromEntries(changes.map((change) => [change.field, change[side]]))
}

/** For example `pool default: imbalance 0.50 → 0.00 (node 1: 3 → 2, node 2: 1 → 2)`. */
export function poolLine({pool, before, after, loads}: PoolBalance): string {
  const nodes = loads.map(({node, before: was, after: is}) => `node ${node}: ${was} → ${is}`).join(', ')
  return `pool ${pool}: imbalance ${before.toFixed(2)} → ${after.toFixed(2)} (${nodes})`
}

export const rehearsalView = viewOf<Rehearsal>(({after}) => after.word, {
  before: {get: ({before}) => before.word},
  after: {get: ({after}) => after.word},
  cured: {get: ({cured}) => cured.length},
  caused: {get: ({caused}) => caused.length},
  ...fieldColumns('bytes'),
})

export function rehearsalText(rehearsal: Rehearsal, catalogue: Catalogue): string {
  const {before, after, cured, caused, thin, bytes, nodes} = rehearsal
  const finding = (mark: string) => (found: Finding) =>
    `${mark} ${found.code} ${subjectText(found.subject)}: ${messageText(found.message, catalogue)}`
  return [
    `health ${before.word} → ${after.word}`,
    ...cured.map(finding('cured ')),
    ...caused.map(finding('caused')),
    ...thin.map(
      ({step, partition, live, of}) => `step ${step + 1}: partition ${partition} has ${live} of ${of} replicas up`,
    ),
    `to copy: ${bytes === null ? 'unknown' : `${bytes} bytes`}`,
    ...nodes.map(({node, before: was, after: is}) => `node ${node}: ${was} → ${is} replicas`),
    '',
  ].join('\n')
}
