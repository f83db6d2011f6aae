/**
 * What a node that joins a group with an empty log knows about the group's past.
 *
 * The node may have been a voter of this group before, and has forgotten what it acknowledged and voted for then. Raft is safe only
 * if no voter forgets, so the join point stands in for that memory:
 *
 * - The node begins in the leader's term, having voted for that leader. A leader of an older term cannot count it.
 * - It votes only for candidates that have the entry `committed`, so a former member with an old log cannot count it.
 * - It does not campaign before it has applied that entry. While it catches up, it passes through memberships of the past, in which
 *   it may even be the only voter.
 */
import type {NodeId} from '../entity/ids.js'

export interface JoinPoint {
  readonly term: number
  readonly leader: NodeId
  /** The leader's last committed entry, at a time when the node was not a voter. */
  readonly committed: {readonly index: number; readonly term: number}
}
