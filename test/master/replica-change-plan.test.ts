import {describe, expect, it} from 'vitest'
import {dbId, type NodeId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {ReplicaChange} from '../../src/entity/replica-change.js'
import type {Holding} from '../../src/master/replicas/observe-group.js'
import {nextStep, type ObservedGroup} from '../../src/master/replicas/replica-change-plan.js'
import {decideChange, type Membership, membershipOf} from '../../src/raft/membership.js'

/** The state of a group in short form: its members, its leader, dead and silent nodes, and the change in progress. */
interface GroupState {
  readonly voters: readonly number[]
  readonly learners?: readonly number[]
  readonly leader?: number | null
  /** Nodes that are not alive and do not answer. */
  readonly dead?: readonly number[]
  /** Nodes that are alive according to the metadata, but do not answer. */
  readonly silent?: readonly number[]
  readonly none?: readonly number[]
  readonly isOverdue?: boolean
  /** Learners that have nearly all entries. */
  readonly caughtUp?: readonly number[]
  readonly isRecorded?: boolean
  readonly joint?: boolean
  readonly change: Partial<ReplicaChange> & {readonly add?: NodeId; readonly remove?: NodeId}
}

const n = nodeId
const ids = (nodes: readonly number[]) => nodes.map(nodeId)
const add = (node: number) => ({add: n(node)})
const remove = (node: number) => ({remove: n(node)})
const move = (from: number, to: number) => ({...remove(from), ...add(to)})

function membershipIn({voters, learners = [], joint = false}: GroupState): Membership {
  const membership = membershipOf(ids(voters), ids(learners))
  return joint ? {...membership, votersOutgoing: membership.voters} : membership
}

function observedGroup(state: GroupState): ObservedGroup {
  const {voters, learners = [], leader = voters[0], dead = [], silent = [], none = []} = state
  const members = [...voters, ...learners]
  const nodes = [...new Set([...members, state.change.add, state.change.remove])].filter((node) => node !== undefined)
  const holdings = new Map<NodeId, Holding>()
  for (const node of ids(nodes)) {
    if (dead.includes(node) || silent.includes(node)) continue
    holdings.set(node, none.includes(node) || !members.includes(node) ? 'none' : 'sound')
  }
  return {
    leader:
      leader === null || leader === undefined
        ? null
        : {
            node: n(leader),
            term: 3,
            leader: n(leader),
            commit: 100,
            membership: membershipIn(state),
            members: members
              .filter((node) => node !== leader)
              .map((node) => {
                const isCaughtUp = voters.includes(node) || (state.caughtUp ?? []).includes(node)
                return {node: n(node), match: isCaughtUp ? 90 + node : 7, isCaughtUp}
              }),
          },
    holdings,
    isAlive: (node) => !dead.includes(node),
    isOverdue: state.isOverdue ?? false,
    isRecorded: state.isRecorded ?? true,
  }
}

function changeOf(state: GroupState): ReplicaChange {
  return {
    id: 1,
    partition_id: partitionId(1),
    space_id: spaceId(1),
    db_id: dbId(1),
    reason: 'move_replica',
    state: 'running',
    step: 'begin',
    waits_for: '',
    since: 0,
    began: 0,
    ...state.change,
  }
}

/** The next step as text. */
function nextStepText(state: GroupState): string {
  const next = nextStep(changeOf(state), observedGroup(state))
  switch (next.step) {
    case 'wait':
      return `wait at ${next.at} for ${next.for}`
    case 'learn':
      return next.isLearner ? `replica on ${next.node}` : `learner ${next.node}`
    case 'promote':
    case 'remove':
      return `${next.step}: ${next.changes.map(({action, node}) => `${action} ${node}`).join(', ')}`
    case 'transfer':
      return `transfer from ${next.leader} to ${next.to}`
    case 'record':
      return `record ${next.replicas.join(', ')}`
    case 'retire':
      return `retire ${next.node}`
    case 'cancel':
      return `cancel: ${next.why}`
    case 'end':
      return next.state
  }
}

const three = [1, 2, 3]

describe('the next step of a change', () => {
  const rows: readonly [string, GroupState, string][] = [
    [
      'without a leader, the change waits',
      {voters: three, leader: null, change: move(3, 4)},
      'wait at begin for a leader of the partition that the master reaches',
    ],
    [
      'a joint membership must be left first',
      {voters: three, joint: true, change: move(3, 4)},
      'wait at promote for the change of the raft members to complete',
    ],
    ['the new node becomes a learner', {voters: three, change: move(3, 4)}, 'learner 4'],
    [
      'a dead new node is waited for',
      {voters: three, dead: [4], change: move(3, 4)},
      'wait at learn for node 4 to be up',
    ],
    [
      'a learner that is behind is waited for',
      {voters: three, learners: [4], change: move(3, 4)},
      'wait at catch_up for node 4 to catch up (log entry 7 of 100)',
    ],
    [
      'a learner without its replica gets a new one',
      {voters: three, learners: [4], none: [4], change: move(3, 4)},
      'replica on 4',
    ],
    [
      'a learner that is up to date is promoted, and the old replica removed in the same change',
      {voters: three, learners: [4], caughtUp: [4], change: move(3, 4)},
      'promote: add-voter 4, remove 3',
    ],
    [
      'the same happens if the old replica’s node is dead',
      {voters: three, learners: [4], caughtUp: [4], dead: [3], change: move(3, 4)},
      'promote: add-voter 4, remove 3',
    ],
    [
      'the promotion waits if too many nodes are dead',
      {voters: three, learners: [4], caughtUp: [4], dead: [2, 4], change: move(3, 4)},
      'wait at learn for node 4 to be up',
    ],
    [
      'the promotion waits if too many nodes are silent',
      {voters: three, learners: [4], caughtUp: [4], silent: [2, 4], change: move(3, 4)},
      'wait at promote for a majority of nodes 1, 2, 4 to respond',
    ],
    [
      'a leader that is to be removed transfers leadership to the voter with the most entries',
      {voters: three, learners: [4], caughtUp: [4], change: move(1, 4)},
      'transfer from 1 to 3',
    ],
    [
      'leadership is not transferred to a silent voter',
      {voters: three, learners: [4], caughtUp: [4], silent: [3], change: move(1, 4)},
      'transfer from 1 to 2',
    ],
    [
      'the transfer waits if no other voter answers',
      {voters: three, learners: [4], caughtUp: [4], silent: [2, 3], change: move(1, 4)},
      'wait at transfer for a replica on another node than 1 to respond',
    ],
    [
      'when the only replica moves, the new one is promoted first',
      {voters: [1], learners: [4], caughtUp: [4], change: move(1, 4)},
      'promote: add-voter 4',
    ],
    [
      'when the only replica moves, leadership is transferred next',
      {voters: [1, 4], change: move(1, 4)},
      'transfer from 1 to 4',
    ],
    [
      'when the only replica moves, the old one is removed last',
      {voters: [1, 4], leader: 4, change: move(1, 4)},
      'remove: remove 1',
    ],
    [
      'an additional replica is promoted',
      {voters: three, learners: [4], caughtUp: [4], change: add(4)},
      'promote: add-voter 4',
    ],
    ['a replica is removed without a replacement', {voters: three, change: remove(3)}, 'remove: remove 3'],
    [
      'a replica that leads transfers leadership before it is removed',
      {voters: three, change: remove(1)},
      'transfer from 1 to 3',
    ],
    ['a dead replica is removed', {voters: three, dead: [3], change: remove(3)}, 'remove: remove 3'],
    [
      'the removal waits if too few of the others answer',
      {voters: three, silent: [2], change: remove(3)},
      'wait at remove for a majority of nodes 1, 2 to respond',
    ],
    [
      'the new membership is recorded in the metadata',
      {voters: [1, 2, 4], isRecorded: false, change: move(3, 4)},
      'record 1, 2, 4',
    ],
    ['a change with no step left is done', {voters: [1, 2, 4], change: move(3, 4)}, 'done'],
    [
      'a change is done although the removed replica’s node is dead',
      {voters: [1, 2, 4], dead: [3], change: move(3, 4)},
      'done',
    ],
    [
      'the removed replica is retired once its node answers',
      {voters: [1, 2, 4], silent: [3], change: move(3, 4)},
      'wait at retire for node 3 to respond',
    ],
  ]
  it.each(rows)('%s', (_, state, expected) => {
    expect(nextStepText(state)).toBe(expected)
  })

  it('the replica that was removed from the group is retired on its node', () => {
    const state = {voters: [1, 2, 4], change: move(3, 4)}
    const observed = observedGroup(state)
    for (const holding of ['sound', 'broken'] as const) {
      const holdings = new Map(observed.holdings).set(n(3), holding)
      expect(nextStep(changeOf(state), {...observed, holdings})).toEqual({step: 'retire', node: 3})
    }
  })
})

describe('the next step of a change that is cancelled and', () => {
  const cancelling = {state: 'cancelling'} as const
  const auto = {reason: 'auto_recover'} as const
  const rows: readonly [string, GroupState, string][] = [
    ['has not begun: it ends', {voters: three, change: {...move(3, 4), ...cancelling}}, 'cancelled'],
    [
      'has a learner: the learner is removed',
      {voters: three, learners: [4], change: {...move(3, 4), ...cancelling}},
      'remove: remove 4',
    ],
    [
      'has a dead learner: the learner is removed',
      {voters: three, learners: [4], dead: [4], change: {...move(3, 4), ...cancelling}},
      'remove: remove 4',
    ],
    [
      'has promoted the new node: it continues',
      {voters: [1, 2, 3, 4], change: {...move(3, 4), ...cancelling}},
      'remove: remove 3',
    ],
    ['is complete: it is done', {voters: [1, 2, 4], change: {...move(3, 4), ...cancelling}}, 'done'],
    ['only removes, and has not: it ends', {voters: three, change: {remove: nodeId(3), ...cancelling}}, 'cancelled'],
    ['only removes, and has: it is done', {voters: [1, 2], change: {remove: nodeId(3), ...cancelling}}, 'done'],
    [
      'was to balance: it is cancelled when the new node is down',
      {voters: three, dead: [4], change: {...move(3, 4), reason: 'auto_balance'}},
      'cancel: node 4 is down',
    ],
    [
      'was automatic: it is cancelled when the failed server is back',
      {voters: three, change: {...move(3, 4), ...auto}},
      'cancel: node 3 is up again',
    ],
    [
      'was automatic: it continues while the failed server is away',
      {voters: three, dead: [3], change: {...move(3, 4), ...auto}},
      'learner 4',
    ],
    [
      'has waited too long for its new node: it is cancelled',
      {voters: three, dead: [4], isOverdue: true, change: {...move(3, 4), step: 'learn'}},
      'cancel: node 4 is down',
    ],
    [
      'loses its new node after a long copy: it waits',
      {voters: three, learners: [4], dead: [3, 4], isOverdue: true, change: {...move(3, 4), ...auto, step: 'catch_up'}},
      'wait at learn for node 4 to be up',
    ],
    [
      'was automatic: it continues once the new node is promoted',
      {voters: [1, 2, 3, 4], change: {...move(3, 4), ...auto}},
      'remove: remove 3',
    ],
  ]
  it.each(rows)('%s', (_, state, expected) => {
    expect(nextStepText(state)).toBe(expected)
  })
})

/**
 * Runs every change of every small group, with any leader and with at most one dead node. Each run ends with the
 * requested members, and no step needs a dead node or a learner for a majority.
 */
it('every change of a small group reaches its end, with any leader and any dead node', () => {
  let runs = 0
  for (const size of [1, 2, 3, 4, 5]) {
    const voters = Array.from({length: size}, (_, index) => index + 1)
    const newcomer = size + 1
    const wants: readonly GroupState['change'][] = [
      add(newcomer),
      ...voters.flatMap((node) => [remove(node), move(node, newcomer)]),
    ]
    for (const change of wants) {
      for (const leader of voters) {
        for (const dead of [0, ...voters.filter((node) => node !== leader)]) {
          const alive = voters.filter((node) => node !== dead)
          const after = voters.filter((node) => node !== change.remove).concat(change.add ?? [])
          const livingAfter = after.filter((node) => node !== dead)
          if (alive.length * 2 <= size || after.length === 0 || livingAfter.length * 2 <= after.length) continue
          runs++
          expect(runToEnd({voters, leader, dead: dead === 0 ? [] : [dead], change})).toEqual(ids(after))
        }
      }
    }
  }
  expect(runs).toBeGreaterThan(150)
})

/** Takes step after step, and applies each to the group at once. */
function runToEnd(start: GroupState): readonly NodeId[] {
  let state: GroupState = {...start, isRecorded: false}
  for (let steps = 0; steps < 20; steps++) {
    const next = nextStep(changeOf(state), observedGroup(state))
    const membership = membershipIn(state)
    const apply = (changed: Membership): GroupState => ({...state, voters: changed.voters, learners: changed.learners})
    switch (next.step) {
      case 'learn':
        state = apply(membershipOf(membership.voters, [...membership.learners, next.node]))
        break
      case 'wait':
        expect(next.at).toBe('catch_up')
        state = {...state, caughtUp: state.learners ?? []}
        break
      case 'promote':
      case 'remove': {
        const [change] = next.changes
        if (change === undefined) throw new Error('a step that changes nothing')
        const requested =
          next.changes.length === 1
            ? ({kind: 'one', change} as const)
            : ({kind: 'joint', changes: next.changes, autoLeave: true} as const)
        const decision = decideChange(membership, requested)
        if (!decision.allowed) throw new Error(decision.reason)
        const {votersOutgoing, ...changed} = decision.membership
        const quorums = [changed.voters, ...(votersOutgoing.length > 0 ? [votersOutgoing] : [])]
        for (const quorum of quorums) {
          const living = quorum.filter((node) => !(state.dead ?? []).includes(node))
          expect(living.length * 2).toBeGreaterThan(quorum.length)
        }
        expect(changed.voters).toContain(next.leader)
        state = apply({...changed, votersOutgoing: []})
        break
      }
      case 'transfer':
        state = {...state, leader: next.to}
        break
      case 'record':
        state = {...state, isRecorded: true}
        break
      case 'end':
        expect(next.state).toBe('done')
        return membership.voters
      default:
        throw new Error(`unexpected ${next.step}`)
    }
  }
  throw new Error('the change does not end')
}
