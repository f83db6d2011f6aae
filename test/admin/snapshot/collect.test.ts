/**
 * Collects a snapshot from servers that are healthy, dead, frozen, or not the expected ones. The RPC and the metadata
 * store are real. A frozen server is a socket that never answers.
 */
import {mkdtemp, rm} from 'node:fs/promises'
import {createServer, type Server as SocketServer} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {otherSignkey} from '../../../src/admin/snapshot/answer.js'
import {collect, type SnapshotSources} from '../../../src/admin/snapshot/collect.js'
import {type MasterSource, masterReport} from '../../../src/admin/snapshot/master-answers.js'
import {metadataSource} from '../../../src/admin/snapshot/metadata-source.js'
import {type NodeId, nodeId, partitionId} from '../../../src/entity/ids.js'
import type {Server} from '../../../src/entity/server.js'
import {silentLog} from '../../../src/env/log.js'
import {addressIn, portState} from '../../../src/env/net/port-state.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {EmbeddedStore} from '../../../src/meta/embedded/embedded-store.js'
import {putRecord} from '../../../src/meta/repository.js'
import {RpcClient} from '../../../src/rpc/client.js'
import type {PsHandlers} from '../../../src/rpc/ps-api.js'
import {RpcServer} from '../../../src/rpc/server.js'
import {allowedMs} from '../../harness/repeatable.js'
import {infoOf, keys, statsOf} from '../cluster-fixture.js'

const env = systemEnv(silentLog)
const authKey = 'key'
const nodeTimeoutMs = 400

let directory: string
let store: EmbeddedStore
let client: RpcClient
const closing: (() => unknown)[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'picture-'))
  store = new EmbeddedStore({directory, listen: {host: '127.0.0.1', port: 0}}, env)
  await store.start()
  client = new RpcClient(env, {authKey})
})

afterEach(async () => {
  await client.stop()
  for (const close of closing.splice(0)) await close()
  await store.stop()
  await rm(directory, {recursive: true, force: true})
})

test('a healthy server reports its partitions and the statistics of its machine', async () => {
  await record(1, await serve(1))
  const {nodes, leases, store: status} = await takeSnapshot()
  const answer = nodes.get(nodeId(1))
  expect(answer).toMatchObject({
    answered: true,
    value: {identity: {node: 1, cluster: 'vearch'}, stats: {ip: '10.0.0.1'}},
  })
  expect(answer?.answered === true && answer.value.partitions.map(({pid}) => pid)).toEqual([7])
  expect(leases.answered && [...leases.value.values()]).toEqual([expect.any(Number)])
  expect(status).toMatchObject({answered: true, value: {backend: 'embedded'}})
})

test('the clock of a master is compared when it answers, however long its other answers take', async () => {
  let wallMs = 1_000_000
  const get = async (path: string) => {
    if (path === '/') return {data: {name: 'vearch'}, clockMs: wallMs}
    await env.clock.sleep(10)
    wallMs += 15_000
    return {data: []}
  }
  expect(await masterReport('http://m1', get, {wallMs: () => wallMs}, true)).toMatchObject({value: {aheadMs: 0}})
})

test('dead and frozen servers delay a snapshot by a single timeout, and do not affect the other answers', async () => {
  await record(1, await serve(1))
  for (const node of [2, 3, 4]) await record(node, await freeze())
  await record(5, await refused())
  const startedAt = performance.now()
  const {nodes} = await takeSnapshot()
  const ms = performance.now() - startedAt
  expect(nodes.get(nodeId(1))?.answered).toBe(true)
  for (const node of [2, 3, 4]) expect(noAnswerReason(nodes, node)).toBe('late')
  expect(noAnswerReason(nodes, 5)).toBe('unreachable')
  // The limit is one timeout and not three, with a margin for a busy machine.
  expect(ms).toBeLessThan(allowedMs(nodeTimeoutMs * 2.9))
})

