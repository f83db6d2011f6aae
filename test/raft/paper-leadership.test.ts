/** Which proposals, changes, transfers and reads a node accepts (thesis §3.10, §4, §6.2, §6.4). */
import {describe, expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {type MembershipChange, membershipOf} from '../../src/raft/membership.js'
import type {RaftRole} from '../../src/raft/ready.js'
import {Core} from './network/core.js'

const add: MembershipChange = {kind: 'one', change: {action: 'add-voter', node: nodeId(4)}}
const bytes = new Uint8Array(10)

const requests: readonly (readonly [string, (core: Core) => {isAccepted: boolean; reason?: string}])[] = [
  ['a proposal', ({raft}) => raft.propose(bytes)],
  ['a change', ({raft}) => raft.proposeMembership(add)],
  ['a transfer', ({raft}) => raft.transferLeadership(nodeId(2))],
  ['a read', ({raft}) => raft.readIndex(1)],
]

const refusals: Readonly<Record<string, readonly [noLeader: string, follower: string]>> = {
  'a proposal': ['there is no leader', 'another node leads'],
  'a change': ['there is no leader', 'another node leads'],
  'a transfer': ['this node does not lead', 'this node does not lead'],
  'a read': ['there is no leader', 'accepted'],
}

const outcomeOf = (answer: {isAccepted: boolean; reason?: string}) => (answer.isAccepted ? 'accepted' : answer.reason)

describe('without a leader,', () => {
  const roles: readonly RaftRole[] = ['follower', 'pre-candidate', 'candidate']
  test.each(roles.flatMap((role) => requests.map(([request, send]) => [role, request, send] as const)))(
    'a %s refuses %s',
    (role, request, send) => {
      expect(outcomeOf(send(new Core().become(role)))).toBe(refusals[request]?.[0])
    },
  )
})

describe('a follower refuses all requests except reads, which it forwards to the leader:', () => {
  test.each(requests)('%s', (request, send) => {
    const core = new Core().step({type: 'heartbeat', term: 1, commit: 0, round: 0})
    core.run()
    expect(outcomeOf(send(core))).toBe(refusals[request]?.[1])
    expect(core.answers()).toBe(request === 'a read' ? 'read-index t1 to 2' : '')
  })
})

function leading(): Core {
  const core = new Core().become('leader')
  core.run()
  core.step({type: 'append-accepted', term: 1, index: 1}).step({type: 'append-accepted', from: 3, term: 1, index: 1})
  core.run()
  return core
}

describe('a leader', () => {
  test.each(requests)('accepts %s', (_, send) => {
    expect(outcomeOf(send(leading()))).toBe('accepted')
  })

  const duringTransfer: readonly (readonly [string, string])[] = [
    ['a proposal', 'leadership is being transferred'],
    ['a change', 'leadership is being transferred'],
    ['a transfer', 'accepted'],
    ['a read', 'accepted'],
  ]
  test.each(duringTransfer)('during a leadership transfer, %s gets the answer: %s', (request, answer) => {
    const core = leading()
    core.raft.transferLeadership(nodeId(3))
    const send = requests.find(([name]) => name === request)?.[1]
    expect(outcomeOf(send?.(core) ?? {isAccepted: false})).toBe(answer)
  })

  test.each([
    [1, 0, 'accepted'],
    [2, 0, 'accepted'],
    [3, 0, 'too much is uncommitted'],
    [3, 1, 'accepted'],
    [4, 2, 'accepted'],
  ])(
    'with a limit of two uncommitted proposals, proposal %i after %i commits gets the answer: %s',
    (count, committed, answer) => {
      const core = new Core({config: {uncommittedBytesMax: 84}}).become('leader')
      core.run()
      core.step({type: 'append-accepted', term: 1, index: 1})
      let last = ''
      for (let at = 0; at < count; at += 1) {
        last = outcomeOf(core.raft.propose(bytes)) ?? ''
        core.run()
        if (at < committed) core.step({type: 'append-accepted', term: 1, index: at + 2})
      }
      expect(last).toBe(answer)
    },
  )

  test.each([
    ['a voter that is up to date is told to campaign at once', 2, 'timeout-now t1 to 2'],
    ['a voter that is behind is not told yet', 3, ''],
    ['a node that is not a member is refused', 9, ''],
  ])('leadership transfer: %s', (_, to, message) => {
    const core = leading()
    core.raft.propose(bytes)
    core.run()
    core.step({type: 'append-accepted', term: 1, index: 2})
    core.run()
    core.raft.transferLeadership(nodeId(to))
    expect(core.answers()).toBe(message)
  })

  test('tells the successor to campaign once it has caught up', () => {
    const core = leading()
    core.raft.propose(bytes)
    core.run()
    core.raft.transferLeadership(nodeId(3))
    expect(core.answers()).toBe('')
    core.step({type: 'append-accepted', from: 3, term: 1, index: 2})
    expect(core.answers()).toContain('timeout-now t1 to 3')
  })
})

describe('a leader answers a read (thesis §6.4)', () => {
  const reads = (core: Core) => core.readyBatches.flatMap((ready) => ready.reads)
  const cases: readonly (readonly [string, (core: Core) => void, count: number])[] = [
    [
      'when a majority has answered the heartbeats of its round',
      (core) => core.step({type: 'heartbeat-reply', term: 1, round: 1}),
      1,
    ],
    [
      'when a majority has answered those of a later round',
      (core) => core.step({type: 'heartbeat-reply', term: 1, round: 2}),
      1,
    ],
    [
      'not when it has answered only those of an earlier round',
      (core) => core.step({type: 'heartbeat-reply', term: 1, round: 0}),
      0,
    ],
    [
      'not when a node that is not a member has answered',
      (core) => core.step({type: 'heartbeat-reply', from: 9, term: 1, round: 1}),
      0,
    ],
    ['not because of an accepted append', (core) => core.step({type: 'append-accepted', term: 1, index: 1}), 0],
    [
      'not after it has stepped down',
      (core) =>
        core.step({type: 'heartbeat', term: 2, commit: 0, round: 0}).step({type: 'heartbeat-reply', term: 2, round: 1}),
      0,
    ],
  ]
  test.each(cases)('%s', (_, happen, count) => {
    const core = leading()
    core.raft.readIndex(7)
    core.run()
    happen(core)
    core.run()
    expect(reads(core)).toHaveLength(count)
  })

  test('not before an entry of its own term is committed', () => {
    const core = new Core({terms: [1, 1], commit: 2}).become('leader')
    core.raft.readIndex(7)
    core.run()
    core.step({type: 'heartbeat-reply', term: 2, round: 0}).step({type: 'heartbeat-reply', term: 2, round: 1})
    core.run()
    expect(reads(core)).toEqual([])
    core.step({type: 'append-accepted', term: 2, index: 3})
    core.run()
    core.step({type: 'heartbeat-reply', term: 2, round: 1})
    core.run()
    expect(reads(core)).toEqual([{context: 7, index: 3}])
  })
})

describe('a leader that does not hear a majority steps down (thesis §6.2):', () => {
  test.each([
    [3, 0, 'follower'],
    [3, 1, 'leader'],
    [5, 1, 'follower'],
    [5, 2, 'leader'],
    [1, 0, 'leader'],
  ])('with %i voters, of which %i others answered since the last check, it is %s', (voters, heard, role) => {
    const core = new Core({voters}).become('leader')
    core.run()
    const passElectionTimeout = () => {
      for (let tick = 0; tick < 10; tick += 1) core.raft.tick()
    }
    for (let from = 2; from <= voters; from += 1) core.step({type: 'heartbeat-reply', from, term: 1, round: 0})
    passElectionTimeout()
    expect(core.raft.state.role).toBe('leader')
    for (let from = 2; from < 2 + heard; from += 1) core.step({type: 'heartbeat-reply', from, term: 1, round: 0})
    passElectionTimeout()
    expect(core.raft.state.role).toBe(role)
  })
})

describe('a leader that was elected between two heartbeats of its node', () => {
  test.each([0, 1, 2, 3, 4])(
    '(%i ticks after the last one) counts every node that answers each heartbeat as active at every tick',
    (phase) => {
      const config = {electionTicks: 10, heartbeatTicks: 5, heartbeatPhase: phase}
      const core = new Core({voters: 3, config}).become('leader')
      core.run()
      for (const from of [2, 3]) core.step({type: 'append-accepted', from, term: 1, index: 1})
      for (let tick = 0; tick < 60; tick++) {
        core.raft.tick()
        for (const message of core.run()) {
          if (message.type !== 'heartbeat') continue
          const {term, to: from, round} = message
          core.step({type: 'heartbeat-reply', from, term, round})
        }
        expect(core.raft.state.role).toBe('leader')
        expect(core.raft.status().members.map(({isActive}) => isActive)).toEqual([true, true])
      }
    },
  )
})

test('a leader reports a member as silent that has not replied for an election timeout, until it replies again', () => {
  const core = new Core({voters: 3, config: {electionTicks: 10, heartbeatTicks: 5}}).become('leader')
  const replyFrom = (from: number) => core.step({type: 'heartbeat-reply', from, term: 1, round: 0})
  const silentAfter = (ticks: number) => {
    for (let tick = 0; tick < ticks; tick++) {
      replyFrom(2)
      core.raft.tick()
    }
    return core.raft.status().members.flatMap(({node, isSilent}) => (isSilent ? [node] : []))
  }
  replyFrom(3)
  expect(silentAfter(10)).toEqual([])
  expect(silentAfter(10)).toEqual([3])
  expect(silentAfter(35)).toEqual([3])
  replyFrom(3)
  expect(silentAfter(1)).toEqual([])
})

test('a member stays reachable across a quorum check for one heartbeat, unless it has never replied', () => {
  const core = new Core({voters: 3, config: {electionTicks: 10, heartbeatTicks: 5}}).become('leader')
  const reachableAfter = (ticks: number) => {
    for (let tick = 0; tick < ticks; tick++) core.raft.tick()
    return core.raft.status().members.flatMap(({node, isReachable}) => (isReachable ? [node] : []))
  }
  core.run()
  expect(reachableAfter(0)).toEqual([])
  core.step({type: 'append-accepted', from: 2, term: 1, index: 1})
  expect(reachableAfter(10)).toEqual([2])
  expect(core.raft.status().members.map(({isActive}) => isActive)).toEqual([false, false])
  expect(reachableAfter(5)).toEqual([])
})

test('a learner forgets a leader that it has not heard for an election timeout, and does not campaign', () => {
  const core = new Core({membership: membershipOf([nodeId(2)], [nodeId(1)]), config: {electionTicks: 10}})
  core.step({type: 'heartbeat', term: 1, commit: 0, round: 0}).run()
  expect(core.raft.state.leader).toBe(2)
  for (let tick = 0; tick < 10; tick++) core.raft.tick()
  expect(core.run()).toEqual([])
  expect(core.raft.state).toMatchObject({role: 'follower', leader: null})
})
