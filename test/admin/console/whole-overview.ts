import type {Catalogue} from '../../../src/admin/messages/message.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {type ClusterOverview, overviewSteps} from '../../../src/admin/topics/console/cluster-overview.js'

/** Runs all steps at once. */
export function clusterOverview(snapshot: ClusterSnapshot, catalogue: Catalogue): ClusterOverview {
  const steps = overviewSteps(snapshot, catalogue)
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  return step.value
}
