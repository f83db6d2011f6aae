/** The mark of `POST /partitions/resource_limit` while a replica moves or partitions change, on real processes. */
import {afterAll, beforeAll, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 's'}
const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 2, embedded: true})
  await cluster.ask('POST', '/dbs/db')
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 's', partition_num: 1, replica_num: 1, fields})
})
afterAll(() => cluster?.stop())

async function leader(): Promise<number> {
  const [only] = await cluster.ask<{leader_name: number}[]>('GET', '/partitions')
  return only?.leader_name ?? 0
}

async function move(): Promise<void> {
  const from = await leader()
  await cluster.ask('POST', '/partitions/move_replica?timeout=30000', {partition_ids: [1], from, to: 3 - from})
  await until('the new replica leads', async () => (await leader()) === 3 - from)
}

const mark = (resource_exhausted: boolean) =>
  cluster.ask('POST', '/partitions/resource_limit', {...at, resource_exhausted})
const write = () => cluster.ask('POST', '/document/upsert', {...at, documents: [{_id: 'a', v: [1, 2]}]})

it('a moved replica refuses documents until the mark is cleared', async () => {
  await mark(true)
  await move()
  expect(JSON.stringify(await write())).toContain('resource exhausted')
  await mark(false)
  await move()
  expect(await write()).toMatchObject({total: 1})
})

it('the partitions that replace marked ones get their documents and their mark', async () => {
  await mark(true)
  await cluster.ask('PUT', '/dbs/db/spaces/s?timeout=30000', {partition_num: 2})
  expect(await cluster.ask('POST', '/document/query', {...at, document_ids: ['a']})).toMatchObject({total: 1})
  expect(JSON.stringify(await write())).toContain('resource exhausted')
})

it('doctor names the mark, and the request that it gives lifts the mark', async () => {
  const marked = () => cluster.ask<{resourceExhausted: boolean}[]>('GET', '/partitions')
  await until('the leaders report it', async () => (await marked()).every((one) => one.resourceExhausted))
  const {stdout} = await runCli(['doctor', '--conf', cluster.conf])
  const [, path = '', body = ''] =
    /an operator has marked.* send POST (\S+) with (\{.*\}) to a master/.exec(stdout) ?? []
  expect(stdout).not.toContain('out of disk space')
  await cluster.ask('POST', path, JSON.parse(body))
  expect(await write()).toMatchObject({total: 1})
})
