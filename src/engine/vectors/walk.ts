/**
 * The plan for a part with many accepted rows: walk its graph without regard to the filter, with a pool so much larger that
 * it should hold `ef` accepted rows. Where it does not, because the filter passes few rows near the query, the walk is
 * repeated with a wider pool, until a scan is cheaper.
 */
import type {Steps} from '../runtime/steps.js'
import {EqualRows} from './equal-rows.js'
import {entryCount, type ResidentIndex, slotCount} from './index-layout.js'
import type {IndexedPart, QuerySearch} from './query-search.js'
import {poolRowsMax, type VectorScratch} from './scratch.js'
import {isWalkedBySigns, screenMicros, walkMicros} from './search-costs.js'
import {tiesMax} from './shortlist.js'

/** A walk judges by codes, and its graph may have fewer links than HNSW's. A larger pool makes `ef` buy as much recall. */
const rowsPerEf = 1.75
/** The share of its pool that a walk keeps even if other parts have nearer rows. */
const poolShareMin = 0.25
/** A pool suffices if it has this share of `ef` in accepted rows. */
const sufficientShare = 0.9
/** The margin of a walk grows by this much when `ef` doubles. */
const marginPerDoubling = 0.05
/** A margin counts from at least so many rows, because the first few may be a local optimum. */
const marginHitsMin = 10
const wideningMax = 8
const proposedRowsMax = 1_024

/** The size of the first pool; null if a scan is cheaper than that walk. */
export function firstPoolRows({index, accepted}: IndexedPart, ef: number): number | null {
  const rows = accepted?.count ?? index.rows
  const poolRows = Math.ceil((rowsPerEf * ef * index.rows) / rows)
  return index.degree > 0 && isWalkCheaper(index, poolRows, rows) ? poolRows : null
}

function isWalkCheaper({dimension}: ResidentIndex, poolRows: number, scannedRows: number): boolean {
  return poolRows <= poolRowsMax && walkMicros(dimension, poolRows) < scannedRows * screenMicros(dimension)
}

/**
 * Proposes the nearest accepted rows, and returns true; or proposes none, and leaves the part to a scan. The walk
 * looks little farther than the `ef` nearest rows of the walks before it, so a part that has few of the hits costs little.
 */
export function* walkGraph(search: QuerySearch, part: number, searched: IndexedPart, ef: number): Steps<boolean> {
  const {index, accepted} = searched
  const {topK, near, far} = search.terms
  const {horizon} = search
  const equals = new Uint32Array(search.withCodes(index).buffer, index.at.equals, index.rows)
  const groups = new EqualRows(equals, accepted?.bitmap ?? null)
  let poolRows = firstPoolRows(searched, ef)
  while (poolRows !== null) {
    const hasMargin = usesMargin(search, index, ef, poolRows)
    const hitShare = (hasMargin ? Math.max(topK, marginHitsMin) : topK) / (rowsPerEf * ef)
    const pool = walkOnce(search.withCodes(index), index, {poolRows, hitShare, hasMargin}, horizon)
    const {rows, distances} = acceptedIn(pool, groups, near, ef)
    if (search.spend(walkMicros(index.dimension, poolRows))) yield
    const sufficient = sufficientShare * ef * (hasMargin ? pool.nodes.length / poolRows : 1)
    if (distances.length >= Math.max(topK, sufficient) || pool.reach > Math.min(horizon, far)) {
      const endedEarly = hasMargin && pool.nodes.length < poolRows
      search.noteWalk(distances, Math.ceil(rowsPerEf * ef), endedEarly ? pool.reach : Infinity)
      for (const row of rows) {
        if (groups.hasCopies(row)) search.noteCopies(part, row, () => groups.copiesOf(row, Math.max(topK, tiesMax)))
      }
      search.isApproximate = true
      yield* propose(search, part, index, rows)
      return true
    }
    poolRows = Math.ceil(poolRows * Math.min(wideningMax, Math.max(2, (rowsPerEf * ef) / distances.length)))
    // The wider walk may fail too, so it must be much cheaper than the scan.
    if (!isWalkCheaper(index, poolRows, (accepted?.count ?? index.rows) / 2)) poolRows = null
  }
  return false
}

