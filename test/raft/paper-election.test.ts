/** Which candidate a node votes for, and which candidate wins (§5.2 and §5.4.1, thesis §4.2.3 and §9.6). */
import {describe, expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {grantsVote} from '../../src/raft/vote.js'
import {Core} from './network/core.js'

type End = readonly [term: number, index: number]

const logs: readonly (readonly [string, voter: End, candidate: End, granted: boolean])[] = [
  ['both logs are empty', [0, 0], [0, 0], true],
  ['the logs are equal', [2, 5], [2, 5], true],
  ['the candidate’s log is longer in the same term', [2, 5], [2, 6], true],
  ['the candidate’s log is shorter in the same term', [2, 5], [2, 4], false],
  ['the candidate’s last term is later', [2, 5], [3, 5], true],
  ['the candidate’s last term is later and its log shorter', [2, 5], [3, 1], true],
  ['the candidate’s last term is earlier', [2, 5], [1, 5], false],
  ['the candidate’s last term is earlier and its log longer', [2, 5], [1, 9], false],
  ['the candidate’s log is empty', [2, 5], [0, 0], false],
  ['the voter’s log is empty', [0, 0], [1, 1], true],
]

describe.each(['vote', 'pre-vote'] as const)(
  'a node grants a %s only if the candidate’s log is at least as current (§5.4.1):',
  (type) => {
    test.each(logs)('%s', (_, [voterTerm, voterIndex], [lastTerm, lastIndex], isGranted) => {
      const voter = {term: 4, vote: null, leader: null, lastTerm: voterTerm, lastIndex: voterIndex}
      expect(grantsVote(voter, {type, from: nodeId(2), term: 5, lastTerm, lastIndex})).toBe(isGranted)
    })
  },
)

const requests: readonly (readonly [
  string,
  {vote: number | null; leader: number | null},
  'vote' | 'pre-vote',
  term: number,
  isGranted: boolean,
])[] = [
  ['the vote is free', {vote: null, leader: null}, 'vote', 4, true],
  ['this candidate has the vote already', {vote: 2, leader: null}, 'vote', 4, true],
  ['another candidate has the vote', {vote: 3, leader: null}, 'vote', 4, false],
  ['there is a leader', {vote: null, leader: 3}, 'vote', 4, false],
  ['this candidate has the vote and leads', {vote: 2, leader: 2}, 'vote', 4, true],
  ['the term has passed', {vote: null, leader: null}, 'vote', 3, false],
  ['another candidate has the vote, and the pre-vote is for the next term', {vote: 3, leader: 3}, 'pre-vote', 5, true],
  ['another candidate has the vote, and the pre-vote is for this term', {vote: 3, leader: null}, 'pre-vote', 4, false],
  ['the vote is free, and the pre-vote is for this term', {vote: null, leader: null}, 'pre-vote', 4, true],
  ['the pre-vote is for an earlier term', {vote: null, leader: null}, 'pre-vote', 3, false],
]

describe('a node votes once in a term (§5.2):', () => {
  test.each(requests)('when %s', (_, {vote, leader}, type, term, isGranted) => {
    const idOf = (node: number | null) => (node === null ? null : nodeId(node))
    const voter = {term: 4, vote: idOf(vote), leader: idOf(leader), lastTerm: 1, lastIndex: 1}
    expect(grantsVote(voter, {type, from: nodeId(2), term, lastTerm: 1, lastIndex: 1})).toBe(isGranted)
  })
})

const won: readonly (readonly [voters: number, grants: number, refusals: number, role: string])[] = [
  [2, 0, 0, 'candidate'],
  [2, 1, 0, 'leader'],
  [2, 0, 1, 'follower'],
  [3, 0, 0, 'candidate'],
  [3, 1, 0, 'leader'],
  [3, 0, 1, 'candidate'],
  [3, 1, 1, 'leader'],
  [3, 0, 2, 'follower'],
  [4, 1, 0, 'candidate'],
  [4, 2, 0, 'leader'],
  [4, 1, 1, 'candidate'],
  [4, 1, 2, 'follower'],
  [5, 1, 0, 'candidate'],
  [5, 2, 0, 'leader'],
  [5, 2, 2, 'leader'],
  [5, 1, 2, 'candidate'],
  [5, 1, 3, 'follower'],
]

describe('a candidate wins with a majority of all voters (§5.2):', () => {
  test.each(won)('with %i voters, %i other grants and %i refusals, it is %s', (voters, grants, refusals, role) => {
    const core = new Core({voters}).become('candidate')
    for (let at = 0; at < grants + refusals; at += 1) {
      core.step({type: 'vote-reply', from: at + 2, term: 1, isGranted: at < grants})
    }
    expect(core.raft.state.role).toBe(role)
  })

  test('the only voter leads as soon as its vote is on disk', () => {
    const core = new Core({voters: 1})
    core.raft.campaign()
    core.node.take()
    expect(core.raft.state.role).toBe('candidate')
    core.node.persist()
    expect(core.raft.state.role).toBe('leader')
  })
})

describe('a candidate does not count (§5.2)', () => {
  const answers: readonly (readonly [string, Parameters<Core['step']>[0]])[] = [
    ['a grant of an earlier term', {type: 'vote-reply', term: 4, isGranted: true}],
    ['a second answer from a node that refused', {type: 'vote-reply', from: 3, term: 5, isGranted: true}],
    ['a granted pre-vote', {type: 'pre-vote-reply', term: 5, isGranted: true}],
    ['a granted pre-vote for the next term', {type: 'pre-vote-reply', term: 6, isGranted: true}],
    ['the vote of a node that is not a voter', {type: 'vote-reply', from: 9, term: 5, isGranted: true}],
  ]
  test.each(answers)('%s', (_, message) => {
    const core = new Core({term: 4}).become('candidate')
    core.step({type: 'vote-reply', from: 3, term: 5, isGranted: false})
    core.step(message)
    expect(core.raft.state.role).toBe('candidate')
  })
})

describe('a node that hears a leader ignores campaigns (thesis §4.2.3):', () => {
  const cases: readonly (readonly [
    string,
    ticks: number,
    type: 'vote' | 'pre-vote',
    isTransfer: boolean,
    answer: string,
  ])[] = [
    ['it ignores a vote request right after a message from the leader', 0, 'vote', false, ''],
    ['it ignores a pre-vote right after a message from the leader', 0, 'pre-vote', false, ''],
    ['it ignores a vote request one tick before the timeout', 9, 'vote', false, ''],
    ['it ignores a pre-vote one tick before the timeout', 9, 'pre-vote', false, ''],
    ['it answers a vote request after the timeout', 10, 'vote', false, 'vote-reply t9 to 3 granted'],
    ['it answers a pre-vote after the timeout', 10, 'pre-vote', false, 'pre-vote-reply t9 to 3 granted'],
    ['it answers a vote request of a leadership transfer', 0, 'vote', true, 'vote-reply t9 to 3 granted'],
  ]
  test.each(cases)('%s', (_, ticks, type, isTransfer, answer) => {
    const core = new Core({terms: [1], config: {electionJitter: () => 5}})
    core.step({type: 'heartbeat', term: 1, commit: 0, round: 0})
    core.run()
    for (let tick = 0; tick < ticks; tick += 1) core.raft.tick()
    core.step({type, from: 3, term: 9, lastIndex: 9, lastTerm: 9, isTransfer})
    expect(core.answers()).toBe(answer)
  })
})

describe('a node campaigns when it has heard no leader for the election timeout (§5.2):', () => {
  test.each([
    [0, 9, 'follower'],
    [0, 10, 'pre-candidate'],
    [4, 13, 'follower'],
    [4, 14, 'pre-candidate'],
    [9, 18, 'follower'],
    [9, 19, 'pre-candidate'],
  ])('with %i ticks of jitter, after %i ticks, it is a %s', (jitter, ticks, role) => {
    const core = new Core({config: {electionJitter: () => jitter}})
    for (let tick = 0; tick < ticks; tick += 1) core.raft.tick()
    expect(core.raft.state.role).toBe(role)
  })

  const restarts: readonly (readonly [string, Parameters<Core['step']>[0], string])[] = [
    ['a heartbeat restarts the timeout', {type: 'heartbeat', term: 1, commit: 0, round: 0}, 'follower'],
    [
      'an append restarts the timeout',
      {type: 'append', term: 1, previousIndex: 0, previousTerm: 0, entries: [], commit: 0},
      'follower',
    ],
    [
      'a granted vote restarts the timeout',
      {type: 'vote', term: 1, lastIndex: 9, lastTerm: 9, isTransfer: false},
      'follower',
    ],
    [
      'a refused vote does not restart the timeout',
      {type: 'vote', term: 1, lastIndex: 0, lastTerm: 0, isTransfer: false},
      'pre-candidate',
    ],
    [
      'a pre-vote does not restart the timeout',
      {type: 'pre-vote', term: 2, lastIndex: 9, lastTerm: 9, isTransfer: false},
      'pre-candidate',
    ],
  ]
  test.each(restarts)('%s', (_, message, role) => {
    const core = new Core({terms: [1]})
    for (let tick = 0; tick < 9; tick += 1) core.raft.tick()
    core.step(message)
    core.raft.tick()
    expect(core.raft.state.role).toBe(role)
  })
})

describe('a campaign ends when another node leads the term (§5.2):', () => {
  test.each(['pre-candidate', 'candidate'] as const)('a %s follows the leader of its term', (role) => {
    const core = new Core({terms: [1]}).become(role)
    core.step({type: 'heartbeat', term: core.raft.state.term, commit: 0, round: 0})
    expect(core.raft.state).toMatchObject({role: 'follower', leader: 2})
  })

  test('two leaders in one term break an invariant', () => {
    const core = new Core({terms: [1]}).become('leader')
    expect(() => core.step({type: 'heartbeat', term: 2, commit: 0, round: 0})).toThrow('one leader in a term')
  })
})
