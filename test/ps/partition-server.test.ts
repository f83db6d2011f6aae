import {mkdir, mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {createServer, type IncomingMessage, type Server} from 'node:http'
import {type AddressInfo, createServer as createTcpServer} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, beforeEach, expect} from 'vitest'
import type {Config} from '../../src/config/config.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import type {Partition} from '../../src/entity/partition.js'
import type {Registration} from '../../src/entity/server.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {Keys} from '../../src/meta/keys.js'
import {MetaRepository, putRecord} from '../../src/meta/repository.js'
import {PartitionServer, type StartStep} from '../../src/ps/partition-server.js'
import {PartitionFiles} from '../../src/ps/replica/partition-files.js'
import {storedFormats} from '../../src/ps/server/stored-formats.js'
import {RecordKind, recordHeaderBytes} from '../../src/raftstore/wal/record.js'
import {scanRecords} from '../../src/raftstore/wal/scan.js'
import {decodeHeader, segmentHeaderBytes, segmentNames} from '../../src/raftstore/wal/segment.js'
import {RpcClient} from '../../src/rpc/client.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import type {PsMethod, PsRequest} from '../../src/rpc/ps-api.js'
import {copyAtRest} from '../harness/copy-at-rest.js'
import {openEngine} from '../harness/engines.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, it} from '../harness/with-etcd.js'
import {hnswSpace, postJson, testConfig, testEnv, testSpace, whole} from './fixtures.js'

/** A master that registers every server, and records what servers report to it. */
class TestMaster {
  readonly leaders: Partition[] = []
  p_ids: Registration['p_ids'] = []
  spaces: Registration['spaces'] = []
  isDown = false
  /** The partitions whose registration always fails. */
  readonly failing = new Set<number>()
  readonly #server: Server

  constructor(private readonly repository: MetaRepository) {
    this.#server = createServer(async (request, response) => {
      const {status, body} = this.isDown ? {status: 503, body: {}} : await this.#answer(request)
      response.writeHead(status).end(JSON.stringify(body))
    })
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  stop(): void {
    this.#server.close().closeAllConnections()
  }

  async #answer(request: IncomingMessage) {
    let body = ''
    for await (const chunk of request) body += chunk
    if (request.url?.startsWith('/register?')) {
      return {status: 200, body: {code: 0, data: {ip: '127.0.0.1', p_ids: this.p_ids, spaces: this.spaces}}}
    }
    const partition = JSON.parse(body) as Partition
    if (this.failing.has(partition.id)) return {status: 500, body: {code: 1, msg: 'internal_error'}}
    const {store, keys} = this.repository
    await store.transact({then: [putRecord(keys.partition(partition.id), partition)]})
    this.leaders.push(partition)
    return {status: 200, body: {code: 0, data: {}}}
  }
}

let etcd: TestEtcd
let store: EtcdStore
let repository: MetaRepository
let master: TestMaster
let root: string
let clusters = 0
const servers: PartitionServer[] = []

beforeAll(async () => {
  etcd = await startEtcd()
  store = new EtcdStore({endpoints: [etcd.endpoint]}, testEnv)
})
afterAll(async () => {
  await store.close()
  await etcd.stop()
})
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'partition-server-'))
  repository = new MetaRepository(store, new Keys(`vearch${++clusters}`))
  master = new TestMaster(repository)
  await master.start()
})
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.stop()))
  master.stop()
  await rm(root, {recursive: true})
})

async function storedConfig() {
  return (await new PartitionFiles(testEnv.disk, join(root, 'data'), one).readSettings())?.config
}

interface Differences {
  readonly onStep?: (step: StartStep) => void
  readonly data?: string
  readonly ps?: Partial<Config['ps']>
  readonly masters?: readonly number[]
  readonly namedId?: number
  readonly segmentBytes?: number
}

