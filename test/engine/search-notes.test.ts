/** What the engine says about how it searched. */
import {expect, test} from 'vitest'
import {SearchNotes} from '../../src/engine/search-notes.js'
import {indexedRows, type TrialSearch, trialSpace, VectorTrial} from './vector-trial.js'

type Case = readonly [search: TrialSearch, by: string, candidates: unknown]

const params = {metric_type: 'L2', nlinks: 8, efConstruction: 16, efSearch: 20, ncentroids: 64, nprobe: 2}

test.each<[string, readonly Case[]]>([
  [
    'HNSW',
    [
      [{}, 'index', expect.toSatisfy((count) => count >= 20)],
      [{exact: true}, 'scan', null],
      [{topK: 5_000}, 'scan', null],
      [{kinds: [0, 2]}, 'scan', null],
    ],
  ],
  [
    'IVFFLAT',
    [
      [{}, 'index', expect.toSatisfy((count) => count >= (2 * indexedRows) / 64)],
      [{params: {nprobe: 7}}, 'scan', null],
    ],
  ],
])('%s notes how each search found its hits, and among how many candidates', async (type, cases) => {
  const trial = await VectorTrial.open(trialSpace(2, type, params))
  const noted = async (search: TrialSearch) => {
    const notes = new SearchNotes()
    await trial.search([new Float32Array([5, 0])], {topK: 3, notes, ...search})
    return [notes.by, notes.candidates]
  }
  await trial.write(Array.from({length: indexedRows}, (_, docid) => new Float32Array([docid % 100, docid / 100])))
  expect(await noted({})).toEqual(['scan', null])
  await trial.engine.buildIndex()
  for (const [search, ...expected] of cases) expect(await noted(search), JSON.stringify(search)).toEqual(expected)
  await trial.write([new Float32Array([5, 0])], indexedRows)
  expect((await noted({}))[0]).toBe('index and scan')
})
