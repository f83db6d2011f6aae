/** A replica gives its engine large documents, and takes them from it, a few at a time. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, expect, test, vi} from 'vitest'
import type {Document} from '../../src/entity/document.js'
import {limits} from '../../src/entity/limits.js'
import {PartitionReads} from '../../src/ps/calls/partition-reads.js'
import {PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {ModelEngine} from '../harness/model-engine.js'
import {entries, part, testEnv, testSpace, upsert} from './fixtures.js'

const projection = {fields: 'all', vectors: []} as const
const tooLarge = /the answer has more than/
let directory: string
afterEach(() => rm(directory, {recursive: true}))

async function replicaWith(documents: readonly Document[]) {
  directory = await mkdtemp(join(tmpdir(), 'partition-reads-'))
  const space = testSpace()
  const engine = await ModelEngine.open(join(directory, 'engine'), space)
  const writes = vi.spyOn(engine, 'upsert')
  const done = async () => {}
  const state = new PartitionStateMachine(engine, {appliedIndex: 0, nextDocid: 0, space}, done, testEnv, done)
  await state.apply(entries(1, upsert(...documents)))
  return {engine, writes, reads: new PartitionReads(state, testEnv.clock)}
}

const tagged = (id: string, count: number, tag = 'x') => part(id, {tags: new Array(count).fill(tag)}, [0, 0])

test('a document beyond the limits is replayed, written alone, and can be read', async () => {
  const {max} = limits.elements
  const documents = [tagged('a', max / 2), tagged('b', max / 2), tagged('old', 2 * max), tagged('c', 0), tagged('d', 1)]
  const {writes, reads} = await replicaWith(documents)
  expect(writes.mock.calls.map(([written]) => written.map(({id}) => id))).toEqual([['a', 'b'], ['old'], ['c', 'd']])
  const bytesMax = 1_000
  expect((await reads.get(['old'], projection, bytesMax))[0]?.fields.tags).toHaveLength(2 * max)
  const page = await reads.page({filter: null, from: 2, to: null, limit: 10, projection, bytesMax})
  expect([page.documents.map(({id}) => id), page.next]).toEqual([['old'], 3])
})

test('a read that is too large ends long before it has all documents', async () => {
  const documents = Array.from({length: 300}, (_, n) => tagged(`d${n}`, 1, 'x'.repeat(60_000)))
  const {engine, reads} = await replicaWith(documents)
  const [pages, fetches] = [vi.spyOn(engine, 'page'), vi.spyOn(engine, 'fetch')]
  const bytesMax = 1_000_000
  await expect(reads.query({filter: null, offset: 0, limit: 300, projection, bytesMax})).rejects.toThrow(tooLarge)
  await expect(
    reads.get(
      documents.map(({id}) => id),
      projection,
      bytesMax,
    ),
  ).rejects.toThrow(tooLarge)
  expect(pages.mock.calls.reduce((sum, [{limit}]) => sum + limit, 0)).toBeLessThan(150)
  expect(fetches.mock.calls.flatMap(([ids]) => ids).length).toBeLessThan(150)
})