function server({
  data = join(root, 'data'),
  ps = {},
  masters = [master.port],
  namedId,
  segmentBytes,
  onStep = () => {},
}: Differences = {}): PartitionServer {
  const config = testConfig([data], masters)
  const made = new PartitionServer({
    env: testEnv,
    config: {...config, global: {...config.global, name: repository.keys.cluster}, ps: {...config.ps, ...ps}},
    repository,
    post: postJson,
    version: {build_version: '0.0.0', build_time: '', commit_id: ''},
    host: {host_zone: 'z1'},
    listenHost: '127.0.0.1',
    openEngine,
    onStep,
    onFatal: () => {},
    ...(namedId === undefined ? {} : {namedId: nodeId(namedId)}),
    ...(segmentBytes === undefined ? {} : {segmentBytes}),
  })
  servers.push(made)
  return made
}

async function started(differences: Differences = {}): Promise<PartitionServer> {
  const made = server(differences)
  await made.start()
  return made
}

const one = partitionId(1)

const client = new RpcClient(testEnv, {authKey: 'secret'})
afterAll(() => client.stop())

function call<M extends PsMethod>({port}: PartitionServer, method: M, request: PsRequest<M>, timeoutMs = 10_000) {
  return client.call({host: '127.0.0.1', port}, method, request, {timeoutMs})
}

const search = (field: string, ...queries: number[][]) => ({
  partitionId: one,
  vectors: [{field, features: new Uint8Array(Float32Array.from(queries.flat()).buffer)}],
  weights: [1],
  queries: queries.length,
  topK: 2,
  offset: 0,
  filter: null,
  exact: false,
  params: {},
  projection: {fields: ['n'], vectors: []},
  leader: true,
})

const everything = {fields: 'all', vectors: ['v']} as const

describe('a start of a partition server', () => {
  it('completes its steps in order, and announces the server once it answers', async () => {
    const steps: string[] = []
    const ps = await started({onStep: ({name}) => steps.push(name)})
    const names = ['identity', 'register', 'raft', 'recover', 'leaders', 'rpc', 'heartbeat']
    expect(steps).toEqual(names)
    expect(ps.nodeId).toBe(1)
    const [record] = (await repository.servers()).items
    expect(record?.value).toMatchObject({name: 1, ip: '127.0.0.1', rpc_port: ps.port, host_zone: 'z1', p_ids: []})
    expect(record?.lease).not.toBeNull()
    expect(await call(ps, 'ping', {})).toEqual({
      nodeId: 1,
      cluster: repository.keys.cluster,
      clockMs: expect.any(Number),
      replacesPartitions: true,
      dividesRanges: true,
      hasSegments: true,
      formats: storedFormats,
    })
  })

  it('takes an id from the sequence, and keeps it', async () => {
    const [first, second] = [await started(), await started({data: join(root, 'other')})]
    expect([first.nodeId, second.nodeId]).toEqual([1, 2])
    await second.stop()
    const again = await started({data: join(root, 'other')})
    expect(again.nodeId).toBe(2)
    expect((await repository.servers()).items).toHaveLength(2)
  })

  it('takes the id that the operator chose, and keeps it', async () => {
    const steps: StartStep[] = []
    const named = await started({namedId: 5, onStep: (step) => steps.push(step)})
    expect([named.nodeId, steps[0]?.detail]).toEqual([5, expect.stringContaining('id from --node-id')])
    await named.stop()
    const again = await started({namedId: 5})
    expect(again.nodeId).toBe(5)
    await again.stop()
    await expect(server({namedId: 6}).start()).rejects.toMatchObject({
      errorName: 'GUARD_FAILED',
      detail: expect.stringMatching(/belongs to node 5, so it cannot be used for node 6/),
    })
    const next = await started({data: join(root, 'other')})
    expect(next.nodeId).toBe(6)
    await expect(server({data: join(root, 'third'), namedId: 5}).start()).rejects.toThrow(
      /a new server cannot have the id 5/,
    )
  })

  it('is refused when the directory has the data of a server but no id', async () => {
    const left = join(root, 'left')
    await mkdir(join(left, 'raft'), {recursive: true})
    await writeFile(join(left, 'raft', '0000000000000001.wal'), '')
    await expect(server({data: left, namedId: 5}).start()).rejects.toMatchObject({
      errorName: 'GUARD_FAILED',
      detail: expect.stringMatching(/contains data of a server whose id is missing/),
    })
  })

  it('waits for a master', async () => {
    master.isDown = true
    const steps: StartStep[] = []
    const starting = started({onStep: (step) => steps.push(step)})
    await until('the node has its id', () => servers[0]?.nodeId === 1)
    master.isDown = false
    await starting
    expect(steps).toHaveLength(7)
  })

  it('can be stopped while it waits', async () => {
    master.isDown = true
    const ps = server()
    const starting = ps.start()
    await until('the node has its id', () => ps.nodeId === 1)
    await Promise.all([ps.stop(), expect(starting).rejects.toMatchObject({errorName: 'CANCELED'})])
    master.isDown = false
    expect((await started()).nodeId).toBe(1)
  })
})

