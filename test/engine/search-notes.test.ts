/** What the engine says about how it searched. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, expect, test} from 'vitest'
import type {VectorEngine, VectorSearch} from '../../src/engine/engine.js'
import {SearchNotes} from '../../src/engine/search-notes.js'
import {openZvecEngine} from '../../src/engine/zvec-engine.js'
import {documentOf, indexed, spaceOf, vectorField} from './spaces.js'

let directory = ''
let engine: VectorEngine | undefined
afterEach(async () => {
  await engine?.close()
  await rm(directory, {recursive: true, force: true})
})

async function notesOf(indexType: string, params: object, search: Partial<VectorSearch>): Promise<SearchNotes> {
  directory = await mkdtemp(join(tmpdir(), 'engine-notes-'))
  const vector = vectorField(2, indexType, {metric_type: 'L2', ...params})
  const space = spaceOf([indexed('number', 'integer'), vector])
  const opened = await openZvecEngine(join(directory, 'engine'), space)
  engine = opened
  for (let from = 0; from < 1_000; from += 100) {
    const docids = Array.from({length: 100}, (_, index) => from + index)
    opened.upsert(docids.map((n) => documentOf(space, n, {number: n, feature: new Float32Array([n, 0])})))
  }
  await opened.buildIndex()
  const notes = new SearchNotes()
  const found = await opened.search({
    field: 'feature',
    queries: [new Float32Array([5, 0])],
    topK: 3,
    filter: null,
    exact: false,
    params: {},
    projection: {fields: [], vectors: []},
    ...search,
    notes,
  })
  expect(found[0]?.length).toBeGreaterThan(0)
  return notes
}

const rare = {operator: 'AND', conditions: [{field: 'number', operator: '<', value: 2}]} as const

test.each([
  ['HNSW', {efSearch: 70}, {}, 'index', 70],
  ['HNSW', {}, {params: {efSearch: 90}}, 'index', 90],
  ['HNSW', {}, {exact: true}, 'scan', null],
  ['HNSW', {}, {topK: 600}, 'scan', null],
  ['HNSW', {}, {filter: rare}, 'index and scan', 64],
  ['IVFFLAT', {ncentroids: 20, nprobe: 2, training_threshold: 256}, {}, 'index', null],
  ['IVFFLAT', {ncentroids: 20, nprobe: 3, training_threshold: 256}, {}, 'scan', null],
  ['FLAT', {}, {}, 'scan', null],
])('%s %j searched with %j notes: by %s, %s candidates', async (type, params, search, by, candidates) => {
  const notes = await notesOf(type, params, search)
  expect([notes.by, notes.candidates]).toEqual([by, candidates])
})
