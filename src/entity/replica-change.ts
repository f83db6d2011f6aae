import type {DbId, NodeId, PartitionId, SpaceId} from './ids.js'

/** The error message of a change, backup or restore that an operator has cancelled. */
export const cancelledOnRequest = 'cancelled on request'

/** The operation that caused a change. */
export type ChangeReason =
  | 'change_member'
  | 'change_replicas'
  | 'move_replica'
  | 'recover_server'
  | 'remove_server'
  | 'auto_recover'
  | 'auto_balance'

/**
 * The steps of a change, in their order. An empty replica is created and becomes a learner, and it catches up. If the
 * member that leaves is the leader, leadership is transferred. The learner is promoted, and the leaving member is
 * removed in the same step. The space and the partition's record are updated. The replica of the former member is
 * quarantined.
 */
export type ChangeStep =
  'begin' | 'learn' | 'catch_up' | 'transfer' | 'promote' | 'remove' | 'record' | 'retire' | 'end'

/**
 * A change of a partition's members: the one under way or the last one. It is stored at `P/replica_change/<partition
 * id>`, so that any master can continue it, and so that a partition has one change at a time. Vearch does not have this
 * record.
 */
export interface ReplicaChange {
  /** Increases by one with every change of the partition. */
  readonly id: number
  readonly partition_id: PartitionId
  readonly space_id: SpaceId
  readonly db_id: DbId
  readonly add?: NodeId
  readonly remove?: NodeId
  /** The new `replica_num` of the space, which it gets when every partition has that many replicas. */
  readonly replica_num?: number
  /** The rate at which the new member may fetch a checkpoint; unlimited if absent. */
  readonly bytes_per_second?: number
  readonly reason: ChangeReason
  /** `cancelling`: the new member is removed again, unless it has been promoted. */
  readonly state: 'running' | 'cancelling' | 'done' | 'cancelled' | 'failed'
  readonly step: ChangeStep
  /** What the step waits for, or why it has failed so far; empty during its first attempt. */
  readonly waits_for: string
  /** Seconds since the epoch: the beginning of this step, the beginning of the change, and its end. */
  readonly since: number
  readonly began: number
  readonly ended?: number
  /** The reason for the failure or the cancellation. */
  readonly error?: {readonly code: number; readonly msg: string}
}

export function isUnderWay({state}: ReplicaChange): boolean {
  return state === 'running' || state === 'cancelling'
}

/** The reason with which the replica that a change removes goes into quarantine. */
export function retirementReason({id, reason}: ReplicaChange, node: NodeId): string {
  return `replica change ${id} (${reason}) removed the partition from node ${node}`
}
