/** Node 1 was a voter of the group, has left it, and returns with an empty log. */
import {describe, expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import type {Entry} from '../../src/raft/entry.js'
import {membershipOf} from '../../src/raft/membership.js'
import {Core} from './network/core.js'

const [one, two] = [nodeId(1), nodeId(2)]

/** The partition moves from node 1 to node 2, and back. */
const history: readonly Entry[] = [
  {index: 1, term: 1, kind: 'membership', membership: membershipOf([one], [two])},
  {index: 2, term: 1, kind: 'membership', membership: membershipOf([one, two])},
  {index: 3, term: 2, kind: 'membership', membership: membershipOf([two])},
  {index: 4, term: 3, kind: 'membership', membership: membershipOf([two], [one])},
  {index: 5, term: 3, kind: 'membership', membership: membershipOf([one, two])},
]

function returned(): Core {
  const core = new Core({membership: membershipOf([two], [one])})
  core.node.joinPoint = {term: 3, leader: two, committed: {index: 3, term: 2}}
  core.node.crash()
  return core
}

function replayed(count: number): Core {
  const entries = history.slice(0, count)
  return returned().step({type: 'append', term: 3, previousIndex: 0, previousTerm: 0, entries, commit: count})
}

function roleAfterCampaign(core: Core): string {
  core.run()
  core.raft.campaign()
  core.run()
  return core.raft.state.role
}

describe('a node that returns', () => {
  test.each([
    [1, 'follower'],
    [2, 'follower'],
    [5, 'pre-candidate'],
  ])('and misses its leader after %i entries is a %s, also after a restart', (count, role) => {
    const core = replayed(count)
    expect(roleAfterCampaign(core)).toBe(role)
    core.node.crash()
    expect(roleAfterCampaign(core)).toBe(role)
  })

  test('does not lead by an old snapshot in which it is the only voter', () => {
    const snapshot = {index: 1, term: 1, membership: membershipOf([one], [two])}
    const core = returned().step({type: 'snapshot', term: 3, snapshot})
    expect(roleAfterCampaign(core)).toBe('follower')
    expect(core.raft.state.membership.voters).toEqual([one])
  })

  test.each([
    ['lacks the join point', {term: 4, lastIndex: 2, lastTerm: 2}, 'refused'],
    ['has a longer log of an older term', {term: 4, lastIndex: 9, lastTerm: 1}, 'refused'],
    ['stands in the term of the leader', {term: 3, lastIndex: 3, lastTerm: 2}, 'refused'],
    ['has the join point', {term: 4, lastIndex: 3, lastTerm: 2}, 'granted'],
  ])('answers a candidate that %s', (_, ballot, answer) => {
    const core = returned().step({type: 'vote', from: 3, isTransfer: false, ...ballot})
    expect(core.answers()).toBe(`vote-reply t${ballot.term} to 3 ${answer}`)
  })

  test('takes no entries from a leader of the past', () => {
    const entries = history.slice(0, 1)
    const core = returned().step({
      type: 'append',
      from: 3,
      term: 1,
      previousIndex: 0,
      previousTerm: 0,
      entries,
      commit: 0,
    })
    expect(core.answers()).toBe('append-accepted t3 to 3 0')
    expect(core.terms).toEqual([])
  })
})
