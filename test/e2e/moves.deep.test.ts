/**
 * Replica moves and server replacements on real processes, during writes. The members of a partition change, but its
 * clients must not notice it. Every history of requests is checked.
 */
import {readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, describe, expect, it, onTestFinished} from 'vitest'
import {spaceId} from '../../src/entity/ids.js'
import type {ReplicaChange} from '../../src/entity/replica-change.js'
import {systemClock} from '../../src/env/clock.js'
import {checkLedger} from '../check/ledger.js'
import {checkLinearizable} from '../check/linearizable.js'
import {HistoryRecorder} from '../check/recorder.js'
import {type Answer, TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 's'}
const clients = 4
const documents = 8
/** Without a pause, the clients would need the processors for themselves. */
const pauseMs = 60
let traffics = 0

interface PartitionReport {
  readonly pid: number
  readonly doc_num: number
  readonly node_id: number
}

/** Clients that write and read in the space `db/s`, and the check of their history. */
class Traffic {
  readonly #recorder = new HistoryRecorder(systemClock)
  readonly #stopping = new AbortController()
  readonly #running: Promise<void>[]
  /** Each instance uses its own documents, so the documents of earlier instances do not affect its history. */
  readonly #prefix = `t${++traffics}-`
  #values = 0
  acknowledged = 0

  constructor(private readonly cluster: TestCluster) {
    this.#running = Array.from({length: clients}, (_, client) => this.#run(client))
  }

  async #run(client: number): Promise<void> {
    for (let turn = client; !this.#stopping.signal.aborted; turn++) {
      const id = `${this.#prefix}${turn % documents}`
      if (turn % 3 === 0) await this.#read(`c${client}`, id)
      else await this.#write(`c${client}`, id)
      await delay(pauseMs)
    }
  }

  async #write(client: string, id: string): Promise<void> {
    const value = String(++this.#values)
    const call = this.#recorder.invoke({client, key: {spaceId: spaceId(1), id}, kind: 'upsert', value})
    const body = await this.#ask('/document/upsert', {documents: [{_id: id, value: Number(value), v: [1, 2]}]})
    const [item] = ((body.data ?? {}) as {document_ids?: {code?: number; outcome?: string}[]}).document_ids ?? []
    if (item !== undefined && item.code === undefined) {
      this.acknowledged++
      call.ok()
    } else if (item !== undefined && item.outcome !== 'unknown') call.rejected()
    else call.unknown()
  }

  async #read(client: string, id: string): Promise<void> {
    const call = this.#recorder.invoke({client, key: {spaceId: spaceId(1), id}, kind: 'get'})
    const value = await this.#value(id)
    if (value === undefined) call.rejected()
    else call.ok(value)
  }

  async #value(id: string): Promise<string | null | undefined> {
    const {code, data} = await this.#ask('/document/query', {document_ids: [id], load_balance: 'leader'})
    const {documents: [document] = [], failed_partitions: failed} = (data ?? {}) as {
      documents?: {code?: number; msg?: string; value?: number}[]
      failed_partitions?: unknown
    }
    if (code !== 0 || failed !== undefined) return undefined
    if (document?.code === undefined) return document === undefined ? null : String(document.value)
    return /not.?found|not.?exist/i.test(document.msg ?? '') ? null : undefined
  }

  async #ask(path: string, body: object): Promise<Answer['body']> {
    return (await this.cluster.request('POST', `${path}?timeout=4000`, {...at, ...body}, {quiet: true})).body
  }

  /**
   * Stops the clients and checks the history: it must be linearizable, and every acknowledged write must still be
   * there.
   */
  async stopAndCheck(): Promise<void> {
    await until('enough writes are acknowledged', () => this.acknowledged > 20)
    this.#stopping.abort()
    await Promise.all(this.#running)
    const finalReads: {key: {spaceId: ReturnType<typeof spaceId>; id: string}; value: string | null}[] = []
    for (let n = 0; n < documents; n++) {
      const id = `${this.#prefix}${n}`
      await until('the document can be read', async () => {
        const value = await this.#value(id)
        if (value !== undefined) finalReads.push({key: {spaceId: spaceId(1), id}, value})
        return value !== undefined
      })
    }
    const history = this.#recorder.history()
    const checked = checkLinearizable(history)
    expect(checked.violations.map(({message}) => message)).toEqual([])
    expect(checked.verdict).toBe('linearizable')
    expect(checkLedger(history, finalReads).violations.map(({message}) => message)).toEqual([])
  }
}

