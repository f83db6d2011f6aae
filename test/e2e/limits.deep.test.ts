/**
 * Sends requests below, at, above and far above each limit to processes with little memory. Meanwhile a polite client asks
 * for a document every 50 ms, and gets it every time.
 */
import {afterAll, beforeAll, expect, test} from 'vitest'
import type {TestCluster} from '../harness/cluster.js'
import {PoliteClient, send} from '../harness/greedy-clients.js'
import {countsOf, type LimitName, limitCases, limitedSpace, limitTimeoutMs} from '../harness/limit-cases.js'
import {startWithSmallHeaps} from '../harness/mixed-load.js'

const at = {db_name: 'db', space_name: 'space'}

let cluster: TestCluster
let witness: PoliteClient
let asking: Promise<void>
let isOver = false

beforeAll(async () => {
  cluster = await startWithSmallHeaps()
  await cluster.createSpace(limitedSpace)
  const bare = 'x'.repeat(20_000)
  const documents = Array.from({length: 50}, (_, n) => ({_id: `d${n}`, n: n + 1, bare, v: [n, 0]}))
  const large = {_id: 'large', many: Array.from({length: 50}, () => bare), v: [0, 0]}
  await cluster.ask('POST', '/document/upsert?timeout=60000', {...at, documents: [...documents, large]})
  witness = new PoliteClient({...at, url: cluster.routers[0]?.url ?? '', dimension: 2}, 'd0')
  asking = witness.askWhile(() => !isOver)
})
afterAll(() => cluster?.stop())

test.each(Object.keys(limitCases) as LimitName[])(
  '%s',
  async (name) => {
    const {request, refusal, accepted = /"code":0[,}]/, isForMaster = false} = limitCases[name]
    const url = (isForMaster ? cluster.masters : cluster.routers)[0]?.url ?? ''
    for (const [position, count] of countsOf(name).entries()) {
      const {path, body} = request(count)
      const {status, text, closed} = await send(`${url}${path}`, body)
      // If the cluster is killed during an upload that has its answer, Node's client throws where nobody can catch it.
      await closed
      const answer = `${status} ${text.slice(0, 500)}`
      if (position < 2) {
        expect(answer, `${count}`).toMatch(accepted)
        expect(answer, `${count}`).not.toMatch(refusal)
      } else {
        expect(answer, `${count}`).toMatch(refusal)
        // an error does not repeat what was sent
        expect(text.length).toBeLessThan(1_000)
      }
    }
  },
  2 * limitTimeoutMs,
)

test('the polite client got every answer, and no process ended', async () => {
  isOver = true
  await asking
  expect(witness.waitedMs.length).toBeGreaterThan(0)
  expect(witness.wrong).toEqual([])
  expect(cluster.all.filter(({process}) => !process.isRunning)).toEqual([])
})
