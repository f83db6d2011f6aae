import {expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {WriteConfirmation} from '../../src/ps/calls/write-confirmation.js'
import {membershipOf} from '../../src/raft/membership.js'
import type {RaftReport} from '../../src/raft/status.js'

const [own, other, learner] = [nodeId(1), nodeId(2), nodeId(3)]

/** A leader's report. `stored` is the last entry that the other voter has. */
function leading(commit: number, lastIndex: number, stored: number): RaftReport {
  const member = (node: typeof own, match: number) => ({node, match}) as RaftReport['members'][number]
  const members = [member(other, stored), member(learner, 0)]
  return {
    id: own,
    role: 'leader',
    commit,
    lastIndex,
    durable: lastIndex,
    members,
    membership: membershipOf([own, other]),
  } as unknown as RaftReport
}

test('a leader refuses writes after five seconds in which too few replicas store any, until they do again', () => {
  const confirmation = new WriteConfirmation()
  const missing = (ms: number, report: RaftReport) => {
    confirmation.note(report, ms)
    return confirmation.missing
  }
  expect(missing(0, leading(7, 7, 7))).toEqual([])
  expect(missing(60_000, leading(7, 9, 7))).toEqual([])
  expect(missing(64_999, leading(7, 12, 7))).toEqual([])
  expect(() => confirmation.assertPossible('partition 4')).not.toThrow()
  expect(missing(65_000, leading(7, 12, 7))).toEqual([other])
  expect(() => confirmation.assertPossible('partition 4')).toThrow(
    expect.objectContaining({
      code: 146,
      outcome: 'rejected',
      retryable: true,
      message: expect.stringContaining('nodes 2'),
    }),
  )
  expect(missing(66_000, leading(12, 12, 12))).toEqual([])
  expect(() => confirmation.assertPossible('partition 4')).not.toThrow()
  // a follower's log may be ahead of what it knows to be committed
  expect(missing(67_000, {...leading(12, 14, 12), role: 'follower'})).toEqual([])
  expect(missing(99_000, {...leading(12, 14, 12), role: 'follower'})).toEqual([])
})
