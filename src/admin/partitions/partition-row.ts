/** One partition as its records describe it. Pure. */
import type {DbId, NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {messageText} from '../messages/message.js'
import {judgePartition, type PartitionState} from './partition-health.js'

/** The membership of a partition according to its space's record. */
export interface ReplicaMembership {
  readonly db: string | null
  readonly space: string
  readonly dbId: DbId
  readonly spaceId: SpaceId
  readonly replicas: readonly NodeId[]
  /** False while the partition is being created. */
  readonly isServing: boolean
  /** The first and the last slot; null while it has none. */
  readonly slots: readonly [number, number] | null
}

export interface PartitionRow {
  readonly id: PartitionId
  readonly db: string | null
  readonly space: string | null
  readonly dbId: DbId | null
  readonly spaceId: SpaceId | null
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

export interface PartitionFacts {
  readonly id: PartitionId
  /** The partition's own key, if it exists; `record` is null if it cannot be read. */
  readonly own: {readonly record: Partition | null; readonly modRevision: number} | null
  readonly membership: ReplicaMembership | null
  readonly hasBrokenSpace: boolean
  readonly alive: ReadonlySet<NodeId>
}

export function partitionRow(facts: PartitionFacts): PartitionRow {
  const {id, own, membership} = facts
  const record = own?.record ?? null
  const evidence = {
    placement: membership,
    isRemoved: false,
    record,
    unreadable: own !== null && record === null ? 'partition' : facts.hasBrokenSpace ? 'space' : null,
    raft: null,
    info: () => null,
    unconfirmedBy: [],
    isolatedMembers: [],
    isElecting: false,
    votingReplicas: [],
    unopened: () => null,
  } as const
  const contact = (node: NodeId) => (facts.alive.has(node) ? 'notAsked' : 'down')
  const {state, reason} = judgePartition(evidence, {contact, raftDiffCount: Number.POSITIVE_INFINITY})
  return {
    id,
    db: membership?.db ?? null,
    space: membership?.space ?? null,
    dbId: membership?.dbId ?? record?.db_id ?? null,
    spaceId: membership?.spaceId ?? record?.space_id ?? null,
    slots: membership?.slots ?? null,
    leader: record?.leader_name || null,
    replicas: record?.replicas ?? membership?.replicas ?? [],
    state,
    reason: reason === null ? null : messageText(reason),
    term: record?.term ?? null,
    updatedAt: isoTime(record?.update_time),
    modRevision: own?.modRevision ?? null,
  }
}

/** Converts Vearch's nanoseconds; null if the value is not a valid time. */
function isoTime(nanoseconds: bigint | number | undefined): string | null {
  if (nanoseconds === undefined) return null
  const time = new Date(Number(nanoseconds) / 1e6)
  return Number.isNaN(time.getTime()) ? null : time.toISOString()
}
