/**
 * Reproduces faults that other systems had, on three servers and two routers as real processes. Each test names the
 * system that had the fault.
 */
import {readFile, rm} from 'node:fs/promises'
import {afterAll, beforeAll, expect} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'
import {describe, it} from '../harness/with-etcd.js'
import {canTrace, inject} from './strace.js'

const documents = 60
const at = {db_name: 'db', space_name: 'kept'}

describe('known faults of other systems:', () => {
  let cluster: TestCluster
  let rounds = 0

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 3, routers: 2, psLines: 'heartbeat_interval = 250'})
    await cluster.createSpace({
      name: 'kept',
      partition_num: 2,
      replica_num: 3,
      dimension: 2,
      fields: [{name: 'round', type: 'integer'}],
    })
    await writeRound()
  })
  afterAll(() => cluster?.stop())

  /** Writes all documents with a new round number, and returns how many were acknowledged. */
  async function write(timeoutMs = 2_000): Promise<number> {
    rounds += 1
    const changed = Array.from({length: documents}, (_, n) => ({_id: `d${n}`, round: rounds, v: [n, 1]}))
    const body = {...at, documents: changed}
    const answer = await cluster.request('POST', `/document/upsert?timeout=${timeoutMs}`, body, {quiet: true})
    return (Object(answer.body.data) as {total?: number}).total ?? 0
  }

  /** Writes rounds until all documents of one are acknowledged, and returns its number. */
  async function writeRound(): Promise<number> {
    await until('all partitions take writes', async () => (await write()) === documents, 60_000)
    return rounds
  }

  /** The round number of each document found, or null if a partition did not answer. */
  async function search(router = 0): Promise<readonly number[] | null> {
    const body = {...at, vectors: [{field: 'v', feature: [0, 0]}], limit: 2 * documents, load_balance: 'leader'}
    const {body: answer} = await cluster.request('POST', '/document/search?timeout=2000', body, {router, quiet: true})
    const data = Object(answer.data) as {documents?: {round: number}[][]; failed_partitions?: unknown}
    if (answer.code !== 0 || data.failed_partitions !== undefined) return null
    return (data.documents ?? []).flat().map(({round}) => round)
  }

  /** Waits until all partitions answer, which may take an election. Their first answer must be complete. */
  async function expectAll(round: number): Promise<void> {
    let found: readonly number[] | null = null
    const isAnswered = async () => {
      found = await search()
      return found !== null
    }
    await until('all partitions answer', isAnswered, 30_000)
    expect(found).toEqual(new Array(documents).fill(round))
  }

  async function leader(): Promise<number> {
    const {partitions} = await cluster.ask<{partitions: {raft_status?: {Leader: number}}[]}>(
      'GET',
      '/dbs/db/spaces/kept?detail=true',
    )
    return indexOf(partitions[0]?.raft_status?.Leader ?? 0)
  }

  async function nodeIds(): Promise<readonly {readonly id: number; readonly port: number}[]> {
    const {servers} = await cluster.ask<{servers: {server: {name: number; rpc_port: number}}[]}>('GET', '/servers')
    return servers.map(({server}) => ({id: server.name, port: server.rpc_port}))
  }

  async function indexOf(node: number): Promise<number> {
    const port = (await nodeIds()).find(({id}) => id === node)?.port
    const files = await Promise.all(cluster.servers.map(({conf}) => readFile(conf, 'utf8')))
    return files.findIndex((text) => text.includes(`rpc_port = ${port}\n`))
  }

  it.each([
    [0, 1, 2],
    [0, 2, 1],
    [1, 0, 2],
    [1, 2, 0],
    [2, 0, 1],
    [2, 1, 0],
  ])(
    'every partition has a leader after all servers were restarted in the order %i %i %i (Vearch)',
    async (...order) => {
      const round = await writeRound()
      // Power failures and clean stops alternate.
      const signal = (order[0] ?? 0) % 2 === 0 ? 'SIGKILL' : 'SIGTERM'
      await Promise.all(cluster.servers.map(({process}) => process.end(signal)))
      for (const index of order) {
        const process = cluster.servers[index]?.process
        process?.start()
        await until('the server has opened its log', () => process?.output.includes('raft') === true, 30_000)
      }
      await cluster.whenReady()
      await until('all documents are found', async () => (await search())?.length === documents, 30_000)
      await expectAll(round)
      await writeRound()
    },
  )

  it('searches are complete after a restart of the server that led the partitions (Vearch)', async () => {
    for (let restart = 0; restart < 3; restart++) {
      const round = await writeRound()
      const victim = cluster.servers[await leader()]?.process
      await victim?.end('SIGKILL')
      victim?.start()
      let answered = 0
      await until(
        'the server is ready again, and searches were answered',
        async () => {
          const found = await search(restart % 2)
          if (found !== null) {
            answered += 1
            expect(found).toEqual(new Array(documents).fill(round))
          }
          return answered >= 20 && victim?.output.includes('READY') === true
        },
        60_000,
      )
    }
  })

  it('a leader that was frozen does not return old documents (etcd)', async () => {
    for (let freeze = 0; freeze < 3; freeze++) {
      await writeRound()
      const frozen = cluster.servers[await leader()]?.process
      // This router knows the frozen leader, and does not hear of the new one.
      const router = cluster.routers[1]?.process
      frozen?.signal('SIGSTOP')
      router?.signal('SIGSTOP')
      const round = await writeRound()
      frozen?.signal('SIGCONT')
      router?.signal('SIGCONT')
      for (let read = 0; read < 10; read++) {
        const found = await search(1)
        if (found !== null) expect(found).toEqual(new Array(documents).fill(round))
      }
      await until('the router finds all documents', async () => (await search(1)) !== null, 30_000)
    }
  })

  const itWithTracing = canTrace ? it : it.skip
  itWithTracing(
    'a write is acknowledged only after it is on disk (NATS, etcd)',
    async () => {
      const delayMs = 700
      await writeRound()
      const delays = await Promise.all(
        cluster.servers.map(({process}) => inject(process.pid ?? 0, ['fdatasync'], `delay_enter=${delayMs * 1_000}`)),
      )
      try {
        const startedAt = performance.now()
        expect(await write(30_000)).toBe(documents)
        expect(performance.now() - startedAt).toBeGreaterThan(delayMs)
      } finally {
        for (const strace of delays) strace.kill()
      }
    },
    60_000,
  )

  it('a server whose disk was wiped gets a new id (Qdrant)', async () => {
    const round = await writeRound()
    const before = (await nodeIds()).map(({id}) => id)
    const [wiped, other] = cluster.servers
    await wiped?.process.end('SIGKILL')
    await rm(wiped?.data ?? '', {recursive: true})
    wiped?.process.start()
    await until(
      'the server is listed under another id',
      async () => (await nodeIds()).some(({id}) => !before.includes(id)),
      60_000,
    )
    await expectAll(round)
    await writeRound()
    // One of the three members is gone for good. Without a second one there is no majority, because the new server is
    // not a member.
    await other?.process.end('SIGKILL')
    expect(await write()).toBe(0)
    other?.process.start()
    await writeRound()
  })
})