describe('a start is refused, and nothing on disk is changed, when', () => {
  const filesOf = (path: string) => readdir(path).catch(() => null)

  it.each(['rpc_port', 'raft_heartbeat_port', 'raft_replicate_port'] as const)('%s is taken', async (name) => {
    const holder = createTcpServer()
    await new Promise<void>((resolve) => holder.listen(0, '127.0.0.1', resolve))
    const {port} = holder.address() as AddressInfo
    const refused = server({ps: {[name]: port}}).start()
    await expect(refused).rejects.toMatchObject({
      errorName: 'PORT_TAKEN',
      detail: `ps.${name} 127.0.0.1:${port} is in use`,
    })
    await new Promise((resolve) => holder.close(resolve))
    expect(await filesOf(join(root, 'data'))).toBeNull()
    expect(await store.get(repository.keys.sequence('node'))).toBeNull()
  })

  it('the data belongs to another cluster', async () => {
    const meta = join(root, 'server_meta.txt')
    await writeFile(meta, '{"Id":7,"ClusterName":"other"}')
    await expect(server({data: root}).start()).rejects.toMatchObject({errorName: 'FOREIGN_NODE_ID'})
    expect(await filesOf(root)).toEqual(['server_meta.txt'])
    expect(await readFile(meta, 'utf8')).toBe('{"Id":7,"ClusterName":"other"}')
  })

  it('only the file with the node id is missing, until it is written as the hint says', async () => {
    const first = await started()
    await first.stop()
    await mkdir(join(root, 'data', 'data', '4'), {recursive: true})
    const meta = join(root, 'data', 'server_meta.txt')
    await rm(meta)
    const {detail, hint} = await server()
      .start()
      .catch((thrown) => thrown)
    expect(detail).toContain('contains data of a server whose id is missing')
    await writeFile(meta, String(/\{.*\}/.exec(hint)).replace(':N,', `:${first.nodeId},`))
    expect((await started()).nodeId).toBe(first.nodeId)
  })

  it('another process has the data', async () => {
    await started()
    const before = await filesOf(join(root, 'data'))
    await expect(server().start()).rejects.toMatchObject({errorName: 'DATA_DIR_LOCKED'})
    expect(await filesOf(join(root, 'data'))).toEqual(before)
  })

  it('the list of what a damaged log has cost is damaged too, and the hint warns not to empty what may be the only copy', async () => {
    const first = await started()
    await call(first, 'createPartition', {partitionId: one, space: testSpace()})
    await call(first, 'upsert', {partitionId: one, documents: encodeDocuments([whole('a', 1), whole('b', 2)])})
    await first.stop()
    const list = join(root, 'data', 'raft', 'damage.json')
    await writeFile(list, '{"format":1,"crc32":1,"body":{"groups":[]}}')
    const space = testSpace()
    master.spaces = [{...space, partitions: space.partitions.map((own) => ({...own, replicas: [nodeId(1)]}))}]
    const error = await server()
      .start()
      .catch((thrown) => thrown)
    expect(error).toMatchObject({errorName: 'DATA_CORRUPT', facts: {partitions: [one]}})
    expect(error.hint).toMatch(/^Do not delete, empty or reuse .*\/data, which contains partition 1\. Keep it as it is/)
    expect(error.hint).toMatch(/^This is the only copy of partition 1\.$/m)
  })

  it('an old copy of the data took its place, and others have replicas of its partitions', async () => {
    const [data, copy] = [join(root, 'data'), join(root, 'copy')]
    const first = await started()
    copyAtRest(data, copy)
    await first.stop()
    const space = testSpace()
    const listedOn = (...replicas: number[]) => {
      const partitions = space.partitions.map((own) => ({...own, replicas: replicas.map(nodeId)}))
      master.spaces = [{...space, partitions}]
    }
    listedOn(1, 2)
    const refused = await server({data: copy})
      .start()
      .catch((thrown) => thrown)
    expect(refused).toMatchObject({errorName: 'DATA_CORRUPT', detail: expect.stringContaining('is an old copy of')})
    expect(refused.hint).toContain(`vearchctl meta delete ${repository.keys.startedServer(nodeId(1))}`)
    await (await started()).stop()
    listedOn(1)
    await started({data: copy})
  })

  it('the data directory cannot be written', async () => {
    await writeFile(join(root, 'file'), '')
    const refused = server({data: join(root, 'file', 'data')}).start()
    await expect(refused).rejects.toMatchObject({errorName: 'DATA_DIR_UNWRITABLE'})
    expect(await filesOf(root)).toEqual(['file'])
  })
})

