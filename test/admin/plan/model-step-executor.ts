/**
 * A cluster in memory that executes the steps of plans: a `StepExecutor` on a cluster snapshot. Each change raises the
 * revisions of the records. A step that is done already is refused, as a master refuses it.
 */

import type {Step} from '../../../src/admin/plan/plan.js'
import type {StepExecutor} from '../../../src/admin/plan/plan-run.js'
import {isDone} from '../../../src/admin/plan/progress.js'
import {simulatePlan} from '../../../src/admin/plan/simulation.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {clusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {paramError} from '../../../src/errors/coded-error.js'

export class ModelStepExecutor implements StepExecutor {
  readonly taken: string[] = []
  /** Called before a step has any effect. */
  before: (step: Step) => void = () => {}
  /** Called after a step has taken effect. */
  after: (step: Step) => void = () => {}

  constructor(public snapshot: ClusterSnapshot) {}

  execute = async (step: Step): Promise<void> => {
    this.before(step)
    if (isDone(step, this.snapshot)) throw paramError(`${step.do} is done already`)
    this.taken.push(step.do + ('partition' in step ? ` ${step.partition}` : ''))
    this.snapshot = withNewerSpaces(simulatePlan(this.snapshot, [step]))
    this.after(step)
  }
}

/**
 * Raises the revisions of all spaces, as if each had been written. A plan must accept newer revisions only for records
 * that it has changed itself.
 */
function withNewerSpaces(snapshot: ClusterSnapshot): ClusterSnapshot {
  const {metadata} = snapshot
  const spaces = new Map(
    [...metadata.spaces].map(([id, space]) => [id, {...space, modRevision: space.modRevision + 1}]),
  )
  return clusterSnapshot({...snapshot, metadata: {...metadata, spaces}})
}
