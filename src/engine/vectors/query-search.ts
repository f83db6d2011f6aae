/**
 * The search for one query in all parts: its shortlist, and the steps that scans, walks and lists have in common.
 *
 * A search is written as a generator, which yields where it may pause. So a short one ends without a promise. Other tasks
 * use the scratch area during a pause: call `withCodes` again after every `yield`.
 */

import {assert} from '../../errors/assert.js'
import type {RowSet} from '../bitmap.js'
import type {Effort} from '../index-types/index-type.js'
import type {TaskThread} from '../runtime/runtime.js'
import type {Steps} from '../runtime/steps.js'
import {type Codes, paddedDimension, type ResidentIndex, useCodesOf} from './index-layout.js'
import {scratchOf, type VectorScratch} from './scratch.js'
import {codeMicros, readMicros, scoreMicros} from './search-costs.js'
import {type DistanceRange, Shortlist} from './shortlist.js'
import {Smallest} from './smallest.js'
import {readVectors, type StoredVectors, storedVectorBytes, type VectorShape} from './stored-vectors.js'

/** A `VectorPart` as plain data. */
export interface SearchedPart {
  readonly vectors: StoredVectors
  readonly index: ResidentIndex | null
  readonly accepted: RowSet | null
}

export type IndexedPart = {readonly index: ResidentIndex} & Pick<SearchedPart, 'accepted'>

/** What all queries of a search have in common. */
export interface SearchTerms extends VectorShape, DistanceRange {
  readonly isNormalised: boolean
  readonly parts: readonly SearchedPart[]
  readonly topK: number
  /** Null asks for the exact hits. */
  readonly effort: Effort | null
}

const scoreKernels = {L2: 'squaredDistances', InnerProduct: 'innerProducts', Hamming: 'hammingDistances'} as const
const pauseMicros = 1_000
/** Unless the hits must be exact, a code's error is taken to be within so many standard deviations. */
const errorDeviations = 5
const floatMin = 2 ** -126

export class QuerySearch {
  readonly shortlist: Shortlist
  /** Whether a hit may have been missed. */
  isApproximate = false
  /** The distance beyond which a walk need not look, given the walks of other parts. */
  horizon = Infinity
  /** The distances of the nearest rows that walks have found. */
  #walked: Smallest | null = null
  /** By part and row: what lists the other rows with the very same vector. */
  readonly #copies: Map<number, () => readonly number[]>[] = []
  #micros = 0
  /** Where the query is since the last pause. */
  #codesInUse: Codes | null = null
  #scoringScratch: VectorScratch | null = null
  /** The part of its `vectors` that the last read has filled. */
  #read: Uint8Array | null = null

  constructor(
    readonly thread: TaskThread,
    readonly terms: SearchTerms,
    readonly query: Float32Array,
  ) {
    this.shortlist = new Shortlist(terms.topK, terms)
  }

