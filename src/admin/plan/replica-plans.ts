/** Plans for the replicas of single partitions. All of them may fail with GUARD_FAILED or PARTITION_NOT_EXIST. */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {leadersByNode} from '../snapshot/replica-facts.js'
import type {Plan} from './plan.js'
import {type DraftOptions, flagsText, noNextLeader, noServer, PlanDraft} from './plan-draft.js'

type Options = Pick<DraftOptions, 'force'>

/** If `to` is null, placement chooses the node. */
export function planMove(
  snapshot: ClusterSnapshot,
  partition: PartitionId,
  {from, to, rate}: {readonly from: NodeId; readonly to: NodeId | null; readonly rate?: number | undefined},
  options: Options = {},
): Plan {
  const action = `partitions move ${partition}${flagsText({from, to, rate})}`
  const draft = new PlanDraft(snapshot, {action, ...options})
  draft.move(partition, from, to ?? targetOf(draft, partition, from), rate)
  return draft.build()
}

export function planAddReplica(
  snapshot: ClusterSnapshot,
  partition: PartitionId,
  to: NodeId | null,
  options: Options = {},
): Plan {
  const draft = new PlanDraft(snapshot, {action: `partitions add-replica ${partition}${flagsText({to})}`, ...options})
  draft.add(partition, to ?? targetOf(draft, partition, null))
  return draft.build()
}

export function planRemoveReplica(
  snapshot: ClusterSnapshot,
  partition: PartitionId,
  from: NodeId,
  options: Options = {},
): Plan {
  const draft = new PlanDraft(snapshot, {action: `partitions remove-replica ${partition} --from ${from}`, ...options})
  draft.remove(partition, from)
  return draft.build()
}

/** If `to` is null, the replica whose node leads the fewest partitions is chosen. */
export function planTransfer(snapshot: ClusterSnapshot, partition: PartitionId, to: NodeId | null): Plan {
  const draft = new PlanDraft(snapshot, {action: `partitions transfer-leader ${partition}${flagsText({to})}`})
  const {leader} = draft.observed(partition).placement
  draft.transfer(
    partition,
    to ?? draft.nextLeader(partition, leader, leadersByNode(snapshot)) ?? noNextLeader(partition),
  )
  return draft.build()
}

function targetOf(draft: PlanDraft, partition: PartitionId, leaving: NodeId | null): NodeId {
  return draft.candidates.forReplica(draft.observed(partition).observed, leaving)[0] ?? noServer(partition)
}
