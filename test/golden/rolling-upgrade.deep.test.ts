/**
 * A cluster of the released version is upgraded one process at a time while clients write and search, and taken back the
 * same way. Nothing that was acknowledged may be lost, and no client may get an answer that a retry does not cure.
 */
import {execFile} from 'node:child_process'
import {mkdtemp, rm, symlink} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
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

/** Writes documents, one after the other, each until it is acknowledged, and searches in between. */
class Load {
  readonly acknowledged = new Map<string, number>()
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
    const clone = join(directory, 'clone')
    await run('git', ['clone', '--quiet', '--no-checkout', root, clone])
    await run('git', ['-C', clone, 'checkout', '--quiet', released])
    await symlink(join(root, 'node_modules'), join(clone, 'node_modules'))
    await run(process.execPath, [join(clone, 'bin', 'prepare.js')])
    old = join(clone, 'bin', 'run.cjs')
    cluster = await TestCluster.start({ps: 3, routers: 2, embedded: true, program: old})
    const fields = [{name: 'n', type: 'integer', index: {name: 'by_n', type: 'INVERTED'}}]
    await cluster.createSpace({
      name: 'items',
      partition_num: 2,
      replica_num: 3,
      dimension: 4,
      index: 'HNSW',
      fields,
    })
    load = new Load(cluster)
  }, 300_000)

  afterAll(async () => {
    await load?.stop().catch(() => {})
    await cluster?.stop()
    await rm(directory, {recursive: true, force: true})
  })

  async function replace(process: NodeProcess, program: string): Promise<void> {
    expect([process.label, await process.end('SIGTERM')]).toEqual([process.label, 0])
    process.program = program
    process.start()
    await cluster.whenReady()
    const isWell = async () => (await runJson(['health', '--conf', cluster.conf])).code === 0
    await until(`the cluster is healthy after the restart of ${process.label}`, isWell, 60_000, 200)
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
    // Documents may have been replaced by later ones since.
    expect(ids.filter((id) => (found.get(id) ?? -1) < (known.get(id) ?? 0))).toEqual([])
  }

  it('is announced as possible, with a way back', async () => {
    const {code, body} = await runJson(['upgrade', 'check', '--conf', cluster.conf])
    const [check] = body.data ?? []
    expect([code, check?.word, check?.canReturn, check?.findings]).toEqual([0, 'READY', true, expect.anything()])
  })

  it('loses nothing on the way to this version', async () => {
    const {masters, servers, routers} = cluster
    const [first, ...others] = [...servers, ...routers]
    for (const {process} of masters) await replace(process, binary)
    if (first !== undefined) await replace(first.process, binary)
    const {body} = await runJson(['upgrade', 'check', '--conf', cluster.conf])
    const [check] = body.data ?? []
    const {version, running} = check as {version: string; running: {version: string; nodes: string[]}[]}
    const earlier = running.filter((one) => one.version !== version).flatMap(({nodes}) => nodes)
    expect(earlier.filter((name) => name.startsWith('node '))).toHaveLength(2)
    for (const {process} of others) await replace(process, binary)
    await expectWhole()
  })

  it('loses nothing on the way back', async () => {
    const {masters, servers, routers} = cluster
    for (const {process} of [...routers, ...servers, ...masters]) await replace(process, old)
    await load.stop()
    await expectWhole()
    expect(load.acknowledged.size).toBeGreaterThan(100)
  })
})
