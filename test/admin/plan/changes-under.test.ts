import {expect, test} from 'vitest'
import {changesUnder} from '../../../src/admin/plan/changes-under.js'
import type {Plan, Step} from '../../../src/admin/plan/plan.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {stringifyJson} from '../../../src/entity/json.js'
import type {MetaReading} from '../../../src/meta/reading.js'
import {keys} from '../cluster-fixture.js'

const key = keys.partition(partitionId(1))
const record = {id: 1, leader_name: 3, replicas: [1, 2, 3], resourceExhausted: false, update_time: 5}

function reading(modRevision: number, value: object | string): MetaReading {
  const text = typeof value === 'string' ? value : stringifyJson(value)
  const stored = {key, value: new TextEncoder().encode(text), createRevision: 1, modRevision, version: 1, lease: ''}
  return {
    ...{keys, place: 'a test', revision: modRevision},
    get: async (asked: string) => (asked === key ? (stored as never) : null),
    scan: async function* () {},
  }
}

async function isBroken(step: object, value: object | string): Promise<boolean> {
  const plan = {steps: [step as Step], preconditions: [{key, modRevision: 7, step: 0}]} as unknown as Plan
  const {broken} = await changesUnder(plan, {
    ...{fromStep: 0, journal: []},
    then: reading(7, record),
    now: reading(8, value),
  })
  return broken.length > 0
}

test('what a leader only reports breaks no plan, unless the plan writes the record', async () => {
  const transfer = {do: 'transferLeader', partition: partitionId(1), from: nodeId(3), to: nodeId(1)}
  const reported = {...record, resourceExhausted: true, update_time: 6}
  expect(await isBroken(transfer, reported)).toBe(false)
  expect(await isBroken(transfer, {...reported, leader_name: 2})).toBe(true)
  expect(await isBroken(transfer, {...reported, replicas: [1, 2]})).toBe(true)
  const move = {do: 'moveReplica', partition: partitionId(1), from: nodeId(2), to: nodeId(4)}
  const elected = {...reported, leader_name: 2, term: 4, status: {1: 1, 2: 1, 3: 2}}
  expect(await isBroken(move, elected)).toBe(false)
  expect(await isBroken(move, {...elected, replicas: [1, 2]})).toBe(true)
  expect(await isBroken(move, {...elected, replicas: [2, 3, 1]})).toBe(false)
  expect(await isBroken(move, '{')).toBe(true)
  expect(await isBroken({do: 'writeRecord', key, value: null}, reported)).toBe(true)
})