test.each<[string, {node?: number; cluster?: string}, string]>([
  ['another id', {node: 9}, 'node 9 of cluster vearch'],
  ['another cluster', {cluster: 'other'}, 'node 1 of cluster other'],
])('the answer of a server with %s is not used', async (_, who, detail) => {
  await record(1, await serve(1, who))
  const {nodes, partitions} = await takeSnapshot()
  expect(nodes.get(nodeId(1))).toMatchObject({answered: false, noAnswer: {reason: 'impostor', detail}})
  expect(partitions.size).toBe(0)
})

test('a client with another signkey than the cluster cannot ask its servers, which says nothing about them', async () => {
  await record(1, await serve(1))
  const stranger = new RpcClient(env, {authKey: 'another key'})
  closing.push(() => stranger.stop())
  const snapshot = await takeSnapshot({nodes: stranger})
  expect(snapshot.nodes.get(nodeId(1))).toMatchObject({noAnswer: {reason: 'notAsked', detail: otherSignkey}})
  expect(snapshot.isSignkeyRefused).toBe(true)
})

test('records that cannot be parsed are listed separately, and the others are used', async () => {
  const write = (key: string, value: string) => store.transact({then: [{type: 'put', key, value}]})
  await write(keys.partition(partitionId(1)), '{"id":1,"update_time":1633653906105116793}')
  await write(keys.partition(partitionId(2)), '{"id":2,')
  await write(`${keys.root}/from/somewhere`, 'else')
  const {metadata} = await takeSnapshot()
  expect(metadata.partitions.get(partitionId(1))?.value.update_time).toBe(1_633_653_906_105_116_793n)
  expect([...metadata.broken.keys()]).toEqual([keys.partition(partitionId(2))])
  expect(metadata.strays.map(({key}) => key)).toEqual([`${keys.root}/from/somewhere`])
})

test('a snapshot can be made from the metadata alone', async () => {
  await record(1, await serve(1))
  const {nodes, store: status, masters} = await takeSnapshot({nodes: null, store: null})
  expect(noAnswerReason(nodes, 1)).toBe('notAsked')
  expect(status).toMatchObject({answered: false, noAnswer: {reason: 'notAsked'}})
  expect(masters).toEqual([])
})

const vearch: Readonly<Record<string, unknown>> = {
  '/': {name: 'vearch', version: {build_version: '3.5.2'}},
  '/members': {members: [{ID: 18_446_744_073_709_551_557n, name: 'm1', clientURLs: ['http://m1:2370']}]},
  '/members/stats': [{header: {member_id: 7n}, version: '3.5.9', dbSize: 4096, errors: ['alarm:NOSPACE']}],
  '/servers': {
    count: 2,
    servers: [
      {
        server: {name: 1, ip: '10.0.0.1'},
        partitions: [{...infoOf(7, 1, {leader: 1, members: [1]}), raft_status: undefined}],
      },
      {server: {name: 2, ip: '10.0.0.2'}, error: 'connection refused'},
    ],
  },
  '/cluster/stats': [statsOf(1, 0.5), {status: 500, ip: '10.0.0.2', err: 'x'}],
  '/cluster/health?detail=true': [
    {db_name: 'd', spaces: [{name: 's', partitions: [infoOf(7, 1, {leader: 1, members: [1]})]}]},
  ],
}

function master(answers: Readonly<Record<string, unknown>>): MasterSource {
  return {
    url: 'http://m1:8817',
    get: async (path) => {
      if (!(path in answers)) throw new Error(`${path} is not served`)
      return {data: answers[path]}
    },
  }
}

test('servers with another protocol are queried through a master', async () => {
  for (const node of [1, 2]) await record(node, await refused())
  const {nodes, masters, partitions} = await takeSnapshot({masters: [master(vearch)]})
  expect(masters[0]).toMatchObject({
    answered: true,
    value: {
      members: [{id: '18446744073709551557'}],
      memberErrors: [{id: '7', errors: ['alarm:NOSPACE']}],
      version: '3.5.2',
    },
  })
  expect(nodes.get(nodeId(1))).toMatchObject({answered: true, value: {identity: null, stats: {ip: '10.0.0.1'}}})
  expect(nodes.get(nodeId(2))).toMatchObject({answered: false, noAnswer: {detail: 'connection refused'}})
  expect(partitions.get(partitionId(7))?.replicas.get(nodeId(1))?.info?.raft_status?.Leader).toBe(1)
})

