import type {NodeId} from '../entity/ids.js'
import type {Entry, HardState, SnapshotMeta} from './entry.js'
import type {RaftMessage} from './message.js'
import type {ReadState} from './reads.js'

/** A pre-candidate asks whether it could win before it begins a new term (thesis §9.6). */
export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/** State that is lost at a restart, for callers that watch the leadership. */
export interface SoftState {
  readonly role: RaftRole
  readonly leader: NodeId | null
  readonly term: number
}

export interface LogRange {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/**
 * One batch of work for the shell. Several may be in flight. The shell acknowledges each with `persisted(number)`, in
 * order, once it and all before it are durable, even if it contains nothing to write.
 */
export interface Ready {
  readonly number: number
  /**
   * Null if unchanged. Its commit index covers only entries that were durable before, so it may be written before or
   * after `entries`.
   */
  readonly hardState: HardState | null
  /**
   * Must be installed in place of the state and the log before `entries` are written; its data arrived with the
   * message.
   */
  readonly snapshot: SnapshotMeta | null
  /** Must be appended to the log; they replace the entries that the log has from the index of the first one on. */
  readonly entries: readonly Entry[]
  /**
   * Whether the write must be synced because losing it would break a promise. A new commit index alone needs no sync.
   */
  readonly mustSync: boolean
  /** May be sent at once, before anything is written. */
  readonly messages: readonly RaftMessage[]
  /** Must be sent only when this batch and all before it are durable. */
  readonly messagesAfter: readonly RaftMessage[]
  /** Must be applied in order, batch after batch; they are already durable here. Acknowledged by `applied(index)`. */
  readonly committed: readonly Entry[]
  readonly reads: readonly ReadState[]
  /** Null if unchanged. */
  readonly softState: SoftState | null
  /** Entries to load into memory, as many as fit; the shell answers with `entriesLoaded()`. */
  readonly entriesWanted: readonly LogRange[]
  /** Whether a follower needs a snapshot while `LogReader.snapshot()` has none. */
  readonly snapshotWanted: boolean
}
