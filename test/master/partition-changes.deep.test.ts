import {afterAll, afterEach, beforeAll, expect, vi} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {partitionRole} from '../../src/entity/partition-change.js'
import {CodedError} from '../../src/errors/coded-error.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {MasterHarness, type Reply, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd.stop())
afterEach(() => harness.stop())

const rule = {
  type: 'RANGE',
  field: 't',
  ranges: [
    {name: 'may', value: '2024-06-01'},
    {name: 'june', value: '2024-07-01'},
    {name: 'july', value: '2024-08-01'},
  ],
}

/** A space with two partitions for each of three ranges. */
async function withMonths(servers = 2): Promise<void> {
  harness = await MasterHarness.start(etcd, servers)
  await harness.call('POST', '/dbs/d')
  const fields = [{name: 't', type: 'date'}, ...(spaceBody('s').fields as object[])]
  expect(await harness.call('POST', '/dbs/d/spaces', spaceBody('s', {fields, partition_rule: rule}))).toMatchObject({
    code: 0,
  })
}

const change = (body: object): Promise<Reply> => harness.call('PUT', '/dbs/d/spaces/s?timeout=60000', body)
const add = (...ranges: object[]) => change({operator_type: 'ADD', partition_rule: {type: 'RANGE', ranges}})
const drop = (name: string) => change({operator_type: 'DROP', partition_name: name})
const namesOf = ({data}: Reply) => data.partitions.map(({name}: {name: string}) => name)
const held = () => harness.servers.flatMap(({partitions}) => [...partitions]).sort((a, b) => a - b)

