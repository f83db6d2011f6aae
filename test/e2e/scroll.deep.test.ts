/**
 * Scrolls through a large space while documents are changed, added and deleted, and the server that leads a partition is
 * killed and comes back.
 */
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {SeededRandom} from '../harness/random.js'
import {until} from '../harness/until.js'

const documents = Number(process.env.SCROLL_DOCUMENTS ?? 120_000)
const batch = 2_000
const at = {db_name: 'db', space_name: 'large'}
const random = new SeededRandom(3)

interface Document {
  readonly _id: string
  readonly n: number
  readonly half: string
}
interface Page {
  readonly documents: readonly Document[]
  readonly cursor: string | null
}
type Partitions = {
  readonly partitions: readonly {readonly pid: number; readonly ip: string; readonly node_id: number}[]
}

let cluster: TestCluster

const documentOf = (n: number) => ({_id: `d${n}`, n, half: n % 2 === 0 ? 'even' : 'odd', v: [n, 0]})
const write = (some: readonly unknown[]) =>
  cluster.ask<{total: number}>('POST', '/document/upsert?timeout=60000', {...at, documents: some})

beforeAll(async () => {
  cluster = await TestCluster.start({ps: 3, embedded: true})
  const index = {type: 'INVERTED'}
  await cluster.createSpace({
    name: 'large',
    partition_num: 2,
    replica_num: 3,
    dimension: 2,
    fields: [
      {name: 'n', type: 'integer', index},
      {name: 'half', type: 'string', index},
    ],
  })
  for (let from = 0; from < documents; from += batch) {
    const some = Array.from({length: batch}, (_, place) => documentOf(from + place))
    // A busy machine may stop a server for so long that another one leads, and writes of that moment are refused.
    await until('all documents of a batch are written', async () => (await write(some)).total === batch, 120_000)
  }
}, 600_000)
afterAll(() => cluster?.stop())

/** Documents whose number divides by 10 are deleted, others change. Returns a function that ends the writing. */
function keepWriting(): () => Promise<number> {
  let isEnding = false
  let writes = 0
  const work = async () => {
    while (!isEnding) {
      const some = Array.from({length: 50}, () => random.below(documents))
      const kept = some.filter((n) => n % 10 !== 0)
      const removed = some.filter((n) => n % 10 === 0).map((n) => `d${n}`)
      await write(kept.map((n) => ({_id: `d${n}`, v: [n, 1]})))
      await write(kept.map((_, place) => ({...documentOf(documents + writes + place), _id: `new${writes + place}`})))
      if (removed.length > 0)
        await cluster.request('POST', '/document/delete?timeout=60000', {...at, document_ids: removed})
      writes += 50
      await delay(100)
    }
    return writes
  }
  const working = work()
  return () => {
    isEnding = true
    return working
  }
}

/**
 * A request fails if the killed leader is not replaced soon, or by a server that is still applying its log. The same cursor then gives
 * the page.
 */
async function pageAt(body: object): Promise<Page> {
  const endMs = performance.now() + 240_000
  for (; ; await delay(200)) {
    const {body: answer} = await cluster.request('POST', '/document/scroll?timeout=60000', body)
    if (answer.code === 0) return answer.data as Page
    if (performance.now() > endMs) throw new Error(`no page is given: ${JSON.stringify(answer)}`)
  }
}

async function scroll(body: object, onPage: (pages: number) => Promise<void>): Promise<Document[]> {
  const found: Document[] = []
  let cursor: string | null = null
  for (let pages = 1; ; pages++) {
    const page: Page = await pageAt({...at, ...body, cursor})
    for (const document of page.documents) found.push(document)
    if (page.cursor === null) return found
    cursor = page.cursor
    await onPage(pages)
  }
}

const evenOnly = {filters: {operator: 'AND', conditions: [{field: 'half', operator: 'IN', value: ['even']}]}}

it.each([
  ['a whole space', {}, 1],
  ['a filter', evenOnly, 2],
])(
  'gives each document exactly once: %s',
  async (_, body, step) => {
    const stop = keepWriting()
    const {partitions} = await cluster.ask<Partitions>('GET', '/dbs/db/spaces/large')
    const leader = cluster.servers[(partitions[0]?.node_id ?? 1) - 1]
    const found = await scroll({...body, limit: 1_000}, async (pages) => {
      if (pages === 10) await leader?.process.end('SIGKILL')
      if (pages === 30) leader?.process.start()
    })
    if (leader?.process.isRunning === false) leader.process.start()
    const writes = await stop()
    expect(writes).toBeGreaterThan(100)
    const times = new Map<string, number>()
    for (const {_id: id} of found) times.set(id, (times.get(id) ?? 0) + 1)
    expect([...times].filter(([, count]) => count !== 1)).toEqual([])
    const missing: number[] = []
    for (let n = 0; n < documents; n += step) if (n % 10 !== 0 && !times.has(`d${n}`)) missing.push(n)
    expect(missing).toEqual([])
    const numbers = found.filter(({_id, n}) => _id.startsWith('d') && _id !== `d${n}`)
    expect(numbers).toEqual([])
    await cluster.whenReady()
  },
  600_000,
)