test('no server of Vearch is called frozen because a master waits for one of them', async () => {
  const version = {build_version: 'v3.5.9', build_time: '0', commit_id: 'x'}
  for (const node of [1, 2]) await record(node, await freeze(), {version})
  const masters = [master({'/': {name: 'vearch', version}}), master(vearch)]
  const {nodes} = await takeSnapshot({masters, portState: (address) => portState(addressIn(address), nodeTimeoutMs)})
  expect([1, 2].map((node) => noAnswerReason(nodes, node))).toEqual(['notAsked', 'notAsked'])
})

test('a master that is late with its report on etcd is asked for it again', async () => {
  const {url, get} = master(vearch)
  let asked = 0
  const lateOnce: MasterSource = {
    url,
    get: (path, signal) => (path === '/members/stats' && asked++ === 0 ? new Promise(() => {}) : get(path, signal)),
  }
  const {masters} = await takeSnapshot({masters: [lateOnce]})
  expect(masters[0]).toMatchObject({value: {memberErrors: [{id: '7', errors: ['alarm:NOSPACE']}]}})
})

test('a master reports what a defragmentation would free, of the members that tell it', async () => {
  const stats = [{dbSize: 9000}, {dbSize: 4096, dbSizeInUse: 1024}, {dbSize: 4096, dbSizeInUse: 4096}]
  const {masters} = await takeSnapshot({masters: [master({...vearch, '/members/stats': stats})]})
  expect(masters[0]).toMatchObject({value: {unusedStoreBytes: 3072}})
})

test('the answers of a master of another cluster are not used', async () => {
  await record(1, await refused())
  const foreign = master({...vearch, '/': {name: 'other', version: {}}})
  const {nodes, masters} = await takeSnapshot({masters: [foreign, master(vearch)], nodes: null})
  expect(masters.map((answer) => answer.answered && answer.value.cluster)).toEqual(['other', 'vearch'])
  expect(nodes.get(nodeId(1))).toMatchObject({answered: true})
  expect(noAnswerReason((await takeSnapshot({masters: [foreign], nodes: null})).nodes, 1)).toBe('notAsked')
})

test('a master without a valid answer is an impostor, and one without any answer is late', async () => {
  const frozen: MasterSource = {url: 'http://m2:8817', get: () => new Promise(() => {})}
  const {masters} = await takeSnapshot({masters: [master({'/': 'hello', '/members': {}}), frozen]})
  expect(masters.map((answer) => !answer.answered && answer.noAnswer.reason)).toEqual(['impostor', 'late'])
})

test('a master that cannot ask etcd for its members answers all the same', async () => {
  const silent = new Promise<never>(() => {})
  const well = master({'/': {name: 'vearch'}})
  const get: MasterSource['get'] = (path, signal) => (path === '/' ? well.get(path, signal) : silent)
  const {masters} = await takeSnapshot({masters: [{url: 'http://m1:8817', get}]})
  expect(masters).toMatchObject([{answered: true, value: {cluster: 'vearch', members: []}}])
})

test('what does not answer in time is tried for a connection', async () => {
  const frozen: MasterSource = {url: 'http://m2:8817', get: () => new Promise(() => {})}
  const {masters} = await takeSnapshot({masters: [frozen], portState: async () => 'open'})
  expect(masters).toMatchObject([{noAnswer: {reason: 'late', ports: {'http://m2:8817': 'open'}}}])
})

test('what accepts connections and is silent is asked once more, so that a busy process is not taken for a frozen one', async () => {
  const frozen: MasterSource = {url: 'http://m2:8817', get: () => new Promise(() => {})}
  const well = master({'/': {name: 'vearch'}})
  let questions = 0
  const get: MasterSource['get'] = (path, signal) => {
    if (path !== '/') return well.get(path, signal)
    questions += 1
    return questions === 1 ? new Promise(() => {}) : well.get(path, signal)
  }
  const {masters} = await takeSnapshot({
    masters: [frozen, {url: 'http://m1:8817', get}],
    portState: async () => 'open',
    patienceMs: () => nodeTimeoutMs,
  })
  expect(masters).toMatchObject([{noAnswer: {reason: 'late', wasAskedAgain: true}}, {answered: true}])
})