describe('the ranges of a space', () => {
  test('a new range gets its partitions and is served at once', async () => {
    await withMonths()
    const added = await add({name: 'august', value: '2024-09-01'})
    expect(added).toMatchObject({status: 200, code: 0, data: {partition_num: 2, version: 5}})
    expect(namesOf(added)).toEqual(['may', 'may', 'june', 'june', 'july', 'july', 'august', 'august'])
    expect(added.data.partition_rule).toMatchObject({partitions: 4, field: 't'})
    expect(added.data.partition_change).toMatchObject({state: 'done', partitions: []})
    expect(held()).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
    const report = await harness.call('GET', '/dbs/d/spaces/s')
    expect(report.data).toMatchObject({status: 'green', partition_num: 8})
    expect(report.data.errors).toBeUndefined()
  })

  test('a range between others replaces the partitions of the one that it divides, if all servers can do that', async () => {
    await withMonths()
    const added = await add({name: 'august', value: '2024-09-01'}, {name: 'early', value: '2024-06-15'})
    expect([...new Set(namesOf(added))]).toEqual(['may', 'early', 'june', 'july', 'august'])
    expect(added.data.partitions.map(({id}: {id: number}) => id)).toEqual([1, 2, 7, 8, 11, 12, 5, 6, 9, 10])
    for (const {behaviour, node} of harness.servers)
      behaviour.ping = async () => ({nodeId: node as never, cluster: '', replacesPartitions: true})
    expect((await add({name: 'april', value: '2024-05-01'})).msg).toContain('run an earlier version')
  })

  test('a dropped range loses its partitions and their data, and its name is free again', async () => {
    await withMonths()
    const dropped = await drop('june')
    expect(dropped).toMatchObject({status: 200, code: 0})
    expect(namesOf(dropped)).toEqual(['may', 'may', 'july', 'july'])
    expect(dropped.data.partition_rule.ranges.map(({name}: {name: string}) => name)).toEqual(['may', 'july'])
    expect(held()).toEqual([1, 2, 5, 6])
    expect(await harness.keysUnder(harness.keys.partitionPrefix)).toHaveLength(4)
    expect(await harness.keysUnder(harness.keys.removalPrefix)).toEqual([])
    expect(await add({name: 'june', value: '2024-09-01'})).toMatchObject({code: 0})
  })

  test('the partitions of a dropped range are removed from a server that comes back later', async () => {
    await withMonths()
    const [first] = harness.servers
    await first?.stop()
    await drop('may')
    await drop('june')
    expect(await harness.keysUnder(harness.keys.removalPrefix)).toHaveLength(1)
    await first?.open()
    await until('its replicas are removed', () => held().join() === '5,6')
    await until('the removal has ended', async () => (await harness.keysUnder(harness.keys.removalPrefix)).length === 0)
  })

  test('deleting the space also removes what an earlier drop could not', async () => {
    await withMonths()
    const [first] = harness.servers
    await first?.stop()
    await drop('may')
    expect(await harness.call('DELETE', '/dbs/d/spaces/s')).toMatchObject({code: 0})
    await first?.open()
    await until('nothing is left', () => held().length === 0)
  })

  test.each([
    [
      'drop',
      {partition_name: 'none'},
      /partition name \[none\] not in space partition rule, which has \[may june july\]/,
    ],
    ['drop', {}, /partition name \[\] not in/],
    ['add', {partition_rule: {ranges: []}}, /ranges can not be empty/],
    ['add', {}, /ranges can not be empty/],
    ['add', {partition_rule: {ranges: [{name: 'may', value: '2025-01-01'}]}}, /partition name \[may\] already exists/],
    ['add', {partition_rule: {ranges: [{name: 'x', value: 'soon'}]}}, /value \[soon\] can not be parsed as date/],
    ['add', {partition_rule: {ranges: [{name: 'x', value: '2024-07-01'}]}}, /2024-07-01 follows 2024-07-01/],
    ['add', {partition_rule: {ranges: 'x'}}, /ranges can not be empty/],
    ['rename', {partition_name: 'may'}, /operator_type:\[RENAME\] should be ADD or DROP/],
  ])('refuses to %s with %j', async (operator, more, message) => {
    await withMonths()
    const {status, code, msg} = await change({operator_type: operator.toUpperCase(), ...more})
    expect({status, code}).toEqual({status: 500, code: 6})
    expect(msg).toMatch(message)
    expect((await harness.call('GET', '/dbs/d/spaces/s')).data.partition_num).toBe(6)
  })

  test('refuses to drop the only range, and any range of a space without a rule', async () => {
    await withMonths()
    await drop('may')
    await drop('june')
    expect(await drop('july')).toMatchObject({code: 6, msg: expect.stringMatching(/only range left.*delete the space/)})
    await harness.call('POST', '/dbs/d/spaces', spaceBody('plain'))
    const plain = await harness.call('PUT', '/dbs/d/spaces/plain', {operator_type: 'DROP', partition_name: 'may'})
    expect(plain).toMatchObject({code: 6, msg: expect.stringMatching(/has no partition_rule/)})
  })

  test('a range whose partitions cannot be made leaves the space as it was', async () => {
    await withMonths()
    let finishDeleting = () => {}
    const deleting = new Promise<void>((resolve) => {
      finishDeleting = resolve
    })
    for (const server of harness.servers) {
      server.behaviour.createPartition = async () => {
        throw new CodedError('PARTITION_EXIST', 'left-over data')
      }
      server.behaviour.deletePartition = () => deleting.then(() => ({}))
    }
    expect(await add({name: 'august', value: '2024-09-01'})).toMatchObject({
      code: 140,
      msg: expect.stringContaining('left-over data'),
    })
    const {data} = await harness.call('GET', '/dbs/d/spaces/s')
    expect(data).toMatchObject({status: 'green', partition_num: 6})
    // The answer does not wait for the servers to delete the new replicas.
    expect(await harness.keysUnder(harness.keys.removalPrefix)).toHaveLength(1)
    finishDeleting()
    await until('the removal has ended', async () => (await harness.keysUnder(harness.keys.removalPrefix)).length === 0)
    for (const server of harness.servers) delete server.behaviour.createPartition
    expect(await add({name: 'august', value: '2024-09-01'})).toMatchObject({code: 0})
  })

  test('of two changes at the same time one is refused', async () => {
    await withMonths()
    const answers = await Promise.all([
      add({name: 'august', value: '2024-09-01'}),
      add({name: 'september', value: '2024-10-01'}),
    ])
    expect(answers.map(({code}) => code).sort()).toContain(0)
    const {data} = await harness.call('GET', '/dbs/d/spaces/s')
    expect(data.errors).toBeUndefined()
    expect(data.partition_num).toBe(6 + 2 * answers.filter(({code}) => code === 0).length)
  })

  test('another master goes on when the one that makes the partitions dies', async () => {
    await withMonths()
    const second = await harness.addMaster()
    for (const server of harness.servers) server.registers = false
    const asked = second.call('PUT', '/dbs/d/spaces/s?timeout=60000', {
      operator_type: 'ADD',
      partition_rule: {ranges: [{name: 'august', value: '2024-09-01'}]},
    })
    await until('the partitions are made', () => held().length === 8)
    await harness.master.die()
    harness.masters.shift()
    for (const server of harness.servers) {
      for (const id of [7, 8].filter((each) => server.partitions.has(each as never))) {
        const body = {id, db_id: 1, space_id: 1, leader_name: server.node, term: 1}
        await until('it is registered', async () => (await second.call('POST', '/register_partition', body)).code === 0)
      }
    }
    expect(await asked).toMatchObject({code: 0, data: {partition_rule: {partitions: 4}}})
  })
})

