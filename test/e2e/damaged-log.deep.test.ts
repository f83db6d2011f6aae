/** A cut log, and one flipped byte in the log of a real server. */
import {readdir, readFile, rm, truncate} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it, onTestFinished} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {readDurableEnd} from '../../src/raftstore/wal/durable-end.js'
import {segmentName} from '../../src/raftstore/wal/segment.js'
import {TestCluster} from '../harness/cluster.js'
import {damageRecord, withoutBuilds} from '../harness/damaged-record.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 'space'}
const count = 40

/** Truncates the log of a stopped server within the entry of this document. */
async function cutLog(data: string, id: string): Promise<void> {
  const raft = join(data, 'raft')
  const segment = join(raft, String((await readdir(raft)).findLast((name) => name.endsWith('.wal'))))
  await truncate(segment, (await readFile(segment)).indexOf(id))
}

it.each([
  {signal: 'SIGKILL', end: 'lost'},
  {signal: 'SIGTERM', end: 'lost'},
  {signal: 'SIGTERM', end: 'kept'},
] as const)(
  'a follower whose log is cut after $signal, with its durable end $end, is restored from its leader',
  async ({signal, end}) => {
    const cluster = await TestCluster.start({masters: 1, ps: 3, routers: 1, embedded: true})
    onTestFinished(() => cluster.stop())
    const run = async (...words: string[]) => (await runJson([...words, '--conf', cluster.conf])).body.data?.[0]
    await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 3, dimension: 2, ...withoutBuilds})
    for (let index = 0; index < count; index++)
      await cluster.ask('POST', '/document/upsert', {...at, documents: [{_id: `d${index}`, v: [index, 0]}]})
    const isEqual = async () => (await run('partitions', 'verify', '--deep'))?.verdict === 'equal'
    await until('all replicas have all writes', isEqual)
    const leader = (await run('partitions', 'list'))?.leader
    const ids = await Promise.all(cluster.servers.map(({data}) => readFile(join(data, 'server_meta.txt'), 'utf8')))
    const follower = cluster.servers[ids.findIndex((text) => JSON.parse(text).Id !== leader)]
    if (follower === undefined) throw new Error('there is a follower')
    await follower.process.end(signal)
    await cutLog(follower.data, 'd30')
    if (end === 'lost') await rm(join(follower.data, 'raft', 'end'), {force: true})
    follower.process.start()
    await follower.process.whenReady()
    await until('it has all writes again', isEqual, 60_000)
    await cluster.ask('POST', '/document/upsert', {...at, documents: [{_id: 'later', v: [0, 1]}]})
    await until('it follows again', async () => (await runCli(['health', '--conf', cluster.conf])).code === 0)
  },
)

it('a sole replica whose log is cut after a crash stays closed until an operator accepts the loss', async () => {
  const cluster = await TestCluster.start({masters: 1, ps: 1, routers: 1, embedded: true})
  onTestFinished(() => cluster.stop())
  const run = (...words: string[]) => runCli([...words, '--conf', cluster.conf])
  const [server] = cluster.servers
  if (server === undefined) throw new Error('there is a server')
  await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 1, dimension: 2, ...withoutBuilds})
  const ids = Array.from({length: count}, (_, index) => `document ${index}`)
  for (const _id of ids) await cluster.ask('POST', '/document/upsert', {...at, documents: [{_id, v: [1, 0]}]})
  const raft = join(server.data, 'raft')
  const cutAt = (await readFile(join(raft, segmentName(1)))).indexOf('document 30')
  await until('the durable end is recorded', async () => (await readDurableEnd(systemDisk, raft)).offset > cutAt)
  await server.process.end('SIGKILL')
  await cutLog(server.data, 'document 30')

  const verified = await runJson(['partitions', 'disk', '--verify', '--data-dir', server.data])
  expect(verified.body.data).toContainEqual(expect.objectContaining({what: 'log', state: 'damaged'}))
  server.process.start()
  await server.process.whenReady()
  await until('why names the remedy', async () => (await run('why', 'partition', '1')).stdout.includes('salvage 1'))
  expect((await run('health')).stdout).toContain('CRITICAL')
  const salvaged = await runJson(['partitions', 'salvage', '1', '--yes', '--conf', cluster.conf])
  expect(salvaged.body.data?.[0]?.cutBytes).toBeGreaterThan(0)
  await until('it is healthy', async () => (await run('health')).code === 0)
  const {body} = await cluster.request('POST', '/document/query', {...at, document_ids: ids, limit: count})
  expect(body.data).toMatchObject({total: 30})
})

