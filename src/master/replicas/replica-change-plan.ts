/**
 * Decides on the next step of a change of a partition's members, given its group and the metadata. Pure.
 *
 * No state is kept between two steps. Each step is decided on the membership that is in force in the raft group. So a
 * master that finds a half-done change continues it, and every step is idempotent.
 *
 * - A new member is a learner with an empty replica until it has nearly all of the log. Until then, it does not count towards the
 *   quorum.
 * - If one member replaces another, one joint consensus change does both, so that a larger quorum is never needed.
 * - The member that leaves is not the leader: leadership is transferred first.
 * - A step that would cost the group its quorum is not taken; the change waits. Leases do not
 *   decide this, because they only show which servers were alive a moment ago.
 */

import type {NodeId} from '../../entity/ids.js'
import type {ReplicaChange} from '../../entity/replica-change.js'
import type {JoinPoint} from '../../raft/join-point.js'
import {isJoint, type MemberChange, type Membership} from '../../raft/membership.js'
import type {ReplicaReport} from '../../rpc/ps-messages.js'
import type {GroupAnswers} from './observe-group.js'

/** The observed state of a partition's group. */
export interface ObservedGroup extends GroupAnswers {
  readonly isAlive: (node: NodeId) => boolean
  /** Whether recovery is automatic, and the current step has lasted for `replica_auto_recover_time`. */
  readonly isOverdue: boolean
  /** Whether the space's record already has the leader's voters, and the replica count that results from the change. */
  readonly isRecorded: boolean
}

/** A membership change proposed to the leader, which refuses it unless its membership is still `from`. */
interface GroupStep {
  readonly leader: NodeId
  readonly from: Membership
}

export type NextStep =
  | {readonly step: 'wait'; readonly at: ReplicaChange['step']; readonly for: string}
  /** Creates an empty replica on the node, and adds the node to the group as a learner unless it is one already. */
  | (GroupStep & {
      readonly step: 'learn'
      readonly node: NodeId
      readonly isLearner: boolean
      readonly joinPoint: JoinPoint
    })
  | (GroupStep & {readonly step: 'promote' | 'remove'; readonly changes: readonly MemberChange[]})
  | {readonly step: 'transfer'; readonly leader: NodeId; readonly to: NodeId}
  | {readonly step: 'record'; readonly replicas: readonly NodeId[]}
  | {readonly step: 'retire'; readonly node: NodeId}
  | {readonly step: 'cancel'; readonly why: string}
  | {readonly step: 'end'; readonly state: 'done' | 'cancelled'}

export function nextStep(change: ReplicaChange, observed: ObservedGroup): NextStep {
  const {leader, isAlive} = observed
  if (leader === null) return wait('begin', 'a leader of the partition that the master reaches')
  const {membership} = leader
  if (isJoint(membership)) return wait('promote', 'the change of the raft members to complete')
  const isVoter = (node: NodeId | undefined) => node !== undefined && membership.voters.includes(node)
  const canTurnBack = change.add === undefined ? isVoter(change.remove) : !isVoter(change.add)
  const isCancelled = change.state === 'cancelling' && canTurnBack
  const why = isCancelled ? null : reasonToCancel(change, observed, isVoter(change.add))
  if (why !== null) return {step: 'cancel', why}
  const add = isCancelled ? undefined : change.add
  const remove = isCancelled ? change.add : change.remove

  if (add !== undefined && !isVoter(add)) return addMember(add, remove, leader, observed)
  if (remove !== undefined && (isVoter(remove) || membership.learners.includes(remove))) {
    if (leader.node === remove) return transferLeadership(remove, leader, observed)
    const left = membership.voters.filter((node) => node !== remove)
    return waitForMajority(left, observed, 'remove') ?? propose('remove', leader, {action: 'remove', node: remove})
  }
  if (!observed.isRecorded) return {step: 'record', replicas: membership.voters}
  if (remove !== undefined && isAlive(remove)) {
    const holding = observed.holdings.get(remove)
    if (holding === undefined) return wait('retire', `node ${remove} to respond`)
    if (holding !== 'none') return {step: 'retire', node: remove}
  }
  return {step: 'end', state: isCancelled ? 'cancelled' : 'done'}
}

