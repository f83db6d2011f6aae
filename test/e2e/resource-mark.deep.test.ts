/** The mark of `POST /partitions/resource_limit` while replicas move and partitions change or are restored, on real processes. */
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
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
const command = (line: string) => runCli([...line.split(' '), '--conf', cluster.conf, '--yes'])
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

it('a range that is added gets the mark, whether it ends last or divides another one', async () => {
  const days = {db_name: 'db', space_name: 'days'}
  const partition_rule = {type: 'RANGE', field: 'day', ranges: [{name: 'june', value: '2026-07-01'}]}
  const space = {name: 'days', partition_num: 1, replica_num: 1, partition_rule}
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {
    ...space,
    fields: [...fields, {name: 'day', type: 'date'}],
  })
  await cluster.ask('POST', '/partitions/resource_limit', {...days, resource_exhausted: true})
  expect((await command('space ranges add db/days july 2026-08-01')).code).toBe(0)
  expect((await command('space ranges add db/days may 2026-06-01')).code).toBe(0)
  for (const day of ['2026-05-15', '2026-06-15', '2026-07-15']) {
    const answer = await cluster.ask('POST', '/document/upsert', {...days, documents: [{_id: day, day, v: [1, 2]}]})
    expect(JSON.stringify(answer), day).toContain('resource exhausted')
  }
})

// The last test, because it ends a server.
it('a partition that begins anew gets the mark of its space, or the command says that it may lack it', async () => {
  const partitionsOf = async (name: string, partition_num: number) => {
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name, partition_num, replica_num: 1, fields})
    await cluster.ask('POST', '/partitions/resource_limit', {...at, space_name: name, resource_exhausted: true})
    const {body} = await runJson(['partitions', 'list', '--space', `db/${name}`, '--conf', cluster.conf])
    return (body.data ?? []) as readonly {id: number; leader: number}[]
  }
  const [pair, [single]] = [await partitionsOf('pair', 2), await partitionsOf('single', 1)]
  const lost = pair.find(({leader}) => leader === single?.leader)
  expect(new Set(pair.map(({leader}) => leader)).size).toBe(2)
  const isReported = async () =>
    (await cluster.ask<{id: number; resourceExhausted: boolean}[]>('GET', '/partitions')).some(
      ({id, resourceExhausted}) => id === single?.id && resourceExhausted,
    )
  await until('the leader reports the mark', isReported)
  const holder = cluster.servers.find(({data}) => existsSync(join(data, 'data', String(single?.id))))
  await holder?.process.end()

  expect((await command(`partitions restore ${lost?.id} --empty --force=down`)).code).toBe(0)
  const documents = Array.from({length: 20}, (_, id) => ({_id: `d${id}`, v: [id, 1]}))
  expect(await cluster.ask('POST', '/document/upsert', {...at, space_name: 'pair', documents})).toMatchObject({
    total: 0,
  })
  const {stdout, stderr} = await command(`partitions restore ${single?.id} --empty --force=down`)
  expect(stdout + stderr).toContain('if it was marked as exhausted, that mark is lost')
})
