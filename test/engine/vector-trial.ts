/** A real engine beside a plain list of its documents, which judges every search by comparing all vectors. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished} from 'vitest'
import {type Hit, type ReplicaEngine, type VectorSearch, writeBatchMax} from '../../src/engine/engine.js'
import {compareScores, metricOf} from '../../src/engine/metric.js'
import type {StoredDocument} from '../../src/entity/document.js'
import type {Space} from '../../src/entity/space.js'
import {openEngine} from '../harness/engines.js'
import {scoreOf} from '../harness/score-of.js'
import {documentOf, indexed, spaceOf, vectorField} from './spaces.js'

export interface TrialSearch extends Partial<Omit<VectorSearch, 'field' | 'queries' | 'filter'>> {
  /** Only the documents whose `kind` is from the first number up to the one before the second. */
  readonly kinds?: readonly [number, number]
}

/** A space with the vector `feature` and the number `kind`. */
export function trialSpace(dimension: number, type: string, params: Record<string, unknown>): Space {
  return spaceOf([indexed('kind', 'integer'), vectorField(dimension, type, params)])
}

/** Enough documents for a build to make a graph or lists. */
export const indexedRows = 8_200

/** The share by which a score that is summed with 32 bits may be off. */
const rounding = 1e-4

export class VectorTrial {
  readonly documents = new Map<number, StoredDocument>()
  #openings = 0

  private constructor(
    private readonly directory: string,
    private space: Space,
    public engine: ReplicaEngine,
  ) {}

  /** The engine is closed and removed when the test ends. */
  static async open(space: Space): Promise<VectorTrial> {
    const directory = await mkdtemp(join(tmpdir(), 'vector-trial-'))
    const trial = new VectorTrial(directory, space, await openEngine(join(directory, '0'), space))
    onTestFinished(async () => {
      await trial.engine.close()
      await rm(directory, {recursive: true})
    })
    return trial
  }

  /** Writes documents with the docids from `first` on. The `kind` of a document is its docid, unless `kindOf` says otherwise. */
  async write(vectors: readonly Float32Array[], first = 0, kindOf = (docid: number) => docid): Promise<void> {
    for (let from = 0; from < vectors.length; from += writeBatchMax) {
      const batch = vectors.slice(from, from + writeBatchMax).map((feature, at) => {
        const docid = first + from + at
        return documentOf(this.space, docid, {kind: kindOf(docid), feature})
      })
      await this.engine.prepareWrite()
      this.engine.upsert(batch)
      for (const document of batch) this.documents.set(document.docid, document)
    }
  }

  delete(isDeleted: (docid: number) => boolean): void {
    for (const {id, docid} of [...this.documents.values()].filter(({docid}) => isDeleted(docid))) {
      this.engine.delete([id])
      this.documents.delete(docid)
    }
  }

  changeIndexes(space: Space): void {
    this.space = space
    this.engine.changeIndexes(space)
  }

  /** Goes on with an engine that is opened on a checkpoint. */
  async reopen(): Promise<void> {
    const image = join(this.directory, `${++this.#openings}`)
    await this.engine.checkpoint(image)
    await this.engine.close()
    this.engine = await openEngine(image, this.space)
  }

  search(queries: readonly Float32Array[], {kinds, ...others}: TrialSearch = {}): Promise<(readonly Hit[])[]> {
    const conditions = [
      {field: 'kind', operator: '>=', value: kinds?.[0] ?? 0},
      {field: 'kind', operator: '<', value: kinds?.[1] ?? 0},
    ] as const
    const filter = kinds === undefined ? null : ({operator: 'AND', conditions} as const)
    const usual = {topK: 10, exact: false, params: {}, projection: {fields: [], vectors: []}}
    return this.engine.search({field: 'feature', queries, filter, ...usual, ...others})
  }

  /**
   * Returns the share of the hits that are as near as the last true one. It fails unless the hits are complete in number,
   * distinct, accepted and in order, and have their true scores.
   */
  async recall(queries: readonly Float32Array[], search: TrialSearch = {}): Promise<number> {
    const metric = metricOf(this.space, 'feature')
    const order = (a: number, b: number) => compareScores(metric, a, b) || 0
    const truths = queries.map((query) => this.#trueScores(query, search))
    const found = await this.search(queries, search)
    let [right, wanted] = [0, 0]
    for (const [at, truth] of truths.entries()) {
      const hits = found[at] ?? []
      const best = [...truth.values()].sort(order).slice(0, search.topK ?? 10)
      const slack = (score: number) => rounding * Math.max(Math.abs(score), Math.abs(best[0] ?? 0))
      const isClose = (score: number, to = Number.NaN) => score === to || Math.abs(score - to) <= slack(to)
      const scores = hits.map(({score}) => score)
      expect(hits.length, 'hits').toBe(best.length)
      expect(new Set(hits.map(({document}) => document.docid)).size, 'distinct hits').toBe(best.length)
      expect(hits.find(({document, score}) => !isClose(score, truth.get(document.docid)))).toBeUndefined()
      expect(scores.every((score, place) => order(scores[place - 1] ?? score, score) <= 0)).toBe(true)
      const last = best.at(-1) ?? 0
      right += scores.filter((score) => order(score, last) <= 0 || isClose(score, last)).length
      wanted += best.length
    }
    return wanted === 0 ? 1 : right / wanted
  }

  /** Returns the docids of the documents that a search for their own vector does not put first, or level with the first. */
  async unfound(documents: Iterable<StoredDocument> = this.documents.values()): Promise<number[]> {
    const metric = metricOf(this.space, 'feature')
    const sought = [...documents]
    const found = await this.search(sought.map(vectorOf), {topK: 1})
    const isFound = (document: StoredDocument, hit: Hit | undefined) => {
      const [own, other] = [vectorOf(document), this.documents.get(hit?.document.docid ?? -1)]
      if (other === undefined) return false
      return !(compareScores(metric, scoreOf(metric, own, vectorOf(other)), scoreOf(metric, own, own)) > 0)
    }
    return sought.filter((document, at) => !isFound(document, found[at]?.[0])).map(({docid}) => docid)
  }

  /** The score of each document that the search accepts, by docid. */
  #trueScores(query: Float32Array, search: TrialSearch): Map<number, number> {
    const {kinds: [from, to] = [-Infinity, Infinity], minScore = -Infinity, maxScore = Infinity} = search
    const metric = metricOf(this.space, 'feature')
    const scores = new Map<number, number>()
    for (const document of this.documents.values()) {
      const kind = Number(document.fields.kind)
      if (kind < from || kind >= to) continue
      const score = scoreOf(metric, query, vectorOf(document))
      if (score >= minScore && score <= maxScore) scores.set(document.docid, score)
    }
    return scores
  }
}

function vectorOf({vectors}: StoredDocument): Float32Array {
  return vectors.feature ?? new Float32Array()
}
