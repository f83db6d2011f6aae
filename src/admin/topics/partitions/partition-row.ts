/** One row of `partitions list`, and the filter of rows. Pure. */

import type {DbId, NodeId, PartitionId, SpaceId} from '../../../entity/ids.js'
import {slotsIn} from '../../../entity/partition-change.js'
import {messageText} from '../../messages/message.js'
import {type ClusterSnapshot, dbNameOf} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {type PartitionState, partitionHealth, presentLeader} from '../../snapshot/states/partition-health.js'

export interface PartitionRow {
  readonly id: PartitionId
  readonly db: string | null
  readonly space: string | null
  readonly dbId: DbId | null
  readonly spaceId: SpaceId | null
  /** The first and the last slot. */
  readonly slots: readonly [number, number] | null
  readonly leader: NodeId | null
  readonly replicas: readonly NodeId[]
  readonly state: PartitionState
  /** The reason for a state other than `ok`. */
  readonly reason: string | null
  readonly term: number | null
  /** The last time that the leader registered, in ISO 8601. */
  readonly updatedAt: string | null
  readonly modRevision: number | null
}

export function partitionRow(observed: ObservedPartition, snapshot: ClusterSnapshot): PartitionRow {
  const {id, listing, broken} = observed
  const [space, record] = [listing?.space.value, observed.record?.value]
  const {state, reason} = partitionHealth(observed, snapshot)
  return {
    id,
    db: space === undefined ? null : dbNameOf(snapshot.metadata, space.db_id),
    space: space?.name ?? null,
    dbId: space?.db_id ?? record?.db_id ?? null,
    spaceId: space?.id ?? record?.space_id ?? null,
    slots: listing === null ? null : slotsIn(listing.space.value, listing.position),
    leader: presentLeader(observed, snapshot),
    replicas: record?.replicas ?? intendedReplicas(observed),
    state,
    reason: reason === null ? null : messageText(reason),
    term: record?.term ?? null,
    updatedAt: isoTime(record?.update_time),
    modRevision: (observed.record ?? broken)?.modRevision ?? null,
  }
}

/** Without a space that lists the partition, its own record tells the db. */
export function namesOf({listing, record}: ObservedPartition, {metadata}: ClusterSnapshot) {
  const dbId = listing?.space.value.db_id ?? record?.value.db_id
  return {db: dbId === undefined ? null : dbNameOf(metadata, dbId), space: listing?.space.value.name ?? null}
}

/** Converts Vearch's nanoseconds; null if the value is not a valid time. */
function isoTime(nanoseconds: bigint | number | undefined): string | null {
  if (nanoseconds === undefined) return null
  const time = new Date(Number(nanoseconds) / 1e6)
  return Number.isNaN(time.getTime()) ? null : time.toISOString()
}

export interface PartitionFilter {
  /** Only partitions with a replica on this node. */
  readonly nodeId?: NodeId | undefined
  readonly db?: string | undefined
  /** `space`, or `db/space`. */
  readonly space?: string | undefined
  readonly state?: PartitionState | undefined
  /** Only partitions in which the node has this role. */
  readonly role?: 'leader' | 'follower' | undefined
  readonly unhealthy?: boolean | undefined
}

export function matchesPartitionFilter(
  {db, space, leader, replicas, state}: Pick<PartitionRow, 'db' | 'space' | 'leader' | 'replicas' | 'state'>,
  filter: PartitionFilter,
): boolean {
  const {nodeId, role} = filter
  return (
    (nodeId === undefined || replicas.includes(nodeId)) &&
    (role === undefined || (leader === nodeId) === (role === 'leader')) &&
    (filter.db === undefined || db === filter.db) &&
    (filter.space === undefined || space === filter.space || `${db}/${space}` === filter.space) &&
    (filter.state === undefined || state === filter.state) &&
    (filter.unhealthy !== true || state !== 'ok')
  )
}
