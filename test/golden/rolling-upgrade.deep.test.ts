/**
 * A cluster of a released version is upgraded one process at a time while clients write and search. Nothing that was
 * acknowledged may be lost, and no client may get an answer that a retry does not cure. Afterwards, the released version must
 * refuse the data.
 *
 * The released versions are built from this repository's history, unless the folder RELEASED_BUILDS has a build by the commit's name.
 */
import {execFile} from 'node:child_process'
import {existsSync} from 'node:fs'
import {mkdtemp, readdir, readFile, rm, symlink} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import type {PartitionInfo, RaftStatus} from '../../src/entity/report.js'
import {systemDisk} from '../../src/env/disk.js'
import {fileSummaries} from '../../src/env/files/file-summary.js'
import {binary, type NodeProcess, request, TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const run = promisify(execFile)
const root = join(import.meta.dirname, '..', '..')
const releases = ['4b448f4', '278744e']
const hasReleases = await run('git', ['-C', root, 'cat-file', '-e', `${releases[0]}^{commit}`]).then(
  () => true,
  () => false,
)
const space = {db_name: 'db', space_name: 'items'}

/** zvec stored these ids and values in another form. */
const escaped = ['#1', 'it’s "a\\b"', 'x'.repeat(65), '50%0025'].map((text, at) => ({
  _id: text,
  n: -1 - at,
  text: `${text}\n%`,
  weight: -at / 3 + 0.1,
  v: [at, -0.5, 0, 2 ** -20],
}))

async function programOf(commit: string, directory: string): Promise<string> {
  const built = join(process.env.RELEASED_BUILDS ?? directory, commit)
  const clone = existsSync(built) ? built : join(directory, commit)
  if (!existsSync(clone)) {
    await run('git', ['clone', '--quiet', '--no-checkout', root, clone])
    await run('git', ['-C', clone, 'checkout', '--quiet', commit])
    await symlink(join(root, 'node_modules'), join(clone, 'node_modules'))
    await run(process.execPath, [join(clone, 'bin', 'prepare.js')])
  }
  return join(clone, 'bin', 'run.cjs')
}

/** Writes documents, one after the other, each until it is acknowledged, and searches in between. */
class Load {
  readonly acknowledged = new Map<string, number>()
  writes = 0
  readonly refusals = new Map<string, number>()
  #isRunning = true
  readonly #ended: Promise<void>

  constructor(private readonly cluster: TestCluster) {
    this.#ended = this.#run()
  }

  stop(): Promise<void> {
    this.#isRunning = false
    return this.#ended
  }

  async #run(): Promise<void> {
    for (let at = 0; this.#isRunning; at++) {
      const id = `d${at % 400}`
      await this.#ask('upsert', {documents: [{_id: id, n: at, v: [at % 7, at % 11, 1, 0]}]})
      this.acknowledged.set(id, at)
      this.writes++
      await this.#ask('search', {vectors: [{field: 'v', feature: [1, 1, 1, 0]}], limit: 5})
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
  }

  /** Asks one router after the other until one of them has done it. */
  async #ask(verb: string, body: object): Promise<void> {
    const {routers} = this.cluster
    const isDone = async () => {
      for (const {url} of routers) {
        const answer = await request(url, 'POST', `/document/${verb}`, {...space, ...body}).catch(() => null)
        // An upsert is answered with code 0 even if its document was refused.
        if (answer?.body.code === 0 && (verb !== 'upsert' || (answer.body.data as {total: number}).total === 1))
          return true
        if (answer !== null) {
          const text = `${verb}: ${answer.body.msg}`.replaceAll(/\d+/g, '#')
          this.refusals.set(text, (this.refusals.get(text) ?? 0) + 1)
        }
      }
      return false
    }
    await until(`${verb} is acknowledged`, isDone, 60_000)
  }
}

