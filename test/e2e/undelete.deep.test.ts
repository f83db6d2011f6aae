/** Mistakes and damage on real processes, under a writer whose acknowledged documents must all be there in the end. */
import {cp, readdir, readFile, rm} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {fileFormat, readSealed, writeSealed} from '../../src/env/files/sealed-file.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {missingIn, Writer} from '../harness/writer.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 3, embedded: true, psLines: 'scrub_interval = 1'})
})
afterAll(() => cluster?.stop())

const run = async (...words: string[]) => {
  const {code, stdout, stderr} = await runCli([...words, '--conf', cluster.conf])
  return {code, text: stdout + stderr}
}
const change = async (...words: string[]) => {
  const {code, text} = await run(...words, '--yes')
  expect(code, text).toBe(0)
}
const rows = async (...words: string[]) => (await runJson([...words, '--conf', cluster.conf])).body.data ?? []
const at = (space_name: string) => ({db_name: 'db', space_name})
const vector = {name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}
const create = async (name: string, partition_num = 1, more = {}) => {
  await cluster.request('POST', '/dbs/db')
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {
    name,
    partition_num,
    replica_num: 3,
    fields: [vector],
    ...more,
  })
}
const upsert = (space: string, documents: readonly object[]) =>
  cluster.ask('POST', '/document/upsert', {...at(space), documents})
const named = (prefix: string, count: number) => Array.from({length: count}, (_, number) => `${prefix}${number}`)

function server(position: number) {
  const found = cluster.servers[position]
  if (found === undefined) throw new Error('there are three servers')
  return found
}

const missing = (space: string, ids: readonly string[]) => missingIn(cluster, at(space), ids)

const shelved = async () =>
  (await Promise.all(cluster.servers.map(({data}) => systemDisk.list(join(data, 'aside'))))).flat()
const healthy = () => until('the cluster is healthy', async () => (await run('health')).code === 0)

async function restart(position: number, meanwhile: () => Promise<unknown>, signal: NodeJS.Signals = 'SIGTERM') {
  await server(position).process.end(signal)
  await meanwhile()
  server(position).process.start()
  await server(position).process.whenReady()
}

describe('a deleted space', () => {
  it('comes back with its aliases and all acknowledged writes, whichever servers restart meanwhile', async () => {
    await create('shop', 2)
    for (const alias of ['kept', 'lost']) await cluster.ask('POST', `/alias/${alias}/dbs/db/spaces/shop`)
    const writing = new Writer(cluster, at('kept'))
    await writing.hasLostNothing()
    await change('space', 'delete', 'db/shop')
    expect((await cluster.request('GET', '/dbs/db/spaces/shop')).body.code).toBe(221)
    expect(await rows('space', 'list', '--deleted')).toMatchObject([{name: 'shop', range: null, partitions: 2}])
    expect(await shelved()).toHaveLength(6)
    expect(await rows('partitions', 'quarantine')).toEqual([])
    await cluster.ask('DELETE', '/alias/lost')
    await restart(0, async () => {}, 'SIGKILL')
    await healthy()
    await restart(1, () => change('space', 'undelete', 'db/shop'))
    await writing.hasLostNothing()
    await writing.stop()
    expect(await cluster.ask('GET', '/alias/lost')).toEqual({name: 'lost', ...at('shop')})
    await healthy()
    expect([await shelved(), await rows('space', 'list', '--deleted')]).toEqual([[], []])
    expect((await run('partitions', 'verify', '--deep')).code).toBe(0)
  })

  it('frees its name and its db at once, and comes back beside its successor', async () => {
    await change('space', 'delete', 'db/shop')
    await cluster.ask('DELETE', '/dbs/db')
    await create('shop')
    expect((await run('space', 'undelete', 'db/shop', '--yes')).text).toContain('undelete it under another name')
    await cluster.ask('PUT', '/alias/lost/dbs/db/spaces/shop')
    const {code, text} = await run('space', 'undelete', 'db/shop', '--as', 'former', '--yes')
    expect([code, text]).toEqual([8, expect.stringContaining('alias lost stands for another space')])
    await until('the alias reads it', async () => (await missing('kept', ['w1', 'w5'])).length === 0)
    expect(await missing('shop', ['w1'])).toEqual(['w1'])
    await healthy()
  })

  it('is gone for good after a purge', async () => {
    await change('space', 'delete', 'db/shop', '--purge')
    await change('space', 'delete', 'db/former')
    await change('space', 'purge', 'db/former')
    expect(await shelved()).toEqual([])
    for (const name of ['shop', 'former']) {
      const {body} = await cluster.request('POST', `/dbs/db/spaces/${name}/undelete`)
      expect(body.msg).toContain('is not among the deleted')
    }
  })
})

it('a dropped range comes back, with the fields that its space got meanwhile', async () => {
  const ranges = [
    {name: 'old', value: '2020-01-01'},
    {name: 'new', value: '2030-01-01'},
  ]
  await create('visits', 2, {
    fields: [vector, {name: 'day', type: 'date'}],
    partition_rule: {type: 'RANGE', field: 'day', ranges},
  })
  const ids = named('d', 10)
  await upsert(
    'visits',
    ids.map((_id) => ({_id, day: '2019-05-05', v: [1, 2]})),
  )
  await change('space', 'ranges', 'drop', 'db/visits', 'old')
  await until('they are gone', async () => (await missing('visits', ids)).length === ids.length)
  await change('space', 'fields', 'add', 'db/visits', 'price', 'integer')
  await change('space', 'undelete', 'db/visits', '--range', 'old')
  await until('they are back', async () => (await missing('visits', ids)).length === 0)
  expect(await upsert('visits', [{_id: 'd1', day: '2019-05-05', price: 3}])).toMatchObject({total: 1})
  await change('space', 'ranges', 'drop', 'db/visits', 'old')
  await change('space', 'delete', 'db/visits', '--purge')
  expect([await shelved(), await rows('space', 'list', '--deleted')]).toEqual([[], []])
})