test('another program at the address of a server that is down is not taken for the server', async () => {
  const [rpc_port, free, used] = [await freeze(), await refused(), await freeze()]
  await record(1, rpc_port, {raft_heartbeat_port: free, raft_replicate_port: free})
  await record(2, rpc_port, {raft_heartbeat_port: used, raft_replicate_port: used})
  const {nodes} = await takeSnapshot({portState: (address) => portState(addressIn(address), nodeTimeoutMs)})
  expect(nodes.get(nodeId(1))).toMatchObject({noAnswer: {reason: 'unreachable', isTaken: true}})
  expect(nodes.get(nodeId(2))).toMatchObject({noAnswer: {reason: 'late', ports: {[`127.0.0.1:${rpc_port}`]: 'open'}}})
})

test('another program at the address of a master or router gives answers that are not theirs', async () => {
  const refusal = new CodedError('SERVICE_UNAVAILABLE', 'status 404, not a master')
  const other: MasterSource = {url: 'http://m2:8817', get: () => Promise.reject(refusal)}
  const {masters} = await takeSnapshot({masters: [other], portState: async () => 'open'})
  expect(masters).toMatchObject([{noAnswer: {reason: 'unreachable', isTaken: true}}])
})

test('an interrupt ends the collection at once, even if a source ignores the interrupt', async () => {
  const interrupt = new AbortController()
  const unresponsive: MasterSource = {
    url: 'http://m2:8817',
    get: () => {
      interrupt.abort(new Error('enough'))
      return new Promise(() => {})
    },
  }
  const onlyMaster = sources({masters: [unresponsive], nodes: null, store: null})
  await expect(collect(onlyMaster, {signal: interrupt.signal, nodeTimeoutMs: 60_000})).rejects.toThrow('enough')
})

function sources(change: Partial<SnapshotSources> = {}): SnapshotSources {
  return {
    metadata: metadataSource(store, keys, 'embedded'),
    store,
    masters: [],
    nodes: client,
    clock: env.clock,
    ...change,
  }
}

function takeSnapshot(change: Partial<SnapshotSources> = {}) {
  return collect(sources(change), {signal: new AbortController().signal, nodeTimeoutMs})
}

function noAnswerReason(
  nodes: ReadonlyMap<NodeId, {readonly answered: boolean; readonly noAnswer?: {reason: string}}>,
  node: number,
) {
  return nodes.get(nodeId(node))?.noAnswer?.reason
}

async function record(node: number, rpc_port: number, ports: Partial<Server> = {}): Promise<void> {
  const {id} = await store.grantLease(60)
  const fields = {name: node, ip: '127.0.0.1', rpc_port, resource_name: 'default', private: false, version: null}
  const server = {...fields, ...ports}
  await store.transact({then: [putRecord(keys.server(nodeId(node)), server, id)]})
}

async function serve(node: number, {node: claimed = node, cluster = 'vearch'} = {}): Promise<number> {
  const handlers: Partial<PsHandlers> = {
    ping: async () => ({nodeId: nodeId(claimed), cluster}),
    partitionInfo: async () => ({partitions: [infoOf(7, node, {leader: node, members: [node]})]}),
    stats: async () => statsOf(node, 0.5),
  }
  const server = new RpcServer(env, {host: '127.0.0.1', port: 0, authKey, handlers: handlers as PsHandlers})
  closing.push(() => server.stop())
  return server.start()
}

/** Accepts connections and never answers, as a stopped process does. */
async function freeze(): Promise<number> {
  const server = createServer((socket) => void socket.on('error', () => {}))
  return listening(server)
}

/** A port on which no process listens. */
async function refused(): Promise<number> {
  const server = createServer()
  const port = await listening(server)
  await new Promise((resolve) => server.close(resolve))
  return port
}

async function listening(server: SocketServer): Promise<number> {
  const sockets = new Set<{destroy(): void}>()
  server.on('connection', (socket) => void sockets.add(socket))
  closing.push(() => {
    for (const socket of sockets) socket.destroy()
    return new Promise((resolve) => server.close(resolve))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('no port')
  return address.port
}
