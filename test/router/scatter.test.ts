/** Calls to partitions whose servers are dead, slow, outdated or late, with real rpc servers and a real etcd. */
import {setMaxListeners} from 'node:events'
import {afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished} from 'vitest'
import {notBuiltYet} from '../../src/engine/segments/view-filter.js'
import {type NodeId, nodeId} from '../../src/entity/ids.js'
import {type Partition, ReplicaState} from '../../src/entity/partition.js'
import type {RequestContext} from '../../src/entity/request.js'
import type {Server} from '../../src/entity/server.js'
import type {Space} from '../../src/entity/space.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {Keys} from '../../src/meta/keys.js'
import {LiveView} from '../../src/meta/live-view.js'
import {putRecord} from '../../src/meta/repository.js'
import {outcomesOf, partialAnswers} from '../../src/router/outcome.js'
import {ReadWatermark} from '../../src/router/read-watermark.js'
import {
  type LoadBalance,
  ReplicaChoice,
  type ReplicaChoiceOptions,
  readLoadBalance,
} from '../../src/router/replica-choice.js'
import {Scatter} from '../../src/router/scatter.js'
import {RpcClient} from '../../src/rpc/client.js'
import {RpcServer} from '../../src/rpc/server.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {startTcpProxy} from '../harness/tcp-proxy.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {testEnv} from '../ps/fixtures.js'
import {makeSpace, pid} from './spaces.js'

const authKey = 'key'
const [one, two, three, four, five] = [1, 2, 3, 4, 5].map(nodeId) as [NodeId, NodeId, NodeId, NodeId, NodeId]

let etcd: TestEtcd
let clusters = 0

/** A partition server that gives the same answer to `upsert` and `query`, set by the test, and counts its calls. */
class Node {
  calls = 0
  answer: () => Promise<void> = async () => {}
  /** The read watermark that it returns. */
  shown = 0
  /** The read watermark that the last read required. */
  atLeast: number | undefined
  rpc: RpcServer | null = null
  port = 0
  #release: () => void = () => {}
  readonly #stopped = new Promise<void>((resolve) => {
    this.#release = resolve
  })

  constructor(readonly id: NodeId) {}

  async start(): Promise<void> {
    const serve = async ({atLeast}: {readonly atLeast?: number}) => {
      this.calls++
      this.atLeast = atLeast
      await this.answer()
      return {results: [{id: String(this.id), code: 0}], shown: this.shown}
    }
    this.rpc = new RpcServer(testEnv, {
      host: '127.0.0.1',
      port: this.port,
      authKey,
      handlers: {
        // As a server with the former engine answers.
        ping: async () => ({nodeId: this.id, cluster: ''}),
        upsert: serve,
        query: async (asked: Parameters<typeof serve>[0]) => ({...(await serve(asked)), documents: []}),
      },
    })
    this.port = await this.rpc.start()
  }

  notLeader(leader: NodeId): void {
    this.answer = async () => {
      throw new CodedError('PARTITION_NOT_LEADER', '', {facts: {leader}})
    }
  }

  /** From now on, calls are not answered. */
  hang(): void {
    this.answer = () => this.#stopped
  }

  async stop(): Promise<void> {
    this.#release()
    await this.rpc?.stop()
    this.rpc = null
  }
}

class Bench {
  readonly keys = new Keys(`cluster${++clusters}`)
  readonly store = new EtcdStore({endpoints: [etcd.endpoint]}, testEnv)
  readonly view = new LiveView(this.store, this.keys, testEnv.log)
  readonly rpc = new RpcClient(testEnv, {authKey, connectTimeoutMs: 500})
  readonly nodes = new Map<NodeId, Node>()
  space: Space = makeSpace({v: {type: 'vector', dimension: 1}})

  async node(id: NodeId, fields: Partial<Server> = {}): Promise<Node> {
    const node = new Node(id)
    await node.start()
    this.nodes.set(id, node)
    await this.announce(node, fields)
    return node
  }

