/** Campaigns and the replies to them (§5.2, §5.4.1; thesis §9.6 for pre-votes). */
import {commitTo} from './log.js'
import {isVoter, members} from './membership.js'
import type {VoteReply, VoteRequest} from './message.js'
import {voteResult} from './quorum.js'
import {becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate, castVote, isPromotable} from './role.js'
import {type Core, lastIndex, send, sendAfter} from './state.js'
import {lastTermOf, termAt} from './term-index.js'
import {grantsVote} from './vote.js'

/** Begins a campaign if this node is allowed to. */
export function campaign(core: Core): void {
  if (!mayCampaign(core)) return
  becomePreCandidate(core)
  core.votes.set(core.config.id, true)
  for (const request of requests(core, 'pre-vote', false)) send(core, request)
  countVotes(core)
}

/**
 * Handles the leader's request to take over: there is no pre-vote, and voters grant their vote although they still hear
 * the leader (thesis §3.10).
 */
export function campaignAtOnce(core: Core): void {
  if (mayCampaign(core)) standForElection(core, true)
}

export function handleVoteRequest(core: Core, request: VoteRequest): void {
  const {joinedAfter} = core
  const last = {
    lastIndex: Math.max(lastIndex(core), joinedAfter.index),
    lastTerm: Math.max(lastTermOf(core.log.termIndex), joinedAfter.term),
  }
  const isGranted = grantsVote({term: core.term, vote: core.vote, leader: core.leader, ...last}, request)
  if (request.type === 'pre-vote') {
    const term = isGranted ? request.term : core.term
    send(core, {...voteReply(core, request, isGranted), term})
    return
  }
  if (isGranted) {
    castVote(core, request.from)
    core.electionElapsed = 0
  }
  sendAfter(core, voteReply(core, request, isGranted))
}

/**
 * A refusal carries the voter's commit index. Without it a group of two could be stuck: after a leader removed itself,
 * the remaining node still needs the vote of that leader, and does not get it because its log is shorter.
 */
export function voteReply(core: Core, request: VoteRequest, isGranted: boolean): Omit<VoteReply, 'from' | 'term'> {
  const {termIndex, commit: index} = core.log
  const type = request.type === 'vote' ? 'vote-reply' : 'pre-vote-reply'
  return {type, to: request.from, isGranted, committed: {index, term: termAt(termIndex, index) ?? 0}}
}

export function handleVoteReply(core: Core, reply: VoteReply): void {
  learnCommit(core, reply)
  const campaigns = reply.type === 'vote-reply' ? 'candidate' : 'pre-candidate'
  if (core.role !== campaigns) return
  // This grants a pre-vote for another term, which was requested before this node's term changed.
  if (reply.type === 'pre-vote-reply' && reply.isGranted && reply.term !== core.term + 1) return
  if (!core.votes.has(reply.from)) core.votes.set(reply.from, reply.isGranted)
  countVotes(core)
}

/** An entry with the same index and term is the same entry, and the entries before it are equal too (§5.3). */
function learnCommit({log}: Core, {committed: {index, term}}: VoteReply): void {
  if (index > log.commit && termAt(log.termIndex, index) === term) commitTo(log, index)
}

/** A candidate's vote for itself counts only when it is durable, like any other vote. */
export function countOwnVote(core: Core): void {
  const {term, vote} = core.durableHardState
  if (core.role !== 'candidate' || term !== core.term || vote !== core.config.id) return
  core.votes.set(core.config.id, true)
  countVotes(core)
}

function countVotes(core: Core): void {
  const result = voteResult(core.membership, (node) => core.votes.get(node))
  if (result === 'lost') becomeFollower(core, core.term, null)
  if (result === 'won' && core.role === 'candidate') becomeLeader(core)
  if (result === 'won' && core.role === 'pre-candidate') standForElection(core, false)
}

/**
 * The vote requests wait until the new term is durable. Otherwise a candidate that lost its term in a crash would
 * campaign for the same term again, and would count votes that were granted to the longer log it had before the crash.
 */
function standForElection(core: Core, isTransfer: boolean): void {
  becomeCandidate(core)
  for (const request of requests(core, 'vote', isTransfer)) sendAfter(core, request)
}

function requests(core: Core, type: VoteRequest['type'], isTransfer: boolean): Omit<VoteRequest, 'from'>[] {
  const {termIndex} = core.log
  const term = type === 'vote' ? core.term : core.term + 1
  const others = members(core.membership).filter((node) => node !== core.config.id && isVoter(core.membership, node))
  return others.map((to) => ({
    type,
    to,
    term,
    lastIndex: termIndex.lastIndex,
    lastTerm: lastTermOf(termIndex),
    isTransfer,
  }))
}

/**
 * A node must not campaign while a committed membership change is not yet in force on it: a quorum of the membership
 * before last need not overlap with a quorum of the current one. For the same reason it must have passed its join point.
 */
function mayCampaign(core: Core): boolean {
  if (core.role === 'leader' || !isPromotable(core)) return false
  const {termIndex, applying, commit} = core.log
  if (applying < core.joinedAfter.index) return false
  return !termIndex.changes.some((index) => index > applying && index <= commit)
}
