/** The metadata is lost without a backup or a copy, and the spaces come back from their servers. */
import {cp, mkdtemp, rm} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {afterAll, assert, beforeAll, expect, it} from 'vitest'
import type {Space} from '../../src/entity/space.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {missingIn} from '../harness/writer.js'

interface Report {
  readonly status: string
  readonly partitions: readonly {readonly raft_status?: {readonly Replicas: object}}[]
}

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 3, embedded: true, global: 'limited_replica_num = false'})
})
afterAll(() => cluster?.stop())

/** Each command runs as on a new machine, which has no copy of the metadata. */
async function run(...words: string[]) {
  const environment = {XDG_STATE_HOME: await mkdtemp(join(cluster.directory, 'state-'))}
  const {code, stdout, stderr} = await runCli([...words, '--conf', cluster.conf], {environment})
  return {code, text: stdout + stderr}
}
async function change(...words: string[]) {
  const {code, text} = await run(...words, '--yes')
  expect(code, text).toBe(0)
}
const recover = (key: string, name: string) => run('meta', 'recover', key, '--as', name, '--yes')
const advice = async () => (await run('doctor', 'VC109')).text.match(/meta recover \S+ --as \S+/g) ?? []

const at = (space_name: string) => ({db_name: 'web', space_name})
const ids = Array.from({length: 40}, (_, number) => `d${number}`)
const fields = [
  {name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}},
  {name: 'day', type: 'date'},
]
const write = (name: string, some: readonly string[], more = {}) =>
  cluster.ask('POST', '/document/upsert', {
    ...at(name),
    documents: some.map((_id) => ({_id, v: [1, 2], day: '2025-05-05', ...more})),
  })

async function filled(name: string, more: object): Promise<Space> {
  const space = await cluster.ask<Space>('POST', '/dbs/web/spaces?timeout=30000', {name, fields, ...more})
  await write(name, ids)
  return space
}
async function serves(name: string, more = {}) {
  const read = async () => (await cluster.request('POST', '/document/query', {...at(name), document_ids: ids})).body
  await expect.poll(async () => JSON.stringify(await read())).toContain(`"total":${ids.length}`)
  await until(`${name} takes writes`, () => write(name, ids, more).then(Boolean, () => false))
}
async function withoutMaster(work: (data: string) => Promise<unknown>) {
  await cluster.masters[0]?.process.end()
  await work(join(dirname(cluster.conf), 'data'))
  cluster.masters[0]?.process.start()
  await cluster.masters[0]?.process.whenReady()
}
async function crashAndLoseMetadata() {
  const others = [...cluster.servers, ...cluster.routers].map(({process}) => process)
  await Promise.all(others.map((process) => process.end('SIGKILL')))
  await withoutMaster((data) => rm(data, {recursive: true}))
  for (const process of others) process.start()
  await Promise.all(others.map((process) => process.whenReady()))
}
function processOf(node: number) {
  const server = cluster.servers.find(({process}) => process.output.includes(`node ${node} of cluster`))
  assert(server !== undefined)
  return server.process
}
const isWell = () => expect.poll(async () => (await run('health', '--explain')).text, {interval: 500}).toMatch(/^OK$/m)

it('after all of it is lost, each space returns as its last change left it', async () => {
  await cluster.ask('POST', '/dbs/web')
  const alone = await filled('alone', {partition_num: 3, replica_num: 1})
  const moved = await filled('changed', {partition_num: 1, replica_num: 2})
  const ranges = ['2020', '2030'].map((year) => ({name: `to${year}`, value: `${year}-01-01`}))
  await filled('days', {partition_num: 1, replica_num: 3, partition_rule: {type: 'RANGE', field: 'day', ranges}})
  await change('partitions', 'move', `${moved.partitions[0]?.id}`, '--from', `${moved.partitions[0]?.replicas?.[0]}`)
  await change('space', 'fields', 'add', 'web/changed', 'price', 'integer')
  await change('space', 'ranges', 'drop', 'web/days', 'to2020', '--purge')
  // The crash comes before the replaced partition is removed.
  await change('space', 'partitions', 'set', 'web/changed', '2')

  const [late, ...others] = cluster.servers
  await Promise.all(cluster.servers.map(({process}) => process.end('SIGKILL')))
  await cluster.routers[0]?.process.end()
  await withoutMaster((data) => rm(data, {recursive: true}))
  for (const {process} of [...others, ...cluster.routers]) process.start()
  await until('doctor names the spaces', async () => (await advice()).length === 3)
  await Promise.all([...others, ...cluster.routers].map(({process}) => process.whenReady()))

  const key = `space/${alone.db_id}/${alone.id}`
  expect((await recover(key, 'web/alone')).text).toMatch(/not all replicas of partitions \d were found.*--force=down/s)
  late?.process.start()
  await late?.process.whenReady()
  expect((await recover(key, 'web/alone')).code).toBe(0)
  expect(await missingIn(cluster, at('alone'), ids)).toEqual([])
  // The db has its former id, so its name is known now.
  for (const command of await advice()) await change(...command.split(' '))
  for (const name of ['alone', 'days']) await serves(name)
  await serves('changed', {price: 3})
  await isWell()
  expect([await advice(), (await recover(key, 'web/again')).code]).toEqual([[], 3])
  expect((await run('partitions', 'verify', '--deep')).code).toBe(0)
  expect((await run('space', 'config', 'get', 'web/alone')).code).toBe(0)
})

