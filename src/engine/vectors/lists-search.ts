/**
 * Searches a part by its inverted lists, the most promising first. It goes on beyond `nprobe` lists until it has compared as many
 * accepted rows as so many lists hold on average. So a filter costs no recall, even if it excludes all that is near the query.
 */

import {type Bitmap, hasRow} from '../bitmap.js'
import type {Effort} from '../index-types/index-type.js'
import type {Steps} from '../runtime/steps.js'
import {lengthOf} from './build-codes.js'
import {paddedDimension, type ResidentIndex} from './index-layout.js'
import {centreCodes, codesOfList, homeList, listArrays} from './lists-layout.js'
import type {IndexedPart, QuerySearch, SearchTerms} from './query-search.js'
import {batchRowsMax, batchRowsMin, codeMicros, screenMicros} from './search-costs.js'
import {tiesMax} from './shortlist.js'
import {Smallest} from './smallest.js'

export interface Probing {
  /** The least that a search probes: lists, and accepted rows in them. */
  readonly lists: number
  readonly rows: number
  /** The most full vectors that a search of a compressed index reads, if its score has no bound on the near side. */
  readonly candidates: number
  /** The standard deviations by which the signs may err. */
  readonly slack: number
}

/** However few lists are asked for, the hits are chosen among this many rows for each. */
const rowsPerHit = 16
/** With these margins, `nprobe` and `recall_num` give at least the recall that they gave in versions up to 0.3.0. */
const probesMargin = 1.5
const candidatesMargin = 1.25
/** A vector of a list may be at a smaller angle to the query than its centre: by so many standard deviations of chance. */
const angleDeviations = 3
/** Covers the rounding of heads and of scores to f32, relative to a length or a distance. */
const roundingError = 1e-6

/** Returns null if the effort is not one of lists. */
export function probingOf(index: ResidentIndex, {nprobe, lists, rerank}: Effort, topK: number): Probing | null {
  if (index.lists === 0 || nprobe === undefined || lists === undefined) return null
  const trained = index.lists - 1
  // A segment with fewer and longer lists than were asked for must probe a larger share of them for the same recall.
  const probed = Math.min(trained, Math.ceil(probesMargin * nprobe * Math.sqrt(Math.min(1, trained / lists))))
  const usual = Math.max(topK, 10) * Math.max(20, Math.ceil(10_240 / index.dimension))
  return {
    lists: probed,
    rows: Math.max(Math.floor((probed * index.rows) / trained), rowsPerHit * topK),
    candidates: Math.ceil(candidatesMargin * Math.max(rerank ?? usual, topK)),
    slack: (rerank ?? 0) > usual ? 4 : 3,
  }
}

export function probingMicros(index: ResidentIndex, probing: Probing, acceptedRows: number): number {
  const {dimension, lists, rows} = index
  const compared = Math.min(probing.rows, acceptedRows)
  const share = compared / acceptedRows
  const choosing = lists * (0.1 + codeMicros(dimension)) + share * rows * gatherMicros
  if (index.coding === 'signs')
    return choosing + share * lists * queryMicros(dimension) + compared * screenMicros(dimension)
  // The heads of a list are scattered over the memory.
  return choosing + 2 * compared * screenMicros(dimension)
}

const gatherMicros = 0.002

function queryMicros(dimension: number): number {
  return 0.5 + paddedDimension(dimension) / 120
}

