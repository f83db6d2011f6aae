/**
 * The rules that a plan must not break. Rules of placement can be overruled one by one; those against data loss and a
 * permanent loss of writes cannot.
 */

import type {NodeId} from '../../../entity/ids.js'
import type {ReplicaChange} from '../../../entity/replica-change.js'
import {sentence} from '../../../entity/sentence.js'
import {isBeingCreated} from '../../../entity/space.js'
import {CodedError, refused} from '../../../errors/coded-error.js'
import {type ClusterSnapshot, isAlive, serverOf} from '../../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../../snapshot/observed-partition.js'
import {type Candidates, labelOf, type PartitionPlacement} from './candidates.js'

export const forcibleGuards = ['quorum', 'placement', 'anti-affinity'] as const
export type ForcibleGuard = (typeof forcibleGuards)[number]

export type ReplicaSetChange = Pick<ReplicaChange, 'add' | 'remove'>

export interface GuardContext {
  readonly snapshot: ClusterSnapshot
  readonly candidates: Candidates
  readonly force: ReadonlySet<ForcibleGuard>
}

/** Errors: GUARD_FAILED if the change is not allowed. */
export function guardReplicaSet(
  observed: ObservedPartition,
  {replicas, leader}: PartitionPlacement,
  {add, remove}: ReplicaSetChange,
  context: GuardContext,
): void {
  const {snapshot} = context
  const {id} = observed
  const why = `vearchctl why partition ${id}`
  if (observed.listing === null) throw refused(sentence`partition ${id} belongs to no space`, why)
  requireFilled(observed)
  if (add !== undefined && replicas.includes(add))
    throw refused(sentence`partition ${id} already has a replica on node ${add}`, sentence`nothing to do`)
  if (remove !== undefined && !replicas.includes(remove))
    throw refused(sentence`partition ${id} has no replica on node ${remove}`, `vearchctl partitions show ${id}`)
  if (leader === null || !isAlive(snapshot, leader))
    throw refused(sentence`partition ${id} has no leader that responds, which is needed to change its replicas`, why)
  const live = replicas.filter((node) => isAlive(snapshot, node))
  if (live.length * 2 <= replicas.length) {
    throw refused(
      `partition ${id}: only ${live.length} of its replicas (nodes ${replicas.join(', ')}) ${live.length === 1 ? 'is' : 'are'} up; changing them needs a majority`,
      why,
    )
  }
  if (add !== undefined) requireAlive(snapshot, add)
  if (add !== undefined && serverOf(snapshot, add)?.deleted_file !== undefined)
    throw refused(
      sentence`files of node ${add} were deleted while it was running, so it takes no replicas`,
      `vearchctl why node ${add}`,
    )
  const after = [...replicas.filter((node) => node !== remove), ...(add === undefined ? [] : [add])]
  if (after.length === 0)
    throw refused(
      `partition ${id}: its last replica is on node ${remove}`,
      `first add another replica: vearchctl partitions add-replica ${id}`,
    )
  guardQuorum(observed, after, remove, context)
  if (add !== undefined) guardPlace(observed, after, add, context)
}

function guardQuorum(
  {id}: ObservedPartition,
  after: readonly NodeId[],
  remove: NodeId | undefined,
  {snapshot, force}: GuardContext,
): void {
  const live = after.filter((node) => isAlive(snapshot, node)).length
  const remaining = `remaining replicas (nodes ${after.join(', ')})`
  if (live === 0) throw refused(`partition ${id}: all ${remaining} are down`, 'first start one of these nodes')
  if (remove === undefined || live * 2 > after.length || force.has('quorum')) return
  throw forcible('quorum', `partition ${id}: only ${live} of the ${remaining} would be up, which is not a majority`)
}

function guardPlace(
  observed: ObservedPartition,
  after: readonly NodeId[],
  add: NodeId,
  {snapshot, candidates, force}: GuardContext,
): void {
  const of = `partition ${observed.id}`
  if (!candidates.isEligible(observed, add) && !force.has('placement')) {
    throw forcible(
      'placement',
      `${of}: node ${add} cannot be used for its space (check resource_name, private, the servers of the db, and cordon)`,
    )
  }
  if (!candidates.hasRoom(observed, add) && !force.has('placement'))
    throw forcible(
      'placement',
      `${of}: with it, the disk of node ${add} would be over resource_limit_rate, which stops writes`,
    )
  const label = labelOf(snapshot, add)
  const conflicting = after.find((node) => node !== add && label !== '' && labelOf(snapshot, node) === label)
  if (conflicting === undefined || force.has('anti-affinity')) return
  throw forcible('anti-affinity', `${of}: nodes ${add} and ${conflicting} are both in ${label}`)
}

/** Errors: GUARD_FAILED. */
export function requireAlive(snapshot: ClusterSnapshot, node: NodeId): void {
  if (!isAlive(snapshot, node)) throw refused(sentence`node ${node} is down`, 'vearchctl node list')
}

function forcible(guard: ForcibleGuard, detail: string): CodedError {
  return new CodedError('GUARD_FAILED', detail, {hint: sentence`to override: --force=${guard}`, facts: {guard}})
}

/** The masters change neither replicas nor leader of a new partition until its space is created and lists it. */
export function isBeingFilled({listing}: ObservedPartition): boolean {
  if (listing === null) return false
  return isBeingCreated(listing.space.value) || listing.position >= listing.space.value.partitions.length
}

export function requireFilled(observed: ObservedPartition): void {
  const detail = sentence`partition ${observed.id}: it is still being filled; repeat this afterwards`
  if (isBeingFilled(observed)) throw refused(detail, 'vearchctl tasks list')
}
