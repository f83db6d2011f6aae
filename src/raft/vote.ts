/**
 * Decides whether a node grants its vote. This is a total function, so that the rules of §5.2 and §5.4.1 stand in one
 * place.
 */
import type {NodeId} from '../entity/ids.js'
import type {VoteRequest} from './message.js'

export interface Voter {
  readonly term: number
  readonly vote: NodeId | null
  readonly leader: NodeId | null
  readonly lastIndex: number
  readonly lastTerm: number
}

export type Ballot = Omit<VoteRequest, 'to' | 'isTransfer'>

export function grantsVote(voter: Voter, ballot: Ballot): boolean {
  if (ballot.term < voter.term) return false
  // A pre-vote for a later term asks what the voter would do in that term, in which it has no vote and no leader yet.
  const isAhead = ballot.type === 'pre-vote' && ballot.term > voter.term
  const isFree = isAhead || voter.vote === ballot.from || (voter.vote === null && voter.leader === null)
  return isFree && isCurrent(ballot, voter)
}

type LogEnd = Pick<Voter, 'lastIndex' | 'lastTerm'>

/** §5.4.1: the later last term wins; in the same term, the longer log. */
function isCurrent(candidate: LogEnd, voter: LogEnd): boolean {
  if (candidate.lastTerm !== voter.lastTerm) return candidate.lastTerm > voter.lastTerm
  return candidate.lastIndex >= voter.lastIndex
}
