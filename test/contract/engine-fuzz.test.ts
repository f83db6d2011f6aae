/**
 * Runs random histories of writes, flushes, merges, builds, index changes, reopenings and reads on the engine and on the
 * model, and compares every answer. The model finds its answers by looking at every document. Checkpoints, builds and
 * reads go on in the background while the history continues.
 *
 * SEED=… replays a run, and FUZZ_SEQUENCES=… makes it longer.
 */
import {expect, test} from 'vitest'
import type {BuildOptions, Hit, Page, PageQuery, Projection, ReplicaEngine} from '../../src/engine/engine.js'
import type {Condition, Filter, StoredDocument} from '../../src/entity/document.js'
import type {Space} from '../../src/entity/space.js'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {fileSummaries} from '../../src/env/files/file-summary.js'
import {documentOf, indexed, spaceOf, vectorField} from '../engine/spaces.js'
import {inlineEngines} from '../harness/engines.js'
import {reportFigures} from '../harness/figures.js'
import {ModelEngine} from '../harness/model-engine.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'

const sequences = Number(process.env.FUZZ_SEQUENCES ?? 60)
const operationsPerSequence = 200
const ids = 60
const dimension = 4
const everything: Projection = {fields: 'all', vectors: ['feature']}
const comparisons = ['=', '!=', '<', '<=', '>', '>='] as const

const scalars = [
  indexed('number', 'integer'),
  indexed('long', 'long'),
  indexed('text', 'string'),
  indexed('tags', 'string_array'),
  {name: 'plain', type: 'integer'},
  {...indexed('maybeNumber', 'integer'), nullable: true},
  {...indexed('maybeDate', 'date'), nullable: true},
  {...indexed('maybeRatio', 'double'), nullable: true},
  {...indexed('maybeText', 'string'), nullable: true},
  {...indexed('maybeTags', 'string_array'), nullable: true},
]
const body = {name: 'body', type: 'string'}
const words = ['teak', 'chair', 'oak', 'table', 'red', 'lamp', 'the']

/** The same fields with different indexes. */
const spaces = [
  spaceOf([vectorField(dimension), ...scalars, indexed('body', 'string', 'FTS')]),
  spaceOf([vectorField(dimension, 'HNSW'), ...scalars, indexed('body', 'string', 'FTS')]),
  spaceOf([vectorField(dimension, 'HNSW', {metric_type: 'InnerProduct'}), ...scalars, body]),
  spaceOf([vectorField(dimension, 'IVFPQ', {ncentroids: 4}), ...scalars.map(({index: _, ...field}) => field), body]),
] as const
const builds: readonly BuildOptions[] = [{}, {automatic: 'quiet'}, {automatic: 'quiet'}, {rebuild: true}]

const nullable = ['maybeNumber', 'maybeDate', 'maybeRatio', 'maybeText', 'maybeTags']

/** The hits of a search. Their scores are sums of floats, whose last bits two engines may round differently. */
class Hits {
  constructor(readonly list: readonly Hit[]) {}

  /** Expects the same number of hits and the same scores. The order is compared only where the scores differ. */
  expectLike({list: theirs}: Hits, message: string): void {
    expect(this.list.length, message).toBe(theirs.length)
    const byId = new Map(theirs.map((hit) => [hit.document.id, hit]))
    const last = theirs.at(-1)?.score ?? 0
    for (const [at, {document, score}] of this.list.entries()) {
      expectClose(score, theirs[at]?.score ?? Number.NaN, message)
      const same = byId.get(document.id)
      if (same !== undefined) expect(document, message).toEqual(same.document)
      expectClose(score, same?.score ?? last, message)
    }
  }
}

function expectClose(score: number, theirs: number, message: string): void {
  expect(Math.abs(score - theirs), message).toBeLessThan(1e-4 * Math.max(1, Math.abs(theirs)))
}

/** One operation that runs on either engine. The results are compared. */
type Operation = (engine: ReplicaEngine) => unknown

/** The documents of all pages. Where a page ends is up to the engine. */
async function pages(engine: ReplicaEngine, query: PageQuery): Promise<StoredDocument[]> {
  const documents: StoredDocument[] = []
  for (let from: number | null = query.from; from !== null;) {
    const page: Page = await engine.page({...query, from})
    documents.push(...page.documents)
    from = page.next
  }
  return documents
}

class Operations {
  #docid = 0
  /** The docids of the documents that exist. An update keeps its docid, which interleaves those of the segments. */
  readonly #docids = new Map<string, number>()

  constructor(private readonly random: SeededRandom) {}