export function* probeLists(
  search: QuerySearch,
  part: number,
  {index, accepted}: IndexedPart,
  probing: Probing,
): Steps {
  search.isApproximate = true
  const {starts, members} = listArrays(search.thread.attach(index.region).buffer, index)
  const bitmap = accepted?.bitmap ?? null
  const candidates = index.coding === 'signs' ? new Candidates(candidatesMax(search.terms, probing)) : null
  const {rows, distances} = search.withCodes(centreCodes(index))
  const queryLength = lengthOf(search.query)
  let [probed, compared, batchRows] = [0, 0, batchRowsMin]
  for (const list of listsInOrder(search, index, queryLength)) {
    const end = starts[list + 1] ?? 0
    let slot = starts[list] ?? 0
    if (probed >= probing.lists && compared >= probing.rows) break
    if (slot === end) continue
    const codes = candidates === null ? index : codesOfList(index, list)
    const comparedBefore = compared
    for (; slot < end; batchRows = Math.min(2 * batchRows, batchRowsMax)) {
      const last = Math.min(end, slot + batchRows)
      const count = gather(members, slot, last, bitmap, candidates !== null, rows)
      let micros = (last - slot) * gatherMicros + count * screenMicros(index.dimension)
      if (count > 0) {
        const scratch = search.withCodes(codes)
        let {limit} = search.shortlist
        if (candidates !== null) limit = Math.min(limit + roundingMargin(limit, queryLength), candidates.limit)
        const kept = scratch.kernels.screenBySigns(rows.byteOffset, count, probing.slack, limit, distances.byteOffset)
        if (candidates === null) micros += search.proposeByCodes(part, scratch, kept)
        else for (let at = 0; at < kept; at++) candidates.add(members[rows[at] ?? 0] ?? 0, distances[at] ?? 0)
      }
      slot = last
      compared += count
      if (search.spend(micros)) yield
      if (search.shortlist.isCrowded) yield* search.settle()
    }
    if (list < index.lists - 1) probed++
    else compared = comparedBefore
    if (candidates !== null && search.spend(queryMicros(index.dimension))) yield
  }
  for (const {row, low} of candidates?.best() ?? [])
    search.shortlist.propose(part, row, low - roundingMargin(low, queryLength), Infinity)
  if (candidates !== null) yield* search.settle()
}

/**
 * How far rounding can put an estimate above its distance. The slack of the signs does not cover that for a row at the centre of
 * its list, where equal vectors often are.
 */
function roundingMargin(distance: number, queryLength: number): number {
  // Never 0, because the distance may be infinite.
  const lengthError = Math.max(roundingError * queryLength, Number.MIN_VALUE)
  return roundingError * Math.abs(distance) + lengthError * (lengthError + 2 * Math.sqrt(Math.abs(distance)))
}

/** Signs cannot tell that a row is too near for the bound, so such rows must not take the places of others. */
function candidatesMax({near}: SearchTerms, {candidates}: Probing): number {
  return near > -Infinity ? Infinity : candidates
}

/** The query's own list is first, so that every row is found by its own vector. The list of long vectors follows. */
function listsInOrder(search: QuerySearch, index: ResidentIndex, queryLength: number): number[] {
  const scratch = search.withCodes(centreCodes(index))
  const {kernels, rows, distances} = scratch
  const home = homeList(scratch, index)
  const trained = index.lists - 1
  const others: number[] = []
  for (let list = 0; list < trained; list++) {
    rows[list] = list
    if (list !== home) others.push(list)
  }
  kernels.estimateByCodes(rows.byteOffset, trained, distances.byteOffset)
  if (index.isInnerProduct) {
    const {reaches} = listArrays(scratch.buffer, index)
    const chance = (angleDeviations * queryLength) / Math.sqrt(index.dimension)
    for (const list of others) distances[list] = ((distances[list] ?? 0) - chance) * (reaches[list] ?? 0)
  }
  return [home, trained, ...others.sort((a, b) => (distances[a] ?? 0) - (distances[b] ?? 0))]
}

/** Writes the accepted rows of these slots, or their slots, and returns their number. */
function gather(
  members: Uint32Array,
  from: number,
  to: number,
  bitmap: Bitmap | null,
  asSlots: boolean,
  target: Uint32Array,
): number {
  let count = 0
  for (let slot = from; slot < to; slot++) {
    const row = members[slot] ?? 0
    target[count] = asSlots ? slot : row
    if (bitmap === null || hasRow(bitmap, row)) count++
  }
  return count
}

/** The rows with the lowest bounds on their distance. Of those that tie with the last, as equal vectors do, `tiesMax` are kept. */
class Candidates {
  readonly #lows: Smallest
  readonly #found: {readonly row: number; readonly low: number}[] = []
  readonly #ties = new Map<number, number>()

  constructor(count: number) {
    this.#lows = new Smallest(count)
  }

  get limit(): number {
    return this.#lows.last
  }

  add(row: number, low: number): void {
    if (low === this.limit) this.#ties.set(low, (this.#ties.get(low) ?? 0) + 1)
    if (!(low <= this.limit) || (this.#ties.get(low) ?? 0) > tiesMax) return
    this.#lows.add(low)
    this.#found.push({row, low})
  }

  best() {
    const {limit} = this
    return this.#found.filter(({low}) => low <= limit)
  }
}