  announce({id, port}: Node, fields: Partial<Server> = {}): Promise<void> {
    const ports = {rpc_port: port, raft_heartbeat_port: 0, raft_replicate_port: 0}
    const server = {name: id, resource_name: 'default', ...ports, ip: '127.0.0.1', private: false, version: null}
    return this.put(this.keys.server(id), {...server, ...fields})
  }

  /** Sets the replicas and the leader. A leader of null means that there is none. */
  async partition(
    replicas: readonly NodeId[],
    leader: NodeId | null,
    status?: Record<string, ReplicaState>,
  ): Promise<void> {
    this.space = makeSpace({v: {type: 'vector', dimension: 1}}, {replicas})
    const [partition] = this.space.partitions
    await this.put(this.keys.space(this.space.db_id, this.space.id), this.space)
    await this.put(this.keys.partition(pid(1)), {
      ...partition,
      ...(leader === null ? {} : {leader_name: leader}),
      ...(status === undefined ? {} : {status}),
    })
  }

  async put(key: string, value: unknown): Promise<void> {
    const {revision} = await this.store.transact({then: [putRecord(key, value)]})
    await this.view.whenAtLeast(revision)
  }

  scatter(options: Partial<ReplicaChoiceOptions> = {}): Scatter {
    const replicas = new ReplicaChoice(this.view, testEnv.clock, {raftConsistent: false, hostZone: '', ...options})
    const watermark = options.raftConsistent === true ? new ReadWatermark(this.view) : null
    return new Scatter({view: this.view, rpc: this.rpc, env: testEnv, replicas, watermark})
  }

  async stop(): Promise<void> {
    await this.rpc.stop()
    await Promise.all([...this.nodes.values()].map((node) => node.stop()))
    await this.view.stop()
    await this.store.close()
  }
}

let bench: Bench

beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd.stop())
beforeEach(async () => {
  bench = new Bench()
  await bench.view.start()
})
afterEach(() => bench.stop())

function context(timeoutMs = 5_000, signal = new AbortController().signal): RequestContext {
  const endsAt = performance.now() + timeoutMs
  return {requestId: 'r', signal, stop: signal, user: null, remainingMs: () => Math.max(0, endsAt - performance.now())}
}

/** Returns the id of the node that answered. */
async function write(scatter: Scatter, within = context()): Promise<number> {
  const {results} = await scatter.write(bench.space, pid(1), 'upsert', {documents: new Uint8Array()}, within)
  return Number(results[0]?.id)
}

async function read(scatter: Scatter, loadBalance: LoadBalance, within = context(), atLeast = 0): Promise<number> {
  const body = {filter: null, offset: 0, limit: 1, projection: {fields: [], vectors: []}, atLeast}
  // The test server answers a query as it answers an upsert.
  const answer: unknown = await scatter.read(bench.space, pid(1), 'query', body, {loadBalance, context: within})
  return Number((answer as {results: {id: string}[]}).results[0]?.id)
}

async function failure(call: Promise<unknown>): Promise<CodedError> {
  const thrown = await call.then(
    () => null,
    (reason: unknown) => reason,
  )
  expect(thrown).toBeInstanceOf(CodedError)
  return thrown as CodedError
}