/** Starts a cluster with the space `db/s`. */
async function clusterWith(
  shape: Parameters<typeof TestCluster.start>[0],
  space: {partition_num: number; replica_num: number},
): Promise<TestCluster> {
  const cluster = await TestCluster.start(shape)
  await cluster.createSpace({name: 's', ...space, dimension: 2, fields: [{name: 'value', type: 'integer'}]})
  return cluster
}

async function partitions(cluster: TestCluster): Promise<{id: number; leader_name: number; replicas: number[]}[]> {
  const listed = await cluster.ask<{id: number; leader_name: number; replicas: number[]}[]>('GET', '/partitions')
  return listed.map(({replicas, ...partition}) => ({...partition, replicas: [...replicas].sort((a, b) => a - b)}))
}

async function changeOf(cluster: TestCluster, id: number): Promise<ReplicaChange | undefined> {
  const {body} = await cluster.request('GET', `/schedule/replica_changes?partition_ids=${id}`, undefined, {quiet: true})
  return (body.data as {changes?: ReplicaChange[]} | undefined)?.changes?.[0]
}

/** Waits until every node answers. A killed node is listed until its lease ends. */
async function whenAllAnswer(cluster: TestCluster): Promise<void> {
  await until('every node answers', async () => (await held(cluster)).size === cluster.servers.length, 60_000)
}

/** The partitions of each node, as reported by the nodes that answer. */
async function held(cluster: TestCluster): Promise<Map<number, number[]>> {
  const {servers} = await cluster.ask<{servers: {server: {name: number}; partitions?: PartitionReport[]}[]}>(
    'GET',
    '/servers',
  )
  return new Map(
    servers.flatMap(({server, partitions: its}) => (its === undefined ? [] : [[server.name, its.map(({pid}) => pid)]])),
  )
}

/** Finds the process of a node. */
async function serverOf(cluster: TestCluster, node: number) {
  for (const server of cluster.servers) {
    const text = await readFile(join(server.data, 'server_meta.txt'), 'utf8')
    if ((JSON.parse(text) as {Id: number}).Id === node) return server
  }
  throw new Error(`node ${node} has no process`)
}

async function ended(cluster: TestCluster, id: number, timeoutMs = 60_000): Promise<ReplicaChange> {
  let change: ReplicaChange | undefined
  await until(
    `the change of partition ${id} has ended`,
    async () => {
      change = await changeOf(cluster, id)
      return change?.ended !== undefined
    },
    timeoutMs,
  ).catch((thrown: Error) => {
    throw new Error(`${thrown.message}: ${JSON.stringify(change)}`)
  })
  if (change === undefined) throw new Error('no change')
  return change
}

