/**
 * Changes of members that are requested from a master, with substitutes for partition servers whose groups agree at
 * once.
 */
import {once} from 'node:events'
import {afterAll, beforeAll, beforeEach, expect, onTestFinished, vi} from 'vitest'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import type {ReplicaChange} from '../../src/entity/replica-change.js'
import {platformSignalOf} from '../../src/env/tasks/stop.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {putRecord} from '../../src/meta/repository.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, it} from '../harness/with-etcd.js'
import {type FakeServer, MasterHarness, type MasterOptions, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd?.stop())

async function start(servers: number, space: object, options: MasterOptions = {}): Promise<void> {
  harness = await MasterHarness.start(etcd, servers, options)
  await harness.call('POST', '/dbs/d')
  const created = await harness.call('POST', '/dbs/d/spaces?timeout=30000', spaceBody('s', {...space}))
  expect(created.code).toBe(0)
}

function server(node: number): FakeServer {
  const found = harness.servers.find((one) => one.node === node)
  if (found === undefined) throw new Error(`no server ${node}`)
  return found
}

async function replicas(id = 1): Promise<number[]> {
  const {data} = await harness.call('GET', '/partitions')
  return (data as {id: number; replicas: number[]}[]).find((partition) => partition.id === id)?.replicas ?? []
}

const nodeWithoutReplica = async (id = 1) => {
  const members = await replicas(id)
  return harness.servers.map(({node}) => node).find((node) => !members.includes(node)) ?? 0
}

