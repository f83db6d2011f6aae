/** The transitions between roles (paper, figure 4). */
import type {NodeId} from '../entity/ids.js'
import {assert} from '../errors/assert.js'
import {replaceSuffix} from './log.js'
import {isVoter, members} from './membership.js'
import {newProgress} from './progress.js'
import {newReads} from './reads.js'
import {type Core, lastIndex} from './state.js'

export function becomeFollower(core: Core, term: number, leader: NodeId | null): void {
  reset(core, term)
  core.role = 'follower'
  core.leader = leader
}

/** For how many further election timeouts a leader that has stepped down lets the others campaign first. */
const yieldedTimeouts = 4

/** Unlike a transfer, this needs no reply of another member. */
export function stepDown(core: Core): void {
  if (core.role !== 'leader') return
  becomeFollower(core, core.term, null)
  core.electionTimeout += yieldedTimeouts * core.config.electionTicks
}

/** Changes neither term nor vote, because a node that cannot win must not disturb the others (thesis §9.6). */
export function becomePreCandidate(core: Core): void {
  assert(core.role !== 'leader', 'a leader never campaigns')
  reset(core, core.term)
  core.role = 'pre-candidate'
}

export function becomeCandidate(core: Core): void {
  assert(core.role !== 'leader', 'a leader never campaigns')
  reset(core, core.term + 1)
  core.role = 'candidate'
  castVote(core, core.config.id)
}

export function becomeLeader(core: Core): void {
  assert(core.role === 'candidate', 'only a candidate becomes leader')
  reset(core, core.term)
  core.role = 'leader'
  core.leader = core.config.id
  // With this value the quorum check falls on ticks that send heartbeats, whose replies make the followers active again
  // after the check.
  core.electionElapsed = core.heartbeatElapsed
  syncProgress(core)
  const index = lastIndex(core) + 1
  // An uncommitted entry may change the membership. Once the leader's own first entry is in force, so is every such
  // change.
  core.changeIndex = index
  replaceSuffix(core.log, [{index, term: core.term, kind: 'empty'}])
}

/** A node grants one vote in a term (§5.2); the vote counts when it is durable. */
export function castVote(core: Core, node: NodeId): void {
  assert(core.vote === null || core.vote === node, 'one vote in a term')
  core.vote = node
}

/** The leader tracks the progress of exactly the other members. */
export function syncProgress(core: Core): void {
  const others = members(core.membership).filter((node) => node !== core.config.id)
  core.progress = new Map(others.map((node) => [node, core.progress.get(node) ?? newProgress(lastIndex(core) + 1)]))
}

/** A node must not campaign if it is not a voter, or while a snapshot replaces its log. */
export function isPromotable(core: Core): boolean {
  return isVoter(core.membership, core.config.id) && core.log.restoring === null
}

/**
 * Whether this node heard from a leader within the shortest election timeout. It then ignores vote and pre-vote
 * requests (thesis §4.2.3).
 */
export function hasRecentLeader({leader, electionElapsed, config}: Core): boolean {
  return leader !== null && electionElapsed < config.electionTicks
}

function reset(core: Core, term: number): void {
  assert(term >= core.term, 'a term never ends twice')
  if (term > core.term) {
    core.term = term
    core.vote = null
  }
  core.leader = null
  core.electionElapsed = 0
  core.electionTimeout = core.config.electionTicks + core.config.electionJitter()
  core.votes = new Map()
  core.progress = new Map()
  core.transfer = null
  core.changeIndex = 0
  core.uncommitted = []
  core.uncommittedBytes = 0
  core.reads = {...newReads(), confirmed: core.reads.confirmed}
}
