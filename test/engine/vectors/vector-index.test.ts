/** Checksums find damage that happens to a file. These files have right checksums and wrong content. */
import {mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import type {BlockFile} from '../../../src/engine/files/block-file.js'
import {type IndexArray, indexArrays, shapeNote} from '../../../src/engine/vectors/index-layout.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {graphField, PartMaker, plainScore, type TestPart, times, topics} from './vector-parts.js'

const seed = testSeed()
const random = new SeededRandom(seed)
const maker = new PartMaker(mkdtempSync(join(tmpdir(), 'vector-index-')))
const field = graphField(70, 'L2', 8)
const next = topics(random, field.length)
const damage = {errorName: 'DATA_CORRUPT'}
let part: TestPart
let original: BlockFile

beforeAll(async () => {
  const distinct = times(1_500, () => next())
  part = await maker.part(
    field,
    times(2_000, () => random.pick(distinct)),
    'graph',
  )
  original = maker.indexFile(part)
})

afterAll(async () => {
  await maker.close()
  rmSync(maker.folder, {recursive: true})
})

function rewritten(shape: unknown, changed?: IndexArray, change?: (words: Uint32Array) => void): Promise<BlockFile> {
  return maker.file(async (writer) => {
    writer.note(shapeNote, shape)
    for (const name of indexArrays) {
      const words = new Uint32Array(await original.load(name))
      if (name === changed) change?.(words)
      await writer.section(name, words)
    }
  })
}

describe(`an index file (SEED=${seed})`, () => {
  test.each([
    {rows: 0},
    {rows: 1_999},
    {rows: 2 ** 40},
    {dimension: 1.5},
    {degree: 0},
    {degree: '12'},
    {isInnerProduct: 1},
  ])('is refused with the shape %j', async (change) => {
    const file = await rewritten({...original.note<object>(shapeNote), ...change})
    await expect(maker.index(file)).rejects.toMatchObject(damage)
  })

  test('is refused for other vectors', async () => {
    const other = await maker.part(field, [next()], 'no index')
    await expect(maker.search(field, [{...other, index: part.index}], next())).rejects.toMatchObject(damage)
  })

  const arrays = ['centre', 'heads', 'codes', 'links', 'entries', 'equals', 'slots'] as const
  test.each(arrays)('with nonsense in its %s is refused, or gives right scores', async (name) => {
    const nonsense = [() => random.below(2 ** 32), () => random.below(2_000), () => 0xffff_ffff, () => 0, () => 1]
    for (const word of nonsense) {
      const share = random.pick([0.001, 0.1, 1])
      const file = await rewritten(original.note(shapeNote), name, (words) => {
        for (let count = 0; count < share * words.length; count++) {
          words[share === 1 ? count : random.below(words.length)] = word()
        }
      })
      const index = await maker.index(file).catch((thrown: unknown) => void expect(thrown).toMatchObject(damage))
      if (index === undefined) continue
      for (const search of [{topK: 3, params: {efSearch: 3}}, {}, {exact: true}]) {
        const query = next()
        const hits = await maker.search(field, [{...part, index}], query, search)
        expect(hits.map(({score}) => score)).toEqual(
          hits.map(({row}) => plainScore(field, query, part.values[row] ?? query)),
        )
        expect(new Set(hits.map(({row}) => row)).size).toBe(hits.length)
      }
    }
  })
})
