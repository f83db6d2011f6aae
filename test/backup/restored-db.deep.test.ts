/** Restores a whole db to a second: a space with date ranges, a change of indexes, and spaces that came and went. */
import {mkdir, rm} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {completionKey, recordKey} from '../../src/backup/backup-layout.js'
import {secondText} from '../../src/backup/log/log-index.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const fields = [
  {name: 'n', type: 'integer', index: {name: 'n', type: 'SCALAR'}},
  {name: 'made', type: 'date'},
  {name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}},
]
const years = [2023, 2024]
const ranges = years.map((year) => ({name: `y${year}`, value: `${year + 1}-01-01`}))
const everything = {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 0}]}

let cluster: TestCluster
let storage: string
beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true})
  storage = join(cluster.directory, 'backups')
  await mkdir(storage)
  await cluster.ask('POST', '/dbs/db')
  await create('plain')
  await create('dated', {partition_rule: {type: 'RANGE', field: 'made', ranges}})
  await run(`backup schedule db --to ${storage} --log-every=1s`)
})
afterAll(() => cluster?.stop())

async function run(line: string) {
  const {body} = await runJson([...line.split(' '), '--conf', cluster.conf, '--yes'])
  expect(body.error).toBeUndefined()
  return body
}

function create(name: string, more = {}): Promise<unknown> {
  return cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name, partition_num: 2, replica_num: 1, fields, ...more})
}

let written = 0

async function write(space_name: string, inYears = years): Promise<void> {
  const documents = [...inYears, ...inYears].map((year) => ({
    _id: `d${++written}`,
    n: written,
    made: `${year}-06-01`,
    v: [written, 0],
  }))
  expect(await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name, documents})).toMatchObject({
    total: documents.length,
  })
}

interface Space {
  readonly space_name: string
  readonly partition_rule?: {readonly ranges: readonly {readonly name: string}[]}
}

/** For each space its indexes, and its documents by range. */
async function contentOf(db_name: string) {
  const contents = (await cluster.ask<Space[]>('GET', `/dbs/${db_name}/spaces`)).map(
    async ({space_name, partition_rule}) => {
      const documentsIn = async (partition_names: string[]) => {
        const query = {db_name, space_name, filters: everything, limit: 1_000, vector_value: true, partition_names}
        const {documents} = await cluster.ask<{documents: {n: number}[]}>('POST', '/document/query', query)
        return [partition_names, documents.sort((a, b) => a.n - b.n)]
      }
      const documents = await Promise.all(
        [[], ...(partition_rule?.ranges ?? []).map(({name}) => [name])].map(documentsIn),
      )
      const {indexes} = await cluster.ask<{indexes: unknown}>('GET', `/dbs/${db_name}/spaces/${space_name}/indexes`)
      return [space_name, {indexes, documents}] as const
    },
  )
  return Object.fromEntries(await Promise.all(contents))
}

/** Waits until a backup of each space, with its log, reaches a second that is still to come. Returns that second. */
async function shipped(spaces: readonly string[]): Promise<number> {
  const second = Math.floor(Date.now() / 1_000) + 1
  let reached = 0
  await until(
    `${spaces} are shipped`,
    async () => {
      const {data: rows = []} = await run(`backup list db --from ${storage}`)
      const ends = spaces.map(
        (name) => Date.parse(String(rows.findLast(({space}) => space === `db/${name}`)?.until)) / 1_000,
      )
      reached = Math.min(...ends)
      return reached >= second
    },
    60_000,
    300,
  )
  return reached
}

/** Writes what only the log will have, and returns a second at which the db is as it is now. */
async function mark(spaces: readonly string[], change = () => Promise.all(spaces.map((space) => write(space)))) {
  await shipped(spaces)
  await change()
  return {at: await shipped(spaces), content: await contentOf('db')}
}

let restores = 0

async function expectRestored({at, content}: Awaited<ReturnType<typeof mark>>): Promise<readonly string[]> {
  const db = `restored${++restores}`
  const {warnings = []} = await run(`backup restore db --from ${storage} --as ${db} --at ${secondText(at)}`)
  expect(await contentOf(db)).toEqual(content)
  return warnings
}

