/** The state of a core as an operator sees it. */

import type {NodeId} from '../entity/ids.js'
import type {HardState} from './entry.js'
import type {Membership} from './membership.js'
import type {Progress} from './progress.js'
import type {SoftState} from './ready.js'
import type {Core} from './state.js'
import {termAt} from './term-index.js'

export interface RaftReport extends HardState, SoftState {
  readonly id: NodeId
  readonly lastIndex: number
  readonly durable: number
  /** The term of the entry at `commit`. */
  readonly commitTerm: number
  readonly applied: number
  readonly membership: Membership
  readonly isRestoring: boolean
  /** The leader's knowledge of the other members; empty on other nodes. */
  readonly members: readonly MemberProgress[]
}

export interface MemberProgress {
  readonly node: NodeId
  readonly mode: Progress['mode']
  readonly match: number
  readonly next: number
  readonly isPaused: boolean
  readonly isActive: boolean
  /** As `isActive`, but it stays true for one heartbeat after a quorum check, so that the member has time to reply. */
  readonly isReachable: boolean
  /** It has sent no reply for an election timeout or longer. */
  readonly isSilent: boolean
  readonly inflightMessages: number
}

export function report(core: Core): RaftReport {
  const {config, log, progress} = core
  return {
    id: config.id,
    role: core.role,
    leader: core.leader,
    term: core.term,
    vote: core.vote,
    lastIndex: log.termIndex.lastIndex,
    durable: log.durable,
    commit: log.commit,
    commitTerm: termAt(log.termIndex, log.commit) ?? 0,
    applied: log.applied,
    membership: core.membership,
    isRestoring: log.restoring !== null,
    members: [...progress].map(([node, {mode, match, next, isPaused, isActive, wasSilent, inflight}]) => ({
      node,
      mode,
      match,
      next,
      isPaused,
      isActive,
      isReachable: isActive || (!wasSilent && match > 0 && core.electionElapsed < config.heartbeatTicks),
      isSilent: wasSilent && !isActive,
      inflightMessages: inflight.appends.length,
    })),
  }
}