  /** Returns an operation and its name, for the message of a failure. */
  next(): readonly [string, Operation] {
    const {random} = this
    switch (random.below(10)) {
      case 0:
      case 1:
      case 2: {
        const chosen = new Set(Array.from({length: 1 + random.below(8)}, () => this.#id()))
        const documents = [...chosen].map((id) => this.#document(id))
        return [`upsert ${[...chosen]}`, (engine) => engine.upsert(documents)]
      }
      case 3: {
        const deleted = [...new Set([this.#id(), this.#id()])]
        for (const id of deleted) this.#docids.delete(id)
        return [`delete ${deleted}`, (engine) => engine.delete(deleted)]
      }
      case 4: {
        const wanted = [this.#id(), this.#id(), 'nobody']
        return [`fetch ${wanted}`, (engine) => sorted(engine.fetch(wanted, everything))]
      }
      case 5: {
        const wanted = [this.#id(), this.#id()]
        return [`docids ${wanted}`, (engine) => [...engine.docids(wanted)].sort()]
      }
      case 6:
      case 7: {
        const query = {filter: this.#filter(), offset: random.below(4), limit: random.below(20), projection: everything}
        return [`query ${shown(query.filter)}`, (engine) => engine.query(query)]
      }
      case 8: {
        const from = random.below(this.#docid + 1)
        const to = from + random.below(this.#docid + 1)
        if (random.below(2) === 0) {
          const query = {filter: this.#filter(), from, to, limit: 1 + random.below(10), projection: everything}
          return [`pages ${shown(query.filter)} ${from} ${to}`, (engine) => pages(engine, query)]
        }
        return [`scan ${from} ${to}`, (engine) => engine.scan(from, to, 10, everything)]
      }
      default:
        return this.#search()
    }
  }

  #id(): string {
    return `d${this.random.below(ids)}`
  }

  #document(id: string): StoredDocument {
    const {random} = this
    const given = {
      number: random.below(10) - 5,
      long: BigInt(random.below(5)) - 2n ** 60n,
      text: random.pick(['', 'a', 'b', "it's", '中文']),
      tags: ['x', 'y', 'z'].filter(() => random.below(2) === 0),
      plain: random.below(10),
      body: Array.from({length: random.below(6)}, () => random.pick(words)).join(' '),
      feature: Float32Array.from(random.vector(dimension)),
      maybeNumber: random.pick([null, 0, -3, 4]),
      maybeDate: random.pick([null, 0n, -1n, 7n]),
      maybeRatio: random.pick([null, 0, -0.5, 3]),
      maybeText: random.pick([null, '', 'a', '%-']),
      maybeTags: random.pick([null, [], [''], ['x', '%-']]),
    }
    const docid = this.#docids.get(id) ?? this.#docid++
    this.#docids.set(id, docid)
    return documentOf(spaces[0], docid, given, id)
  }

  #filter(): Filter | null {
    const {random} = this
    if (random.below(4) === 0) return null
    const conditions = Array.from({length: 1 + random.below(3)}, () =>
      random.below(5) === 0 ? (this.#filter() ?? this.#condition()) : this.#condition(),
    )
    return {operator: random.pick(['AND', 'OR'] as const), conditions}
  }

  #condition(): Condition {
    const {random} = this
    switch (random.below(8)) {
      case 4:
        return {field: random.pick(nullable), operator: random.pick(['IS NULL', 'IS NOT NULL'] as const)}
      case 5:
        return {
          field: random.pick(['maybeNumber', 'maybeRatio']),
          operator: random.pick(comparisons),
          value: random.below(6) - 3,
        }
      case 6:
        return {field: 'maybeDate', operator: random.pick(comparisons), value: BigInt(random.below(9)) - 2n}
      case 7: {
        const field = random.pick(['maybeText', 'maybeTags'])
        return {
          field,
          operator: random.pick(['IN', 'NOT IN'] as const),
          value: random.pick([[], ['x', 'a'], ['', '%-']]),
        }
      }
      case 0:
        return {field: 'text', operator: random.pick(['IN', 'NOT IN'] as const), value: ['a', "it's", '中文']}
      case 1:
        return {field: 'tags', operator: random.pick(['IN', 'NOT IN'] as const), value: ['x', 'z']}
      case 2:
        return {field: 'long', operator: random.pick(comparisons), value: BigInt(random.below(5)) - 2n ** 60n}
      default: {
        const field = random.pick(['number', 'plain'])
        return {field, operator: random.pick(comparisons), value: random.below(12) - 6}
      }
    }
  }

  #search(): readonly [string, Operation] {
    const {random} = this
    const search = {
      field: 'feature',
      queries: [Float32Array.from(random.vector(dimension))],
      topK: 1 + random.below(10),
      filter: this.#filter(),
      exact: random.below(2) === 0,
      params: {},
      projection: everything,
    }
    return [
      `search ${shown(search.filter)}`,
      async (engine) => {
        const [hits = []] = await engine.search(search)
        return new Hits(hits)
      },
    ]
  }

  searchText(): readonly [string, Operation] {
    const {random} = this
    const text = Array.from({length: 1 + random.below(3)}, () => random.pick(words)).join(' ')
    const search = {field: 'body', text, topK: random.below(12), filter: this.#filter(), projection: everything}
    return [`text ${text} ${shown(search.filter)}`, (engine) => engine.searchText(search)]
  }
}

const everyDocument: Operation = (engine) => engine.scan(0, Number.MAX_SAFE_INTEGER, ids, everything)

class History {
  readonly #operations: Operations
  readonly #disk: SimDisk
  readonly #open: ReturnType<typeof inlineEngines>
  /** Each resolves when its comparison has been made. */
  readonly #background: Promise<unknown>[] = []
  #space: Space
  #hasNewIndexes = false
  #live = '/live'
  #directories = 0
  #engine!: ReplicaEngine
  #model!: ModelEngine

  constructor(private readonly random: SeededRandom) {
    this.#operations = new Operations(random)
    this.#disk = new SimDisk(random)
    this.#open = inlineEngines(this.#disk)
    this.#space = random.pick(spaces)
  }

  async run(replay: string): Promise<void> {
    this.#engine = await this.#open(this.#live, this.#space)
    this.#model = await ModelEngine.openOn(this.#disk, '/model', this.#space)
    for (let number = 0; number < operationsPerSequence; number++) {
      await this.#step(`operation ${number}; ${replay}`)
      // Work in the background gets a little further, or much further.
      for (let ticks = this.random.below(30); ticks > 0; ticks--) await null
      if (this.random.below(20) === 0) await nextTurn(systemClock)
      expect(this.#engine.status().documents, replay).toBe(this.#model.status().documents)
    }
    await this.#reopen(replay)
    await this.#engine.close()
  }

  async #step(where: string): Promise<void> {
    const {random} = this
    const choice = random.below(100)
    if (choice < 8) this.#inBackground(this.#compareCheckpoint(where))
    else if (choice < 11) this.#inBackground(this.#engine.buildIndex(random.pick(builds)))
    else if (choice < 12) await this.#reopen(where)
    else if (choice < 13) this.#changeIndexes()
    else if (choice < 23) await this.#compareTexts(where)
    else {
      const operation = this.#operations.next()
      const compared = this.#compare(operation, where)
      // Pages are several calls, between which nothing may be written.
      if (operation[0].startsWith('pages')) await compared
      else this.#inBackground(compared)
    }
  }

  #inBackground(work: Promise<unknown>): void {
    work.catch(() => {})
    this.#background.push(work)
  }

  /** Both engines get the call at the same instant. */
  async #compare([name, operation]: readonly [string, Operation], where: string): Promise<void> {
    const [found, expected] = await Promise.all([operation(this.#engine), operation(this.#model)])
    const message = `${name}; ${where}`
    if (found instanceof Hits && expected instanceof Hits) found.expectLike(expected, message)
    else expect(found, message).toEqual(expected)
  }

  async #compareTexts(where: string): Promise<void> {
    if (this.#space !== spaces[0] && this.#space !== spaces[1]) return
    // A flush that began before the change of the indexes may still bring a segment without this one.
    if (this.#hasNewIndexes) await this.#engine.buildIndex({onlyStructure: true})
    this.#hasNewIndexes = false
    this.#inBackground(this.#compare(this.#operations.searchText(), where))
  }

  #changeIndexes(): void {
    this.#space = this.random.pick(spaces)
    this.#hasNewIndexes = true
    for (const engine of [this.#engine, this.#model]) engine.changeIndexes(this.#space)
  }

  async #compareCheckpoint(where: string): Promise<void> {
    const directory = this.#newDirectory()
    const [files, expected] = await Promise.all([this.#engine.checkpoint(directory), everyDocument(this.#model)])
    expect(files, where).toEqual(await fileSummaries(this.#disk, directory))
    const copy = await this.#open(directory, this.#space)
    expect(await everyDocument(copy), `checkpoint; ${where}`).toEqual(expected)
    await copy.close()
  }

  /** After a build of everything, the engine's directory must hold no file that a checkpoint does not need. */
  async #reopen(where: string): Promise<void> {
    await Promise.all(this.#background.splice(0))
    const isBuilt = this.random.below(2) === 0
    if (isBuilt) await this.#engine.buildIndex()
    const [former, directory] = [this.#live, this.#newDirectory()]
    const needed = (await this.#engine.checkpoint(directory)).map(({path}) => path)
    await this.#engine.close()
    const left = (await this.#disk.list(former)).filter((name) => !needed.includes(name))
    if (isBuilt) expect(left, where).toEqual([])
    this.#live = directory
    this.#engine = await this.#open(directory, this.#space)
    await this.#compare(['reopened', everyDocument], where)
  }

  #newDirectory(): string {
    return `/checkpoint${this.#directories++}`
  }
}

const sorted = (found: ReadonlyMap<string, StoredDocument>) => [...found].sort(([a], [b]) => (a < b ? -1 : 1))
const shown = (filter: Filter | null) =>
  JSON.stringify(filter, (_, value) => (typeof value === 'bigint' ? `${value}n` : value))

test(`${sequences} random histories of ${operationsPerSequence} operations give the same answers on the engine and on the model`, {
  timeout: 900_000,
}, async () => {
  const seed = testSeed()
  for (let number = 0; number < sequences; number++) {
    await new History(new SeededRandom(seed + number)).run(`replay with SEED=${seed + number} FUZZ_SEQUENCES=1`)
  }
  reportFigures('contract', {sequences})
})
