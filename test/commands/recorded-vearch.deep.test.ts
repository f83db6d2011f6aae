/**
 * Commands against recordings of a real Vearch: its metadata in a store, and a master that repeats its answers. The recordings are
 * not part of the project, and the tests are skipped without them.
 */
import {existsSync} from 'node:fs'
import {readFile, writeFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {planOf, type Step} from '../../src/admin/plan/plan.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {parseJson, stringifyJson} from '../../src/entity/json.js'
import {startEmbedded, type TestStore} from '../harness/embedded-store.js'
import {home, runCli, runJson} from '../harness/run-cli.js'

const recordings = fileURLToPath(new URL('../../../shared/vearch-recorded', import.meta.url))

interface Exchange {
  readonly to: string
  readonly method: string
  readonly path: string
  readonly status: number
  readonly answer: unknown
}

let metadata: TestStore
let exchanges: readonly Exchange[] = []
/** The requests other than GET that the master got, and its answers to the next ones. */
let writes: string[] = []
let writeAnswers: object[] = []

const master = createServer((request, response) => {
  const [path = ''] = (request.url ?? '').split('?')
  if (request.method !== 'GET') {
    writes.push(`${request.method} ${path}`)
    return void response.end(JSON.stringify(writeAnswers.shift() ?? {code: 0}))
  }
  const known = exchanges.find((one) => one.to === 'master' && one.status > 0 && one.path.split('?')[0] === path)
  response.writeHead(known?.status ?? 404).end(stringifyJson(known?.answer ?? null))
})
const masterPort = () => (master.address() as AddressInfo).port

/** Every address becomes one of this machine. Nothing listens at the ports of servers, which would not understand the commands anyway. */
async function linesOf<T>(state: string, file: string): Promise<T[]> {
  const text = (await readFile(join(recordings, state, file), 'utf8'))
    .replaceAll('10.99.0.', '127.0.0.')
    .replaceAll(/((?:rpc|raft_heartbeat|raft_replicate)_port\\?":)\d+/g, (_, key) => `${key}1`)
    .replaceAll(/(api_port\\?":)\d+/g, (_, key) => `${key}${masterPort()}`)
  return text
    .trimEnd()
    .split('\n')
    .map((line) => parseJson(line) as T)
}

async function replay(state: string, without = /^$/): Promise<void> {
  const [, ...records] = await linesOf<{key: string; value: string}>(state, 'etcd.jsonl')
  const kept = records.filter(({key}) => !key.includes('/router/') && !without.test(key))
  await metadata.store.transact({then: [{type: 'deletePrefix', prefix: '/vearch/'}]})
  await metadata.store.transact({then: kept.map(({key, value}) => ({type: 'put', key, value}))})
  exchanges = await linesOf<Exchange>(state, 'http.jsonl')
  writes = []
  writeAnswers = []
}

const passwordFile = join(home, 'vearch-password')
const etcdOnly = () => [
  '--etcd',
  `127.0.0.1:${metadata.store.port}`,
  '--cluster',
  'vearch',
  '--password-file',
  passwordFile,
]
const masterFlag = () => ['--master', `127.0.0.1:${masterPort()}`]
const command = (line: string, ...rest: string[]) => runJson([...line.split(' '), ...rest, '-y', ...etcdOnly()])
const revision = async () => (await metadata.store.status()).revision

async function expectRefusal(line: string, ...rest: string[]): Promise<void> {
  const before = await revision()
  const {code, body} = await command(line, ...rest)
  expect([code, body.error?.message]).toEqual([6, expect.stringContaining('because this cluster is Vearch')])
  expect([writes, await revision()]).toEqual([[], before])
}

describe.skipIf(!existsSync(recordings))('on a recorded Vearch', () => {
  beforeAll(async () => {
    metadata = await startEmbedded()
    await new Promise<void>((resolve) => master.listen(0, '127.0.0.1', resolve))
    await writeFile(passwordFile, 'secret', {mode: 0o600})
  })
  afterAll(async () => {
    master.close()
    await metadata?.stop()
  })

  test.each([
    'space partitions set shop/single 4',
    'space partitions set shop/single 4 --dry-run',
    'space partitions cancel shop/single',
    'space ranges add logs/visits older 2001-01-01',
    'space replicas set shop/items 2',
    'partitions restore 6 --force=down',
    'partitions restore 4 --empty --force=down',
    'partitions salvage 6',
    'partitions quarantine clear',
    'partitions move 6 --from 2 --to 4 --rate 1MB',
    'partitions transfer-leader 6',
    'node drain 1 --leaders-only',
    'node decommission cancel 2',
    'node ping',
    'node logs 2',
    'partitions quarantine',
    'partitions verify --deep',
    'node stop 2',
    'node log-level 2 debug',
    'meta put partition/6 {"id":6,"space_id":3,"db_id":1,"partition_slot":0,"replicas":[1]} --force=blind',
    'meta delete space/1/3',
    'backup create shop/items --to /nowhere',
    'backup schedule shop/items --to /nowhere',
    'backup restore shop/items --from /nowhere --at 2020-01-01T00:00:00Z',
    'space undelete shop/gone',
    'space purge shop/gone',
    'user create-key app --role defaultDocumentAdmin',
    'role create team --grant ResourceDocument=ReadOnly --confine shop',
    'tasks list',
    'tasks cancel restart',
    'node restart --all',
    'node restart --all --upgrade',
  ])('%s is refused before any write', async (line) => {
    await replay('ps-killed')
    await expectRefusal(line)
  })

  test.each<[string, RegExp]>([
    ['its running servers', /\/(?:member|fail)\//],
    ['its failed servers', /\/(?:member|vearch\/server)\//],
    ['the record of its master', /\/server\//],
  ])('it is known by %s, while no master answers', async (_, without) => {
    await replay('ps-killed', without)
    await expectRefusal('space partitions set shop/single 4', '--master', '127.0.0.1:1')
  })

  test('it is known by its master alone', async () => {
    await replay('healthy', /\/(?:member|server)\//)
    await expectRefusal('space partitions set shop/single 4', ...masterFlag())
  })

  test('a stored plan is refused before its first step', async () => {
    await replay('healthy')
    const cordon: Step = {do: 'writeRecord', key: '/vearch/vearchctl/cordons/1', before: null, after: '{}'}
    const transfer: Step = {do: 'transferLeader', partition: partitionId(6), from: nodeId(1), to: nodeId(2)}
    const content = {action: 'test', cluster: 'vearch', preconditions: [], verify: [], blocked: []}
    const file = join(home, 'vearch-plan.json')
    await writeFile(file, stringifyJson(planOf({...content, revision: await revision(), steps: [cordon, transfer]}, 0)))
    await expectRefusal('plan apply', file)
  })

  test.each([
    ['space ranges add logs/visits later 2999-01-01', 'PUT /dbs/logs/spaces/visits'],
    ['space ranges drop logs/visits old', 'PUT /dbs/logs/spaces/visits'],
    ['space replicas set shop/ivf 3', 'POST /schedule/change_replicas'],
    ['space replicas set shop/items 2 --force=replicas', 'POST /schedule/change_replicas'],
    ['space delete shop/ivf', 'DELETE /dbs/shop/spaces/ivf'],
  ])('%s is sent', async (line, request) => {
    await replay('healthy')
    await command(line)
    expect(writes).toEqual([request])
  })

  test('as a cluster of this program whose servers cannot be called, partitions restore changes nothing', async () => {
    await replay('two-ps-stopped')
    for (const key of ['/vearch/server/3', '/vearch/server/4']) {
      const server = parseJson(new TextDecoder().decode((await metadata.store.get(key))?.value)) as object
      const value = stringifyJson({...server, version: {build_version: '0.2.0', build_time: '', commit_id: ''}})
      await metadata.store.transact({then: [{type: 'put', key, value}]})
    }
    const before = await revision()
    const {code, body} = await command('partitions restore 5 --empty --node 3 --force=down')
    expect([code, body.error?.message, await revision()]).toEqual([4, expect.stringContaining('ECONNREFUSED'), before])
  })

  test('a command that fails halfway lists what it has done, and what it may have done', async () => {
    await replay('healthy')
    const answers = () => [{code: 0}, {code: 704, msg: 'call_rpcclient_failed'}]
    writeAnswers = answers()
    const what = 'POST /schedule/change_replicas'
    expect((await command('space replicas set shop/single 3')).body.error).toMatchObject({
      outcome: 'unknown',
      changes: [
        {what, outcome: 'done'},
        {what, outcome: 'unknown'},
      ],
    })
    writeAnswers = answers()
    const {stderr} = await runCli(['space', 'replicas', 'set', 'shop/single', '3', '-y', ...etcdOnly()])
    expect(stderr).toMatch(/^done before the error: POST \S+ \(vearchctl audit show \w+\)\nmay have been done: POST/m)
  })

  const asked = (line: string) => command(line, ...masterFlag())

  test('a new replica lags by the entries that it has not applied, and is not called equal', async () => {
    await replay('replica-catching-up')
    expect((await asked('partitions show 23')).body.data).toMatchObject([
      {node: 2, lag: 0},
      {node: 4, applied: 4, lag: 58},
    ])
    expect((await asked('partitions verify 23')).body.data).toMatchObject([{verdict: 'notComparable'}])
  })

  test('replicas are compared by what each of them reports', async () => {
    await replay('healthy')
    const {code, body} = await asked('partitions verify 1')
    expect([code, body.data]).toMatchObject([
      0,
      [{verdict: 'equal', replicas: [{docs: 985}, {docs: 985}, {docs: 985}]}],
    ])
  })

  test('replicas with equal documents and other docids do not differ', async () => {
    await replay('after-partitions-set')
    expect((await asked('partitions verify 3')).body.data).toMatchObject([{verdict: 'equal'}])
  })

  test('its own program is advised for a server that is down, and no step of our upgrade', async () => {
    await replay('ps-killed')
    expect((await asked('doctor VC103')).body.data?.[0]).toMatchObject({next: 'vearch -conf FILE ps  # on 127.0.0.13'})
    expect((await asked('upgrade check')).body.data).toMatchObject([{word: 'BLOCKED', steps: []}])
  })

  test('a partition that only the record of a server still lists is not called its data', async () => {
    await replay('ps-frozen')
    expect((await asked('doctor VC110')).body.data).toEqual([])
  })

  test.each([
    'partitions move 6 --from 2 --to 4',
    'partitions remove-replica 6 --from 1',
    'node replace 3 --to 4',
    'repair VC103',
  ])('%s is planned without a transfer of the leader', async (line) => {
    await replay('ps-killed')
    const {body} = await asked(`${line} --dry-run`)
    expect(body.data?.map(({step}) => String(step).split(' ')[0])).toSatisfy(
      (verbs) => verbs.length > 0 && !verbs.includes('transfer'),
    )
  })

  test('a replica that only the record of the space lacks is not advised to be added again', async () => {
    await replay('after-partitions-set')
    expect((await asked('doctor VC103')).body.data).toMatchObject([{next: 'vearchctl repair VC104 6'}])
  })

  test('an empty partition may have been added later', async () => {
    await replay('after-partitions-set')
    expect((await asked('doctor VC144')).body.data).toMatchObject([{message: {id: 'VC144.vearch'}}])
  })

  test('a frozen server, of which Vearch keeps no record, has the address from the history of etcd', async () => {
    await replay('healthy')
    await replay('ps-frozen')
    expect((await asked('node list')).body.data).toContainEqual(
      expect.objectContaining({id: '2', address: '127.0.0.12:1'}),
    )
  })

  test('a cordon comes with the warning that its masters ignore it', async () => {
    await replay('healthy')
    const {stderr} = await runCli(['node', 'cordon', '2', '-y', ...etcdOnly()])
    expect(stderr).toContain('the masters of Vearch ignore a cordon')
  })

  test.each(['count shop/single', 'get shop/single S5'])(
    'documents %s says that partitions are missing',
    async (line) => {
      await replay('two-ps-stopped')
      // The recorded master stands in for a router, which passes its answers on.
      const router = ['--router', `127.0.0.1:${masterPort()}`]
      const {code, stderr} = await runCli(['documents', ...line.split(' '), ...etcdOnly(), ...router])
      expect([code, stderr]).toEqual([8, expect.stringContaining('only 3 of 4 partitions respond')])
    },
  )

  test.each(['ps-killed', 'ps-frozen', 'two-ps-stopped', 'after-partitions-set', 'replica-catching-up'])(
    'in the state %s, nothing is advised that does not work there',
    async (state) => {
      await replay(state)
      const lines = [
        'doctor',
        'health --explain',
        ...[1, 4, 6].map((id) => `why partition ${id}`),
        'why node 2',
        'why node 3',
      ]
      for (const line of lines) {
        const {stdout} = await runCli([...line.split(' '), '--no-truncate', ...etcdOnly(), ...masterFlag()])
        expect(stdout, line).not.toBe('')
        expect(stdout, line).not.toMatch(
          /vearchctl (?:partitions (?:restore|transfer-leader|rebalance --by leaders)|node (?:ping|stop|start))/,
        )
      }
    },
  )
})
