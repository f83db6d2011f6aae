/** The pools of a partition server. Calls that begin in one turn of the event loop all compete for their slots. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import {workCanceled} from '../../src/engine/runtime/canceled.js'
import {partitionId} from '../../src/entity/ids.js'
import {CodedError, toCodedError} from '../../src/errors/coded-error.js'
import {DocumentCalls} from '../../src/ps/calls/document-calls.js'
import {ServedCalls} from '../../src/ps/calls/served-calls.js'
import {onlyIds} from '../../src/rpc/ps-messages.js'
import {emptyDisk} from '../engine/columns/segments.js'
import {until} from '../harness/until.js'
import {here, testConfig, testEnv, testSpace} from './fixtures.js'
import {type OneServer, serverOn} from './one-server.js'

let server: OneServer
let calls: ReturnType<DocumentCalls['handlers']>

beforeAll(async () => {
  const space = testSpace()
  const indexes = [...(space.indexes ?? []), {name: 's', type: 'FTS', field_name: 's'}]
  server = await serverOn('/data', emptyDisk(), {space: {...space, indexes}})
  await until('the replica leads', () => server.partition().isLeader)
  const config = testConfig([])
  const parts = {nodeId: here, env: testEnv, partitions: server.partitions}
  const withFourSlots = {...config, ps: {...config.ps, concurrent_num: 4}}
  calls = new DocumentCalls(new ServedCalls(parts), {...parts, config: withFourSlots}).handlers()
})
afterAll(() => server.stop())

const context = () => ({signal: new AbortController().signal})
const read = {partitionId: partitionId(1), leader: true, filter: null, projection: onlyIds}
const key = {field: 'n', isDescending: false, isMissingFirst: false, mode: 'min'} as const
const vectors = [{field: 'v', features: new Uint8Array(8)}]
const search = {...read, vectors, weights: [1], queries: 1, offset: 0, exact: false, params: {}}

test('a read that the engine gives up at its timeout fails as a timeout, not as cancelled', async () => {
  const late = new AbortController()
  const served = new ServedCalls({nodeId: here, env: testEnv, partitions: server.partitions})
  const get = served.record('get', 'read', async () => {
    await null
    late.abort(new CodedError('TIMEOUT'))
    throw workCanceled()
  })
  await expect(get({...read, ids: []}, {signal: late.signal})).rejects.toMatchObject({errorName: 'TIMEOUT'})
})

test('a call that is refused at once does not hold up the stop of the server', async () => {
  const served = new ServedCalls({nodeId: here, env: testEnv, partitions: server.partitions})
  const {newestCheckpoint} = served.serve({
    newestCheckpoint: ({partitionId: id}) => server.partitions.get(id).checkpoints.newest(0),
  })
  const call = newestCheckpoint({partitionId: partitionId(2), atLeast: 0}, context())
  await expect(call).rejects.toMatchObject({errorName: 'PARTITION_NOT_EXIST'})
  const late = AbortSignal.timeout(1_000)
  await served.drain(late)
  expect(late.aborted).toBe(false)
})

/** The errors of 18 calls at once. A quarter of four slots lets one call run and 16 wait. */
async function refusalsOf(call: () => Promise<unknown>): Promise<string[]> {
  const outcomes = await Promise.allSettled(Array.from({length: 18}, call))
  return outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? toCodedError(outcome.reason).detail : []))
}

test.each<[string, (hits: number) => Promise<unknown>]>([
  ['searches for a vector', (topK) => calls.search({...search, topK}, context())],
  ['searches with an offset', (hits) => calls.search({...search, topK: 1, offset: hits - 1}, context())],
  ['searches for a text', (topK) => calls.searchText({...read, field: 's', text: 'word', topK}, context())],
  ['scrolls', (limit) => calls.scroll({...read, from: 0, to: null, limit}, context())],
  ['sorted queries', (limit) => calls.sorted({...read, keys: [key], after: 'null', limit}, context())],
])('%s for 500 hits get a quarter of the slots, and leave the others to smaller ones', async (_, call) => {
  const [large, small] = await Promise.all([refusalsOf(() => call(500)), refusalsOf(() => call(499))])
  expect(large).toEqual(['too many slow searches: 1 are running and 16 are waiting'])
  expect(small).toEqual([])
})