  /** Lowers the horizon to the last of the `kept` nearest rows of all walks, or to `reach`, where this walk has ended early. */
  noteWalk(distances: readonly number[], kept: number, reach: number): void {
    this.#walked ??= new Smallest(kept)
    for (const distance of distances) this.#walked.add(distance)
    this.horizon = Math.min(this.horizon, this.#walked.last, reach)
  }

  /** Counts work, and returns whether the caller must yield now. */
  spend(micros: number): boolean {
    this.#micros += micros
    if (this.#micros < pauseMicros) return false
    this.#micros = 0
    this.#codesInUse = null
    this.#scoringScratch = null
    return true
  }

  /** Returns the scratch area of the index's arena, with its kernels set to these codes and this query. */
  withCodes(index: Codes): VectorScratch {
    const scratch = scratchOf(this.thread.attach(index.region))
    if (this.#codesInUse === index) return scratch
    scratch.query.set(this.query)
    useCodesOf(scratch, index)
    scratch.kernels.useQuery(scratch.query.byteOffset)
    this.#codesInUse = index
    return scratch
  }

  /** Proposes the first `count` of `scratch.rows` by their 8-bit codes, and returns the time that this takes. */
  proposeByCodes(part: number, scratch: VectorScratch, count: number): number {
    const {shortlist, terms} = this
    const {kernels, rows, distances: lows, highs} = scratch
    const isCertain = terms.effort === null || terms.near > -Infinity || terms.far < Infinity
    const errorShare = isCertain ? 1 : Math.min(1, errorDeviations / Math.sqrt(paddedDimension(terms.length)))
    const {limit} = shortlist
    const kept = kernels.boundByCodes(rows.byteOffset, count, errorShare, limit, lows.byteOffset, highs.byteOffset)
    for (let at = 0; at < kept; at++) shortlist.propose(part, rows[at] ?? 0, lows[at] ?? 0, highs[at] ?? 0)
    return count * codeMicros(terms.length)
  }

  /** Lets a row that is proposed stand for its copies, which then need no reads of their own. */
  noteCopies(part: number, row: number, copies: () => readonly number[]): void {
    this.#copies[part] = (this.#copies[part] ?? new Map()).set(row, copies)
  }

  /** Scores the proposed rows that can still be hits. */
  *settle(): Steps {
    for (const {part, row, distance} of this.shortlist.takeProposed()) {
      if (distance > this.shortlist.limit) return
      const micros = this.score(part, row, 1)
      const copies = this.#copies[part]?.get(row)
      if (copies !== undefined) this.#addLastScored(part, copies())
      if (this.spend(micros)) yield
    }
  }

  #addLastScored(part: number, rows: readonly number[]): void {
    const distance = distanceOf(this.terms, this.#scoring().distances[0] ?? 0)
    for (const row of rows) this.shortlist.add(part, row, distance)
  }

  /** The most rows that one call of `score` takes. */
  get scoredRowsMax(): number {
    return Math.min(1_024, Math.floor(this.#scoring().vectors.length / storedVectorBytes(this.terms)))
  }

  /** Reads the full vectors of consecutive rows, adds them to the shortlist, and returns the time that this takes. */
  score(part: number, firstRow: number, count: number): number {
    const {terms, shortlist} = this
    const stored = terms.parts[part]?.vectors
    assert(stored !== undefined, 'the part exists')
    const {kernels, query, vectors, distances: scores} = this.#scoring()
    const bytes = count * storedVectorBytes(terms)
    if (this.#read?.length !== bytes) this.#read = vectors.subarray(0, bytes)
    readVectors(this.thread.disk, stored, terms, firstRow, this.#read)
    const kernel = kernels[scoreKernels[terms.metric]]
    kernel(query.byteOffset, vectors.byteOffset, count, terms.length, scores.byteOffset)
    for (let at = 0; at < count; at++) shortlist.add(part, firstRow + at, distanceOf(terms, scores[at] ?? 0))
    return readMicros(stored) + count * scoreMicros(stored, terms)
  }

  /** Writes the query to `scratch.query` as vectors are stored. */
  putQuery({buffer, query}: VectorScratch): void {
    if (this.terms.metric === 'Hamming') new Uint8Array(buffer, query.byteOffset, this.query.length).set(this.query)
    else query.set(this.query)
  }

  #scoring(): VectorScratch {
    if (this.#scoringScratch === null) {
      this.#scoringScratch = scratchOf(this.thread.attach())
      this.putQuery(this.#scoringScratch)
    }
    return this.#scoringScratch
  }
}

/** A score is a float, unless it is too large or too small for one. Rounding never takes a cosine beyond ±1. */
function distanceOf({metric, isNormalised}: SearchTerms, sum: number): number {
  const rounded = Math.fround(sum)
  const score = Number.isFinite(rounded) && Math.abs(rounded) >= floatMin ? rounded : sum
  if (metric !== 'InnerProduct') return score
  return isNormalised ? -Math.max(-1, Math.min(1, score)) : -score
}