describe('with three replicas on four servers', () => {
  beforeEach(async () => {
    await start(4, {partition_num: 1, replica_num: 3})
    return () => harness.stop()
  })

  it('a member is added and removed through Vearch’s API', async () => {
    const node = await nodeWithoutReplica()
    const change = (method: number) =>
      harness.call('POST', '/partitions/change_member', {partition_ids: [1], node_id: node, method})
    expect(await change(0)).toMatchObject({status: 200, code: 0})
    expect(await change(0)).toMatchObject({status: 500, code: 6})
    expect(await replicas()).toHaveLength(4)
    expect(server(node).partitions).toContain(1)
    expect(await change(1)).toMatchObject({status: 200, code: 0})
    expect(await change(1)).toMatchObject({status: 500, code: 6})
    expect(await replicas()).not.toContain(node)
    expect(server(node).partitions).not.toContain(1)
  })

  it('a replica that is being added is told when the mark of resource_limit changes', async () => {
    const node = await nodeWithoutReplica()
    const told: unknown[] = []
    server(node).behaviour.setResourceLimit = async ({partitionIds, exhausted}) => {
      told.push({partitionIds, exhausted})
      return {}
    }
    const joining = vi.fn(async () => {
      await until('it is told', async () => told.length > 0)
      return {}
    })
    server(node).behaviour.joinPartition = joining
    const added = harness.call('POST', '/partitions/change_member', {partition_ids: [1], node_id: node, method: 0})
    await until('it is being added', async () => joining.mock.calls.length > 0)
    await harness.call('POST', '/partitions/resource_limit', {resource_exhausted: false})
    expect(told).toEqual([{partitionIds: [1], exhausted: false}])
    delete server(node).behaviour.joinPartition
    expect(await added).toMatchObject({code: 0})
  })

  it.each([
    [
      'of a partition that does not exist',
      '/partitions/change_member',
      {partition_ids: [9], node_id: 4, method: 0},
      500,
      141,
    ],
    ['without a partition', '/partitions/change_member', {partition_ids: [], node_id: 4, method: 0}, 400, 1],
    ['without a node', '/partitions/change_member', {partition_ids: [1], method: 0}, 400, 1],
    ['by another method', '/partitions/change_member', {partition_ids: [1], node_id: 4, method: 2}, 400, 1],
    [
      'to a server that does not exist',
      '/partitions/change_member',
      {partition_ids: [1], node_id: 9, method: 0},
      404,
      160,
    ],
    [
      'of a space that does not exist',
      '/schedule/change_replicas',
      {db_name: 'd', space_name: 'x', method: 0},
      404,
      221,
    ],
    ['of a db that does not exist', '/schedule/change_replicas', {db_name: 'x', space_name: 's', method: 0}, 404, 200],
    ['without a space', '/schedule/change_replicas', {db_name: 'd', method: 0}, 400, 1],
    ['of a server that has not failed', '/schedule/recover_server', {fail_node_id: 1, new_node_id: 4}, 404, 160],
    ['of an unknown address', '/schedule/recover_server', {fail_node_addr: '10.9.9.9', new_node_id: 4}, 404, 160],
    ['without a server', '/schedule/recover_server', {new_node_id: 4}, 400, 1],
    ['of an address with more than one server', '/meta/remove_server', {fail_node_addr: '127.0.0.1'}, 500, 6],
    ['without any server', '/meta/remove_server', {}, 400, 1],
  ])('a change %s is refused', async (_, path, body, status, code) => {
    expect(await harness.call('POST', path, body)).toMatchObject({status, code})
    expect(await harness.keysUnder(harness.keys.replicaChangePrefix)).toEqual([])
  })

  it('of two simultaneous changes of one partition, only one is accepted', async () => {
    const node = await nodeWithoutReplica()
    server(node).behaviour.joinPartition = () => new Promise(() => {})
    const [from = 0, other = 0] = await replicas()
    const move = (leaver: number) =>
      harness.call('POST', '/partitions/move_replica', {partition_ids: [1], from: leaver, to: node, wait: false})
    const codes = (await Promise.all([move(from), move(other)])).map(({code}) => code).sort()
    expect(codes).toEqual([0, 1])
  })

  it('the record of a move has the rate limit of its checkpoint transfer', async () => {
    const node = await nodeWithoutReplica()
    server(node).behaviour.joinPartition = () => new Promise(() => {})
    const [from = 0] = await replicas()
    const move = (bytes_per_second: number) =>
      harness.call('POST', '/partitions/move_replica', {
        ...{partition_ids: [1], from, to: node, wait: false},
        bytes_per_second,
      })
    expect(await move(0)).toMatchObject({status: 400})
    expect(await move(500_000)).toMatchObject({code: 0})
    const {data} = await harness.call('GET', '/schedule/replica_changes')
    expect(data.changes).toMatchObject([{partition_id: 1, add: node, bytes_per_second: 500_000}])
  })

  it('a new replica that refuses to be created ends the change with its error', async () => {
    const node = await nodeWithoutReplica()
    const refusal = new CodedError('PARTITION_RESOURCE_EXHAUSTED', 'no room')
    server(node).behaviour.joinPartition = () => Promise.reject(refusal)
    const asked = {partition_ids: [1], node_id: node, method: 0}
    expect(await harness.call('POST', '/partitions/change_member', asked)).toMatchObject({status: 500, code: 146})
    const {data} = await harness.call('GET', '/schedule/replica_changes')
    expect(data.changes).toMatchObject([{partition_id: 1, add: node, state: 'failed', error: {code: 146}}])
    expect(await replicas()).not.toContain(node)
  })

  it('the record of a step that keeps failing keeps the step and the reason', async () => {
    const node = await nodeWithoutReplica()
    const [from] = await replicas()
    const seen = new Set<string>()
    const {view} = harness.master.master.dependencies
    let attempts = 0
    server(node).behaviour.joinPartition = async () => {
      const {step, waits_for} = view.replicaChanges.get(partitionId(1)) ?? {}
      if (waits_for || seen.size > 0) seen.add(`${step}: ${waits_for}`)
      if (seen.size > 0) attempts++
      throw new CodedError('SERVICE_UNAVAILABLE', 'busy', {retryable: true})
    }
    await harness.call('POST', '/partitions/move_replica', {partition_ids: [1], from, to: node, wait: false})
    await until('the step has failed for some seconds', () => attempts > 14)
    expect([...seen]).toEqual([expect.stringMatching(/^learn: .*busy/)])
  })

  it('another master completes a change whose master has stopped', async () => {
    const node = await nodeWithoutReplica()
    const [from] = await replicas()
    const stuck = new AbortController()
    server(node).behaviour.joinPartition = (_, {signal}) =>
      new Promise((_, reject) =>
        AbortSignal.any([platformSignalOf(signal), stuck.signal]).addEventListener('abort', () =>
          reject(new Error('cut')),
        ),
      )
    await harness.call('POST', '/partitions/move_replica', {partition_ids: [1], from, to: node, wait: false})
    await until('the change is in progress', () => server(node).calls.includes('joinPartition'))
    const successor = await harness.addMaster()
    const [first] = harness.masters
    await first?.stop()
    harness.masters.splice(0, 1)
    delete server(node).behaviour.joinPartition
    stuck.abort()
    await until('the change has ended', async () => {
      const {data} = await successor.call('GET', '/schedule/replica_changes')
      return data.changes[0]?.state === 'done' && data.runner === 'm2'
    })
    expect(harness.groups.membership(partitionId(1)).voters).toContain(nodeId(node))
  })

  it('removing a space ends its replica change', async () => {
    const node = await nodeWithoutReplica()
    server(node).behaviour.changeMembers = () => new Promise(() => {})
    const asked = {partition_ids: [1], node_id: node, method: 0}
    const waiting = harness.call('POST', '/partitions/change_member?timeout=30000', asked)
    await until('the new node has the replica', () => server(node).partitions.size > 0)
    await harness.call('DELETE', '/dbs/d/spaces/s')
    expect((await waiting).msg).toMatch(/^space_not_exist:.*the space was deleted/)
    expect(harness.servers.map(({partitions}) => partitions.size)).toEqual([0, 0, 0, 0])
    expect(await harness.keysUnder(harness.keys.replicaChangePrefix)).toEqual([])
  })

  it('replacing the partition ends the wait for its replica change', async () => {
    const node = await nodeWithoutReplica()
    server(node).behaviour.joinPartition = () => Promise.reject(new CodedError('TIMEOUT', '', {retryable: true}))
    const asked = {partition_ids: [1], node_id: node, method: 0}
    const waiting = harness.call('POST', '/partitions/change_member?timeout=15000', asked)
    await until('the change is in progress', () => server(node).calls.includes('joinPartition'))
    expect(await harness.call('PUT', '/dbs/d/spaces/s', {partition_num: 2})).toMatchObject({code: 0})
    expect((await waiting).msg).toMatch(/^partition_not_exist:.*the partition was removed/)
  })

  it('a failed server is removed by its id, and its record deleted', async () => {
    const [gone = 0] = await replicas()
    harness.groups.lead(partitionId(1), nodeId((await replicas())[1] ?? 0))
    await server(gone).stop()
    await until(
      'the failure is recorded',
      async () => (await harness.call('GET', '/schedule/fail_server')).data.count === 1,
    )
    const said = await harness.call('POST', '/meta/remove_server', {fail_node_id: gone})
    expect(said.data).toBe(`nodeid [${gone}], server [127.0.0.1] remove node success!`)
    expect(await replicas()).toHaveLength(2)
    expect((await harness.call('GET', '/schedule/fail_server')).data).toEqual({count: 0, fail_servers: []})
  })

  it('a removed replica goes into quarantine when its server is reachable again', async () => {
    const [leaver = 0] = (await replicas()).filter(
      (node) => node !== harness.groups.report(partitionId(1), nodeId(node)).leader,
    )
    await server(leaver).stop()
    const asked = {partition_ids: [1], node_id: leaver, method: 1}
    expect(await harness.call('POST', '/partitions/change_member', asked)).toMatchObject({code: 0})
    expect(server(leaver).partitions).toContain(1)
    await server(leaver).open()
    await until('the replica is in quarantine', () => !server(leaver).partitions.has(partitionId(1)))
    expect(await replicas()).not.toContain(leaver)
    const others = harness.servers.filter(({node}) => node !== leaver)
    expect(others.flatMap(({calls}) => calls)).not.toContain('retireReplica')
  })

  it('leadership is transferred to the requested node', async () => {
    const [, to] = await replicas()
    const moved = await harness.call('POST', '/partitions/transfer_leader', {partition_ids: [1], node_id: to})
    expect(moved.data).toEqual({leaders: [{partition_id: 1, leader: to}]})
  })

  it.each([
    [1, {code: 0}],
    [3, {msg: expect.stringMatching(/node \d has not become leader in 3 attempts/)}],
  ])('a transfer that raft abandons %i times does not wait for the end of the request', async (abandoned, answer) => {
    const [, to = 0] = await replicas()
    let attempts = 0
    for (const {behaviour} of harness.servers) {
      behaviour.transferLeadership = async (_, {signal}) => {
        if (++attempts > abandoned) return {leader: nodeId(to)}
        await once(platformSignalOf(signal), 'abort')
        throw new CodedError('TIMEOUT')
      }
    }
    const request = {partition_ids: [1], node_id: to}
    expect(await harness.call('POST', '/partitions/transfer_leader?timeout=600000', request)).toMatchObject(answer)
    expect(attempts).toBe(Math.min(abandoned + 1, 3))
  })
})

