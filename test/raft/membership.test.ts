/** The membership that each change leads to (thesis §4). */
import * as fc from 'fast-check'
import {describe, expect, test} from 'vitest'
import {type NodeId, nodeId} from '../../src/entity/ids.js'
import {
  decideChange,
  type MemberChange,
  type Membership,
  type MembershipChange,
  members,
  membershipOf,
} from '../../src/raft/membership.js'
import {voteResult} from '../../src/raft/quorum.js'
import {property} from '../harness/property.js'
import {membershipText} from './network/node.js'

const of = (voters: readonly number[], learners: readonly number[] = []): Membership =>
  membershipOf(voters.map(nodeId), learners.map(nodeId))
const joint = (voters: number[], outgoing: number[], learners: number[] = [], next: number[] = []): Membership => ({
  ...of(voters, learners),
  votersOutgoing: outgoing.map(nodeId),
  learnersNext: next.map(nodeId),
})
const change = (action: MemberChange['action'], node: number): MemberChange => ({action, node: nodeId(node)})
const one = (action: MemberChange['action'], node: number): MembershipChange => ({
  kind: 'one',
  change: change(action, node),
})
const several = (...changes: MemberChange[]): MembershipChange => ({kind: 'joint', changes, autoLeave: false})
const leave: MembershipChange = {kind: 'leave'}

const rows: readonly (readonly [string, Membership, MembershipChange, after: string])[] = [
  ['a voter is added', of([1, 2]), one('add-voter', 3), '1 2 3'],
  ['a voter with a low id is added', of([2, 3]), one('add-voter', 1), '1 2 3'],
  ['a voter is removed', of([1, 2, 3]), one('remove', 2), '1 3'],
  ['a learner is added', of([1, 2]), one('add-learner', 3), '1 2, learners 3'],
  ['a learner is promoted', of([1, 2], [3]), one('add-voter', 3), '1 2 3'],
  ['a voter is demoted', of([1, 2, 3]), one('add-learner', 3), '1 2, learners 3'],
  ['a learner is removed', of([1, 2], [3]), one('remove', 3), '1 2'],
  ['a voter is added again', of([1, 2]), one('add-voter', 2), 'it changes nothing'],
  ['a learner is added again', of([1, 2], [3]), one('add-learner', 3), 'it changes nothing'],
  ['a node that is not a member is removed', of([1, 2]), one('remove', 9), 'it changes nothing'],
  ['the only voter is removed', of([1]), one('remove', 1), 'no voter would remain'],
  ['the only voter is demoted', of([1], [2]), one('add-learner', 1), 'no voter would remain'],
  ['two voters are added', of([1]), several(change('add-voter', 2), change('add-voter', 3)), '1 2 3, outgoing 1'],
  [
    'one voter replaces another',
    of([1, 2, 3]),
    several(change('add-voter', 4), change('remove', 1)),
    '2 3 4, outgoing 1 2 3',
  ],
  ['the only voter is replaced', of([1]), several(change('add-voter', 2), change('remove', 1)), '2, outgoing 1'],
  [
    'a voter becomes a learner after the joint membership',
    of([1, 2, 3]),
    several(change('add-learner', 3)),
    '1 2, outgoing 1 2 3, next 3',
  ],
  [
    'a learner replaces a voter',
    of([1, 2], [3]),
    several(change('add-voter', 3), change('add-learner', 2)),
    '1 3, outgoing 1 2, next 2',
  ],
  ['a new learner is added at once', of([1, 2]), several(change('add-learner', 3)), '1 2, outgoing 1 2, learners 3'],
  [
    'several changes cancel out',
    of([1, 2]),
    several(change('add-voter', 3), change('remove', 3)),
    'it changes nothing',
  ],
  ['the list of changes is empty', of([1, 2]), several(), 'it changes nothing'],
  ['all voters are removed', of([1, 2]), several(change('remove', 1), change('remove', 2)), 'no voter would remain'],
  ['a joint membership is left', joint([1, 2, 4], [1, 2, 3]), leave, '1 2 4'],
  ['voters that were to become learners do so', joint([1, 2], [1, 2, 3], [5], [3]), leave, '1 2, learners 3 5'],
  ['a membership that is not joint is left', of([1, 2]), leave, 'the membership is not joint'],
  [
    'a joint membership is changed',
    joint([1], [2]),
    one('add-voter', 3),
    'the membership is joint and must be left first',
  ],
  [
    'a joint membership is changed by another joint change',
    joint([1], [2]),
    several(change('add-voter', 3)),
    'the membership is joint and must be left first',
  ],
]

