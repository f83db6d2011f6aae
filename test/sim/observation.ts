/**
 * What the simulator reports to the checkers during a run. This is all that the checkers know of the cluster: none of
 * them looks into a process.
 *
 * - Each observation is reported when it happens, in order and with the virtual time. Even a leader that led for only a
 *   millisecond is therefore reported.
 * - `group` is the id of a partition, and `node` that of a server. `place` is the position in the cluster, such as
 *   `ps/2`; it stays the same when a wiped server returns with a new id.
 * - Nothing is reported of a process that has ended.
 * - `digest` and `hash` represent contents: equal contents have equal texts.
 */
import type {HealthWord} from '../../src/admin/diagnosis/health/health.js'
import type {NodeId, PartitionId} from '../../src/entity/ids.js'
import type {ReadScope} from '../../src/raftstore/group/read-barriers.js'
import type {DocumentKey, History} from '../check/history.js'
import type {FinalRead} from '../check/ledger.js'
import type {FaultKind, PlaceName} from './plan.js'
import type {SearchCall} from './workload.js'

interface InGroup {
  readonly atMs: number
  readonly node: NodeId
  readonly group: PartitionId
}

/** The node became the leader of a term. It still counts as such when it was replaced and does not know it yet. */
export interface LeaderElected extends InGroup {
  readonly kind: 'led'
  readonly term: number
  /** The commit index that the node knew when it became leader. */
  readonly commit: number
}

/** The hard state that a restart would find on disk now. Reported after each change, and when a replica starts. */
export interface HardStateStored extends InGroup {
  readonly kind: 'hard-state'
  readonly term: number
  /** 0 if the node has not voted in this term. */
  readonly vote: number
  readonly commit: number
}

/**
 * The durable log from `from` on: entries with these terms, and none after them. Reported after each append, and when a
 * replica starts.
 */
export interface LogStored extends InGroup {
  readonly kind: 'log'
  readonly from: number
  readonly terms: readonly number[]
}

/** The node granted its vote: it sent a `vote-reply` that says so. Pre-votes are not reported. */
export interface VoteGranted extends InGroup {
  readonly kind: 'voted'
  readonly term: number
  readonly to: NodeId
}

/** The state machine applied an entry. One process applies each entry at most once, and in order. */
export interface Applied extends InGroup {
  readonly kind: 'applied'
  readonly index: number
  readonly term: number
  readonly digest: string
  /** What the entry writes, in order. Empty if it is neither an upsert nor a delete. */
  readonly writes: readonly DocumentWrite[]
}

export interface DocumentWrite {
  readonly key: DocumentKey
  /** The field `value` of the document, or null for a delete. */
  readonly value: string | null
}

/** A replica opened with its state at `index`: after a start, a restore, or the installation of a snapshot. */
export interface Restored extends InGroup {
  readonly kind: 'restored'
  readonly index: number
}

/** The leader told clients of writes. Its state is at `index`, which includes them. */
export interface Acknowledged extends InGroup {
  readonly kind: 'acknowledged'
  readonly index: number
}

/** A linearizable read started to wait until it may read the state. `read` is a number of its own. */
export interface ReadBegan extends InGroup {
  readonly kind: 'read-began'
  readonly read: number
  readonly scope: ReadScope
}

/** The read may read the state now, which is at the index `applied`. */
export interface ReadServed extends InGroup {
  readonly kind: 'read-served'
  readonly read: number
  readonly applied: number
}

/** A hash of what the state machine holds after it applied `index`: the documents and the next docid. */
export interface StateReached extends InGroup {
  readonly kind: 'state'
  readonly index: number
  readonly hash: string
}

/** The members of the group from `index` on, as this node knows them. */
export interface MembershipKnown extends InGroup {
  readonly kind: 'members'
  readonly index: number
  readonly voters: readonly NodeId[]
  readonly votersOutgoing: readonly NodeId[]
  readonly learners: readonly NodeId[]
}

/**
 * A process started or ended. `node` is null for masters and routers. `failed` means that the process could not start,
 * or ended by itself.
 */
export interface ProcessChanged {
  readonly atMs: number
  readonly kind: 'started' | 'crashed' | 'stopped' | 'wiped' | 'failed'
  readonly place: PlaceName
  readonly node: NodeId | null
  readonly detail?: string
}

/** A caller received an id from a sequence. */
export interface IdAllocated {
  readonly atMs: number
  readonly kind: 'id'
  readonly sequence: string
  readonly id: number
}

/** A key of the metadata changed. */
export interface MetaChanged {
  readonly atMs: number
  readonly kind: 'meta'
  readonly revision: number
  readonly key: string
  /** Null if the key was deleted. */
  readonly value: string | null
}

