/**
 * Changes of a cluster while a plan waits for confirmation. They must be reported, and the plan must not do anything
 * that was not confirmed.
 */
import {afterAll, afterEach, beforeAll, beforeEach, expect} from 'vitest'
import {dbId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import {stringifyJson} from '../../src/entity/json.js'
import {keys} from '../admin/cluster-fixture.js'
import {runCli} from '../harness/run-cli.js'
import {StaticCluster} from '../harness/static-cluster.js'
import {keys as pressed, TestTerminal} from '../harness/terminal.js'
import {describe, test} from '../harness/with-etcd.js'

let cluster: StaticCluster
let terminal: TestTerminal | null = null

beforeAll(async () => {
  cluster = await StaticCluster.start()
})
beforeEach(() => cluster.reset())
afterEach(() => terminal?.close())
afterAll(() => cluster?.stop())

async function confirm(...args: string[]): Promise<TestTerminal> {
  terminal = new TestTerminal([...args, '--conf', cluster.conf], {}, {columns: 400})
  await terminal.shows('Continue?')
  return terminal
}

const put = (key: string, change: (record: Record<string, unknown>) => unknown) =>
  cluster.store.transact({
    then: [
      {type: 'put', key, value: stringifyJson(change(cluster.fixture.records.get(key) as Record<string, unknown>))},
    ],
  })

describe('between the creation and the execution of a plan,', () => {
  test('a change that violates a precondition is reported, and the plan is refused', async () => {
    const asked = await confirm('partitions', 'transfer-leader', '1', '--to', '2')
    await put(keys.partition(partitionId(1)), (record) => ({...record, leader_name: 3}))
    const {revision} = await cluster.store.status()
    asked.type(`y${pressed.enter}`)
    await asked.shows('error')
    expect(await asked.shows('hint')).toMatch(
      /changed since plan p\w+ was made: \/vearch\/partition\/1 changed from revision \d+ to \d+: leader_name 1 → 3/,
    )
    expect([await asked.exited(), await cluster.revision()]).toEqual([6, revision])
  })

  test('a leader may report to the record of its partition', async () => {
    const asked = await confirm('partitions', 'transfer-leader', '1', '--to', '2')
    await put(keys.partition(partitionId(1)), (record) => ({...record, resourceExhausted: true, update_time: 9}))
    asked.type(`y${pressed.enter}`)
    await asked.shows('1/1 transfer')
  })

  test('a change that violates no precondition is reported with its author, and a new confirmation is required', async () => {
    const asked = await confirm('partitions', 'transfer-leader', '1', '--to', '2')
    const cordoned = await runCli(['node', 'cordon', '2', '--reason', 'its disk', '-y', '--conf', cluster.conf])
    expect(cordoned.code).toBe(0)
    asked.type(`y${pressed.enter}`)
    await asked.shows('warning: ')
    expect(await asked.shows('Continue?')).toMatch(
      /^\/vearch\/vearchctl\/cordons\/2 was created at revision \d+ \(vearchctl node cordon 2, \w+\)\n/,
    )
    const {revision} = await cluster.store.status()
    asked.type(`n${pressed.enter}`)
    await asked.shows('cancelled, nothing was changed')
    expect([await asked.exited(), await cluster.revision()]).toEqual([7, revision])
  })

  test('a change that would lead to another plan is reported', async () => {
    const asked = await confirm('node', 'drain', '1')
    // The only server without a replica of the partition fails.
    await cluster.store.transact({then: [{type: 'delete', key: keys.server(nodeId(4))}]})
    asked.type(`y${pressed.enter}`)
    await asked.shows('warning: ')
    expect(await asked.shows('Continue?')).toMatch(
      /server\/4 was deleted \(last revision \d+\)\n.*a new plan would be/s,
    )
    asked.type(pressed.interrupt)
    expect(await asked.exited()).toBe(130)
  })

  test('the time that passes does not make another plan', async () => {
    const key = keys.partition(partitionId(1))
    await cluster.store.transact({then: [{type: 'delete', key}]})
    const asked = await confirm('repair', 'VC105', '1')
    asked.type(`y${pressed.enter}`)
    await asked.shows('1/1 write')
  })

  test('a number of replicas that someone else has set is not lowered again', async () => {
    const asked = await confirm('space', 'replicas', 'set', 'web/img', '2')
    await put(keys.space(dbId(1), spaceId(1)), (record) => {
      const partitions = (record.partitions as object[]).map((partition) => ({...partition, replicas: [1, 2]}))
      return {...record, replica_num: 2, partitions}
    })
    asked.type(`y${pressed.enter}`)
    await asked.shows('someone else has changed the space')
    expect(await asked.exited()).toBe(6)
  })

  test('a space that has taken the name of the one that was shown is not deleted', async () => {
    const asked = await confirm('space', 'delete', 'web/img', '--purge')
    const key = keys.space(dbId(1), spaceId(1))
    const other = stringifyJson({...(cluster.fixture.records.get(key) as object), id: 9})
    await put(key, (record) => ({...record, name: 'former'}))
    await cluster.store.transact({then: [{type: 'put', key: keys.space(dbId(1), spaceId(9)), value: other}]})
    asked.type(`y${pressed.enter}`)
    await asked.shows('someone else has changed the space')
    expect(await asked.exited()).toBe(6)
  })

  test('a violated precondition refuses a saved plan without a question', async () => {
    const args = ['partitions', 'transfer-leader', '1', '--to', '2', '--conf', cluster.conf]
    const {stderr} = await runCli([...args, '--dry-run'])
    const [, id = ''] = /plan apply (p\w+)/.exec(stderr) ?? []
    await put(keys.partition(partitionId(1)), (record) => ({...record, leader_name: 3}))
    terminal = new TestTerminal(['plan', 'apply', id, '--conf', cluster.conf], {}, {columns: 400})
    expect(await terminal.shows('leader_name 1 → 3')).not.toContain('Continue?')
    expect(await terminal.exited()).toBe(6)
  })
})
