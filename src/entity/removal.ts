import type {DbId, NodeId, PartitionId, SpaceId} from './ids.js'

/** What is left to delete of a space, or of some of its partitions. Stored at `P/removed/space/<spaceId>`. */
export interface Removal {
  readonly space_id: SpaceId
  /** Empty if the space has none. Masters of earlier versions do not write it. */
  readonly space_uuid?: string
  readonly db_id: DbId
  readonly name: string
  /** Seconds since the epoch. */
  readonly time_stamp: number
  /** Seconds since the epoch: the replicas are not removed before. */
  readonly not_before?: number
  /** Replicas that may still have data. */
  readonly pending: readonly PendingPartition[]
}

export interface PendingPartition {
  readonly partition: PartitionId
  readonly nodes: readonly NodeId[]
  /**
   * Only the metadata says that the partition has never served. That is wrong if it has gone back in time, so replicas
   * with documents go into quarantine.
   */
  readonly unused?: true
}
