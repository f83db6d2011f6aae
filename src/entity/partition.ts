import type {DbId, NodeId, PartitionId, SpaceId} from './ids.js'

/** Whether a replica keeps up with its leader: the values of a partition's `status` map. */
export const ReplicaState = {ok: 1, notReady: 2} as const
export type ReplicaState = (typeof ReplicaState)[keyof typeof ReplicaState]

/**
 * A part of a space's documents, by slot. It is stored inside its space, with its members, and at `P/partition/<id>`,
 * with its leader. Only the latter has `leader_name`, `update_time` and `status`.
 */
export interface Partition {
  readonly id: PartitionId
  /** The name of the range that the partition serves; empty without a partition rule. */
  readonly name: string
  readonly space_id: SpaceId
  readonly db_id: DbId
  /** The lower bound of the slots that the partition owns. */
  readonly partition_slot: number
  /** The leader's node id, despite its name. */
  readonly leader_name?: NodeId
  readonly replicas?: readonly NodeId[]
  /** Nanoseconds since the epoch, which exceed 2^53. The master that received the registration sets it. */
  readonly update_time?: bigint
  readonly add_num?: number
  readonly resourceExhausted: boolean
  readonly status?: Readonly<Record<string, ReplicaState>>
  /**
   * The term in which `leader_name` was elected: an older one never overwrites a newer one. Vearch does not have this
   * key.
   */
  readonly term?: number
}

/** What a leader tells the masters about its partition. */
export interface LeaderReport extends Partition {
  /** Empty if the leader's space has none. Servers of earlier versions do not send it. */
  readonly space_uuid?: string
}

/** Converts a `status` map to the form that reports show. */
export function replicaStatus(
  status: Readonly<Record<string, ReplicaState>>,
): Readonly<Record<string, 'ReplicasOK' | 'ReplicasNotReady'>> {
  const entries = Object.entries(status)
  return Object.fromEntries(
    entries.map(([node, state]) => [node, state === ReplicaState.ok ? 'ReplicasOK' : 'ReplicasNotReady']),
  )
}

/** Whether both lists have the same nodes, in any order. */
export function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.every((node) => b.includes(node)) && b.every((node) => a.includes(node))
}
