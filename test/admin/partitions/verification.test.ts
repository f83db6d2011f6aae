/** Which replicas a deep verification counts as missing. */
import {expect, test} from 'vitest'
import type {NodeCalls} from '../../../src/admin/session/node-calls.js'
import {observedPartition} from '../../../src/admin/snapshot/replica-facts.js'
import {deepVerificationOf} from '../../../src/admin/topics/partitions/verification.js'
import {partitionId} from '../../../src/entity/ids.js'
import {systemClock} from '../../../src/env/clock.js'
import {type ClusterFixture, fixture} from '../cluster-fixture.js'

const value = {applied: 100, nextDocid: 50, documents: 50, digest: 'same'}
const calls = {ask: async ({id}: {id: number}) => ({node: id, answered: true, value})} as unknown as NodeCalls
const options = {calls, clock: systemClock, signal: new AbortController().signal}

function verified(change: (cluster: ClusterFixture) => void) {
  const snapshot = fixture(change)
  return deepVerificationOf(observedPartition(snapshot, partitionId(1)), snapshot, options)
}

test('a replica that was compared is not missing, although its report could not be compared', async () => {
  const result = await verified((cluster) => cluster.changeInfo(3, 1, {applying: true}))
  expect(result).toMatchObject({verdict: 'equal', missing: []})
})

test('a replica whose server is down is missing', async () => {
  expect(await verified((cluster) => cluster.fail(3))).toMatchObject({verdict: 'partly', missing: [3]})
})