it('a server does not take a node id that is live at another address', async () => {
  await writeFile(join(root, 'server_meta.txt'), JSON.stringify({Id: 7, ClusterName: repository.keys.cluster}))
  const {id} = await store.grantLease(60)
  const key = `${repository.keys.serverPrefix}7`
  await store.transact({then: [putRecord(key, {name: 7, ip: '127.0.0.1', rpc_port: 1}, id)]})
  await expect(server({data: root}).start()).rejects.toMatchObject({errorName: 'NODE_ID_LIVE_ELSEWHERE'})
  expect((await store.get(key))?.lease).toBe(id)
  await store.revokeLease(id)
})

describe('a running partition server', () => {
  async function serving(): Promise<PartitionServer> {
    const ps = await started()
    await call(ps, 'createPartition', {partitionId: one, space: testSpace()})
    return ps
  }

  it('serves documents', async () => {
    const ps = await serving()
    const documents = encodeDocuments([whole('a', 1), whole('b', 2), whole('c', 3)])
    const {results} = await call(ps, 'upsert', {partitionId: one, documents})
    expect(results).toEqual(['a', 'b', 'c'].map((id) => ({id, code: 0})))

    const found = (await call(ps, 'search', search('v', [0, 0], [3, 0]))).hits
    expect(found.map((hits) => hits.map(({document, score}) => [document.id, score]))).toEqual([
      [
        ['a', 1],
        ['b', 4],
      ],
      [
        ['c', 0],
        ['b', 1],
      ],
    ])
    const read = {partitionId: one, projection: everything, leader: true}
    const got = await call(ps, 'get', {...read, ids: ['c', 'x', 'a']})
    expect(got.documents).toEqual([
      {docid: 2, ...whole('c', 3)},
      {docid: 0, ...whole('a', 1)},
    ])
    const next = await call(ps, 'getByDocid', {...read, docids: [-1, 1, 2], next: true})
    expect(next.found).toEqual([true, true, false])
    expect(next.documents.map(({id}) => id)).toEqual(['a', 'c'])
    const filter = {operator: 'AND', conditions: [{field: 'n', operator: '>', value: 1}]} as const
    const queried = await call(ps, 'query', {...read, filter, offset: 1, limit: 5})
    expect(queried.documents.map(({id}) => id)).toEqual(['c'])
    expect(await call(ps, 'delete', {partitionId: one, ids: ['a', 'x']})).toMatchObject({deleted: ['a']})
    expect(await call(ps, 'deleteByFilter', {partitionId: one, filter, limit: 1})).toMatchObject({deleted: ['b']})
    await call(ps, 'flush', {partitionId: one})
    const {partitions} = await call(ps, 'partitionInfo', {partitionIds: [], detail: false})
    expect(partitions).toMatchObject([{pid: 1, doc_num: 1, max_docid: 2, status: 4, color: 'green'}])
  })

  it('combines searches of several vectors by id and weight', async () => {
    const ps = await serving()
    await call(ps, 'upsert', {
      partitionId: one,
      documents: encodeDocuments([whole('a', 1), whole('b', 2), whole('c', 5)]),
    })
    const {vectors, ...rest} = search('v', [1, 0])
    const [near] = search('v', [1, 0]).vectors
    const [far] = search('v', [5, 0]).vectors
    const both = {...rest, vectors: [...vectors.slice(1), near, far].filter((v) => v !== undefined), weights: [1, 0.5]}
    const [hits] = (await call(ps, 'search', {...both, topK: 3})).hits
    // a: 0 + 16/2, b: 1 + 9/2, c: 16 + 0
    expect(hits?.map(({document, score}) => [document.id, score])).toEqual([
      ['b', 5.5],
      ['a', 8],
      ['c', 16],
    ])
    const [second] = (await call(ps, 'search', {...both, topK: 2, offset: 1})).hits
    expect(second?.map(({document}) => document.id)).toEqual(['a', 'c'])
  })

  it('answers bad requests with an error, and continues', async () => {
    const ps = await serving()
    const bad: Promise<unknown>[] = [
      call(ps, 'search', search('v', [1, 2, 3])),
      call(ps, 'search', search('s', [1, 2])),
      call(ps, 'search', search('nothing', [1, 2])),
      call(ps, 'search', {...search('v', [1, 2]), topK: -1}),
      call(ps, 'search', {...search('v', [1, 2]), vectors: []}),
      call(ps, 'upsert', {partitionId: one, documents: Uint8Array.of(0)}),
      call(ps, 'delete', {partitionId: one, ids: [5 as unknown as string]}),
      call(ps, 'get', {partitionId: partitionId(9), ids: [], projection: everything, leader: false}),
      call(ps, 'updatePartition', {partitionId: one, space: {...testSpace(), space_properties: {}}}),
    ]
    const codes = (await Promise.allSettled(bad)).map((result) =>
      result.status === 'rejected' ? result.reason.errorName : 'answered',
    )
    expect(codes).toEqual([
      ...Array.from({length: 5}, () => 'PARAM_ERROR'),
      'RPC_PARAM_ERROR',
      'RPC_PARAM_ERROR',
      'PARTITION_NOT_EXIST',
      'PARAM_ERROR',
    ])
    expect(await call(ps, 'ping', {})).toMatchObject({nodeId: 1})
  })

  it('lists the calls that it serves, and ends one that an operator cancels', async () => {
    const ps = await serving()
    // Documents are fetched a few at a time, so these keep the call busy for seconds.
    const ids = Array.from({length: 1_000_000}, () => 'none')
    const projection = {fields: 'all', vectors: []} as const
    const asked = {partitionId: one, ids, projection, leader: false, partOf: 'abcdef-1'}
    const refused = expect(call(ps, 'get', asked)).rejects.toMatchObject({
      errorName: 'CANCELED',
      outcome: 'rejected',
      detail: expect.stringMatching(/was cancelled by an operator$/),
    })
    const running = async () => (await call(ps, 'requestRecords', {which: 'running'})).requests
    await until('the call runs', async () => (await running()).length === 1)
    const [request] = await running()
    expect(request).toMatchObject({route: 'get', partition_id: 1, space_name: 'ts_space', part_of: 'abcdef-1'})
    expect(await call(ps, 'cancelRequest', {id: request?.id ?? ''})).toMatchObject({requests: [{id: request?.id}]})
    await refused
    expect(await running()).toEqual([])
    expect(await call(ps, 'requestRates', {})).toMatchObject({errors: 1})
  })

  it('stores settings, and reports its statistics', async () => {
    const ps = await serving()
    await call(ps, 'setEngineConfig', {partitionId: one, config: {refresh_interval: -1, slow_search_time: 5}})
    expect(await storedConfig()).toEqual({refresh_interval: -1, slow_search_time: 5})
    await call(ps, 'setResourceLimit', {partitionIds: [one], exhausted: true})
    const refused = call(ps, 'upsert', {partitionId: one, documents: encodeDocuments([whole('a', 1)])})
    await expect(refused).rejects.toMatchObject({errorName: 'PARTITION_RESOURCE_EXHAUSTED'})
    expect(await call(ps, 'replicaReport', {partitionId: one})).toMatchObject({isMarked: true})
    const absent = call(ps, 'setResourceLimit', {partitionIds: [partitionId(2)], exhausted: true})
    await expect(absent).rejects.toMatchObject({errorName: 'PARTITION_NOT_EXIST'})
    expect(await call(ps, 'stats', {})).toMatchObject({status: 200, ip: '127.0.0.1', partition_infos: [{pid: 1}]})
  })

  it('takes the settings of a space that were changed while it was down', async () => {
    const ps = await serving()
    await call(ps, 'setEngineConfig', {partitionId: one, config: {refresh_interval: 2_000, enable_id_cache: false}})
    await ps.stop()
    const {id, db_id} = testSpace()
    const changed = {id, db_id, refresh_interval: 7_000, enable_id_cache: true, slow_search_time: 9}
    await repository.store.transact({then: [putRecord(repository.keys.spaceConfig(db_id, id), changed)]})
    master.p_ids = [one]
    master.spaces = [testSpace()]
    await started()
    await until('the settings are current', async () => (await storedConfig())?.refresh_interval === 7_000)
    expect(await storedConfig()).toMatchObject(changed)
  })

  it('begins anew with a copy from before a change of the indexes, and refuses one with other fields by their names', async () => {
    const ps = await serving()
    await call(ps, 'upsert', {partitionId: one, documents: encodeDocuments([whole('a', 1), whole('b', 2)])})
    const change = Number.MAX_SAFE_INTEGER
    const {directory} = await call(ps, 'retireReplica', {partitionId: one, change, reason: 'test'})
    const {fields, ...space} = testSpace()
    const other = {...space, fields: [...fields, {name: 'more', type: 'integer'}]}
    await expect(call(ps, 'beginAnew', {partitionId: one, space: other, directory, term: 1})).rejects.toMatchObject({
      errorName: 'GUARD_FAILED',
      detail: expect.stringMatching(/other fields than space ts_space: more$/),
    })
    expect(await call(ps, 'beginAnew', {partitionId: one, space: hnswSpace(), directory, term: 1})).toEqual({
      documents: 2,
    })
    await until('the partition serves', async () => {
      const {hits} = await call(ps, 'search', search('v', [1, 0])).catch(() => ({hits: []}))
      return hits[0]?.length === 2
    })
  })

  /** Returns a server that has moved its partition into quarantine after a kill, with four writes in the log alone. */
  async function quarantinedAfterKill(): Promise<{ps: PartitionServer; directory: string}> {
    const first = await serving()
    const upsert = (...documents: ReturnType<typeof whole>[]) =>
      call(first, 'upsert', {partitionId: one, documents: encodeDocuments(documents)})
    await upsert(whole('a', 1), whole('b', 2))
    await call(first, 'flush', {partitionId: one})
    await upsert(whole('c', 3))
    await upsert(whole('a', 4))
    await call(first, 'delete', {partitionId: one, ids: ['b']})
    await upsert(whole('d', 5))
    const data = join(root, 'copy')
    copyAtRest(join(root, 'data'), data)
    await first.stop()
    const ps = await started({data})
    const retirement = {partitionId: one, change: Number.MAX_SAFE_INTEGER, reason: 'test'}
    await call(ps, 'retireReplica', retirement)
    const [copy] = (await call(ps, 'quarantine', {})).data
    expect(copy).toMatchObject({documents: 2, log_writes: 4})
    return {ps, directory: copy?.directory ?? ''}
  }

  it('begins anew with the writes that a copy has in its log alone', async () => {
    const {ps, directory} = await quarantinedAfterKill()
    expect(await call(ps, 'beginAnew', {partitionId: one, space: hnswSpace(), directory, term: 1})).toEqual({
      documents: 3,
    })
    await until('the partition leads', async () => (master.leaders.at(-1)?.term ?? 0) > 1)
    await call(ps, 'upsert', {partitionId: one, documents: encodeDocuments([whole('e', 6)])})
    const got = await call(ps, 'get', {partitionId: one, ids: [...'abcde'], projection: everything, leader: true})
    expect(got.documents).toEqual([
      {docid: 0, ...whole('a', 4)},
      {docid: 2, ...whole('c', 3)},
      {docid: 3, ...whole('d', 5)},
      {docid: 4, ...whole('e', 6)},
    ])
  })

  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['damaged', (bytes) => bytes.fill(0xff, bytes.length >> 1, (bytes.length >> 1) + 8)],
    ['cut short', (bytes) => bytes.subarray(0, bytes.length >> 1)],
  ])('refuses a copy whose log is %s, and begins with its checkpoint once the log is moved away', async (_, spoil) => {
    const {ps, directory} = await quarantinedAfterKill()
    const raft = join(directory, 'raft')
    const segment = join(raft, segmentNames(await readdir(raft))[0] ?? '')
    await writeFile(segment, spoil(await readFile(segment)))
    const begin = () => call(ps, 'beginAnew', {partitionId: one, space: testSpace(), directory, term: 1})
    await expect(begin()).rejects.toMatchObject({errorName: 'DATA_CORRUPT', hint: expect.stringContaining(raft)})
    await rm(raft, {recursive: true})
    expect((await call(ps, 'quarantine', {})).data).toMatchObject([{documents: 2, log_writes: 0}])
    expect(await begin()).toEqual({documents: 2})
  })

  it('reports its leaders to the second master when the first is down', async () => {
    const down = new TestMaster(repository)
    await down.start()
    down.isDown = true
    const ps = await started({masters: [down.port, master.port]})
    await call(ps, 'createPartition', {partitionId: one, space: testSpace()})
    await until('the leader is known', () => master.leaders.length === 1)
    expect(master.leaders).toMatchObject([{id: 1, leader_name: 1, term: 1, replicas: [1], partition_slot: 0}])
    down.stop()
  })

  it('reports its leaders until a master has accepted the report', async () => {
    const ps = await started()
    master.isDown = true
    await call(ps, 'createPartition', {partitionId: one, space: testSpace()})
    master.isDown = false
    await until('the leader is known', () => master.leaders.length > 0)
    expect((await repository.partition(one))?.value).toMatchObject({leader_name: 1})
  })

  it('reports the leader of one partition at once while the report on another is refused repeatedly', async () => {
    const ps = await started()
    master.failing.add(one)
    await call(ps, 'createPartition', {partitionId: one, space: testSpace()})
    for (const id of [2, 3, 4, 5].map(partitionId)) {
      await call(ps, 'createPartition', {partitionId: id, space: testSpace(id)})
      await until(`partition ${id} is known`, () => master.leaders.some((told) => told.id === id), 1_000)
    }
    expect(master.leaders.map(({id}) => id)).not.toContain(one)
  })

  it('keeps the ids that it holds from new servers, and raises the sequences to them at its start', async () => {
    const first = await started()
    const space = testSpace(9)
    await call(first, 'joinPartition', {partitionId: partitionId(9), space, voters: [nodeId(4)], change: 1})
    const {keys} = repository
    await store.transact({then: [{type: 'delete', key: keys.sequence('node')}]})
    await expect(started({data: join(root, 'named'), namedId: 3})).rejects.toThrow('ids up to 4')
    expect((await started({data: join(root, 'second')})).nodeId).toBe(5)
    await Promise.all(servers.splice(0).map((server) => server.stop()))
    await store.transact({then: [{type: 'delete', key: keys.sequence('node')}]})
    expect((await started({data: join(root, 'third')})).nodeId).toBe(6)
    await started()
    expect((await repository.record(keys.sequence('partition')))?.value).toBe(9)
  })

  it('refuses writes and changes that mean another space', async () => {
    const ps = await serving()
    const space = {...testSpace(), uuid: 'b2'}
    const refused = {errorName: 'PARTITION_NOT_EXIST'}
    await expect(call(ps, 'updatePartition', {partitionId: one, space})).rejects.toMatchObject(refused)
    await expect(call(ps, 'delete', {partitionId: one, owner: space, ids: ['a']})).rejects.toMatchObject(refused)
    await expect(call(ps, 'deletePartition', {partitionId: one})).rejects.toMatchObject({errorName: 'PARTITION_EXIST'})
    // A master of an earlier version names the space only in the record of the removal.
    const removal = {space_id: space.id, pending: [{partition: one, nodes: [1]}]}
    await store.transact({then: [putRecord(repository.keys.removal(space.id), removal)]})
    await call(ps, 'deletePartition', {partitionId: one})
    expect(ps.partitions?.ids()).toEqual([])
  })

  it('lists its partitions in its record', async () => {
    const ps = await serving()
    const listed = async () => (await repository.servers()).items[0]?.value.p_ids
    await until('the partition is listed', async () => (await listed())?.length === 1)
    await call(ps, 'deletePartition', {partitionId: one, owner: testSpace()})
    await until('the partition is no longer listed', async () => (await listed())?.length === 0)
  })

  it('has its documents after a restart, and a newer term', async () => {
    const before = await serving()
    await call(before, 'upsert', {partitionId: one, documents: encodeDocuments([whole('a', 1)])})
    await before.stop()
    expect((await repository.servers()).items).toEqual([])
    await expect(call(before, 'ping', {}, 500)).rejects.toMatchObject({errorName: 'CALL_RPCCLIENT_FAILED'})
    master.p_ids = [one]
    const after = await started()
    await until('the leader is known', () => master.leaders.at(-1)?.term === 2)
    const got = await call(after, 'get', {partitionId: one, ids: ['a'], projection: everything, leader: true})
    expect(got.documents).toEqual([{docid: 0, ...whole('a', 1)}])
  })
})