/** A change that waits for a dead target would block the recovery of its partition. A recovery is needless if its server is back. */
function reasonToCancel(
  {reason, state, step, add, remove}: ReplicaChange,
  {isAlive, isOverdue}: ObservedGroup,
  isPromoted: boolean,
): string | null {
  if (state !== 'running' || isPromoted) return null
  // A change goes back to `learn` when its target goes down. A target without replicas has no fail record that tells since when.
  const hasWaited = reason === 'auto_balance' || (step === 'learn' && isOverdue)
  if (hasWaited && add !== undefined && !isAlive(add)) return `node ${add} is down`
  return reason === 'auto_recover' && remove !== undefined && isAlive(remove) ? `node ${remove} is up again` : null
}

function addMember(add: NodeId, remove: NodeId | undefined, leader: ReplicaReport, observed: ObservedGroup): NextStep {
  const {membership, members, term, commit, commitTerm = 0} = leader
  const {isAlive, holdings} = observed
  if (!isAlive(add)) return wait('learn', `node ${add} to be up`)
  const isLearner = membership.learners.includes(add)
  if (!isLearner || holdings.get(add) === 'none') {
    const joinPoint = {term, leader: leader.node, committed: {index: commit, term: commitTerm}}
    return {step: 'learn', leader: leader.node, from: membership, node: add, isLearner, joinPoint}
  }
  const progress = members.find(({node}) => node === add)
  if (progress?.isCaughtUp !== true) {
    return wait('catch_up', `node ${add} to catch up (log entry ${progress?.match ?? 0} of ${commit})`)
  }
  const leaving = remove !== undefined && membership.voters.includes(remove) ? remove : null
  // The only voter cannot transfer leadership before there is another voter.
  if (leaving === leader.node && membership.voters.length > 1) return transferLeadership(leaving, leader, observed)
  const removals = leaving === null || leaving === leader.node ? [] : [{action: 'remove', node: leaving} as const]
  const after = membership.voters.filter((node) => removals.every((change) => change.node !== node))
  const promoted: MemberChange = {action: 'add-voter', node: add}
  return waitForMajority([...after, add], observed, 'promote') ?? propose('promote', leader, promoted, ...removals)
}

/** Transfers leadership to the reachable voter with the longest log. */
function transferLeadership(
  departing: NodeId,
  {node: leader, membership, members}: ReplicaReport,
  {holdings}: ObservedGroup,
): NextStep {
  const candidates = members
    .filter(({node}) => node !== departing && membership.voters.includes(node) && holdings.get(node) === 'sound')
    .sort((a, b) => b.match - a.match)
  const [target] = candidates
  return target === undefined
    ? wait('transfer', `a replica on another node than ${departing} to respond`)
    : {step: 'transfer', leader, to: target.node}
}

/** Null if a quorum of the voters answers; otherwise a step that waits for one. */
function waitForMajority(
  voters: readonly NodeId[],
  {holdings}: ObservedGroup,
  at: ReplicaChange['step'],
): NextStep | null {
  const isSound = (node: NodeId) => holdings.get(node) === 'sound'
  return hasMajority(voters, isSound) ? null : wait(at, `a majority of nodes ${voters.join(', ')} to respond`)
}

export function hasMajority(voters: readonly NodeId[], isAlive: (node: NodeId) => boolean): boolean {
  return voters.filter(isAlive).length * 2 > voters.length
}

function propose(
  step: 'promote' | 'remove',
  {node: leader, membership: from}: ReplicaReport,
  ...changes: readonly MemberChange[]
): NextStep {
  return {step, leader, from, changes}
}

function wait(at: ReplicaChange['step'], what: string): NextStep {
  return {step: 'wait', at, for: what}
}