describe('four servers with two partitions of three replicas', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await clusterWith(
      {ps: 4, psLines: 'raft_retain_logs = 20\nraft_truncate_count = 1'},
      {partition_num: 2, replica_num: 3},
    )
  })
  afterAll(() => cluster?.stop())

  const all = [1, 2, 3, 4]

  async function free(id: number): Promise<{from: number; to: number; leader: number; followers: number[]}> {
    const partition = (await partitions(cluster)).find((one) => one.id === id)
    if (partition === undefined) throw new Error(`no partition ${id}`)
    const {replicas, leader_name: leader} = partition
    const to = all.find((node) => !replicas.includes(node)) ?? 0
    const followers = replicas.filter((node) => node !== leader)
    return {from: followers[0] ?? 0, to, leader, followers}
  }

  it('move a follower and then the leader during writes', async () => {
    const traffic = new Traffic(cluster)
    for (const which of ['follower', 'leader'] as const) {
      const {from: follower, to, leader} = await free(1)
      const from = which === 'leader' ? leader : follower
      const {changes} = await cluster.ask<{changes: ReplicaChange[]}>(
        'POST',
        '/partitions/move_replica?timeout=60000',
        {
          partition_ids: [1],
          from,
          to,
        },
      )
      expect(changes).toMatchObject([{partition_id: 1, add: to, remove: from, state: 'done', step: 'end'}])
      const [partition] = await partitions(cluster)
      expect(partition?.replicas).toEqual(all.filter((node) => node !== from))
      await until('only its members hold it', async () => {
        const nodes = [...(await held(cluster))].filter(([, ids]) => ids.includes(1)).map(([node]) => node)
        return nodes.sort().join() === all.filter((node) => node !== from).join()
      })
    }
    await traffic.stopAndCheck()
  })

  it.each(['target', 'source', 'leader'] as const)(
    'complete a move although its %s is killed meanwhile',
    async (who) => {
      const traffic = new Traffic(cluster)
      const {from, to, leader} = await free(2)
      const victim = await serverOf(cluster, {target: to, source: from, leader}[who])
      const target = await serverOf(cluster, to)
      // While the target is frozen, the move cannot complete.
      target.process.signal('SIGSTOP')
      await cluster.ask('POST', '/partitions/move_replica', {partition_ids: [2], from, to, wait: false})
      await until('the move has begun', async () => (await changeOf(cluster, 2))?.step === 'learn')
      target.process.signal('SIGCONT')
      await victim.process.end('SIGKILL')
      victim.process.start()
      await whenAllAnswer(cluster)
      expect(await ended(cluster, 2)).toMatchObject({add: to, remove: from, state: 'done'})
      expect((await partitions(cluster))[1]?.replicas).toEqual(all.filter((node) => node !== from))
      await traffic.stopAndCheck()
    },
  )

  it('can cancel a move whose target does not answer', async () => {
    const {from, to} = await free(1)
    const target = await serverOf(cluster, to)
    const before = (await partitions(cluster))[0]?.replicas
    target.process.signal('SIGSTOP')
    await cluster.ask('POST', '/partitions/move_replica', {partition_ids: [1], from, to, wait: false})
    await until('the move waits', async () => (await changeOf(cluster, 1))?.waits_for === `node ${to} to be up`, 30_000)
    const twice = {partition_ids: [1], node_id: to, method: 0}
    const {body} = await cluster.request('POST', '/partitions/change_member', twice)
    expect(body.msg).toContain('partition:[1]: a replica change is already running')
    await cluster.ask('DELETE', '/schedule/replica_changes/1')
    expect(await ended(cluster, 1)).toMatchObject({state: 'cancelled', error: {msg: 'cancelled on request'}})
    target.process.signal('SIGCONT')
    await whenAllAnswer(cluster)
    expect((await partitions(cluster))[0]?.replicas).toEqual(before)
  })

  it('transfer the leadership to a given replica', async () => {
    const {followers} = await free(1)
    const [to = 0] = followers
    await cluster.ask('POST', '/partitions/transfer_leader', {partition_ids: [1], node_id: to})
    await until('the metadata has the new leader', async () => (await partitions(cluster))[0]?.leader_name === to)
  })

  it('rebuild the replicas of a failed server elsewhere, and quarantine its old replicas when it returns', async () => {
    const traffic = new Traffic(cluster)
    const {from, to} = await free(1)
    const lost = await serverOf(cluster, from)
    await lost.process.end('SIGKILL')
    // A server that an earlier test has killed may still have a failure record.
    const failed = async () =>
      (await cluster.ask<{fail_servers: {nodeID: number}[]}>('GET', '/schedule/fail_server')).fail_servers
    await until('the server has a failure record', async () => (await failed()).some(({nodeID}) => nodeID === from))
    const recovery = {fail_node_id: from, new_node_id: to}
    const answer = await cluster.ask('POST', '/schedule/recover_server?timeout=60000', recovery)
    expect(answer).toBe(`{"fail_node_id":${from},"new_node_id":${to}} success recover!`)
    expect((await failed()).map(({nodeID}) => nodeID)).not.toContain(from)
    for (const {replicas} of await partitions(cluster)) expect(replicas).toEqual(all.filter((node) => node !== from))
    lost.process.start()
    await whenAllAnswer(cluster)
    expect((await held(cluster)).get(from)).toEqual([])
    const {replicas} = await cluster.ask<{replicas: {node_id: number; directory: string}[]}>('GET', '/partitions/aside')
    const aside = replicas.filter(({node_id}) => node_id === from)
    expect(aside.length).toBeGreaterThan(0)
    for (const {directory} of aside) expect(await readdir(directory)).toEqual(['aside.json', 'data', 'meta', 'raft'])
    await traffic.stopAndCheck()
  })

  it('refuse a change that would lose the majority, and remove a dead replica if the others are a majority', async () => {
    const {leader, followers} = await free(1)
    const [dead = 0, other = 0] = followers
    const lost = await serverOf(cluster, dead)
    await lost.process.end('SIGKILL')
    const remove = (node_id: number) =>
      cluster.request('POST', '/partitions/change_member?timeout=30000', {partition_ids: [1], node_id, method: 1})
    // The lease of the killed server has not ended yet.
    expect((await remove(other)).body.msg).toContain('would have no majority')
    await until('the killed server is no longer listed', async () => !(await held(cluster)).has(dead), 30_000)
    expect((await remove(other)).body.msg).toContain('would have no majority')
    expect((await remove(dead)).body).toMatchObject({code: 0})
    expect((await partitions(cluster))[0]?.replicas).toEqual([leader, other].sort((a, b) => a - b))
    lost.process.start()
    await whenAllAnswer(cluster)
    const added = {partition_ids: [1], node_id: dead, method: 0}
    await cluster.ask('POST', '/partitions/change_member?timeout=30000', added)
    expect((await partitions(cluster))[0]?.replicas).toEqual([leader, other, dead].sort((a, b) => a - b))
  })

  it('add a replica to every partition of a space, and remove one again', async () => {
    const space = async () => (await cluster.ask<{replica_num: number}>('GET', '/dbs/db/spaces/s')).replica_num
    const change = (method: number) =>
      cluster.request('POST', '/schedule/change_replicas?timeout=60000', {...names, method})
    const names = {db_name: 'db', space_name: 's'}
    expect((await change(0)).body).toMatchObject({
      data: '[{"db_name":"db","space_name":"s","method":0}] success ChangeReplicas!',
    })
    expect(await space()).toBe(4)
    for (const {replicas} of await partitions(cluster)) expect(replicas).toEqual(all)
    expect((await change(0)).body.msg).toContain('no server can take one more replica')
    expect((await change(1)).body).toMatchObject({code: 0})
    expect(await space()).toBe(3)
  })
})

