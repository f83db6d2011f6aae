import type {NodeId} from '../entity/ids.js'
import type {SnapshotMeta} from '../raft/entry.js'

/** Transfers whole states to members that need entries which the log no longer holds. */
export interface Snapshots {
  /** Returns the newest snapshot that can be sent, or null if there is none. */
  newest(): SnapshotMeta | null
  /** A member needs a snapshot, and there is none that the log can continue from. */
  wanted(): void
  /** Resolves when the member has received all of the snapshot. */
  send(to: NodeId, snapshot: SnapshotMeta): Promise<void>
  /**
   * Replaces the state on disk by the received one, and lets the log continue after it; both are durable on return.
   * The replica then ends, and its owner opens a new one from disk.
   */
  install(snapshot: SnapshotMeta): Promise<void>
}
