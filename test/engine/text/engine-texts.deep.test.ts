/** Full-text searches of the whole engine, compared with the model engine, which looks at every document. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {ReplicaEngine, TextSearch} from '../../../src/engine/engine.js'
import type {Filter, StoredDocument} from '../../../src/entity/document.js'
import type {Space} from '../../../src/entity/space.js'
import {openEngine} from '../../harness/engines.js'
import {ModelEngine} from '../../harness/model-engine.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {documentOf, indexed, spaceOf, vectorField} from '../spaces.js'

const title = {name: 'title', type: 'string', index: {name: 'words', type: 'FTS'}}
const spaceWith = (vectorIndex: string) => spaceOf([title, indexed('number', 'integer'), vectorField(4, vectorIndex)])
const all = {filter: null, topK: 1_000, projection: {fields: ['number'], vectors: []}}

let directory = ''
let engine: ReplicaEngine
let model: ReplicaEngine
let space: Space

async function open(other: Space): Promise<void> {
  space = other
  engine = await openEngine(join(directory, 'live'), space)
  model = await ModelEngine.open(join(directory, 'model'), space)
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'engine-text-'))
  await open(spaceWith('HNSW'))
})
afterEach(async () => {
  await Promise.all([engine.close(), model.close()])
  await rm(directory, {recursive: true})
})

function write(documents: readonly StoredDocument[]): void {
  for (let from = 0; from < documents.length; from += 100) {
    engine.upsert(documents.slice(from, from + 100))
    model.upsert(documents.slice(from, from + 100))
  }
}

function titled(...titles: readonly string[]): void {
  write(titles.map((text, docid) => documentOf(space, docid, {title: text, number: docid})))
}

async function found(text: string, more: Partial<TextSearch> = {}): Promise<number[]> {
  const {hits} = await engine.searchText({...all, field: 'title', text, ...more})
  return hits.map(({document}) => document.docid)
}

describe('a full-text search', () => {
  it('finds words in any letter case, with and without accents, and in Chinese text', async () => {
    titled(
      'The quick brown Fox',
      '我来到北京清华大学',
      'Un café très chaud',
      '南京市长江大桥',
      'ＦＯＸ 2.0',
      'カメラ',
      '',
    )
    expect((await found('fox')).sort()).toEqual([0, 4])
    expect(await found('CAFE')).toEqual([2])
    expect(await found('清华')).toEqual([1])
    expect(await found('大学')).toEqual([1])
    expect(await found('大桥')).toEqual([3])
    expect(await found('カメ')).toEqual([5])
    expect(await found('fo')).toEqual([])
  })

  it.each(['', ' ', '"', '-fox', 'a AND', '(', "'; --", '\u0000', '\ud800', '*', 'title:fox', '%'])(
    'takes %j as text, not as an expression',
    async (text) => {
      titled('fox', 'and', 'a')
      const {hits} = await model.searchText({...all, field: 'title', text})
      expect(await found(text)).toEqual(hits.map(({document}) => document.docid))
    },
  )

  it('ranks rare words above frequent ones, also in a new segment where the frequent one is rare', async () => {
    titled(...Array.from({length: 500}, (_, n) => (n % 50 === 0 ? 'rare thing' : 'common thing')))
    await engine.buildIndex()
    write(Array.from({length: 50}, (_, n) => documentOf(space, 500 + n, {title: n === 7 ? 'common one' : 'other one'})))
    const best = await found('common rare', {topK: 10})
    expect(best.sort((a, b) => a - b)).toEqual(Array.from({length: 10}, (_, n) => n * 50))
  })

  it('finds words in texts of every length', async () => {
    const long = Array.from({length: 9_000}, (_, n) => `w${n}`).join(' ')
    titled(long, `${'x'.repeat(65_535)}`, `${long} needle`, '北'.repeat(20_000))
    expect(await found('needle')).toEqual([2])
    expect((await found('w8999')).sort()).toEqual([0, 2])
    expect(await found('x'.repeat(70))).toEqual([1])
    await engine.buildIndex()
    expect(await found('needle')).toEqual([2])
  })

  it('finds words in an image of an open engine, and in the index that is built from it', async () => {
    titled('a fox', 'a dog')
    await engine.checkpoint(join(directory, 'first'))
    write([documentOf(space, 2, {title: 'another fox'})])
    await engine.checkpoint(join(directory, 'second'))
    await engine.close()
    engine = await openEngine(join(directory, 'second'), space)
    expect((await found('fox')).sort()).toEqual([0, 2])
    write([documentOf(space, 3, {title: 'a third fox'})])
    await engine.buildIndex()
    expect((await found('fox')).sort()).toEqual([0, 2, 3])
    expect(engine.status()).toMatchObject({documents: 4, indexed: 4, indexes: {words: {state: 'READY'}}})
  })

  it('refuses a query of too many words', async () => {
    titled('w1')
    expect(await found(Array.from({length: 256}, (_, n) => `w${n}`).join(' '))).toEqual([0])
    await expect(found(Array.from({length: 257}, (_, n) => `w${n}`).join(' '))).rejects.toThrow(/at most 256/)
    await expect(found('w1', {topK: 10_001})).rejects.toThrow(/at most 10000/)
  })

  it('refuses a filter by the words of another analyser than that of the index', async () => {
    titled('running shoes')
    const filterBy = (analyser: 'basic' | 'english'): Filter => ({
      operator: 'AND',
      conditions: [{field: 'title', operator: 'HAS ANY WORD', value: 'running', analyser}],
    })
    expect(await found('shoes', {filter: filterBy('basic')})).toEqual([0])
    await expect(found('shoes', {filter: filterBy('english')})).rejects.toMatchObject({facts: {replaced: true}})
  })

  it('is refused until an index that is added to documents is built', async () => {
    const bare = spaceOf([{name: 'title', type: 'string'}, indexed('number', 'integer'), vectorField(4, 'HNSW')])
    await Promise.all([engine.close(), model.close()])
    await rm(join(directory, 'live'), {recursive: true, force: true})
    await open(bare)
    titled('a fox', 'a dog')
    await engine.buildIndex()
    engine.changeIndexes(spaceWith('HNSW'))
    expect(engine.status()).toMatchObject({isOutdated: true, indexes: {words: {state: 'BUILDING'}}})
    await expect(found('fox')).rejects.toThrow(/Index not trained/)
    await engine.buildIndex({onlyStructure: true})
    expect(await found('fox')).toEqual([0])
    engine.changeIndexes(bare)
    titled('a dog', 'a fox')
    await engine.buildIndex()
    expect(engine.status().isOutdated).toBe(false)
    expect(engine.fetch(['doc1'], {fields: ['title'], vectors: []}).get('doc1')?.fields.title).toBe('a fox')
  })

  it('returns each document once, in its old or its new version, while it is written again', async () => {
    titled(...Array.from({length: 60}, (_, n) => `fox ${n % 3}`))
    for (let round = 0; round < 40; round++) {
      const searching = found('fox')
      write(Array.from({length: 20}, (_, n) => documentOf(space, (n * 3 + round) % 60, {title: `a fox ${round}`})))
      if (round % 2 === 0) await new Promise(setImmediate)
      write([documentOf(space, round, {title: 'fox again'})])
      expect((await searching).sort((a, b) => a - b)).toEqual(Array.from({length: 60}, (_, n) => n))
    }
  })
})

const seed = testSeed()

describe.each(['HNSW', 'FLAT', 'IVFFLAT'])(`full-text searches beside ${'%s'}, seed ${seed}`, (index) => {
  it('return what the model returns, after any sequence of changes', async () => {
    await Promise.all([engine.close(), model.close()])
    await rm(join(directory, 'live'), {recursive: true, force: true})
    await open(spaceWith(index))
    const random = new SeededRandom(seed)
    const words = ['alpha', 'beta', 'gamma', '北京大学', 'x1', '长江', 'the', 'a']
    const text = (most: number) =>
      Array.from({length: random.below(most)}, () => words[Math.floor(random.next() ** 2 * words.length)]).join(' ')
    let next = 0
    const put = (docid: number) =>
      documentOf(space, docid, {title: text(6), number: docid % 7, feature: Float32Array.from(random.vector(4))})
    for (let step = 0; step < 40; step++) {
      const choice = random.below(10)
      if (choice < 3) write(Array.from({length: 1 + random.below(40)}, () => put(next++)))
      else if (choice === 3) write([...new Set([random.below(next), random.below(next)])].map(put))
      else if (choice === 4) {
        const ids = [`doc${random.below(next)}`, `doc${random.below(next)}`].filter(
          (id) => engine.docids([id]).size > 0,
        )
        engine.delete(ids)
        model.delete(ids)
      } else if (choice === 5) await engine.buildIndex()
      else if (choice === 6) await engine.checkpoint(join(directory, `flushed${step}`))
      if (choice === 7 && step % 3 === 0) {
        const image = join(directory, `image${step}`)
        await engine.checkpoint(image)
        await engine.close()
        engine = await openEngine(image, space)
      }
      const filters: (Filter | null)[] = [
        null,
        {operator: 'AND', conditions: [{field: 'number', operator: '<', value: 3}]},
        {
          operator: 'OR',
          conditions: [
            {field: 'number', operator: '=', value: 3},
            {field: 'number', operator: '>', value: 5},
          ],
        },
      ]
      const search = {
        ...all,
        field: 'title',
        text: text(4),
        topK: random.pick([1, 7, 1_000]),
        filter: filters[random.below(3)] ?? null,
      }
      expect(await engine.searchText(search), `step ${step}`).toEqual(await model.searchText(search))
    }
  })
})