describe('a server whose log is damaged', () => {
  const two = partitionId(2)

  /** A server with two partitions. Returns its disk as a kill leaves it; the server has stopped. */
  async function killed(segmentBytes: number): Promise<string> {
    const first = await started({segmentBytes})
    for (const id of [one, two]) await call(first, 'createPartition', {partitionId: id, space: testSpace(id)})
    for (let n = 0; n < 20; n++) {
      for (const id of [one, two]) {
        await call(first, 'upsert', {partitionId: id, documents: encodeDocuments([whole(`d${n}`, n)])})
      }
    }
    const copy = join(root, 'copy')
    copyAtRest(join(root, 'data'), copy)
    await first.stop()
    master.p_ids = [one, two]
    return copy
  }

  /** Flips a byte in the first write of partition 2 with this document. */
  async function damage(data: string, document: string): Promise<void> {
    const raft = join(data, 'raft')
    for (const name of segmentNames(await readdir(raft))) {
      const path = join(raft, name)
      const bytes = await readFile(path)
      const salt = decodeHeader(bytes, Number.parseInt(name, 10), path) ?? 0
      const record = scanRecords(bytes, segmentHeaderBytes, salt).records.find(
        ({kind, group, payload}) =>
          kind === RecordKind.entry && group === two && Buffer.from(payload).includes(document),
      )
      if (record === undefined) continue
      const at = record.offset + recordHeaderBytes + 1
      await writeFile(path, bytes.fill((bytes[at] ?? 0) ^ 1, at, at + 1))
      return
    }
    throw new Error('the log has the write')
  }

  it.each([
    {where: 'the newest segment', segmentBytes: 1024 * 1024},
    {where: 'a complete segment, which is opened without reading its entries', segmentBytes: 2_048},
  ])('in $where serves the other partitions, and names what this one has lost', async ({segmentBytes}) => {
    const data = await killed(segmentBytes)
    await damage(data, 'd3')
    const after = await started({data, segmentBytes})
    const {partitions} = await call(after, 'partitionInfo', {partitionIds: [], detail: false})
    expect(partitions).toMatchObject([
      {pid: 1, doc_num: 20},
      {pid: 2, error: expect.stringMatching(/has lost log entry \d+ of partition 2.*partitions salvage 2/)},
    ])
    const loss = await call(after, 'salvagePartition', {partitionId: two, accept: true})
    expect(loss).toMatchObject({other: null, lost: [[expect.any(Number), expect.any(Number)]], mayLackMore: false})
    const {partitions: opened} = await call(after, 'partitionInfo', {partitionIds: [two], detail: false})
    expect(opened).toMatchObject([{pid: 2, doc_num: 19}])
  })
})