async function untilBackedUpAfter(space: string, change: () => Promise<unknown>): Promise<void> {
  const count = async () => (await run(`backup list db/${space} --from ${storage}`)).data?.length ?? 0
  const before = await count()
  await change()
  await until(`${space} has a new backup`, async () => (await count()) > before, 60_000, 300)
}

test('each second has the spaces, indexes, ranges and documents of its time', async () => {
  const first = await mark(['plain', 'dated'])

  const indexes = [{name: 'made', type: 'INVERTED', field_name: 'made'}]
  await Promise.all([
    untilBackedUpAfter('plain', () => cluster.ask('POST', '/dbs/db/spaces/plain/indexes', {indexes})),
    untilBackedUpAfter('dated', () => run('space ranges add db/dated y2025 2026-01-01')),
    create('later'),
  ])
  const all = ['plain', 'dated', 'later']
  const second = await mark(all, () => Promise.all(all.map((space) => write(space, [...years, 2025]))))
  expect(second.content.plain?.indexes).not.toEqual(first.content.plain?.indexes)

  await Promise.all([
    untilBackedUpAfter('plain', () => cluster.ask('DELETE', '/dbs/db/spaces/plain/indexes/made')),
    untilBackedUpAfter('dated', () => run('space ranges drop db/dated y2023')),
    run('space delete db/later --purge'),
  ])
  const third = await mark(['plain', 'dated'], () => Promise.all([write('plain'), write('dated', [2025])]))

  expect(await expectRestored(first)).toEqual([expect.stringMatching(/space:\[later\].*no backup was complete/)])
  expect(await expectRestored(second)).toEqual([])
  expect(await expectRestored(third)).toEqual([expect.stringMatching(/space:\[later\]/)])
})

test('a restore of one version names the spaces that lack it', async () => {
  const once = join(cluster.directory, 'once')
  await mkdir(once)
  await cluster.ask('POST', '/dbs/two')
  for (const name of ['a', 'b']) await cluster.ask('POST', '/dbs/two/spaces', {name, replica_num: 1, fields})
  await run(`backup create two --to ${once}`)
  const version = (await run(`backup create two/a --to ${once}`)).data?.[0]?.version
  const line = `backup restore two --from ${once} --as one --backup-version ${version} --conf ${cluster.conf}`
  const {code, stderr} = await runCli(line.split(' '))
  expect([code, stderr]).toEqual([0, expect.stringContaining(`space two/b has no backup ${version}, and is left out`)])
  expect(await cluster.ask('GET', '/dbs/one/spaces')).toMatchObject([{space_name: 'a'}])
})

test('a restore of a db warns of a space whose backup did not complete, and tells if versions differ', async () => {
  const place = join(cluster.directory, 'unfinished')
  await cluster.ask('POST', '/dbs/pair')
  for (const name of ['a', 'b']) await cluster.ask('POST', '/dbs/pair/spaces', {name, replica_num: 1, fields})
  const backUp = async ({interrupts}: {interrupts: boolean}) => {
    const version = String((await run(`backup create pair --to ${place}`)).data?.[0]?.version)
    const name = {cluster: 'test', db: 'pair', space: 'b', version}
    for (const key of interrupts ? [recordKey(name), completionKey(name)] : []) await rm(join(place, key))
    return version
  }
  const restore = (flags: string) =>
    runCli(`backup restore pair --from ${place} ${flags} --conf ${cluster.conf}`.split(' '))
  const lacking = (version: string) => ({
    code: 8,
    stderr: expect.stringContaining(`backup ${version} of pair/b cannot be restored`),
  })
  const first = await backUp({interrupts: true})
  expect(await restore('--as first')).toMatchObject(lacking(first))
  expect(await cluster.ask('GET', '/dbs/first/spaces')).toMatchObject([{space_name: 'a'}])
  await cluster.ask('POST', '/dbs/direct')
  const request = {command: 'restore', directory: place, source_db_name: 'pair'}
  expect(await cluster.ask('POST', '/backup/dbs/direct', request)).toMatchObject({left_out: ['b']})
  await backUp({interrupts: false})
  expect(await restore('--as second')).toMatchObject({code: 0, stderr: expect.not.stringContaining('different times')})
  const third = await backUp({interrupts: true})
  expect(await restore(`--as third --backup-version ${third}`)).toMatchObject(lacking(third))
  expect(await restore('--as mixed')).toMatchObject({code: 0, stderr: expect.stringContaining('different times')})
})
