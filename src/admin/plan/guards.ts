/**
 * The rules that a plan must not break. Rules of placement can be overruled one by one; those against data loss and a
 * permanent loss of writes cannot.
 */

import type {NodeId} from '../../entity/ids.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {type ClusterSnapshot, isAlive} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import {type Candidates, labelOf, serverOf} from './candidates.js'
import type {PartitionPlacement} from './placements.js'

export const forcibleGuards = ['quorum', 'placement', 'anti-affinity'] as const
export type ForcibleGuard = (typeof forcibleGuards)[number]

export interface ReplicaSetChange {
  readonly add?: NodeId
  readonly remove?: NodeId
}

export interface GuardContext {
  readonly snapshot: ClusterSnapshot
  readonly candidates: Candidates
  readonly force: ReadonlySet<ForcibleGuard>
}

/** Returns null if the change is allowed. */
export function replicaSetFault(
  observed: ObservedPartition,
  placement: PartitionPlacement,
  change: ReplicaSetChange,
  context: GuardContext,
): CodedError | null {
  const {snapshot, force} = context
  const {add, remove} = change
  const of = `partition ${observed.id}`
  const {replicas, leader} = placement
  if (observed.listing === null)
    return refused(sentence`partition ${observed.id} belongs to no space`, `vearchctl why partition ${observed.id}`)
  if (add !== undefined && replicas.includes(add))
    return refused(sentence`partition ${observed.id} already has a replica on node ${add}`, sentence`nothing to do`)
  if (remove !== undefined && !replicas.includes(remove))
    return refused(
      sentence`partition ${observed.id} has no replica on node ${remove}`,
      `vearchctl partitions show ${observed.id}`,
    )
  if (leader === null || !isAlive(snapshot, leader)) {
    return refused(
      sentence`partition ${observed.id} has no leader that responds, which is needed to change its replicas`,
      `vearchctl why partition ${observed.id}`,
    )
  }
  const live = replicas.filter((node) => isAlive(snapshot, node))
  if (live.length * 2 <= replicas.length) {
    return refused(
      `${of}: only ${live.length} of its replicas (nodes ${replicas.join(', ')}) ${live.length === 1 ? 'is' : 'are'} up; changing them needs a majority`,
      `vearchctl why partition ${observed.id}`,
    )
  }
  if (add !== undefined && !isAlive(snapshot, add)) return refused(sentence`node ${add} is down`, 'vearchctl node list')
  if (add !== undefined && serverOf(snapshot, add)?.deleted_file !== undefined)
    return refused(
      sentence`files of node ${add} were deleted while it was running, so it takes no replicas`,
      `vearchctl why node ${add}`,
    )
  const after = [...replicas.filter((node) => node !== remove), ...(add === undefined ? [] : [add])]
  if (after.length === 0)
    return refused(
      `${of}: its last replica is on node ${remove}`,
      `first add another replica: vearchctl partitions add-replica ${observed.id}`,
    )
  return (
    quorumFault(of, after, remove, context, force) ??
    (add === undefined ? null : placeFault(observed, after, add, context))
  )
}

function quorumFault(
  of: string,
  after: readonly NodeId[],
  remove: NodeId | undefined,
  {snapshot}: GuardContext,
  force: ReadonlySet<ForcibleGuard>,
): CodedError | null {
  const live = after.filter((node) => isAlive(snapshot, node)).length
  if (live === 0)
    return refused(
      `${of}: all remaining replicas (nodes ${after.join(', ')}) are down`,
      'first start one of these nodes',
    )
  if (remove === undefined || live * 2 > after.length || force.has('quorum')) return null
  return forcible(
    'quorum',
    `${of}: only ${live} of the remaining replicas (nodes ${after.join(', ')}) would be up, which is not a majority`,
  )
}

function placeFault(
  observed: ObservedPartition,
  after: readonly NodeId[],
  add: NodeId,
  {snapshot, candidates, force}: GuardContext,
): CodedError | null {
  const of = `partition ${observed.id}`
  if (!candidates.isEligible(observed, add) && !force.has('placement')) {
    return forcible(
      'placement',
      `${of}: node ${add} cannot be used for its space (check resource_name, private, the servers of the db, and cordon)`,
    )
  }
  const {antiAffinity} = snapshot.settings
  const labelAt = (node: NodeId) => {
    const server = serverOf(snapshot, node)
    return server === null ? '' : labelOf(server, antiAffinity)
  }
  const label = labelAt(add)
  const conflicting = after.find((node) => node !== add && label !== '' && labelAt(node) === label)
  if (conflicting === undefined || force.has('anti-affinity')) return null
  return forcible('anti-affinity', `${of}: nodes ${add} and ${conflicting} are both in ${label}`)
}

function refused(detail: Text, hint: Text): CodedError {
  return new CodedError('GUARD_FAILED', detail, {hint})
}

function forcible(guard: ForcibleGuard, detail: string): CodedError {
  return new CodedError('GUARD_FAILED', detail, {hint: sentence`to override: --force=${guard}`, facts: {guard}})
}
