/** Something that happened in a cluster, as `events` shows it and a capture stores it. */

/**
 * - `leader`: the leader of a partition changed in the metadata.
 * - `role`: a replica changed its role in its raft group, according to its server's log.
 * - `replicas`: the members of a partition changed, or a step of such a change was done.
 * - `lease`: a record with a lease appeared, changed or ended, such as that of a server.
 * - `plan`: a step of a plan that runs on this machine.
 * - `metadata`: any other change of a record.
 * - `history`: events are missing.
 */
export const eventKinds = ['leader', 'role', 'replicas', 'lease', 'plan', 'metadata', 'history'] as const
export type EventKind = (typeof eventKinds)[number]

export interface ClusterEvent {
  /** The time when the change was observed; null for earlier changes, because the store does not record times. */
  readonly at: string | null
  /** Null if the event does not come from the metadata. */
  readonly revision: number | null
  readonly kind: EventKind
  readonly subject: string
  readonly change: string
}