describe.skipIf(!hasReleases).each(releases)('a rolling upgrade from %s', {timeout: 600_000}, (released) => {
  let directory: string
  let old: string
  let cluster: TestCluster
  let load: Load

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'released-'))
    old = await programOf(released, directory)
    // With so short a log, a server that was down for a moment needs a checkpoint.
    const psLines = 'raft_retain_logs = 5\nraft_truncate_count = 1'
    cluster = await TestCluster.start({ps: 3, routers: 2, embedded: true, program: old, psLines})
    const fields = [
      {name: 'n', type: 'integer', index: {name: 'by_n', type: 'INVERTED'}},
      {name: 'text', type: 'string'},
      {name: 'weight', type: 'double'},
    ]
    await cluster.createSpace({
      name: 'items',
      partition_num: 2,
      replica_num: 3,
      dimension: 4,
      index: 'HNSW',
      fields,
    })
    await cluster.ask('POST', '/document/upsert', {...space, documents: escaped})
    load = new Load(cluster)
  })

  afterAll(async () => {
    await load?.stop().catch(() => {})
    await cluster?.stop()
    await rm(directory, {recursive: true, force: true})
  })

  async function replace(process: NodeProcess, program: string): Promise<void> {
    expect([process.label, await process.end('SIGTERM')]).toEqual([process.label, 0])
    await start(process, program)
    await whenWell(process)
  }

  async function start(process: NodeProcess, program: string): Promise<void> {
    process.program = program
    process.start()
    await cluster.whenReady()
  }

  async function whenWell(process: NodeProcess): Promise<void> {
    const isWell = async () => (await runJson(['health', '--conf', cluster.conf])).code === 0
    await until(`the cluster is healthy after the restart of ${process.label}`, isWell, 60_000, 200)
  }

  const server = (at: number) => cluster.servers[at] ?? expect.unreachable()
  const nodeOf = async (at: number): Promise<number> =>
    JSON.parse(await readFile(join(server(at).data, 'server_meta.txt'), 'utf8')).Id
  const whenWritten = (count: number, from = load.writes) =>
    until(`${count} more documents are written`, () => load.writes >= from + count, 60_000)

  async function timesLogged(at: number, text: string): Promise<number> {
    const logs = join(server(at).data, '..', 'logs')
    const texts = await Promise.all((await readdir(logs)).map((name) => readFile(join(logs, name), 'utf8')))
    return texts.join('').split(text).length - 1
  }

  /** What the leaders know of their groups. */
  async function progress(): Promise<RaftStatus[]> {
    const {partitions} = await cluster.ask<{partitions: PartitionInfo[]}>('GET', '/dbs/db/spaces/items?detail=true')
    return partitions.map(({raft_status: status}) => status ?? expect.unreachable())
  }

  /** Stops the server, and lets the others give up the entries that it lacks: they keep the log after their last checkpoint but one. */
  async function leaveBehind(at: number): Promise<void> {
    expect(await server(at).process.end('SIGTERM')).toBe(0)
    for (let checkpoints = 0; checkpoints < 2; checkpoints++) {
      await whenWritten(20)
      await cluster.request('POST', '/index/flush', space)
    }
  }

  async function expectWhole(): Promise<void> {
    const known = new Map(load.acknowledged)
    const ids = [...known.keys()]
    const found = new Map<string, number>()
    for (let from = 0; from < ids.length; from += 100) {
      const body = {...space, document_ids: ids.slice(from, from + 100), load_balance: 'leader'}
      const {documents} = await cluster.ask<{documents: {_id: string; n: number}[]}>('POST', '/document/query', body)
      for (const {_id: id, n} of documents) found.set(id, n)
    }
    const query = {...space, document_ids: escaped.map(({_id: id}) => id), vector_value: true, load_balance: 'leader'}
    const {documents} = await cluster.ask<{documents: {v: number[]}[]}>('POST', '/document/query', query)
    expect(documents.map(({v, ...others}) => ({v: v.map(Math.fround), ...others}))).toEqual(escaped)
    // Documents may have been replaced by later ones since.
    expect(ids.filter((id) => (found.get(id) ?? -1) < (known.get(id) ?? 0))).toEqual([])
  }

  it('is announced with what it takes, and without a way back', async () => {
    await whenWritten(10)
    const {code, body} = await runJson(['upgrade', 'check', '--conf', cluster.conf])
    const conversions = [1, 2, 3].map(() => expect.objectContaining({partitions: 2, freeBytes: expect.any(Number)}))
    expect([code, body.data]).toEqual([
      10,
      [expect.objectContaining({word: 'POSSIBLE', canReturn: false, conversions})],
    ])
  })

  it('converts the first server', async () => {
    for (const {process} of cluster.masters) await replace(process, binary)
    await replace(server(0).process, binary)
    expect(await timesLogged(0, 'partition.converted')).toBeGreaterThanOrEqual(2)
    const {body} = await runJson(['upgrade', 'check', '--conf', cluster.conf])
    expect(body.data?.[0]?.conversions).toHaveLength(2)
    await expectWhole()
  })

  it('lets a new follower catch up from the checkpoint of an old leader', async () => {
    const before = await timesLogged(0, 'partition.converted')
    await leaveBehind(0)
    await start(server(0).process, binary)
    await until(
      'it has converted them',
      async () => (await timesLogged(0, 'partition.converted')) >= before + 2,
      60_000,
    )
    await whenWell(server(0).process)
  })

  it('lets an old follower catch up behind a new leader, which hands over', async () => {
    for (const id of ['1', '2']) {
      const transfer = [
        'partitions',
        'transfer-leader',
        id,
        '--to',
        `${await nodeOf(0)}`,
        '--yes',
        '--conf',
        cluster.conf,
      ]
      await until(`the new server leads partition ${id}`, async () => (await runJson(transfer)).code === 0, 60_000, 200)
    }
    await leaveBehind(2)
    const missed = await progress()
    await start(server(2).process, old)
    const node = await nodeOf(2)
    const hasCaughtUp = async () => {
      const now = await progress().catch(() => [])
      return missed.every(({Commit}, at) => Number(now[at]?.Replicas?.[node]?.Match) >= Commit)
    }
    await until('it has caught up', hasCaughtUp, 60_000, 200)
    expect(await timesLogged(0, 'needs a checkpoint of node')).toBeGreaterThan(0)
    await whenWell(server(2).process)
  })

  it('stays writable while the last old server is behind, until that is upgraded', async () => {
    await replace(server(1).process, binary)
    await leaveBehind(2)
    await start(server(2).process, old)
    const advice = `upgrade node ${await nodeOf(2)} next`
    await until(
      'a leader says what to do',
      async () => (await timesLogged(0, advice)) + (await timesLogged(1, advice)) > 0,
    )
    await whenWritten(10)
    await replace(server(2).process, binary)
  })

  it('has lost nothing at the end', async () => {
    for (const {process} of cluster.routers) await replace(process, binary)
    await load.stop()
    await expectWhole()
    expect(load.acknowledged.size).toBeGreaterThan(100)
    const verify = ['partitions', 'verify', '--deep', '--conf', cluster.conf]
    const verdicts = async () => (await runJson(verify)).body.data?.map(({verdict}) => verdict).join()
    await until('the replicas are equal', async () => (await verdicts()) === 'equal,equal', 60_000, 200)
  })

  it('leaves data that the released version refuses untouched', async () => {
    const {process, data} = server(0)
    expect(await process.end('SIGTERM')).toBe(0)
    const before = await fileSummaries(systemDisk, join(data, 'data'))
    process.program = old
    process.start()
    await until(
      'both partitions are refused',
      async () => (await timesLogged(0, 'has format 2, this program knows')) >= 4,
    )
    expect(await process.end('SIGTERM')).toBe(0)
    expect(await fileSummaries(systemDisk, join(data, 'data'))).toEqual(before)
    await start(process, binary)
    await whenWell(process)
    await expectWhole()
  })

  // The first version has no backups.
  it.runIf(released !== releases[0])('makes backups that the released version refuses', async () => {
    const place = [join(directory, 'backup'), '--conf', cluster.conf]
    expect((await runJson(['backup', 'create', 'db', '--to', ...place])).code).toBe(0)
    const verified = run(process.execPath, [old, 'backup', 'verify', '--from', ...place])
    await expect(verified).rejects.toMatchObject({code: 28})
  })
})