/** The changes of this revision, which follow, put an earlier state of the metadata back. */
export interface MetaRewound {
  readonly atMs: number
  readonly kind: 'meta-rewound'
  readonly revision: number
}

/** A server begins to delete a replica for good. */
export interface ReplicaDeleted {
  readonly atMs: number
  readonly kind: 'replica-deleted'
  readonly node: NodeId
  readonly group: PartitionId
}

/** The disk of a server became full, or has room again. */
export interface DiskRoom {
  readonly atMs: number
  readonly kind: 'disk-room'
  readonly place: PlaceName
  readonly isFull: boolean
}

/** A fault destroyed or damaged data on the disk of this server permanently. */
export interface DiskDamaged {
  readonly atMs: number
  readonly kind: 'disk-damaged'
  readonly place: PlaceName
}

/** A replica could read none of its own checkpoints, and fetched one from another member. */
export interface CheckpointFetched {
  readonly atMs: number
  readonly kind: 'checkpoint-fetched'
  readonly place: PlaceName
  readonly group: PartitionId
}

/** A fault started or ended, or it was void and had no effect. */
export interface FaultChanged {
  readonly atMs: number
  readonly kind: 'fault'
  readonly fault: FaultKind
  readonly target: string
  readonly phase: 'began' | 'ended' | 'void'
}

/** A client's call ended. The recorder keeps the history of the calls. */
export interface CallEnded {
  readonly atMs: number
  readonly kind: 'call'
  readonly client: string
  readonly verb: 'upsert' | 'get' | 'delete' | 'search' | 'query' | 'admin'
  readonly outcome: 'ok' | 'rejected' | 'unknown'
  /** Vearch's error code, or 0 if the outcome is `ok`. */
  readonly code: number
  /** The group of the document for a write or a get, otherwise null. */
  readonly group: PartitionId | null
}

/** What `health` and `doctor` have just said, and the true state of the replicas. */
export interface Diagnosed {
  readonly atMs: number
  readonly kind: 'diagnosis'
  /** Null if the commands failed, because the metadata could not be read. */
  readonly word: HealthWord | null
  /** The code and subject of each warning and critical finding. */
  readonly findings: readonly string[]
  /** The reasons of `health` and the messages of the findings. */
  readonly text: readonly string[]
  /** `applied` is null if the replica is not open. */
  readonly replicas: readonly {readonly group: PartitionId; readonly node: NodeId; readonly applied: number | null}[]
  /** Whether all faults have ended long ago and left nothing to repair. */
  readonly isHealed: boolean
}

/** A client received a document that contradicts its own value; see `document.ts`. */
export interface InconsistentDocumentServed {
  readonly atMs: number
  readonly kind: 'inconsistent-document'
  readonly client: string
  readonly key: DocumentKey
  readonly detail: string
}

/**
 * A step of the recovery after the faults. `healed`: the nodes are up again. `progress`: a group accepted a write.
 * `converged`: all replicas agree. The other steps say what did not happen in time.
 */
export interface LivenessStep {
  readonly atMs: number
  readonly kind: 'liveness'
  readonly step: 'healed' | 'progress' | 'converged' | 'not up' | 'no write' | 'no agreement'
  readonly group: PartitionId | null
  /** The state of the replicas, if something did not happen in time. */
  readonly detail?: string
}

export type Observation =
  | LeaderElected
  | HardStateStored
  | LogStored
  | VoteGranted
  | Applied
  | Restored
  | Acknowledged
  | ReadBegan
  | ReadServed
  | StateReached
  | MembershipKnown
  | ProcessChanged
  | IdAllocated
  | MetaChanged
  | MetaRewound
  | ReplicaDeleted
  | DiskRoom
  | DiskDamaged
  | CheckpointFetched
  | FaultChanged
  | CallEnded
  | Diagnosed
  | InconsistentDocumentServed
  | LivenessStep

/** A request of an administrator, which names a space. */
export interface AdminCall {
  readonly verb: 'create' | 'delete'
  readonly name: string
  readonly outcome: 'ok' | 'rejected' | 'unknown'
}

/** What is known when the run is over and the cluster is idle. */
export interface RunRecord {
  readonly history: History
  readonly searches: readonly SearchCall[]
  /** In the order of the calls, which do not overlap. */
  readonly admin: readonly AdminCall[]
  /**
   * The final state of every document in the history. Null if the cluster did not become idle, which is a violation of
   * P10.
   */
  readonly finalReads: readonly FinalRead[] | null
}