it('after it went back in time, a newer space returns without a restart, and beside one of its name', async () => {
  const older = join(cluster.directory, 'older')
  await withoutMaster((data) => cp(data, older, {recursive: true}))
  await isWell()
  const {db_id, id} = await filled('newer', {partition_num: 2, replica_num: 3})
  await withoutMaster((data) => rm(data, {recursive: true}).then(() => cp(older, data, {recursive: true})))
  await until('doctor names it', async () => (await advice()).join().endsWith('--as web/newer'))
  await cluster.ask('POST', '/dbs/web/spaces?timeout=30000', {name: 'newer', fields, partition_num: 1, replica_num: 1})
  expect((await recover(`space/${db_id}/${id}`, 'web/newer')).text).toContain('space web/newer already exists')
  expect((await recover(`space/${db_id}/${id}`, 'web/former')).code).toBe(0)
  await serves('former')
  await isWell()
})

it('a record from a replica that had missed a new field is repaired when the others are back', async () => {
  const {db_id, id} = await filled('stale', {partition_num: 1, replica_num: 3})
  const [behind, ...others] = cluster.servers
  await behind?.process.end()
  await change('space', 'fields', 'add', 'web/stale', 'price', 'integer', '--force=down')
  await serves('stale', {price: 3})
  await Promise.all(others.map(({process}) => process.end()))
  await withoutMaster((data) => rm(data, {recursive: true}))
  behind?.process.start()
  await behind?.process.whenReady()
  // It takes a new id, which the servers that return do not know.
  await change('db', 'create', 'web')
  const words = ['meta', 'recover', `space/${db_id}/${id}`, '--as', 'web/stale', '--yes']
  expect((await run(...words)).text).toContain('--force=down')
  const forced = run(...words, '--force=down')
  await until('it is recorded', async () => (await cluster.request('GET', '/dbs/web/spaces/stale')).body.code === 0)
  for (const {process} of others) process.start()
  await Promise.all([forced, ...others.map(({process}) => process.whenReady())])
  await until('doctor notices', async () => (await run('doctor', 'VC195')).text.includes('repair VC195 web/stale'))
  const early = await run('space', 'fields', 'add', 'web/stale', 'weight', 'integer', '--yes')
  expect(early.text).toMatch(/newer fields than its record.*vearchctl repair VC195 web\/stale/s)
  await change('repair', 'VC195', 'web/stale')
  await change('space', 'fields', 'add', 'web/stale', 'weight', 'integer')
  const read = {...at('stale'), document_ids: ['d1']}
  await expect
    .poll(async () => (await cluster.request('POST', '/document/query', read)).body.data)
    .toMatchObject({documents: [{price: 3}]})
})

it.each(['learner', 'leader'])(
  'a space returns if it was lost during a move whose new replica was the %s',
  async (name) => {
    const {db_id, id, partitions} = await filled(name, {partition_num: 1, replica_num: 1})
    const first = Number(partitions[0]?.replicas?.[0])
    const [second, third] = [(first % 3) + 1, ((first + 1) % 3) + 1]
    const move = (from: number, to: number, wait = true) =>
      cluster.ask('POST', '/partitions/move_replica?timeout=30000', {
        partition_ids: [partitions[0]?.id],
        from,
        to,
        wait,
      })
    const report = () => cluster.ask<Report>('GET', `/dbs/web/spaces/${name}?detail=true`)
    const members = async () => Object.keys((await report()).partitions[0]?.raft_status?.Replicas ?? {}).map(Number)
    await move(first, third)
    await move(third, second)

    // The old leader proposes the learner, and the new one the removal of the old replica. The master waits for the answer.
    const proposer = name === 'learner' ? second : third
    const server = processOf(proposer)
    await server.end()
    server.environment = {VEARCHCTL_FAILPOINTS: 'membership.propose.after=delay:60000'}
    server.start()
    server.environment = {}
    await server.whenReady()
    await serves(name)
    await move(second, third, false)
    await expect.poll(members).toEqual([...new Set([proposer, third])].sort())
    await write(name, ['last'])
    await crashAndLoseMetadata()

    await change('meta', 'recover', `space/${db_id}/${id}`, '--as', `web/${name}`)
    const running = () => cluster.ask('GET', '/schedule/replica_changes?running=true')
    await expect.poll(running).toMatchObject({count: 0})
    expect([await members(), (await report()).status]).toEqual([[proposer], 'green'])
    expect(await missingIn(cluster, at(name), [...ids, 'last'])).toEqual([])
    // The ids of changes have begun again, and the replica on the third server has joined by a higher one.
    await move(proposer, first)
  },
)

it('a replica that a restore has abandoned stays closed', async () => {
  const {db_id, id, partitions} = await filled('restored', {partition_num: 1, replica_num: 1})
  const lost = Number(partitions[0]?.replicas?.[0])
  const target = (lost % 3) + 1
  await change('space', 'fields', 'add', 'web/restored', 'price', 'integer')
  await processOf(lost).end()
  await change('partitions', 'restore', `${partitions[0]?.id}`, '--empty', '--node', `${target}`, '--force=down')
  await until('it takes writes', async () => JSON.stringify(await write('restored', ['new'])).includes('"total":1'))
  await crashAndLoseMetadata()
  await change('meta', 'recover', `space/${db_id}/${id}`, '--as', 'web/restored')
  expect(await missingIn(cluster, at('restored'), ['new'])).toEqual([])
  expect(await cluster.ask('GET', '/schedule/replica_changes')).toMatchObject({count: 0})
  expect(await cluster.ask('GET', '/dbs/web/spaces/restored')).toMatchObject({
    doc_num: 1,
    partitions: [{node_id: target}],
  })
})