describe('a server whose log has one damaged record', () => {
  let cluster: TestCluster
  /** The partition whose write is damaged. */
  let hit = 0
  beforeAll(async () => {
    cluster = await TestCluster.start({masters: 1, ps: 1, routers: 1, embedded: true})
    await cluster.createSpace({name: 'space', partition_num: 2, replica_num: 1, dimension: 2, ...withoutBuilds})
  })
  afterAll(() => cluster?.stop())

  const server = () => {
    const [first] = cluster.servers
    if (first === undefined) throw new Error('there is a server')
    return first
  }
  const conf = () => ['--conf', cluster.conf]
  const found = async () => {
    const ids = Array.from({length: count}, (_, index) => `d${index}`)
    const {body} = await cluster.request('POST', '/document/query', {...at, document_ids: ids, limit: count})
    return ((body.data as {documents?: {_id: string}[]} | undefined)?.documents ?? []).filter(({_id}) => _id).length
  }

  it('serves the other partitions, and says what is wrong with this one', async () => {
    for (let index = 0; index < count; index++) {
      await cluster.ask('POST', '/document/upsert', {...at, documents: [{_id: `d${index}`, v: [index, 0]}]})
    }
    await server().process.end('SIGKILL')
    hit = await damageRecord(server().data, 'd17')
    server().process.start()
    await until('the server is up again', async () => {
      const {body} = await runJson(['partitions', 'list', '--live', ...conf()])
      return body.data?.some(({state}) => state === 'ok') === true
    })
    const {stdout} = await runCli(['why', 'partition', String(hit), ...conf()])
    expect(stdout).toContain(`partitions salvage ${hit}`)
  })

  it('opens it without that write after a confirmation', async () => {
    const unconfirmed = await runCli(['partitions', 'salvage', String(hit), ...conf()])
    expect([unconfirmed.code, unconfirmed.stderr]).toEqual([7, expect.stringMatching(/without entries \d+ of its log/)])
    const {code, body} = await runJson(['partitions', 'salvage', String(hit), '--yes', ...conf()])
    expect([code, body.data]).toEqual([0, [expect.objectContaining({partition: hit, mayLackMore: false})]])
    await until('all other documents are there', async () => (await found()) === count - 1)
    expect(await runJson(['partitions', 'salvage', String(hit), '--yes', ...conf()])).toMatchObject({
      code: 6,
      body: {error: {message: expect.stringContaining('has lost nothing')}},
    })
  })

  it('keeps the damaged log until an operator deletes it', async () => {
    const {body} = await runJson(['partitions', 'quarantine', ...conf()])
    expect(body.data).toMatchObject([{node: 1, partition: null, bytes: expect.any(Number)}])
    const {code} = await runCli(['partitions', 'quarantine', 'clear', '--yes', ...conf()])
    expect(code).toBe(0)
    expect((await runJson(['partitions', 'quarantine', ...conf()])).body.data).toEqual([])
  })

  it('reports the deletion of a directory', async () => {
    await rm(join(server().data, 'data', String(hit)), {recursive: true})
    await until('the report says so', async () => {
      const {stdout} = await runCli(['doctor', ...conf()])
      return stdout.includes('VC137')
    })
  })
})