describe('a change of membership (thesis §4):', () => {
  test.each(rows)('%s', (_, before, requested, after) => {
    const decision = decideChange(before, requested)
    expect(decision.allowed ? membershipText(decision.membership) : decision.reason).toBe(after)
  })

  test('records whether the leader leaves the joint membership by itself', () => {
    const decision = decideChange(of([1]), {kind: 'joint', changes: [change('add-voter', 2)], autoLeave: true})
    expect(decision).toMatchObject({allowed: true, membership: {autoLeave: true}})
    if (!decision.allowed) throw new Error('it is allowed')
    expect(decideChange(decision.membership, leave)).toMatchObject({allowed: true, membership: {autoLeave: false}})
  })
})

describe('after any sequence of changes,', () => {
  const action = fc.constantFrom<MemberChange['action']>('add-voter', 'add-learner', 'remove')
  const anyChange = fc.record({action, node: fc.integer({min: 1, max: 6}).map(nodeId)})
  const anyMembershipChange: fc.Arbitrary<MembershipChange> = fc.oneof(
    anyChange.map((requested): MembershipChange => ({kind: 'one', change: requested})),
    fc
      .array(anyChange, {maxLength: 4})
      .map((changes): MembershipChange => ({kind: 'joint', changes, autoLeave: false})),
    fc.constant(leave),
  )

  const supporters = fc.uniqueArray(fc.integer({min: 1, max: 6}).map(nodeId))
  // Node 1 is never changed, so no single change can remove the last voter.
  const changesAtOnce = fc.array(fc.record({action, node: fc.integer({min: 2, max: 6}).map(nodeId)}), {maxLength: 4})
  const changes = fc.array(anyMembershipChange, {maxLength: 8})

  property('no node is both voter and learner, every list is sorted, and there is a voter', [changes], (requested) => {
    for (const membership of memberships(requested)) {
      const {voters, votersOutgoing, learners, learnersNext} = membership
      for (const list of [voters, votersOutgoing, learners, learnersNext]) {
        expect(list).toEqual([...new Set(list)].toSorted((a, b) => a - b))
      }
      expect(voters.length).toBeGreaterThan(0)
      expect(learners.filter((node) => voters.includes(node) || votersOutgoing.includes(node))).toEqual([])
      expect(learnersNext.filter((node) => voters.includes(node))).toEqual([])
      expect(learnersNext.every((node) => votersOutgoing.includes(node))).toBe(true)
      expect(members(membership)).toEqual([...new Set(members(membership))])
    }
  })

  property(
    'if a set of nodes wins by one membership, the other nodes cannot win by the next (§4.1, §4.3)',
    [changes, supporters],
    (requested, some) => {
      const all = [...memberships(requested)]
      for (const [at, before] of all.slice(0, -1).entries()) {
        const after = all[at + 1] ?? before
        const wins = (membership: Membership, by: (node: NodeId) => boolean) => voteResult(membership, by) === 'won'
        const isSupporter = (node: NodeId) => some.includes(node)
        expect(wins(before, isSupporter) && wins(after, (node) => !isSupporter(node))).toBe(false)
        expect(wins(after, isSupporter) && wins(before, (node) => !isSupporter(node))).toBe(false)
      }
    },
  )

  property(
    'leaving a joint membership gives the same result as its changes one by one',
    [changesAtOnce],
    (requested) => {
      const start = of([1, 2, 3], [4])
      const entered = decideChange(start, {kind: 'joint', changes: requested, autoLeave: false})
      if (!entered.allowed) return
      const left = decideChange(entered.membership, leave)
      const apart = requested.reduce((membership, each) => {
        const decision = decideChange(membership, {kind: 'one', change: each})
        return decision.allowed ? decision.membership : membership
      }, start)
      expect(left).toEqual({allowed: true, membership: apart})
    },
  )
})

/** Every membership that the changes lead to, starting with the first one. */
function* memberships(requested: readonly MembershipChange[]): Generator<Membership> {
  let membership = of([1, 2, 3])
  yield membership
  for (const next of requested) {
    const decision = decideChange(membership, next)
    if (!decision.allowed) continue
    membership = decision.membership
    yield membership
  }
}
