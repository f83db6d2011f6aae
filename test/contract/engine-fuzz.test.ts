/**
 * Runs the same random operations on zvec in an engine process and on the model engine, and compares every answer. The model finds its
 * answers by looking at every document. The simulator uses the model, so the two must agree.
 *
 * SEED=… replays a run, and FUZZ_SEQUENCES=… makes it longer.
 */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, expect, test} from 'vitest'
import type {Hit, Page, PageQuery, Projection, ReplicaEngine} from '../../src/engine/engine.js'
import {RemoteEngines} from '../../src/engine-process/remote-engines.js'
import type {Condition, Filter, StoredDocument} from '../../src/entity/document.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {documentOf, indexed, spaceOf, vectorField} from '../engine/spaces.js'
import {reportFigures} from '../harness/figures.js'
import {ModelEngine} from '../harness/model-engine.js'
import {SeededRandom, testSeed} from '../harness/random.js'

const sequences = Number(process.env.FUZZ_SEQUENCES ?? 60)
const operationsPerSequence = 20
/** The number of sequences on one engine, because opening an engine takes longer than a sequence. */
const sequencesPerEngine = 20
const ids = 40
const dimension = 4
const everything: Projection = {fields: 'all', vectors: ['feature']}
const comparisons = ['=', '!=', '<', '<=', '>', '>='] as const

const space = spaceOf([
  vectorField(dimension),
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
])

const remote = new RemoteEngines(systemEnv(silentLog))
afterAll(() => remote.stop())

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
type Operation = (engine: ReplicaEngine, directory: string) => unknown

/** The documents of all pages. Where a page ends is up to the engine. */
async function pages(engine: ReplicaEngine, query: PageQuery): Promise<StoredDocument[]> {
  const documents: StoredDocument[] = []
  for (let from: number | null = query.from; from !== null; ) {
    const page: Page = await engine.page({...query, from})
    documents.push(...page.documents)
    from = page.next
  }
  return documents
}

class Operations {
  #docid = 0
  #copies = 0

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
        return [`delete ${deleted}`, (engine) => engine.delete(deleted)]
      }
      case 4: {
        const wanted = [this.#id(), this.#id(), 'nobody']
        return [`fetch ${wanted}`, async (engine) => sorted(await engine.fetch(wanted, everything))]
      }
      case 5: {
        const wanted = [this.#id(), this.#id()]
        return [`docids ${wanted}`, async (engine) => [...(await engine.docids(wanted))].sort()]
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
        return random.below(40) === 0 ? this.#openCheckpoint() : this.#search()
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
      feature: Float32Array.from(random.vector(dimension)),
      maybeNumber: random.pick([null, 0, -3, 4]),
      maybeDate: random.pick([null, 0n, -1n, 7n]),
      maybeRatio: random.pick([null, 0, -0.5, 3]),
      maybeText: random.pick([null, '', 'a', '%-']),
      maybeTags: random.pick([null, [], [''], ['x', '%-']]),
    }
    return documentOf(space, this.#docid++, given, id)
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

  /** Compares the content of an engine that is opened from a checkpoint. */
  #openCheckpoint(): readonly [string, Operation] {
    const name = `copy${this.#copies++}`
    return [
      'checkpoint',
      async (engine, directory) => {
        await engine.checkpoint(join(directory, name))
        const copy = await (engine instanceof ModelEngine ? ModelEngine.open : remote.open)(
          join(directory, name),
          space,
        )
        const held = await copy.scan(0, Number.MAX_SAFE_INTEGER, ids, everything)
        await copy.close()
        return held
      },
    ]
  }
}

const sorted = (found: ReadonlyMap<string, StoredDocument>) => [...found].sort(([a], [b]) => (a < b ? -1 : 1))
const shown = (filter: Filter | null) =>
  JSON.stringify(filter, (_, value) => (typeof value === 'bigint' ? `${value}n` : value))

test(`${sequences} random sequences of ${operationsPerSequence} operations give the same answers on zvec and on the model`, {
  timeout: 900_000,
}, async () => {
  const seed = testSeed()
  const replay = `replay with SEED=${seed} FUZZ_SEQUENCES=${sequences}`
  const directory = await mkdtemp(join(tmpdir(), 'engine-fuzz-'))
  let first = 0
  try {
    for (; first < sequences; first += sequencesPerEngine) {
      const operations = new Operations(new SeededRandom(seed + first))
      const places = {zvec: join(directory, `zvec${first}`), model: join(directory, `model${first}`)}
      const zvec = await remote.open(join(places.zvec, 'live'), space)
      const model = await ModelEngine.open(join(places.model, 'live'), space)
      try {
        for (let number = 0; number < sequencesPerEngine * operationsPerSequence; number++) {
          const [name, operation] = operations.next()
          const [theirs, ours] = [await operation(zvec, places.zvec), await operation(model, places.model)]
          const message = `engine ${first}, operation ${number}: ${name}; ${replay}`
          if (ours instanceof Hits && theirs instanceof Hits) ours.expectLike(theirs, message)
          else expect(ours, message).toEqual(theirs)
        }
        await zvec.refreshStatus()
        expect(model.status().documents).toBe(zvec.status().documents)
      } finally {
        await Promise.all([zvec.close(), model.close()])
      }
      await Promise.all(Object.values(places).map((place) => rm(place, {recursive: true})))
    }
  } finally {
    await rm(directory, {recursive: true, force: true})
  }
  reportFigures('contract', {sequences: Math.min(first, sequences)})
})