describe('a write', () => {
  test('with a filter that an earlier version would misread is not sent to it', async () => {
    const node = await bench.node(one)
    await bench.partition([one], one)
    const filter = {operator: 'NONE', conditions: [{field: 'n', operator: '=', value: 1}]} as const
    const body = {filter, limit: 1}
    const error = await failure(bench.scatter().write(bench.space, pid(1), 'deleteByFilter', body, context()))
    expect([error.detail, node.calls]).toEqual(['node 1 runs an earlier version, which does not know this filter', 0])
  })

  test('is sent to the leader', async () => {
    await bench.node(one)
    await bench.node(two)
    await bench.partition([one, two], two)
    const scatter = bench.scatter()
    expect(await Promise.all([write(scatter), write(scatter)])).toEqual([2, 2])
  })

  test('follows the hint of a server that no longer leads', async () => {
    ;(await bench.node(one)).notLeader(three)
    await bench.node(two)
    await bench.node(three)
    await bench.partition([one, two, three], one)
    expect(await write(bench.scatter())).toBe(3)
    expect(bench.nodes.get(two)?.calls).toBe(0)
  })

  test('follows the hint to a leader that has lost its lease', async () => {
    await bench.node(one)
    ;(await bench.node(two)).notLeader(one)
    await bench.partition([one, two], one)
    await bench.put(bench.keys.failServer(one), {nodeID: one, time_stamp: 1, server: bench.view.servers.get(one)})
    const {revision} = await bench.store.transact({then: [{type: 'delete', key: bench.keys.server(one)}]})
    await bench.view.whenAtLeast(revision)
    expect(await write(bench.scatter())).toBe(1)
  })

  test('follows hints to servers that it has not asked yet', async () => {
    const ids = [one, two, three, four, five]
    for (const [index, id] of ids.entries()) {
      const node = await bench.node(id)
      const next = ids[index + 1]
      if (next !== undefined) node.notLeader(next)
    }
    await bench.partition(ids, one)
    expect(await write(bench.scatter())).toBe(5)
    expect([...bench.nodes.values()].map(({calls}) => calls)).toEqual([1, 1, 1, 1, 1])
  })

  test('waits for an election while two servers name each other as the leader, without asking them all the time', async () => {
    ;(await bench.node(one)).notLeader(two)
    const second = await bench.node(two)
    second.notLeader(one)
    await bench.partition([one, two], one)
    expect((await failure(write(bench.scatter(), context(1_000)))).errorName).toBe('PARTITION_NOT_LEADER')
    const calls = [...bench.nodes.values()].reduce((sum, node) => sum + node.calls, 0)
    expect(calls).toBeGreaterThan(4)
    expect(calls).toBeLessThanOrEqual(22)
    const written = write(bench.scatter())
    await testEnv.clock.sleep(300)
    second.answer = async () => {}
    expect(await written).toBe(2)
  })

  test('is not repeated when it timed out, because its outcome is unknown', async () => {
    ;(await bench.node(one)).hang()
    await bench.node(two)
    await bench.partition([one, two], one)
    const error = await failure(write(bench.scatter(), context(300)))
    expect(error).toMatchObject({errorName: 'TIMEOUT', outcome: 'unknown'})
    expect([...bench.nodes.values()].map(({calls}) => calls)).toEqual([1, 0])
  })

  test('is not repeated when the server was lost during the call, because its outcome is unknown', async () => {
    const first = await bench.node(one)
    const proxy = await startTcpProxy(`127.0.0.1:${first.port}`)
    onTestFinished(() => proxy.stop())
    await bench.announce(first, {rpc_port: Number(proxy.endpoint.split(':')[1])})
    first.answer = async () => proxy.cut()
    await bench.node(two)
    await bench.partition([one, two], one)
    const error = await failure(write(bench.scatter(), context(2_000)))
    expect(error.outcome).toBe('unknown')
    expect(bench.nodes.get(two)?.calls).toBe(0)
  })

  test('finds the new leader when the old one cannot be reached', async () => {
    const dead = await bench.node(one)
    await bench.node(two)
    await bench.partition([one, two], one)
    await dead.stop()
    expect(await write(bench.scatter())).toBe(2)
  })

  test('waits until there is a leader', async () => {
    await bench.node(one)
    await bench.partition([one], null)
    const written = write(bench.scatter())
    await bench.partition([one], one)
    expect(await written).toBe(1)
  })

  test('fails with PARTITION_NO_LEADER before the time is up', async () => {
    await bench.node(one)
    await bench.partition([one], null)
    const within = context(2_000)
    expect(await failure(write(bench.scatter(), within))).toMatchObject({code: 143, outcome: 'rejected'})
    expect(within.remainingMs()).toBeGreaterThan(0)
  })

  test('is repeated during an election', async () => {
    const node = await bench.node(one)
    node.answer = async () => {
      if (node.calls < 3) throw new CodedError('PARTITION_NO_LEADER')
    }
    await bench.partition([one], one)
    expect(await write(bench.scatter())).toBe(1)
    expect(node.calls).toBe(3)
  })

  test('is not repeated when the server refused it for its content', async () => {
    const node = await bench.node(one)
    node.answer = async () => {
      throw new CodedError('PARTITION_RESOURCE_EXHAUSTED')
    }
    await bench.partition([one], one)
    expect((await failure(write(bench.scatter()))).errorName).toBe('PARTITION_RESOURCE_EXHAUSTED')
    expect(node.calls).toBe(1)
  })

  test('does not wait when the space is deleted', async () => {
    await bench.node(one)
    await bench.partition([one], null)
    const within = context(5_000)
    const written = failure(write(bench.scatter(), within))
    await bench.store.transact({then: [{type: 'delete', key: bench.keys.space(bench.space.db_id, bench.space.id)}]})
    expect((await written).errorName).toBe('SPACE_NOT_EXIST')
    expect(within.remainingMs()).toBeGreaterThan(2_000)
  })

  test('ends when its request is cancelled', async () => {
    await bench.node(one)
    await bench.partition([one], null)
    const abort = new AbortController()
    const gone = new CodedError('CANCELED')
    const written = failure(write(bench.scatter(), context(5_000, abort.signal)))
    abort.abort(gone)
    expect(await written).toBe(gone)
  })
})