it('the undelete of a range warns that an id that was written meanwhile exists twice', async () => {
  const ranges = ['2020', '2030'].map((year) => ({name: `to${year}`, value: `${year}-01-01`}))
  const fields = [vector, {name: 'day', type: 'date'}]
  await create('twins', 1, {fields, partition_rule: {type: 'RANGE', field: 'day', ranges}})
  const write = () => upsert('twins', [{_id: 'a', day: '2019-05-05', v: [1, 2]}])
  const ofId = {...at('twins'), document_ids: ['a']}
  const found = async () => (await cluster.ask<{total: number}>('POST', '/document/query', ofId)).total
  await write()
  await change('space', 'ranges', 'drop', 'db/twins', 'to2020')
  await until('it is gone', async () => (await missing('twins', ['a'])).length === 1)
  await write()
  const undeleted = await run('space', 'undelete', 'db/twins', '--range', 'to2020', '--yes')
  expect(undeleted).toEqual({code: 0, text: expect.stringContaining('an id can exist twice')})
  await until('both are found', async () => (await found()) === 2)
  await cluster.ask('POST', '/document/delete', ofId)
  await write()
  await until('one is left', async () => (await found()) === 1)
  await change('space', 'ranges', 'drop', 'db/twins', 'to2020')
  const answer = await cluster.ask('POST', '/dbs/db/spaces/twins/undelete?range=to2020&timeout=30000')
  expect(answer).toMatchObject({warning: expect.stringContaining('an id can exist twice')})
  await change('space', 'delete', 'db/twins', '--purge')
})

it('a dropped range does not return beside a newer one with its dates, and keeps its replicas', async () => {
  const ranges = ['2020', '2021', '2030'].map((year) => ({name: `to${year}`, value: `${year}-01-01`}))
  const fields = [vector, {name: 'day', type: 'date'}]
  await create('days', 1, {fields, replica_num: 1, partition_rule: {type: 'RANGE', field: 'day', ranges}})
  for (const range of ['to2020', 'to2021']) await change('space', 'ranges', 'drop', 'db/days', range)
  await change('space', 'ranges', 'add', 'db/days', 'spring', '2020-06-01')
  const refused = await run('space', 'undelete', 'db/days', '--range', 'to2021', '--yes')
  expect(refused).toEqual({code: 6, text: expect.stringContaining('the newer range')})
  await change('space', 'ranges', 'drop', 'db/days', 'spring', '--purge')
  await change('space', 'replicas', 'set', 'db/days', '2')
  for (const range of ['to2020', 'to2021']) await change('space', 'undelete', 'db/days', '--range', range)
  const again = await run('space', 'replicas', 'set', 'db/days', '2', '--yes')
  expect(again).toEqual({code: 6, text: expect.stringMatching(/partitions \d+, \d+ do not have 2 replicas/)})
  await change('space', 'delete', 'db/days', '--purge')
})

describe('a scrub', () => {
  /** Creates a space with documents in a checkpoint, and returns its only partition. */
  async function filled(name: string, y: number): Promise<number> {
    await create(name)
    await upsert(
      name,
      named('d', 300).map((_id, x) => ({_id, v: [x, y]})),
    )
    await cluster.ask('POST', '/index/flush', at(name))
    const {partitions} = await cluster.ask<{partitions: {pid: number}[]}>('GET', `/dbs/db/spaces/${name}`)
    return partitions[0]?.pid ?? 0
  }

  async function newestCheckpoint(position: number, partition: number): Promise<string> {
    const directory = join(server(position).data, 'data', `${partition}`, 'checkpoints')
    return join(directory, `${Math.max(...(await readdir(directory)).map(Number).filter(Number.isInteger))}`)
  }

  const isVerified = async (partition: number) =>
    (await run('partitions', 'verify', `${partition}`, '--deep')).code === 0

  it('rebuilds a replica whose files are intact, but whose documents a majority contradicts', async () => {
    const [partition, other] = [await filled('wrong', 1), await filled('other', 2)]
    await restart(0, async () => {
      const [into, from] = [await newestCheckpoint(0, partition), await newestCheckpoint(0, other)]
      const image = (directory: string) => readSealed<{files: unknown}>(systemDisk, join(directory, 'state.json'))
      await rm(join(into, 'engine'), {recursive: true})
      await cp(join(from, 'engine'), join(into, 'engine'), {recursive: true})
      const forged = {...(await image(into)), files: (await image(from))?.files}
      await writeSealed(systemDisk, join(into, 'state.json'), forged, fileFormat)
    })
    const writing = new Writer(cluster, at('wrong'))
    await until('doctor tells of it', async () => JSON.stringify(await rows('doctor', 'VC170')).includes('was rebuilt'))
    const metrics = cluster.servers.map(async ({conf}) => {
      const port = /monitor_port = (\d+)/.exec(await readFile(conf, 'utf8'))?.[1]
      return (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    })
    expect(String(await Promise.all(metrics))).toMatch(/vearch_scrub_faults\{.*"rebuilt".*\} 1/)
    await writing.hasLostNothing()
    await writing.stop()
    await healthy()
    expect(await isVerified(partition)).toBe(true)
    const query = {...at('wrong'), document_ids: ['d7'], vector_value: true}
    expect(await cluster.ask('POST', '/document/query', query)).toMatchObject({documents: [{v: [7, 1]}]})
  })
})
