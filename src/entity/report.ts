/**
 * What the cluster reports about itself: the data of `GET …/spaces/:space`, `/servers` and `/cluster/*`. The keys, and
 * when they are absent, are the same as in Vearch (`docs/master-routes.md`).
 */
import type {FieldSpec, IndexSpec} from './field.js'
import type {NodeId, PartitionId, SpaceId} from './ids.js'
import type {RequestRates} from './request-record.js'
import type {PartitionRule, Space, SpaceIdentity} from './space.js'
import type {FailingCalls, ServerSymptoms} from './symptoms.js'

/** 0 unknown, 1 invalid, 2 closed, 3 readonly (follower), 4 readwrite (leader). */
export const PartitionStatus = {unknown: 0, invalid: 1, closed: 2, readonly: 3, readwrite: 4} as const
export type PartitionStatus = (typeof PartitionStatus)[keyof typeof PartitionStatus]

export type Color = 'green' | 'yellow' | 'red'

export interface PartitionInfo {
  readonly pid: PartitionId
  readonly name: string
  readonly doc_num: number
  /** Bytes on disk. */
  readonly size?: number
  readonly replica_num?: number
  readonly replica_status?: Readonly<Record<string, 'ReplicasOK' | 'ReplicasNotReady'>>
  readonly path?: string
  readonly unreachable?: readonly NodeId[]
  readonly status?: PartitionStatus
  readonly color?: Color
  readonly ip?: string
  readonly node_id?: NodeId
  readonly raft_status?: RaftStatus
  readonly index_status: 0 | 1 | 2
  readonly backup_status: number
  /** Bytes that are in the storage already, while the partition is backed up. */
  readonly backup_bytes?: number
  /** The documents that the least advanced vector index covers. */
  readonly index_num: number
  /** -1 if no document was ever inserted. */
  readonly max_docid: number
  readonly index_build_state?: Readonly<Record<string, 'BUILDING' | 'READY' | 'FAILED'>>
  readonly error?: string
  /** Set while the replica answers no reads, because it may lack writes that were acknowledged before its start. */
  readonly catching_up?: true
  /** Set while the replica answers no reads, because it has applied no entries for a while although there are some. */
  readonly stalled?: true
  /** Set while the replica has the mark of `POST /partitions/resource_limit`, with which it refuses new documents. */
  readonly marked?: true
  /**
   * The nodes whose replicas store no new log entries, if the leader cannot confirm writes for that reason. It refuses further writes
   * meanwhile.
   */
  readonly unconfirmed_by?: readonly NodeId[]
  /** From the leader: the voters that have stored none of its committed entries for a while. */
  readonly not_following?: readonly NodeId[]
  /** This and `requests` are only in answers that were asked for with symptoms. */
  readonly failing_calls?: readonly FailingCalls[]
  /** Absent if there was none in the last minute. */
  readonly requests?: RequestRates
  /** For how long the replica has known no leader; absent while it knows one, and in reports of Vearch. */
  readonly leaderless_ms?: number
  /** By the name of an index: which structure serves it, if its type does not say that, or why its build failed. */
  readonly index_notes?: Readonly<Record<string, string>>
  /**
   * Whether log entries are being applied: the figures may then include entries after `raft_status.Applied`. Absent if the server does
   * not tell, as those of Vearch and of earlier versions.
   */
  readonly applying?: boolean
}

export interface RaftStatus {
  readonly ID: number
  readonly NodeID: number
  readonly Leader: number
  readonly Term: number
  readonly Index: number
  readonly Commit: number
  readonly Applied: number
  readonly Vote: number
  readonly PendQueue: number
  readonly RecvQueue: number
  readonly AppQueue: number
  readonly Stopped: boolean
  readonly RestoringSnapshot: boolean
  readonly State: string
  readonly Replicas: Readonly<Record<string, RaftReplicaStatus>>
}

export interface RaftReplicaStatus {
  readonly Match: number
  readonly Commit: number
  readonly Next: number
  readonly State: string
  readonly Snapshoting: boolean
  readonly Paused: boolean
  readonly Active: boolean
  /**
   * When its leader last received a message from it: nanoseconds since the epoch, exact to the millisecond; 0 for never.
   */
  readonly LastActive: number
  readonly Inflight: number
  /** A learner is on its way to become a voter, and counts in no majority. */
  readonly IsLearner: boolean
}

/** A replica that has left its group, and was quarantined instead of deleted. */
export interface QuarantinedReplica {
  readonly partition_id: PartitionId
  readonly directory: string
  readonly reason: string
  /** Seconds since the epoch. */
  readonly time_stamp: number
  /** Its space or range was deleted, at this version of the space, and can be undeleted until then, in seconds since the epoch. */
  readonly shelved?: {readonly version: number; readonly until: number}
  readonly tail?: LogTail
  /** The last entry that its log has lost through damage. */
  readonly lostThrough?: number
  /** An older copy that this one must not evict, because the partition is being restored from it. */
  readonly spared?: string
}