describe('more partitions', () => {
  const untilState = (state: string) =>
    until(`the change is ${state}`, () => {
      const [space] = harness.master.master.dependencies.view.spaces.values()
      return space?.partition_change?.state === state
    })

  test('replace those of every range, which are removed later', async () => {
    await withMonths()
    const {data} = await change({partition_num: 3})
    expect(data.partitions.map(({id, name}: {id: number; name: string}) => `${name}${id}`)).toEqual([
      'may7',
      'may8',
      'may9',
      'june10',
      'june11',
      'june12',
      'july13',
      'july14',
      'july15',
    ])
    expect(data).toMatchObject({partition_num: 3, partition_rule: {partitions: 3}, partition_change: {state: 'done'}})
    await until('the old ones are removed', () => held().length === 9)
    expect(await harness.keysUnder(harness.keys.partitionPrefix)).toHaveLength(9)
  })

  test('are cancelled while documents are copied, and the space stays as it was', async () => {
    await withMonths()
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => ({docid: 1, nextDocid: 9_000, waiting: 0, isSealed: false})
    }
    const asked = change({partition_num: 3})
    await untilState('copying')
    const ageSeconds = await harness.master.metric('vearch_partition_change_age_seconds')
    expect([ageSeconds > 0, ageSeconds < 600]).toEqual([true, true])
    expect(await change({partition_num: 4})).toMatchObject({code: 1, msg: expect.stringContaining('being changed')})
    const index = {indexes: [{name: 'i', type: 'SCALAR', field_name: 'k'}]}
    expect((await harness.call('POST', '/dbs/d/spaces/s/indexes', index)).msg).toContain('being changed')
    expect(await harness.call('DELETE', '/dbs/d/spaces/s/partition_change')).toMatchObject({code: 0})
    expect(await asked).toMatchObject({code: 8, msg: expect.stringContaining('cancelled on request')})
    await until('the new ones are removed', () => held().join() === '1,2,3,4,5,6')
    expect((await harness.call('DELETE', '/dbs/d/spaces/s/partition_change')).msg).toContain('none is under way')
  })

  test.each([
    ['cancelled', {code: 1, msg: expect.stringContaining('was undone, or replaced by a later one')}],
    ['completed', {code: 0}],
  ])('that were %s are reported so by a master that sees only the next change', async (end, answer) => {
    await withMonths()
    let isCopied = false
    for (const {behaviour} of harness.servers)
      behaviour.copyDocuments = async () => ({
        docid: 0,
        nextDocid: isCopied ? 0 : 9_000,
        waiting: 0,
        isSealed: isCopied,
      })
    const lagging = await harness.addMaster()
    const {view} = lagging.master.dependencies
    const listening = vi.spyOn(view, 'onChange').mockReturnValue(() => {})
    const asked = lagging.call('PUT', '/dbs/d/spaces/s?timeout=60000', {partition_num: 3})
    await until('the request waits', () => listening.mock.calls.length > 0)
    await untilState('copying')
    if (end === 'cancelled') await harness.call('DELETE', '/dbs/d/spaces/s/partition_change')
    else isCopied = true
    await untilState(end === 'cancelled' ? 'undone' : 'done')
    isCopied = false
    void change({partition_num: 4}).catch(() => {})
    await until('it sees the next change', () => [...view.spaces.values()][0]?.partition_change?.partition_num === 4)
    for (const [notify] of listening.mock.calls) notify([])
    expect(await asked).toMatchObject(answer)
    await harness.call('DELETE', '/dbs/d/spaces/s/partition_change')
  })

  test('get the settings that change while documents are copied', async () => {
    await withMonths()
    const told = {config: new Set<number>(), limit: new Set<number>()}
    for (const {behaviour} of harness.servers) {
      behaviour.copyDocuments = async () => ({docid: 1, nextDocid: 9_000, waiting: 0, isSealed: false})
      behaviour.setEngineConfig = async ({partitionId}) => {
        told.config.add(partitionId)
        return {}
      }
      behaviour.setResourceLimit = async ({partitionIds}) => {
        for (const id of partitionIds) told.limit.add(id)
        return {}
      }
    }
    const asked = change({partition_num: 3})
    await untilState('copying')
    await harness.call('POST', '/config/d/s', {slow_search_time: 7})
    await harness.call('POST', '/partitions/resource_limit', {resource_exhausted: true})
    for (const {behaviour} of harness.servers) delete behaviour.copyDocuments
    const ids = (await asked).data.partitions.map(({id}: {id: number}) => id)
    expect([...told.config]).toEqual(expect.arrayContaining(ids))
    expect([...told.limit]).toEqual(expect.arrayContaining(ids))
  })

  test('are sealed although clients insert all the time, but not used before the last document is copied', async () => {
    await withMonths()
    let behind = 8
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => ({docid: 900, nextDocid: 900 + behind, waiting: 0, isSealed: true})
    }
    const asked = change({partition_num: 3})
    await untilState('sealed')
    await untilState('copying')
    behind = 0
    expect(await asked).toMatchObject({code: 0, data: {partition_num: 3}})
  })

  test('do not stop writes for long: a seal that cannot be completed is taken back', async () => {
    await withMonths()
    let isStuck = true
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => ({docid: 9, nextDocid: 9, waiting: isStuck ? 1 : 0, isSealed: true})
    }
    const asked = change({partition_num: 3})
    await untilState('sealed')
    await untilState('copying')
    isStuck = false
    expect(await asked).toMatchObject({code: 0, data: {partition_num: 3}})
  })

  test('get another leader for a partition whose own does not answer the master', async () => {
    harness = await MasterHarness.start(etcd, 2)
    await harness.call('POST', '/dbs/d')
    await harness.call('POST', '/dbs/d/spaces', spaceBody('s', {partition_num: 1, replica_num: 2}))
    const leader = () => [...harness.master.master.dependencies.view.partitions.values()][0]?.leader_name
    await until('the leader is known', () => Boolean(leader()))
    const asked: boolean[] = []
    for (const {behaviour, node} of harness.servers) {
      behaviour.followSpace = async ({partitionId, space}) => {
        if (asked.length === 0) throw new CodedError('CALL_RPCCLIENT_FAILED', 'no connection', {retryable: true})
        return {role: partitionRole(space, partitionId)}
      }
      behaviour.takeLeadership = async () => {
        asked.push(node === leader())
        return {leader: nodeId(node)}
      }
    }
    expect(await change({partition_num: 2})).toMatchObject({code: 0, data: {partition_num: 2}})
    expect(asked).toEqual([false])
  })

  test('are waited for by a request that is repeated, and other numbers are refused meanwhile', async () => {
    await withMonths()
    let isStuck = true
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => ({docid: 9, nextDocid: 9, waiting: isStuck ? 1 : 0, isSealed: true})
    }
    const first = change({partition_num: 3})
    await untilState('sealed')
    const second = change({partition_num: 3})
    expect((await change({partition_num: 4})).msg).toContain('by another request')
    const more = await harness.call('POST', '/schedule/change_replicas', {db_name: 'd', space_name: 's', method: 0})
    expect(more.msg).toContain('by another request')
    isStuck = false
    for (const asked of [first, second]) expect(await asked).toMatchObject({code: 0, data: {partition_num: 3}})
  })

  test('serve when their indexes are built, so that searches stay fast', async () => {
    await withMonths()
    let indexed = 0
    for (const server of harness.servers) {
      server.behaviour.partitionInfo = async ({partitionIds}) => ({
        partitions: partitionIds.map((pid) => ({
          ...{pid, name: '', doc_num: 20_000, index_num: indexed, max_docid: 0, backup_status: 0},
          index_status: indexed === 0 ? 1 : 2,
        })),
      })
    }
    const asked = change({partition_num: 3})
    const asks = () => harness.servers.flatMap(({calls}) => calls).filter((call) => call === 'partitionInfo').length
    await until('the indexes are asked for twice', () => asks() > 9)
    expect(harness.master.master.dependencies.view.spaces.values().next().value?.partition_change?.state).toBe(
      'copying',
    )
    indexed = 20_000
    expect(await asked).toMatchObject({code: 0, data: {partition_num: 3}})
  })

  test('are undone if a partition can never be copied', async () => {
    await withMonths()
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => {
        throw new CodedError('GUARD_FAILED', 'document [x] is in the wrong partition')
      }
    }
    expect((await change({partition_num: 3})).msg).toContain('document [x]')
    await until('the new ones are removed', () => held().join() === '1,2,3,4,5,6')
  })

  test('keep the reason of their failure if they are cancelled while they are undone', async () => {
    await withMonths()
    let isHeld = true
    for (const {behaviour} of harness.servers) {
      behaviour.copyDocuments = () => Promise.reject(new CodedError('GUARD_FAILED', 'document [x] is misplaced'))
      behaviour.followSpace = async ({partitionId, space}) => {
        if (isHeld && space.partition_change?.state === 'undoing') throw new CodedError('TIMEOUT')
        return {role: partitionRole(space, partitionId)}
      }
    }
    const asked = change({partition_num: 3})
    await untilState('undoing')
    expect(await harness.call('DELETE', '/dbs/d/spaces/s/partition_change')).toMatchObject({code: 0})
    expect((await change({partition_num: 3})).msg).toContain('changed back after a cancelled or failed change')
    isHeld = false
    expect((await asked).msg).toContain('document [x]')
  })

  test('need servers that know how to follow', async () => {
    await withMonths()
    const [first] = harness.servers
    if (first !== undefined) first.behaviour.ping = async () => ({nodeId: first.node as never, cluster: ''})
    expect((await change({partition_num: 3})).msg).toContain('nodes [1] run an earlier version')
  })

  test('end with the space when it is deleted', async () => {
    await withMonths()
    for (const server of harness.servers) {
      server.behaviour.copyDocuments = async () => ({docid: 1, nextDocid: 9_000, waiting: 0, isSealed: false})
    }
    const asked = change({partition_num: 3})
    await untilState('copying')
    expect(await harness.call('DELETE', '/dbs/d/spaces/s')).toMatchObject({code: 0})
    expect((await asked).msg).toContain('was deleted')
    await until('nothing is left', () => held().length === 0)
  })
})
