/** What the calls of partition servers (`ps-api.ts`) have in common: documents, searches and reports. */
import type {Projection} from '../engine/engine.js'
import type {SearchedBy} from '../engine/search-notes.js'
import type {Filter} from '../entity/document.js'
import type {MetricType} from '../entity/field.js'
import type {NodeId, PartitionId} from '../entity/ids.js'
import type {Membership} from '../raft/membership.js'

export const onlyIds: Projection = {fields: [], vectors: []}

/** The result for one document of a batch; `code` 0 is success. */
export interface ItemResult {
  readonly id: string
  readonly code: number
  readonly msg?: string
}

/** How a read chooses its replica. Only with `leader` does the server verify that it leads. */
export interface ReadMode {
  readonly leader: boolean
  /** Any other replica must have applied the log at least up to this index before it answers. */
  readonly atLeast?: number
  /** Set if the call is part of a large search, so that it does not count as a small read. */
  readonly isPiece?: boolean
}

export interface Shown {
  /** The last entry of the log that the answer may reflect. */
  readonly shown: number
}

/** The report of a server on its replica, for the master that changes the members of the group. */
export interface ReplicaReport {
  readonly node: NodeId
  readonly term: number
  readonly leader: NodeId | null
  readonly commit: number
  /** The term of the entry at `commit`; servers of earlier versions do not report it. */
  readonly commitTerm?: number
  /** The membership in force, which is committed. A member that is cut off may have an old one. */
  readonly membership: Membership
  /** What the leader knows about the other members; empty on other servers. */
  readonly members: readonly MemberReport[]
  /** Whether an operator has marked the replica as exhausted; servers of earlier versions do not report it. */
  readonly isMarked?: boolean
}

export interface MemberReport {
  readonly node: NodeId
  readonly match: number
  /** The member receives entries continuously, and lacks fewer than `ps.raft_diff_count` of them. */
  readonly isCaughtUp: boolean
}

/** A checksum of the documents of a range of docids. */
export interface RangeDigest {
  readonly applied: number
  /** One more than the last docid that was ever assigned. */
  readonly nextDocid: number
  readonly documents: number
  readonly digest: string
}

/** What a replica has lost because the log of its server was damaged. */
export interface LogLoss {
  /** The only other server that has the partition, and everything that was committed; null if there is none. */
  readonly other: NodeId | null
  /** The lost entries, as ranges whose ends are included. */
  readonly lost: readonly (readonly [from: number, to: number])[]
  /** Later entries than the last one may be lost as well; nobody can tell. */
  readonly mayLackMore: boolean
  /** The log of the server has lost at least this much at its end; absent if that is not known. */
  readonly cutBytes?: number | undefined
  /** The last entry of the newest checkpoint, which has everything up to there; null if there is no checkpoint. */
  readonly checkpoint: number | null
  /** The last entry that is left in the log. */
  readonly lastIndex: number
}

export interface Explained {
  /** Whether the answer has a report of how the partition searched. Servers of earlier versions send none. */
  readonly explain?: boolean
}

/** How a partition found its hits. */
export interface SearchReport {
  readonly nodeId: NodeId
  /** Time in the engine. */
  readonly ms: number
  readonly documents: number
  /** Documents that the index has; the others are always compared. */
  readonly indexed: number
  readonly fields: readonly {
    readonly field: string
    readonly by: SearchedBy
    /** Documents among which the hits were chosen; null if the engine does not say. */
    readonly candidates: number | null
  }[]
}

export interface WireSearch {
  readonly partitionId: PartitionId
  /** One element for each vector field that is searched. `weights` combines several of them. */
  readonly vectors: readonly {
    readonly field: string
    /** float32 in little-endian order, `queries` × dimension. */
    readonly features: Uint8Array
    readonly minScore?: number
    readonly maxScore?: number
  }[]
  /**
   * The metric of each vector, by which the router will merge the hits. It overrides that of the partition's index, which may be
   * changing. Routers of earlier versions send none.
   */
  readonly metrics?: readonly MetricType[]
  readonly weights: readonly number[]
  readonly queries: number
  readonly topK: number
  readonly offset: number
  readonly filter: Filter | null
  readonly exact: boolean
  readonly params: Readonly<Record<string, unknown>>
  readonly projection: Projection
}