describe('a read', () => {
  test('uses the replicas in turn', async () => {
    for (const id of [one, two, three]) await bench.node(id)
    await bench.partition([one, two, three], one)
    const scatter = bench.scatter()
    const answered: number[] = []
    for (let index = 0; index < 6; index++) answered.push(await read(scatter, 'random'))
    expect(answered.sort()).toEqual([1, 1, 2, 2, 3, 3])
  })

  test('uses the replicas of each partition in turn, although every search asks all partitions', async () => {
    for (const id of [one, two]) await bench.node(id)
    const {partitions} = makeSpace({}, {partitions: 2})
    const placed = partitions.map((partition, at) => ({...partition, replicas: at === 0 ? [one, two] : [two, one]}))
    const choice = new ReplicaChoice(bench.view, testEnv.clock, {raftConsistent: false, hostZone: ''})
    const search = () => placed.map((partition) => choice.forRead(partition, 'random')[0]?.name)
    expect([...search(), ...search()]).toEqual([1, 2, 2, 1])
  })

  describe('at a router that has a replica in its process', () => {
    /** Nodes 1 and 2 share a machine, and 3 and 4 another. Node 1 leads. */
    async function firstAsked(own: readonly NodeId[], loadBalance: Exclude<LoadBalance, 'leader'>) {
      for (const id of [one, two]) await bench.node(id, {ip: '192.0.2.1', host_zone: 'near'})
      for (const id of [three, four]) await bench.node(id, {ip: '192.0.2.2', host_zone: 'far'})
      await bench.partition([one, two, three, four], one)
      const ownServers = own.map((node) => ({node, host: '192.0.2.1', port: 0}))
      const choice = new ReplicaChoice(bench.view, testEnv.clock, {raftConsistent: false, hostZone: 'near', ownServers})
      const partition = bench.view.partitions.get(pid(1)) as Partition
      return {choice, round: () => Array.from({length: 4}, () => choice.forRead(partition, loadBalance)[0]?.name)}
    }

    test.each([
      [[two], 'random', [2, 2, 3, 4]],
      [[two], 'least_connection', [2, 2, 3, 4]],
      [[two], 'nearest_connection', [2, 2, 2, 2]],
      [[one], 'not_leader', [2, 3, 4, 2]],
      [[one, two], 'random', [1, 2, 3, 4]],
    ] as const)('prefers %j to others on their machine, with %s', async (own, loadBalance, expected) => {
      expect((await firstAsked(own, loadBalance)).round()).toEqual(expected)
    })

    test('passes over that replica while it is busy, with least_connection', async () => {
      const {choice, round} = await firstAsked([two], 'least_connection')
      for (let calls = 0; calls < 11; calls++) choice.count(two, 1)
      expect(round()).toEqual([1, 3, 3, 4])
    })

    test('asks another process of the machine if that replica refuses', async () => {
      await bench.node(one)
      const own = await bench.node(two)
      await bench.partition([one, two], one)
      const scatter = bench.scatter({ownServers: [{node: two, host: '127.0.0.1', port: own.port}]})
      expect(await read(scatter, 'random')).toBe(2)
      own.answer = async () => {
        throw new CodedError('PARTITION_IS_CLOSED')
      }
      expect([await read(scatter, 'random'), await read(scatter, 'random')]).toEqual([1, 1])
    })
  })

  test('is sent to the leader, or never to it, as load_balance says', async () => {
    for (const id of [one, two, three]) await bench.node(id)
    await bench.partition([one, two, three], two)
    const scatter = bench.scatter()
    for (let index = 0; index < 4; index++) {
      expect(await read(scatter, 'leader')).toBe(2)
      expect(await read(scatter, 'not_leader')).not.toBe(2)
    }
  })

  test('prefers servers in the router’s own zone', async () => {
    for (const id of [one, two, three]) await bench.node(id, {host_zone: `zone${id}`})
    await bench.partition([one, two, three], one)
    const scatter = bench.scatter({hostZone: 'zone2'})
    for (let index = 0; index < 4; index++) expect(await read(scatter, 'nearest_connection')).toBe(2)
    await bench.nodes.get(two)?.stop()
    expect(await read(scatter, 'nearest_connection')).not.toBe(2)
  })

  test('is sent to the server with the fewest calls once there are many', async () => {
    const busy = await bench.node(one)
    await bench.node(two)
    await bench.partition([one, two], one)
    const scatter = bench.scatter()
    busy.hang()
    const abort = new AbortController()
    setMaxListeners(0, abort.signal)
    const waiting = Array.from({length: 12}, () => failure(write(scatter, context(5_000, abort.signal))))
    await until('the calls are under way', () => busy.calls === 12)
    for (let index = 0; index < 4; index++) expect(await read(scatter, 'least_connection')).toBe(2)
    abort.abort(new CodedError('CANCELED'))
    await Promise.all(waiting)
  })

  test('avoids replicas that are behind, if so configured', async () => {
    for (const id of [one, two]) await bench.node(id)
    await bench.partition([one, two], one, {1: ReplicaState.notReady, 2: ReplicaState.ok})
    const consistent = bench.scatter({raftConsistent: true})
    for (let index = 0; index < 3; index++) expect(await read(consistent, 'random')).toBe(2)
    expect(await read(consistent, 'leader')).toBe(1)
  })

  test('requires at least the watermark that was shown or acknowledged before, if so configured', async () => {
    const [leader, other] = [await bench.node(one), await bench.node(two)]
    await bench.partition([one, two], one)
    const consistent = bench.scatter({raftConsistent: true})
    leader.shown = 7
    await write(consistent)
    expect(await read(consistent, 'not_leader')).toBe(2)
    expect(other.atLeast).toBe(7)
    other.shown = 9
    await read(consistent, 'not_leader')
    other.shown = 8
    await read(consistent, 'not_leader')
    expect(await read(consistent, 'not_leader')).toBe(2)
    expect(other.atLeast).toBe(9)
    await read(consistent, 'not_leader', context(), 12)
    expect(other.atLeast).toBe(12)
    await read(bench.scatter(), 'not_leader')
    expect(other.atLeast).toBe(0)
  })

  test('avoids a server that was found dead', async () => {
    const dead = await bench.node(one)
    await bench.node(two)
    await bench.partition([one, two], one)
    await dead.stop()
    const scatter = bench.scatter()
    for (let index = 0; index < 4; index++) expect(await read(scatter, 'random')).toBe(2)
    await dead.start()
    for (let index = 0; index < 4; index++) expect(await read(scatter, 'random')).toBe(2)
    await bench.nodes.get(two)?.stop()
    // The client waits a moment before it connects again to a port that refused it.
    await until('the other server is called', async () => (await read(scatter, 'random').catch(() => 0)) === 1)
  })

  /** A server whose connection is cut as soon as it receives a read. */
  async function dyingNode(id: NodeId): Promise<Node> {
    const node = await bench.node(id)
    const proxy = await startTcpProxy(`127.0.0.1:${node.port}`)
    onTestFinished(() => proxy.stop())
    await bench.announce(node, {rpc_port: Number(proxy.endpoint.split(':')[1])})
    node.answer = async () => proxy.cut()
    return node
  }

  test('is repeated at only one other server after a server was lost during the call', async () => {
    const nodes = [await dyingNode(one), await dyingNode(two), await dyingNode(three)]
    await bench.partition([one, two, three], one)
    expect(await failure(read(bench.scatter(), 'random'))).toMatchObject({errorName: 'CALL_RPCCLIENT_FAILED'})
    expect(nodes.map(({calls}) => calls).sort()).toEqual([0, 1, 1])
  })

  test('is answered by another server after the first was lost', async () => {
    await dyingNode(one)
    await bench.node(two)
    await bench.partition([one, two], one)
    const scatter = bench.scatter()
    expect([await read(scatter, 'random'), await read(scatter, 'random')]).toEqual([2, 2])
  })

  test('is answered by another server when the lease of a frozen one ends', async () => {
    ;(await bench.node(one)).hang()
    await bench.node(two)
    await bench.partition([one, two], one)
    const scatter = bench.scatter()
    const reads = [read(scatter, 'random', context(60_000)), read(scatter, 'random', context(60_000))]
    await until('the frozen server has a read', async () => bench.nodes.get(one)?.calls === 1)
    await bench.store.transact({then: [{type: 'delete', key: bench.keys.server(one)}]})
    expect(await Promise.all(reads)).toEqual([2, 2])
  })

  test('from the leader is answered by the next leader when the lease of a frozen one ends', async () => {
    ;(await bench.node(one)).hang()
    await bench.node(two)
    await bench.partition([one, two], one)
    const answer = read(bench.scatter(), 'leader', context(60_000))
    await until('the frozen server has the read', async () => bench.nodes.get(one)?.calls === 1)
    await bench.partition([one, two], two)
    await bench.store.transact({then: [{type: 'delete', key: bench.keys.server(one)}]})
    expect(await answer).toBe(2)
  })

  test('is repeated elsewhere when the server does not have the partition', async () => {
    ;(await bench.node(one)).answer = async () => {
      throw new CodedError('PARTITION_NOT_EXIST')
    }
    await bench.node(two)
    await bench.partition([one, two], one)
    const scatter = bench.scatter()
    for (let index = 0; index < 4; index++) expect(await read(scatter, 'random')).toBe(2)
  })

  test('is not repeated when the server refuses the request itself', async () => {
    for (const id of [one, two]) {
      ;(await bench.node(id)).answer = async () => {
        throw new CodedError('SEARCH_ENGINE_ERR', 'no')
      }
    }
    await bench.partition([one, two], one)
    expect((await failure(read(bench.scatter(), 'random'))).errorName).toBe('SEARCH_ENGINE_ERR')
    expect([...bench.nodes.values()].reduce((sum, {calls}) => sum + calls, 0)).toBe(1)
  })

  test('waits a limited time for a server that is not in the metadata view yet', async () => {
    await bench.partition([one], one)
    const answered = read(bench.scatter(), 'random')
    await bench.node(one)
    expect(await answered).toBe(1)
    await bench.partition([two], two)
    const within = context(10_000)
    expect((await failure(read(bench.scatter(), 'random', within))).errorName).toBe('ROUTER_NO_PS_CLIENT')
    expect(within.remainingMs()).toBeGreaterThan(5_000)
  })

  test('does not wait again for a server that an earlier read has waited for in vain, and uses it when it is back', async () => {
    await bench.partition([one], one)
    const scatter = bench.scatter()
    await failure(read(scatter, 'random'))
    const second = failure(read(scatter, 'random'))
    await bench.node(one)
    expect((await second).errorName).toBe('ROUTER_NO_PS_CLIENT')
    await bench.partition([one], one)
    expect(await read(scatter, 'random')).toBe(1)
  })

  test.each([
    ['', 'random'],
    ['leader', 'leader'],
    ['Leader', 'random'],
  ])('treats load_balance "%s" as %s', (name, meant) => expect(readLoadBalance(name)).toBe(meant))
})

