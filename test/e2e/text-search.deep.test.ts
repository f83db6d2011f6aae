/** Full-text searches in a space with three replicas on real processes, one of which is killed and gets a checkpoint. */
import {afterAll, beforeAll, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 'texts'}
const words = ['lamp', 'table', 'chair', '不锈钢台灯', 'steel', 'wood']
let cluster: TestCluster
let written = 0

beforeAll(async () => {
  // So few log entries are kept that a server needs a checkpoint after an absence.
  cluster = await TestCluster.start({ps: 3, psLines: 'raft_retain_logs = 20\nraft_truncate_count = 1'})
  await cluster.createSpace({
    name: 'texts',
    partition_num: 2,
    replica_num: 3,
    dimension: 2,
    index: 'HNSW',
    fields: [{name: 'title', type: 'string', index: {name: 'words', type: 'FTS'}}],
  })
})
afterAll(() => cluster?.stop())

async function write(count: number): Promise<void> {
  const documents = Array.from({length: count}, (_, index) => {
    const n = written + index
    return {_id: `${n}`, title: `${words[n % 6]} ${words[(n * 5 + 1) % 4]} w${n}`, v: [n, 1]}
  })
  // a partition has no leader for a moment after its server was killed
  await until(
    'the documents are written',
    async () => {
      const {body} = await cluster.request('POST', '/document/upsert?timeout=10000', {...at, documents})
      const {document_ids: ids = []} = (body.data ?? {}) as {document_ids?: {code?: number}[]}
      return ids.filter(({code}) => code === undefined).length === count
    },
    60_000,
  )
  written += count
}

async function found(text: string, loadBalance: string): Promise<string[]> {
  const {documents} = await cluster.ask<{documents: {_id: string}[][]}>('POST', '/document/search?timeout=60000', {
    ...at,
    texts: [{field: 'title', text}],
    load_balance: loadBalance,
    fields: ['_id'],
    limit: 5_000,
  })
  return (documents[0] ?? []).map(({_id}) => _id)
}

async function expectEverywhere(): Promise<void> {
  const steel = Array.from({length: written}, (_, n) => n).filter((n) => n % 6 === 4)
  for (const loadBalance of ['leader', 'not_leader', 'not_leader', 'random', 'random', 'random']) {
    expect((await found('STEEL', loadBalance)).map(Number).sort((a, b) => a - b)).toEqual(steel)
    expect(await found(`w${written - 1}`, loadBalance)).toEqual([`${written - 1}`])
    expect((await found('台灯', loadBalance)).length).toBeGreaterThanOrEqual(Math.floor(written / 6))
  }
}

async function whenAllHave(count: number): Promise<void> {
  await until(
    'every replica has all documents',
    async () => {
      const {servers} = await cluster.ask<{servers: {partitions?: {doc_num: number}[]}[]}>('GET', '/servers')
      const all = servers.flatMap(({partitions = []}) => partitions)
      return all.length === 6 && all.reduce((sum, {doc_num}) => sum + doc_num, 0) === 3 * count
    },
    120_000,
  )
}

it('every replica finds the same, also after it was killed and got a checkpoint, and after its index was built', async () => {
  await write(300)
  await whenAllHave(written)
  await expectEverywhere()
  const away = cluster.servers[1]
  await away?.process.end('SIGKILL')
  for (let batch = 0; batch < 30; batch++) await write(20)
  for (let flushes = 0; flushes < 2; flushes++) {
    await cluster.ask('POST', '/index/flush', at)
    await write(20)
  }
  away?.process.start()
  await cluster.whenReady()
  await whenAllHave(written)
  await expectEverywhere()
  await cluster.ask('POST', '/index/forcemerge', at)
  await write(100)
  await whenAllHave(written)
  await expectEverywhere()
  await until(
    'every replica has built its indexes',
    async () => {
      const {build_state: states} = await cluster.ask<{
        build_state: {replicas: {index_build_state?: Record<string, string>}[]}[]
      }>('GET', '/dbs/db/spaces/texts/indexes?detail=true')
      return states.every(({replicas}) => replicas.every((one) => one.index_build_state?.words === 'READY'))
    },
    120_000,
  )
  await expectEverywhere()
}, 600_000)