/** Whether the walk may end early, once it has seen all rows within a margin of its last hit. */
function usesMargin({terms, horizon}: QuerySearch, index: ResidentIndex, ef: number, poolRows: number): boolean {
  const isFirstWalk = horizon === Infinity
  // The margin is measured from the nearest rows, so nearly all of them must pass the filter and the range of scores.
  const nearestAreHits = terms.near === -Infinity && poolRows <= 2 * ef
  const hasRowsToSave = ef >= 3 * Math.max(terms.topK, marginHitsMin)
  return isFirstWalk && isWalkedBySigns(index.dimension) && nearestAreHits && hasRowsToSave
}

/** The arrays are in the scratch area. */
interface Pool {
  readonly nodes: Uint32Array
  readonly distances: Float64Array
  /** The node that has the query's own vector, or -1. */
  readonly own: number
  /** The walk has looked for all nodes up to this distance. */
  readonly reach: number
}

interface WalkEffort {
  readonly poolRows: number
  /** The share of the pool that is expected to hold the hits. */
  readonly hitShare: number
  readonly hasMargin: boolean
}

function walkOnce(
  {kernels, rows, distances}: VectorScratch,
  index: ResidentIndex,
  {poolRows, hitShare, hasMargin}: WalkEffort,
  horizon: number,
): Pool {
  const {at} = index
  const [wanted, poolMin] = [Math.ceil(hitShare * poolRows), Math.ceil(poolShareMin * poolRows)]
  kernels.useGraph(index.rows, index.degree, at.links)
  kernels.useEquals(at.equals, at.slots, slotCount(index.rows))
  kernels.useEffort(wanted, poolMin, poolRows, horizon, isWalkedBySigns(index.dimension))
  if (hasMargin) kernels.useMargin(marginPerDoubling * Math.log2(1 / hitShare))
  const count = kernels.walk(at.entries, entryCount(index.rows), rows.byteOffset, distances.byteOffset)
  kernels.touchGroups(rows.byteOffset, count)
  const reach = count < poolRows && horizon < Infinity ? Infinity : kernels.walkReach()
  return {nodes: rows.subarray(0, count), distances, own: kernels.groupOfQuery(), reach}
}

/** Returns the rows to propose, and a distance for each row that can be a hit, with up to `ef` copies of each. */
function acceptedIn(pool: Pool, groups: EqualRows, near: number, ef: number): {rows: number[]; distances: number[]} {
  const rows: number[] = []
  const distances: number[] = []
  for (let at = 0; at < pool.nodes.length; at++) {
    const distance = pool.distances[at] ?? 0
    let count = groups.appendGroup(pool.nodes[at] ?? 0, rows)
    if (count === 0 || distance < near) continue
    const last = rows[rows.length - 1] ?? 0
    if (groups.hasCopies(last)) count += groups.copiesOf(last, ef).length
    while (count-- > 0) distances.push(distance)
  }
  if (pool.own >= 0 && !pool.nodes.includes(pool.own)) groups.appendGroup(pool.own, rows)
  return {rows, distances}
}

/** The first rows set the limit that lets the kernel drop most of the others. */
function* propose(search: QuerySearch, part: number, index: ResidentIndex, rows: readonly number[]): Steps {
  for (let from = 0, count = 0; from < rows.length; from += count) {
    const scratch = search.withCodes(index)
    count = Math.min(from === 0 ? 2 * search.terms.topK : Infinity, proposedRowsMax, rows.length - from)
    for (let at = 0; at < count; at++) scratch.rows[at] = rows[from + at] ?? 0
    if (search.spend(search.proposeByCodes(part, scratch, count))) yield
    if (search.shortlist.isCrowded) yield* search.settle()
  }
}
