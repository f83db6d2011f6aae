import {expect, test} from 'vitest'
import {planDrain} from '../../../src/admin/plan/node-plans.js'
import {PlanJournal} from '../../../src/admin/plan/plan-journal.js'
import {planEvents} from '../../../src/admin/topics/events/events.js'
import {nodeId} from '../../../src/entity/ids.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {fixture} from '../cluster-fixture.js'

test('planEvents returns the steps of plans as they are recorded, without earlier ones', async () => {
  const journal = new PlanJournal(new SimDisk(new SeededRandom(1)), '/state/plans')
  const plan = planDrain(fixture(), nodeId(1))
  const at = '2026-01-01T00:00:00.000Z'
  await journal.keep(plan)
  await journal.record(plan.id, {at, event: 'begun', step: 0})
  const ending = new AbortController()
  // Another process writes these records while `planEvents` sleeps.
  const sleep = async () => {
    await journal.record(plan.id, {at, event: 'done', step: 0})
    await journal.record(plan.id, {at, event: 'failed', step: 1, outcome: 'unknown', reason: 'no answer'})
  }
  const changes: string[] = []
  for await (const {change} of planEvents(journal, {catalogue: {}, clock: {sleep}, signal: ending.signal})) {
    changes.push(change)
    if (changes.length === 2) ending.abort()
  }
  expect(changes).toEqual([
    expect.stringMatching(/^done 1\/2 .*partition 1/),
    expect.stringMatching(/^failed 2\/2 .*partition 2.*: no answer \(unknown\)$/),
  ])
})