describe('a server that does not return', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    const shape = {ps: 4, global: 'auto_recover_ps = true', psLines: 'replica_auto_recover_time = 4'}
    cluster = await clusterWith(shape, {partition_num: 1, replica_num: 3})
  })
  afterAll(() => cluster?.stop())

  it('is replaced automatically, and gets a new node id if its disk was lost', async () => {
    const traffic = new Traffic(cluster)
    const [partition] = await partitions(cluster)
    const [victim = 0] = partition?.replicas ?? []
    const lost = await serverOf(cluster, victim)
    await lost.process.end('SIGKILL')
    await rm(lost.data, {recursive: true})
    const change = await ended(cluster, 1)
    expect(change).toMatchObject({reason: 'auto_recover', remove: victim, state: 'done'})
    expect((await partitions(cluster))[0]?.replicas).toEqual([1, 2, 3, 4].filter((node) => node !== victim))
    await until(
      'the failure record is removed',
      async () => (await cluster.ask<{count: number}>('GET', '/schedule/fail_server')).count === 0,
    )
    lost.process.start()
    await whenAllAnswer(cluster)
    expect([...(await held(cluster)).keys()].sort()).toEqual([1, 2, 3, 4, 5].filter((node) => node !== victim))
    await traffic.stopAndCheck()
  })

  it('is not replaced if it returns in time', async () => {
    const change = await changeOf(cluster, 1)
    const before = (await partitions(cluster))[0]?.replicas ?? []
    const away = await serverOf(cluster, before[0] ?? 0)
    await away.process.end('SIGKILL')
    await until(
      'the server has a failure record',
      async () => (await cluster.ask<{count: number}>('GET', '/schedule/fail_server')).count === 1,
      30_000,
    )
    away.process.start()
    await whenAllAnswer(cluster)
    await until(
      'the failure record is removed',
      async () => (await cluster.ask<{count: number}>('GET', '/schedule/fail_server')).count === 0,
    )
    expect((await partitions(cluster))[0]?.replicas).toEqual(before)
    expect(await changeOf(cluster, 1)).toEqual(change)
  })
})