it('a change that is done stays so for a request that still waits for others, although a later one replaces it', async () => {
  await start(3, {partition_num: 2, replica_num: 1})
  onTestFinished(() => harness.stop())
  const {behaviour, partitions} = server(3)
  behaviour.joinPartition = async ({partitionId}) => {
    if (partitionId === 2) throw new CodedError('TIMEOUT', '', {retryable: true})
    partitions.add(partitionId)
    return {}
  }
  const change = (partition_ids: number[], method: number) =>
    harness.call('POST', '/partitions/change_member?timeout=30000', {partition_ids, node_id: 3, method})
  const both = change([1, 2], 0)
  const {replicaChanges} = harness.master.master.dependencies.view
  await until('the first is done', () => replicaChanges.get(partitionId(1))?.state === 'done')
  expect(await change([1], 1)).toMatchObject({code: 0})
  delete behaviour.joinPartition
  expect(await both).toMatchObject({code: 0})
})

it('a server or a space with more partitions than one request may list is changed in batches', async () => {
  await start(2, {partition_num: 1, replica_num: 1})
  onTestFinished(() => harness.stop())
  const {master, store} = harness.master
  const [space] = master.dependencies.view.spaces.values()
  if (space === undefined) throw new Error('there is no space')
  const partitions = Array.from({length: 1_025}, (_, at) => ({...space.partitions[0], id: at + 1, replicas: [1]}))
  await store.transact({then: [putRecord(harness.keys.space(space.db_id, space.id), {...space, partitions})]})
  const begin = vi.spyOn(master.replicaChanges, 'begin').mockResolvedValue([])
  await harness.call('POST', '/meta/remove_server', {fail_node_id: 1})
  await harness.call('POST', '/schedule/change_replicas', {db_name: 'd', space_name: 's', method: 0})
  expect(begin.mock.calls.map(([wanted]) => wanted.length)).toEqual([1_024, 1, 1_024, 1])
})