describe('a call to several partitions', () => {
  test('returns the results of the others when one partition fails', async () => {
    const refused = new CodedError('TIMEOUT', 'slow')
    const outcomes = await outcomesOf([pid(1), pid(2), pid(3)], async (partition) => {
      if (partition === 2) throw refused
      return partition * 10
    })
    expect(partialAnswers(outcomes, 'reads')).toEqual({
      answers: [10, 30],
      failure: {failed_partitions: [{partition_id: 2, code: 5, msg: 'timeout:slow'}]},
    })
  })

  test('fails a read while one partition still builds its text index', () => {
    const outcomes = [
      {partition: pid(1), answer: 10},
      {partition: pid(2), error: notBuiltYet('title')},
    ]
    expect(() => partialAnswers(outcomes, 'reads')).toThrow('is being built')
    expect(partialAnswers(outcomes, 'writes').answers).toEqual([10])
  })

  test('fails with the first error when all partitions fail', async () => {
    const outcomes = await outcomesOf([pid(1), pid(2)], async (partition) => {
      throw new CodedError('TIMEOUT', String(partition))
    })
    expect(() => partialAnswers(outcomes, 'reads')).toThrow('timeout:1')
  })

  test('reports an unknown outcome if any of its writes may have happened', async () => {
    const refused = new CodedError('PARTITION_NO_LEADER', 'p1')
    const lost = new CodedError('TIMEOUT', 'p2', {outcome: 'unknown'})
    const failing = [pid(1), pid(2)].map((partition, at) => ({partition, error: at === 0 ? refused : lost}))
    expect(() => partialAnswers(failing, 'writes')).toThrow('timeout:p2')
    expect(partialAnswers([...failing, {partition: pid(3), answer: 1}], 'writes').failure.failed_partitions).toEqual([
      {partition_id: 1, code: refused.code, msg: refused.message},
      {partition_id: 2, code: lost.code, msg: lost.message, outcome: 'unknown'},
    ])
    expect(
      partialAnswers([...failing, {partition: pid(3), answer: 1}], 'reads').failure.failed_partitions?.[1],
    ).toEqual({
      partition_id: 2,
      code: lost.code,
      msg: lost.message,
    })
  })

  test('waits for a slow partition no longer than the request may take', async () => {
    ;(await bench.node(one)).hang()
    await bench.partition([one], one)
    const within = context(2_000)
    const error = await failure(read(bench.scatter(), 'random', within))
    expect(error.errorName).toBe('TIMEOUT')
    expect(within.remainingMs()).toBeGreaterThan(0)
  })
})
