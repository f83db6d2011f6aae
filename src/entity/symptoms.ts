/** What a partition server has seen go wrong, whatever the cause. Vearch and earlier versions report none of it. */
import type {NodeId, PartitionId} from './ids.js'

export interface ServerSymptoms {
  readonly broken_links: readonly BrokenLink[]
  readonly repeated: readonly RepeatedIncident[]
  /** Absent in answers of earlier versions. */
  readonly scrubbed?: readonly ScrubFault[]
}

/** A connection for raft that cannot be opened to another server. */
export interface BrokenLink {
  readonly node_id: NodeId
  readonly channel: 'heartbeat' | 'replicate'
  readonly for_ms: number
  readonly error: string
}

/**
 * - `contact`: a node has stopped answering a leader on this server.
 * - `election`: the term of a partition has risen, because it elected a leader or tried to.
 * - `replica`: the replica of a partition has failed, and was opened again.
 * - `checkpoint`: an automatic checkpoint of a partition has failed.
 * - `thread`: a thread of the engine has crashed or hung.
 */
export type IncidentKind = 'contact' | 'election' | 'replica' | 'checkpoint' | 'thread'

/** An incident that has happened several times lately. */
export interface RepeatedIncident {
  readonly kind: IncidentKind
  /** The node or the partition; 0 for a thread. */
  readonly id: number
  readonly count: number
  readonly first_ms_ago: number
  readonly last_ms_ago: number
  /** Of the last time; empty if the kind says it all. */
  readonly error: string
}

/** What the last scrub of a partition has found. */
export interface ScrubFault {
  readonly partition: PartitionId
  /** `file`: a checksum did not match. `rebuilt`: a replica was outvoted, and replaced. `differs`: replicas still differ. */
  readonly kind: 'file' | 'rebuilt' | 'differs'
  readonly detail: string
  readonly ms_ago: number
}

/** Calls of clients to one replica, all of which have failed for a while. */
export interface FailingCalls {
  /** `write` for every write, or else the method of the read. */
  readonly call: string
  readonly count: number
  readonly for_ms: number
  readonly error: string
}