it('a server that has failed for too long is replaced automatically', async () => {
  await start(3, {partition_num: 2, replica_num: 2}, {autoRecoverAfterSeconds: 1})
  try {
    const gone = 1
    for (const id of [1, 2]) {
      const stays = (await replicas(id)).find((node) => node !== gone) ?? 0
      harness.groups.lead(partitionId(id), nodeId(stays))
    }
    await server(gone).stop()
    await until('the change has ended', async () => {
      const {data} = await harness.call('GET', '/schedule/replica_changes')
      return data.count === 2 && data.changes.every((change: ReplicaChange) => change.state === 'done')
    })
    const {data} = await harness.call('GET', '/schedule/replica_changes')
    for (const change of data.changes) expect(change).toMatchObject({reason: 'auto_recover', remove: gone})
    for (const id of [1, 2]) expect((await replicas(id)).sort()).toEqual([2, 3])
    await until(
      'the failure is deleted',
      async () => (await harness.call('GET', '/schedule/fail_server')).data.count === 0,
    )
  } finally {
    await harness.stop()
  }
})

describe('with automatic recovery, and spare servers without replicas', () => {
  const lastChange = async (): Promise<ReplicaChange | undefined> =>
    (await harness.call('GET', '/schedule/replica_changes')).data.changes[0]

  /** Nodes 1 and 2 lead and stay; node 3 has the third replica of each partition; nodes 4 and 5 are spare. */
  async function startWithSpares(partitions: number): Promise<void> {
    await start(3, {partition_num: partitions, replica_num: 3}, {autoRecoverAfterSeconds: 1})
    onTestFinished(() => harness.stop())
    for (let id = 1; id <= partitions; id++) harness.groups.lead(partitionId(id), nodeId(1))
    for (const node of [4, 5]) await harness.addServer(node)
  }

  it.each(['auto_recover', 'move_replica'])('a change (%s) does not wait forever for its target', async (reason) => {
    await startWithSpares(1)
    server(4).behaviour.joinPartition = () =>
      Promise.reject(new CodedError('SERVICE_UNAVAILABLE', 'busy', {retryable: true}))
    if (reason === 'auto_recover') await server(3).stop()
    else await harness.call('POST', '/partitions/move_replica', {partition_ids: [1], from: 3, to: 4, wait: false})
    await until('the change waits', async () => (await lastChange())?.step === 'learn')
    await server(4).stop()
    await until('the change is cancelled', async () => (await lastChange())?.state === 'cancelled')
    expect(await lastChange()).toMatchObject({reason, add: 4, error: {msg: 'node 4 is down'}})
    expect((await replicas()).sort()).toEqual([1, 2, 3])
  })

  it('a server gets only the replicas that its disk has room for', async () => {
    await startWithSpares(3)
    const usage = (used: number) => ({total_in_bytes: 100, used_in_bytes: used, free_in_bytes: 100 - used})
    const report = (node: number, used: number, partition_infos: object[] = []) => {
      const stats = {fs: usage(used), mem: usage(0), resource_limit_rate: 0.9, partition_infos}
      server(node).behaviour.stats = async () => stats as never
    }
    report(
      1,
      60,
      [1, 2, 3].map((pid) => ({pid, size: 20})),
    )
    report(4, 75)
    report(5, 45)
    // The copies do not end, so the reports stay true.
    for (const node of [4, 5])
      server(node).behaviour.joinPartition = () =>
        Promise.reject(new CodedError('SERVICE_UNAVAILABLE', 'busy', {retryable: true}))
    await server(3).stop()
    await until(
      'several rounds have passed',
      () => server(5).calls.filter((call) => call === 'joinPartition').length > 8,
    )
    const {data} = await harness.call('GET', '/schedule/replica_changes')
    expect(data.changes.map(({add}: ReplicaChange) => add)).toEqual([5, 5])
  })
})