describe('automatic recovery', () => {
  it('takes another spare server if the first is lost, during writes', async () => {
    const shape = {ps: 5, global: 'auto_recover_ps = true', psLines: 'replica_auto_recover_time = 1'}
    const cluster = await clusterWith(shape, {partition_num: 1, replica_num: 3})
    onTestFinished(() => cluster.stop())
    const [lost = 0, ...staying] = (await partitions(cluster))[0]?.replicas ?? []
    const [first = 0, second = 0] = [1, 2, 3, 4, 5].filter((node) => node !== lost && !staying.includes(node))
    const [source, target] = [await serverOf(cluster, lost), await serverOf(cluster, first)]
    const traffic = new Traffic(cluster)
    // It keeps its lease, and cannot take the replica.
    await writeFile(join(target.data, 'data'), '')
    await source.process.end('SIGKILL')
    await until('the recovery has begun', async () => (await changeOf(cluster, 1))?.step === 'learn')
    await target.process.end('SIGKILL')
    expect(await ended(cluster, 1)).toMatchObject({add: first, state: 'cancelled'})
    await until('the next recovery has begun', async () => (await changeOf(cluster, 1))?.add === second, 120_000)
    expect(await ended(cluster, 1)).toMatchObject({remove: lost, state: 'done'})
    expect((await partitions(cluster))[0]?.replicas).toEqual([...staying, second].sort())
    await traffic.stopAndCheck()
  })
})

describe('three masters', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await clusterWith({masters: 3, ps: 2}, {partition_num: 1, replica_num: 1})
  })
  afterAll(() => cluster?.stop())

  it('complete a move whose master was killed, even if the partition has only one replica', async () => {
    const traffic = new Traffic(cluster)
    const from = (await partitions(cluster))[0]?.leader_name ?? 0
    const to = 3 - from
    const target = await serverOf(cluster, to)
    target.process.signal('SIGSTOP')
    await cluster.ask('POST', '/partitions/move_replica', {partition_ids: [1], from, to, wait: false})
    await until('the move has begun', async () => (await changeOf(cluster, 1))?.step === 'learn')
    const {runner} = await cluster.ask<{runner: string}>('GET', '/schedule/replica_changes')
    await cluster.masters.find(({process}) => process.label === runner)?.process.end('SIGKILL')
    target.process.signal('SIGCONT')
    expect(await ended(cluster, 1, 90_000)).toMatchObject({state: 'done'})
    expect((await partitions(cluster))[0]?.replicas).toEqual([to])
    await traffic.stopAndCheck()
  })

  it('a partition that was made from others moves with all their documents', async () => {
    const space = {db_name: 'db', space_name: 'split'}
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await cluster.ask('POST', '/dbs/db/spaces', {name: 'split', partition_num: 1, replica_num: 1, fields})
    const all = Array.from({length: 400}, (_, n) => ({_id: `d${n}`, v: [n, 0]}))
    await cluster.ask('POST', '/document/upsert', {...space, documents: all.slice(0, 300)})
    await cluster.ask('PUT', '/dbs/db/spaces/split?timeout=60000', {partition_num: 2})
    await cluster.ask('POST', '/document/upsert', {...space, documents: all.slice(300)})
    const made = (await partitions(cluster)).slice(-2)
    expect(made).toHaveLength(2)
    for (const {id, leader_name: from} of made) {
      await cluster.ask('POST', '/partitions/move_replica', {partition_ids: [id], from, to: 3 - from, wait: false})
      expect(await ended(cluster, id, 90_000)).toMatchObject({state: 'done'})
    }
    const ids = all.map(({_id}) => _id)
    const {documents} = await cluster.ask<{documents: {code?: number}[]}>('POST', '/document/query', {
      ...space,
      document_ids: ids,
    })
    expect(documents.filter(({code = 0}) => code === 0)).toHaveLength(400)
  })
})
