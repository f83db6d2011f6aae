/**
 * Compares the engine's answers to filters with a direct evaluation of the filter: random documents, updates, deletes,
 * flushes, merges and reopened engines, and random filters over every type and every kind of index. `SEED=<n>` replays a
 * run, and `FILTERS=<n>` makes it longer.
 */
import {beforeAll, describe, expect, it} from 'vitest'
import {columnSpecsOf} from '../../src/engine/columns/column-spec.js'
import type {ReplicaEngine} from '../../src/engine/engine.js'
import {filterTest} from '../../src/engine/filter/evaluate.js'
import type {Condition, Filter, StoredDocument} from '../../src/entity/document.js'
import {limits} from '../../src/entity/limits.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {emptyDisk, randomFields, randomFilter, shownFilter} from './columns/segments.js'
import {documentOf, indexed, spaceOf, vectorField} from './spaces.js'

const ids = {fields: [], vectors: []} as const
const rounds = 4
const filtersPerRound = Number(process.env.FILTERS ?? 40)
const documentsPerRound = 300

const space = spaceOf(
  [
    vectorField(4, 'HNSW'),
    indexed('int_inverted', 'integer'),
    indexed('int_bitmap', 'integer', 'BITMAP'),
    {name: 'int_bare', type: 'integer'},
    indexed('long', 'long', 'SCALAR'),
    {name: 'long_bare', type: 'long'},
    indexed('date', 'date'),
    indexed('float', 'float'),
    {name: 'float_bare', type: 'float'},
    indexed('double', 'double', 'BITMAP'),
    indexed('text', 'string'),
    {name: 'text_bare', type: 'string'},
    {name: 'text_composite', type: 'string'},
    {name: 'int_composite', type: 'integer'},
    indexed('array', 'string_array'),
    indexed('array_bitmap', 'string_array', 'BITMAP'),
    {name: 'array_bare', type: 'string_array'},
    {...indexed('int_or_null', 'integer'), nullable: true},
    {...indexed('array_or_null', 'string_array'), nullable: true},
    {name: '中 "odd\' name', type: 'string'},
  ],
  [{name: 'both', type: 'COMPOSITE', field_names: ['text_composite', 'int_composite']}],
)
const specs = columnSpecsOf(space)
const types = new Map(specs.map((spec) => [spec.field, spec]))

function randomDocument(docid: number, random: SeededRandom): StoredDocument {
  const given = {...randomFields(specs, random), feature: Float32Array.from(random.vector(4))}
  return documentOf(space, docid, given, `${random.below(2) ? 'd' : 'ö'}${docid}`)
}

const seed = testSeed()

describe(`filters, seed ${seed}`, () => {
  const openEngine = inlineEngines(emptyDisk())
  let engine: ReplicaEngine
  const model = new Map<string, StoredDocument>()

  beforeAll(async () => {
    engine = await openEngine('/live', space)
    return () => engine.close()
  })

  async function check(filter: Filter): Promise<void> {
    const isMatch = filterTest(filter, types)
    const expected = [...model.values()].filter(({fields}) => isMatch(fields)).map(({docid}) => docid)
    expected.sort((a, b) => a - b)
    const queried = await engine.query({filter, offset: 0, limit: 100_000, projection: ids})
    expect(
      queried.map(({docid}) => docid),
      `query ${shownFilter(filter)}`,
    ).toEqual(expected)
    const page = await engine.query({filter, offset: 3, limit: 5, projection: ids})
    expect(
      page.map(({docid}) => docid),
      `page ${shownFilter(filter)}`,
    ).toEqual(expected.slice(3, 8))
    const [hits = []] = await engine.search({
      field: 'feature',
      queries: [new Float32Array(4)],
      topK: 100_000,
      filter,
      exact: false,
      params: {},
      projection: ids,
    })
    const found = hits.map(({document}) => document.docid).sort((a, b) => a - b)
    expect(found, `search ${shownFilter(filter)}`).toEqual(expected)
  }

  it('return what a direct evaluation returns, after any sequence of writes, deletes, merges and reopenings', async () => {
    const random = new SeededRandom(seed)
    let next = 0
    for (let round = 0; round < rounds; round++) {
      for (let batch = 0; batch < documentsPerRound; batch += 50) {
        const written = Array.from({length: 50}, () => {
          const old = model.size > 0 && random.below(4) === 0 ? random.pick([...model.values()]) : undefined
          return old === undefined ? randomDocument(next++, random) : {...randomDocument(old.docid, random), id: old.id}
        })
        const last = new Map(written.map((document) => [document.id, document]))
        engine.upsert([...last.values()])
        for (const [id, document] of last) model.set(id, document)
      }
      const removed = [...model.keys()].filter(() => random.below(10) === 0).slice(0, 100)
      expect(engine.delete(removed)).toBe(removed.length)
      for (const id of removed) model.delete(id)
      // The rounds end with a tail, a merged segment, two segments, and segments beside a tail.
      if (round === 1) await engine.buildIndex()
      if (round === 2) {
        await engine.checkpoint('/checkpoint')
        await engine.close()
        engine = await openEngine('/checkpoint', space)
      }
      for (let count = 0; count < filtersPerRound; count++) await check(randomFilter(specs, random))
    }
    const everything = await engine.scan(0, next, next, {fields: 'all', vectors: ['feature']})
    expect(everything).toEqual([...model.values()].sort((a, b) => a.docid - b.docid))
  })

  it('stay right while indexes are added and removed', async () => {
    const random = new SeededRandom(seed)
    const others = space.fields.filter(({name}) => !/^(int|array)_(bare|bitmap)$/.test(name))
    const swapped = [
      indexed('int_bare', 'integer'),
      indexed('array_bare', 'string_array'),
      {name: 'int_bitmap', type: 'integer'},
      {name: 'array_bitmap', type: 'string_array'},
    ]
    const changed = specs.filter(({field}) => swapped.some(({name}) => name === field))
    for (const next of [spaceOf([...others, ...swapped], space.indexes), space]) {
      engine.changeIndexes(next)
      for (let count = 0; count < 10; count++) await check(randomFilter(changed, random))
      await engine.buildIndex()
      for (let count = 0; count < 10; count++) await check(randomFilter(changed, random))
    }
  })

  it('work up to the limits of their size', async () => {
    const others = Array.from({length: limits.conditions.max - 1}, (_, n): Condition => {
      return {field: 'int_inverted', operator: '!=', value: 1_000 + n}
    })
    const value = Array.from({length: limits.values.max}, (_, n) => `value ${n}`)
    const largest: Filter = {operator: 'AND', conditions: [...others, {field: 'array', operator: 'NOT IN', value}]}
    await check(largest)
  })
})
