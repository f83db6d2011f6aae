/**
 * Reads of documents that are overwritten during the read. Each document must be returned exactly once, in its old or
 * its new version.
 */

import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import type {ZVecCollection, ZVecDoc} from '@zvec/zvec'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {columnsOf} from '../../src/engine/columns.js'
import type {VectorEngine, VectorSearch} from '../../src/engine/engine.js'
import {everything} from '../../src/engine/filter/engine-filter.js'
import {ReadGate} from '../../src/engine/read-gate.js'
import {openZvecEngine} from '../../src/engine/zvec-engine.js'
import {ZvecReads} from '../../src/engine/zvec-reads.js'
import {ZvecSearch} from '../../src/engine/zvec-search.js'
import type {SearchPlan} from '../../src/engine/zvec-search-plan.js'
import type {Filter, StoredDocument} from '../../src/entity/document.js'
import {documentOf, indexed, spaceOf, vectorField} from './spaces.js'

const documents = 40
const rounds = 60
const projection = {fields: ['kind', 'value'], vectors: []}
const ofKind: Filter = {operator: 'AND', conditions: [{field: 'kind', operator: '=', value: 1}]}
const all = Array.from({length: documents}, (_, docid) => docid)

describe.each(['FLAT', 'HNSW'])('a document that is overwritten during a read, with index %s', (index) => {
  const space = spaceOf([indexed('kind', 'integer'), {name: 'value', type: 'integer'}, vectorField(2, index)])
  let directory = ''
  let engine: VectorEngine

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'engine-overwritten-'))
    engine = await openZvecEngine(join(directory, 'live'), space)
    for (const docid of all) engine.upsert([documentOf(space, docid, {kind: 1, value: 0})])
  })
  afterAll(async () => {
    await engine.close()
    await rm(directory, {recursive: true})
  })

  /** Reads repeatedly, and writes a few documents during each read. */
  async function whileWriting(read: () => Promise<StoredDocument[]>, check: (found: StoredDocument[]) => void) {
    for (let round = 1; round <= rounds; round++) {
      const reading = read()
      const docids = all.filter((docid) => (docid + round) % 3 === 0)
      engine.upsert(docids.map((docid) => documentOf(space, docid, {kind: 1, value: round})))
      // The thread of zvec may or may not have begun the read before the second write, so the test tries both.
      if (round % 2 === 0) await new Promise(setImmediate)
      engine.upsert([documentOf(space, round % documents, {kind: 1, value: round})])
      check(await reading)
    }
  }

  const nearest = async (topK: number) => {
    const queries = [new Float32Array(2)]
    const search = {field: 'feature', queries, topK, filter: ofKind, exact: false, params: {}, projection}
    const [hits = []] = await engine.search(search)
    return hits.map(({document}) => document)
  }
  const docids = (found: StoredDocument[]) => found.map(({docid}) => docid)

  it('is found by a search whose limit exceeds the number of documents', async () => {
    await whileWriting(
      () => nearest(2 * documents),
      (found) => expect(docids(found)).toEqual(all),
    )
  }, 60_000)

  it('is found by a search for the nearest documents', async () => {
    await whileWriting(
      () => nearest(10),
      (found) => expect(docids(found)).toEqual(all.slice(0, 10)),
    )
  }, 60_000)

  it('is found even if a nearer document is added during the search', async () => {
    for (let round = 1; round <= rounds; round++) {
      const reading = nearest(4 * documents)
      engine.upsert([documentOf(space, documents, {kind: 1, feature: new Float32Array(2)})])
      expect(docids(await reading)).toEqual(expect.arrayContaining(all))
      engine.delete([`doc${documents}`])
      // `status` updates the engine's count of documents.
      engine.status()
    }
  }, 60_000)

  it('is found by a filter query', async () => {
    const query = {filter: ofKind, offset: 5, limit: 20, projection}
    await whileWriting(
      () => engine.query(query),
      (found) => expect(docids(found)).toEqual(all.slice(5, 25)),
    )
  }, 60_000)

  it.each([null, ofKind])(
    'is on its page of a scroll, with the filter %j',
    async (filter) => {
      await whileWriting(
        async () => [...(await engine.page({filter, from: 5, to: 25, limit: 100, projection})).documents],
        (found) => expect(docids(found)).toEqual(all.slice(5, 25)),
      )
    },
    60_000,
  )

  it('is found by a scan', async () => {
    await whileWriting(
      () => engine.scan(5, 25, 20, projection),
      (found) => expect(docids(found)).toEqual(all.slice(5, 25)),
    )
  }, 60_000)
})

function readsOf(collection: ZVecCollection, ceiling: number): ZvecReads {
  const state = {ceiling: () => ceiling, isIndexed: () => false}
  return new ZvecReads(collection, columnsOf(spaceOf([vectorField(2)])), new ReadGate(), state)
}

it('a read is repeated if zvec has lost the vectors of a row to a concurrent write', async () => {
  let failures = 3
  const query = async () => {
    if (failures-- > 0) throw new Error("fetch vector failed:Can't find block for doc_id:8202")
    return [{id: 'k0'}]
  }
  const collection = {query} as unknown as ZVecCollection
  const reads = readsOf(collection, 1)
  expect(await reads.rows({topk: 1, includeVector: true})).toEqual([{id: 'k0'}])
})

it('a read is repeated if zvec returns a row without one of its columns', async () => {
  const found = [
    {id: 'k0', fields: {docid: 0}},
    {id: 'k0', fields: {docid: 0, long_id: ''}},
  ]
  const collection = {query: async () => [found.shift()]} as unknown as ZVecCollection
  const reads = readsOf(collection, 1)
  const rows = await reads.rows({topk: 1, outputFields: ['docid', 'long_id']})
  expect(rows).toEqual([{id: 'k0', fields: {docid: 0, long_id: ''}}])
})

it.each([
  [2, 4],
  [30, 60],
])('a read has all documents even if zvec finds %d rows of one of them', async (copies, documents) => {
  const rowsFound = [...Array.from({length: copies}, () => 0), ...all.slice(1)].map((docid) => ({fields: {docid}}))
  const query = async ({topk = 0}) => rowsFound.slice(0, topk)
  const collection = {query} as unknown as ZVecCollection
  const reads = readsOf(collection, documents)
  expect((await reads.all({}, all.length)).length).toBe(rowsFound.length)
})

it('a search returns a document once even if zvec finds its old row and its new row', async () => {
  const space = spaceOf([vectorField(2)])
  const columns = columnsOf(space)
  const row = (docid: number) => ({id: `k${docid}`, score: docid, fields: {docid}, vectors: {}}) as unknown as ZVecDoc
  const rowsFound = [row(0), row(0), ...all.slice(1).map(row)]
  const reads = {rows: async ({topk = 0}) => rowsFound.slice(0, topk)} as unknown as ZvecReads
  const structure = {kind: 'FLAT'} as const
  const plan: SearchPlan = {column: 'feature', dimension: 2, metric: 'L2', structure, by: 'index', effort: () => ({})}
  const query: VectorSearch = {
    field: 'feature',
    queries: [],
    topK: 10,
    filter: null,
    exact: false,
    params: {},
    projection: {fields: [], vectors: []},
  }
  const partition = {
    reads,
    columns,
    documentsAtMost: () => documents,
    ceiling: () => documents,
    ids: {areInColumn: false},
  }
  const search = new ZvecSearch(partition, plan, query, [everything])
  const hits = await search.nearest(new Float32Array(2), 10)
  expect(hits.map(({document}) => document.docid)).toEqual(all.slice(0, 10))
})