/** The number of writes in a log after the newest checkpoint, and the log's last entry. */
export type LogTail = {readonly writes: number; readonly term: number; readonly index: number}

/** Something that a server keeps although nothing uses it any more. */
export interface QuarantinedData {
  /** Null for segments of a damaged log, which belong to all partitions. */
  readonly partition_id: PartitionId | null
  readonly directory: string
  readonly reason: string
  /** Seconds since the epoch. */
  readonly time_stamp: number
  readonly bytes: number
  /** The documents in its checkpoint. Absent if no replica could begin with it, and in answers of earlier versions. */
  readonly documents?: number
  /** The writes that a restore would replay after these documents. */
  readonly log_writes?: number
  /** The last entry that a restore would include. */
  readonly position?: QuarantinePosition
}

export interface QuarantinePosition {
  readonly space: SpaceIdentity
  readonly term: number
  readonly index: number
}

/** What a partition takes on the disks of a server. */
export interface PartitionBytes {
  readonly partition_id: PartitionId
  /** The engine, and earlier engines that did not open. */
  readonly engine_bytes: number
  readonly checkpoint_bytes: number
  /** Its entries in the log that all partitions share; null if the log was not read. */
  readonly log_bytes: number | null
  readonly quarantined_bytes: number
}

/** A replica that is on a server's disk and not open. */
export interface UnopenedReplica {
  readonly partition_id: PartitionId
  readonly directory: string
  readonly reason: string
  /** The server opens it only when it starts, and only if the metadata lists it there by then. */
  readonly needs_restart: boolean
}

/** The spaces of the metadata, each with the version of its fields. */
export type KnownSpaces = readonly (readonly [SpaceId, number])[]

/** The newest record of a space among a server's replicas of it, open or not. */
export interface HeldSpace {
  readonly space: Space
  readonly partitionIds: readonly PartitionId[]
  /** For each of `partitionIds`, the replicas according to the record that this replica has stored. Servers of earlier versions leave it out. */
  readonly placements?: readonly (readonly NodeId[])[]
}

/** What a server tells of all its replicas. Vearch and earlier versions leave out what is optional. */
export interface ReplicaReports {
  readonly partitions: readonly PartitionInfo[]
  readonly unopened?: readonly UnopenedReplica[]
  readonly symptoms?: ServerSymptoms
  /** The spaces that the caller did not name as known, or with older fields. */
  readonly otherSpaces?: readonly HeldSpace[]
}

export interface SpaceInfo {
  readonly space_name?: string
  readonly name?: string
  readonly db_name: string
  readonly doc_num: number
  readonly partition_num: number
  readonly replica_num: number
  readonly schema: {readonly fields: readonly FieldSpec[]; readonly indexes?: readonly IndexSpec[]} | null
  readonly partition_rule?: PartitionRule
  readonly status: Color
  readonly partitions: readonly PartitionInfo[] | null
  readonly errors?: readonly string[]
}

interface Usage {
  readonly total_in_bytes: number
  readonly free_in_bytes: number
  readonly used_in_bytes: number
  readonly used_percent: number
}

export interface ServerStats {
  readonly status: number
  readonly ip: string
  readonly labels: readonly {readonly name: string; readonly value: string}[]
  readonly mem: Usage
  readonly swap: Usage
  readonly fs: Usage & {readonly paths: readonly string[]}
  readonly cpu: {
    readonly total_in_bytes: number
    readonly user_percent: number
    readonly sys_percent: number
    readonly io_wait_percent: number
    readonly idle_percent: number
  }
  readonly net: {readonly in_pre_second: number; readonly out_pre_second: number; readonly connect: number}
  readonly gc: {
    readonly calls: number
    readonly routines: number
    readonly count: number
    readonly count_percent: number
    readonly pause_nanoseconds: number
    readonly pause_percent: number
  }
  readonly err?: string
  readonly active_conn?: number
  readonly partition_infos?: readonly PartitionInfo[]
  /** The share of the disk and of the memory from which it refuses writes; absent in reports of Vearch. */
  readonly resource_limit_rate?: number
  /** Absent in reports of Vearch and of versions that do not measure it. */
  readonly requests?: RequestRates
}

/** A partition server that does not answer a router. */
export interface UnreachedServer {
  readonly node_id: NodeId
  readonly error: string
  /** It did not answer in time, which a busy machine explains too. */
  readonly late: boolean
}

/** Part of the error of a replica that has lost log entries. Commands recognise that state by it. */
export const damagedLog = 'the damaged log of this server'
