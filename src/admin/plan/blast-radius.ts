/**
 * Predicts what Vearch does automatically with given metadata: the next action of each automatic job. `node preflight`
 * uses it for the start of a server, and `meta restore --simulate` for restored metadata.
 *
 * The jobs (`docs/vearch.md`): a starting server deletes every partition directory whose record does not name the
 * server; clean_task deletes records and data that nothing refers to.
 */

import type {NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {docsOf, type ObservedPartition, sizeOf} from '../snapshot/observed-partition.js'
import {presentHolders} from '../snapshot/replica-facts.js'

export type AutomaticAction =
  | (OnPartition & {readonly job: 'server start'; readonly does: 'wipe'; readonly node: NodeId})
  | (OnPartition & {readonly job: 'clean_task'; readonly does: 'delete data'; readonly node: NodeId})
  | (OnPartition & {readonly job: 'clean_task'; readonly does: 'delete record'})
  | {
      readonly job: 'clean_task'
      readonly does: 'delete space'
      readonly space: SpaceId
      readonly partitions: readonly PartitionId[]
    }

interface OnPartition {
  readonly partition: PartitionId
  readonly loses: Loss
}

export interface Loss {
  /** Null if unknown. */
  readonly docs: number | null
  readonly bytes: number | null
  /** True if no other node is known to have a copy. */
  readonly isLastCopy: boolean
}

export function nextAutomaticActions(snapshot: ClusterSnapshot): AutomaticAction[] {
  const {dbs, spaces} = snapshot.metadata
  const actions = [...snapshot.partitions.values()].flatMap((observed) => actionsOn(observed, snapshot))
  for (const {value} of spaces.values()) {
    if (dbs.has(value.db_id)) continue
    const partitions = value.partitions.map(({id}) => id)
    actions.push({job: 'clean_task', does: 'delete space', space: value.id, partitions})
  }
  return actions
}

function actionsOn(observed: ObservedPartition, snapshot: ClusterSnapshot): AutomaticAction[] {
  const {metadata} = snapshot
  const {id: partition, record, broken, listing} = observed
  const holders = presentHolders(observed, snapshot)
  const lossAt = (node: NodeId | null): Loss => ({
    docs: docsOf(observed),
    bytes: sizeOf(observed),
    isLastCopy: node !== null && holders.every((holder) => holder.node === node),
  })
  if (record === null) {
    if (broken !== null) return []
    return holders.map(
      ({node}): AutomaticAction => ({job: 'clean_task', does: 'delete data', partition, node, loses: lossAt(node)}),
    )
  }
  const owners = record.value.replicas ?? []
  const wiped = holders
    .filter(({node}) => !owners.includes(node))
    .map(({node}): AutomaticAction => ({job: 'server start', does: 'wipe', partition, node, loses: lossAt(node)}))
  const hasSpace = listing !== null || metadata.spaces.has(record.value.space_id)
  return hasSpace ? wiped : [...wiped, {job: 'clean_task', does: 'delete record', partition, loses: lossAt(null)}]
}
