/** Rules that hold for any vote request, in any order (§5.2, §5.4.1; thesis §9.6). */
import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {type Ballot, grantsVote, type Voter} from '../../src/raft/vote.js'
import {property} from '../harness/property.js'

const small = fc.nat(4)
const node = fc.integer({min: 1, max: 4}).map(nodeId)
const log = {lastIndex: small, lastTerm: small}
const voter: fc.Arbitrary<Voter> = fc.record({
  term: small,
  vote: fc.option(node),
  leader: fc.option(node),
  ...log,
})
const ballot: fc.Arbitrary<Ballot> = fc.record({
  type: fc.constantFrom('vote', 'pre-vote'),
  from: node,
  term: small,
  ...log,
})

/** The voter after it has answered. A later term resets its vote, and a granted vote is recorded. */
function after(before: Voter, request: Ballot): Voter {
  if (request.type === 'pre-vote') return before
  const current = request.term > before.term ? {...before, term: request.term, vote: null, leader: null} : before
  return grantsVote(current, request) ? {...current, vote: request.from} : current
}

describe('a voter', () => {
  property('grants at most one vote in a term', [voter, fc.array(ballot, {maxLength: 20})], (start, ballots) => {
    const promised = new Map(start.vote === null ? [] : [[start.term, start.vote]])
    let current = start
    for (const request of ballots) {
      current = after(current, request)
      if (current.vote === null) continue
      expect(current.vote).toBe(promised.get(current.term) ?? current.vote)
      promised.set(current.term, current.vote)
    }
  })

  property('grants no vote to a candidate whose log lacks entries that it has', [voter, ballot], (current, request) => {
    if (!grantsVote(current, request)) return
    const [behind] = [current, request].toSorted((a, b) => a.lastTerm - b.lastTerm || a.lastIndex - b.lastIndex)
    if (behind === request) expect([request.lastTerm, request.lastIndex]).toEqual([current.lastTerm, current.lastIndex])
  })

  property(
    'grants its vote to a more current log if it grants it to a less current one',
    [voter, ballot, small, small],
    (current, request, terms, entries) => {
      const better = {
        ...request,
        lastTerm: request.lastTerm + terms,
        lastIndex: terms > 0 ? entries : request.lastIndex + entries,
      }
      if (grantsVote(current, request)) expect(grantsVote(current, better)).toBe(true)
    },
  )

  property('answers a pre-vote as it would answer the vote of that term', [voter, ballot], (current, request) => {
    fc.pre(request.term > current.term)
    const then = {...current, term: request.term, vote: null, leader: null}
    expect(grantsVote(current, {...request, type: 'pre-vote'})).toBe(grantsVote(then, {...request, type: 'vote'}))
  })
})
