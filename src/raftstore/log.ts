/**
 * The log of one partition: a contiguous run of entries, which are durable before they are acknowledged.
 *
 * All partitions of a node share one write-ahead log on disk (`wal/`): entries that are appended while a sync is
 * running go into the next write together, whichever partition they belong to.
 */
import type {PartitionId} from '../entity/ids.js'

export interface LogEntry {
  /** Starts at 1 and has no gaps. */
  readonly index: number
  readonly term: number
  readonly payload: Uint8Array
}

/** The state that raft must keep durably for a group beside its entries (paper, figure 2). */
export interface StoredHardState {
  readonly term: number
  /** The node that got this node's vote in `term`; 0 if it has not voted. */
  readonly vote: number
  readonly commit: number
}

export interface GroupLog {
  readonly group: PartitionId
  /** Index of the oldest entry kept; `lastIndex` + 1 if there is none. */
  readonly firstIndex: number
  /** 0 for a log that never held an entry. */
  readonly lastIndex: number
  /** Size of the payloads of all entries kept. */
  readonly bytes: number
  /** All zero for a group that never saved one. */
  readonly hardState: StoredHardState
  /** Term of the last entry. If none is kept, term of the last truncated entry; 0 for a log that never held one. */
  readonly lastTerm: number
  /** Returns the term of an entry that is kept, or of the one before the first; null for any other. */
  term(index: number): number | null
  /**
   * Appends entries that follow `lastIndex`, or that replace the entries from the index of the first one on. Resolves
   * when they are durable. Errors: PARTITION_RESOURCE_EXHAUSTED (rejected, retryable) if the disk or the queue is full.
   * A failed sync rejects with outcome `unknown` and makes the whole log unusable: it accepts nothing more, and the
   * process must stop.
   */
  append(entries: readonly LogEntry[]): Promise<void>
  /**
   * Resolves when the state is durable. It shares a write with entries that are appended in the same turn of the event
   * loop. Errors: as `append`.
   */
  saveHardState(state: StoredHardState): Promise<void>
  /** Yields the entries from `from` on, in order; `from` must not be below `firstIndex`. */
  read(from: number): AsyncIterable<LogEntry>
  /**
   * Releases the entries up to and including `index`, all of which must be durable; their segments are removed when no
   * group needs them. `term` is passed if the state came from another node, and is the term of its last entry. If the
   * log then ends before `index`, or holds an entry of another term there, it is emptied and continues after `index`,
   * because its entries conflict with that state.
   */
  truncatePrefix(index: number, term?: number): Promise<void>
  /** Removes all entries, and continues after a state from elsewhere whose last entry is `index`, of this term. */
  restart(index: number, term: number): Promise<void>
}

export interface SharedLog {
  /** Returns the group's log; it is empty for a new group. */
  group(id: PartitionId): GroupLog
  /** Returns the groups that have entries or had some. */
  groups(): readonly PartitionId[]
  /**
   * Returns the groups that keep more segments on disk than a group should. They should release the entries that
   * they do not need.
   */
  pinned(): readonly PartitionId[]
  /** Removes a group from the log for good. */
  dropGroup(id: PartitionId): Promise<void>
  /** Waits for writes in progress; later appends are refused. Idempotent. */
  close(): Promise<void>
}
