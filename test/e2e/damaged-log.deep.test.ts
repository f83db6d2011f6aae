/** A cut log, and one flipped byte in the log of a real server. */
import {readdir, readFile, rm, truncate} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it, onTestFinished} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {damageRecord, withoutBuilds} from '../harness/damaged-record.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 'space'}
const count = 40

it.each(['SIGKILL', 'SIGTERM'] as const)(
  'a follower whose log is cut after %s is restored from its leader',
  async (signal) => {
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
    const raft = join(follower.data, 'raft')
    const segment = join(raft, String((await readdir(raft)).findLast((name) => name.endsWith('.wal'))))
    await truncate(segment, (await readFile(segment)).indexOf('d30'))
    follower.process.start()
    await follower.process.whenReady()
    await until('it has all writes again', isEqual, 60_000)
    await cluster.ask('POST', '/document/upsert', {...at, documents: [{_id: 'later', v: [0, 1]}]})
    await until('it follows again', async () => (await runCli(['health', '--conf', cluster.conf])).code === 0)
  },
)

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
