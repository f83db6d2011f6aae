/** The engine process of a real server crashes or hangs under writes, and the server is killed under it. */
import {existsSync, readFileSync} from 'node:fs'
import {setTimeout as delay} from 'node:timers/promises'
import {afterEach, describe, expect, test} from 'vitest'
import {Operator} from '../faults/operator.js'
import {type NodeProcess, TestCluster} from '../harness/cluster.js'
import {childrenOf} from '../harness/process-tree.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 'space'}

let cluster: TestCluster
let operator: Operator | undefined
afterEach(() => Promise.all([cluster?.stop(), operator?.leave()]))

async function start(replicas: number): Promise<void> {
  cluster = await TestCluster.start({embedded: true, ps: replicas})
  await cluster.createSpace({name: 'space', partition_num: 1, replica_num: replicas, dimension: 2})
}

/** Writes one document after the other until it is stopped. */
class Writer {
  readonly acknowledged: string[] = []
  #isOver = false
  readonly #done = this.#write()

  async #write(): Promise<void> {
    for (let n = 0; !this.#isOver; n++) {
      const body = {...at, documents: [{_id: `d${n}`, v: [n, 0]}]}
      const answer = await cluster.request('POST', '/document/upsert?timeout=2000', body, {quiet: true})
      if ((answer.body.data as {total?: number} | undefined)?.total === 1) this.acknowledged.push(`d${n}`)
      await delay(10)
    }
  }

  async goesOn(): Promise<void> {
    const wanted = this.acknowledged.length + 20
    await until('further writes are acknowledged', () => this.acknowledged.length >= wanted, 60_000)
  }

  async expectNothingLost(): Promise<void> {
    this.#isOver = true
    await this.#done
    const query = {...at, document_ids: this.acknowledged, load_balance: 'leader'}
    const {total} = await cluster.ask<{total: number}>('POST', '/document/query?timeout=30000', query)
    expect(total).toBe(this.acknowledged.length)
  }
}

function engineOf(server: NodeProcess | undefined): number {
  const [pid] = childrenOf(server?.pid)
  if (pid === undefined) throw new Error(`${server?.label} has no engine process`)
  return pid
}

/** A process whose parent has ended may stay a zombie. */
function runs(pid: number): boolean {
  return existsSync(`/proc/${pid}`) && !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
}

describe.runIf(process.platform === 'linux')('the engine process', () => {
  test('crashes again and again, and costs neither its server nor a document', async () => {
    await start(1)
    const server = cluster.servers[0]?.process
    const writer = new Writer()
    for (const signal of ['SIGSEGV', 'SIGKILL', 'SIGBUS'] as const) {
      await writer.goesOn()
      const engine = engineOf(server)
      process.kill(engine, signal)
      await until('the engine process has ended', () => !runs(engine))
    }
    await writer.goesOn()
    await writer.expectNothingLost()
    expect(server?.isRunning).toBe(true)
  })

  test('hangs on the leader, so another replica leads and answers all reads', async () => {
    await start(3)
    operator = await Operator.with(cluster.conf)
    const writer = new Writer()
    await writer.goesOn()
    const [{leader_name: leader} = {leader_name: 0}] = await cluster.ask<{leader_name: number}[]>('GET', '/partitions')
    const isLeader = ({data}: {data: string}) =>
      JSON.parse(readFileSync(`${data}/server_meta.txt`, 'utf8')).Id === leader
    const engine = engineOf(cluster.servers.find(isLeader)?.process)
    process.kill(engine, 'SIGSTOP')
    try {
      await writer.goesOn()
      await operator.says(['partitions', 'list', '-o', 'wide'], new RegExp(`degraded .*node ${leader} .*engine`))
      for (let reads = 0; reads < 20; reads++) {
        await cluster.ask('POST', '/document/query?timeout=10000', {...at, document_ids: ['d0']})
      }
    } finally {
      process.kill(engine, 'SIGCONT')
    }
    await operator.says(['partitions', 'list'], / ok$/m)
    await writer.expectNothingLost()
  })

  test('ends with a server that is killed', async () => {
    await start(1)
    const server = cluster.servers[0]?.process
    const engine = engineOf(server)
    await server?.end('SIGKILL')
    await until('the engine process has ended', () => !runs(engine))
  })
})
