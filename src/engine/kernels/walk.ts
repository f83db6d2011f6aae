/**
 * The best-first search of a graph (Malkov and Yashunin, 2018, algorithm 2). The pool has the nearest rows so far, and the
 * frontier those of them whose links are still to be followed.
 *
 * Where signs tell enough, a walk judges by them alone, which takes one cache line for a row, and reads the 8-bit codes of its
 * pool at the end. If the error of signs may have hidden a wanted row, as in a tight cluster, a second walk judges by the codes.
 *
 * A walk by signs may have a margin: its pool then keeps only the rows within that margin of the last wanted one (adaptive
 * beam search, Al-Jazzazi et al., 2025). So the walk ends early where the nearest rows stand out, and only fills its pool
 * among many rows at similar distances.
 */
import {headBytes, headOf, heads} from './codes'
import {distanceTo, estimateByCodes, keepWithin, screenBySigns, signError, touch} from './estimates'
import {degree, linksOf, rowCount} from './graph'
import {distanceIn, keyAt, keyOf, popKey, pushKey, replaceTop, rowIn} from './heap'
import {f64At, setF64, setU32, u32At} from './lanes'
import {queryAlong, queryLength} from './query'
import {batchDistances, batchRows, best, FRONTIER_KEYS_MAX, frontier, pool, visited} from './workspace'

/** A walk begins at so many of the entries. */
const STARTS: usize = 8
const ENTRIES_PER_BATCH: usize = 32
/** Following the links of two rows at once lets more cache misses overlap. */
const ROWS_PER_STEP: usize = 2
/** The links of so many further rows are prefetched. */
const ROWS_AHEAD: usize = 3
/** The standard deviations by which a walk by signs must have looked beyond the last wanted row. */
const REACH_SLACK: f64 = 0.7
/** In the second walk, the standard deviations by which the signs of a row may be too far, and its code is still read. */
const SIGN_SLACK: f64 = 1

/** The pool holds its keys inverted, so the farthest row is on top. */
let poolSize: usize = 0
let frontierSize: usize = 0
let poolMin: usize = 0
let poolMax: usize = 0
let horizon: f64 = 0
let wanted: usize = 0
let hasTellingSigns = false
let reach: f64 = 0
let margin: f64 = Infinity
/** While a walk has a margin, `best` holds the inverted keys of the `wanted` nearest rows. */
let hasMargin = false
let bestSize: usize = 0

/**
 * Sets how the next walks search for the `nearest` rows. They keep `most` rows, but beyond the distance `enough` only
 * `least`: other segments have nearer rows. They have no margin.
 */
export function useEffort(nearest: usize, least: usize, most: usize, enough: f64, bySigns: bool): void {
  wanted = nearest
  poolMin = least
  poolMax = most
  horizon = enough
  hasTellingSigns = bySigns
  margin = Infinity
}

/** Gives the next walks by signs a margin, as `narrowPool` defines it. It takes the place of the distance `enough`. */
export function useMargin(share: f64): void {
  margin = share
}

/** Writes the rows nearest to the query and their distances by the codes, nearest first, and returns their number. */
export function walk(entries: usize, entryCount: usize, rows: usize, distances: usize): usize {
  explore(rows, nearestEntries(entries, entryCount, rows, distances), hasTellingSigns)
  if (!hasTellingSigns) return drainPool(rows, distances)
  rankPoolByCodes(rows, distances)
  const count = drainPool(rows, distances)
  if (count == 0) return 0
  const last = min(wanted, count) - 1
  if (min(horizon, f64At(distances, last)) + REACH_SLACK * signError(headOf(u32At(rows, last))) <= reach) return count
  explore(rows, min(STARTS, count), false)
  return drainPool(rows, distances)
}

/** The last walk has looked for all rows up to this distance. */
export function walkReach(): f64 {
  return reach
}

/** Writes the entries at which a walk for the query begins, nearest first, and returns their number. */
export function nearestEntries(entries: usize, entryCount: usize, rows: usize, distances: usize): usize {
  const least = poolMin
  const most = poolMax
  poolMin = poolMax = STARTS
  poolSize = frontierSize = 0
  for (let from: usize = 0; from < entryCount; from += ENTRIES_PER_BATCH) {
    const count = min(ENTRIES_PER_BATCH, entryCount - from)
    for (let at: usize = 0; at < count; at++) setU32(batchRows, at, u32At(entries, from + at))
    offer(count, hasTellingSigns)
  }
  poolMin = least
  poolMax = most
  return drainPool(rows, distances)
}

/** Fills the empty pool by a walk from these rows, which it overwrites. */
function explore(rows: usize, startCount: usize, isBySigns: bool): void {
  const enough = horizon
  hasMargin = isBySigns && margin < Infinity
  bestSize = 0
  clearVisited()
  let count = gatherUnvisited(rows, startCount, 0)
  do {
    offer(count, isBySigns)
    let followed: usize = 0
    while (followed < ROWS_PER_STEP && hasFrontier()) setU32(rows, followed++, rowIn(popKey(frontier, frontierSize--)))
    // The rows at the top of the frontier are likely to be the next.
    const ahead = min(ROWS_AHEAD, frontierSize)
    for (let at: usize = 0; at < ahead; at++) setU32(rows, followed + at, rowIn(keyAt(frontier, at)))
    touch(linksOf(0), degree << 2, rows, followed + ahead)
    count = 0
    for (let at: usize = 0; at < followed; at++) {
      const row = u32At(rows, at)
      count = gatherUnvisited(linksOf(row), linkCount(row), count)
    }
  } while (count > 0 || hasFrontier())
  reach = poolLimit()
  horizon = enough
  hasMargin = false
}

/** Gives the rows of the pool their distances by the codes. */
function rankPoolByCodes(rows: usize, distances: usize): void {
  for (let at: usize = 0; at < poolSize; at++) setU32(rows, at, rowIn(~keyAt(pool, at)))
  estimateByCodes(rows, poolSize, distances)
  for (let at: usize = 0; at < poolSize; at++) pushKey(pool, at, ~keyOf(f64At(distances, at), u32At(rows, at)))
}

/** The slots of a row without most of the free ones, which come last and hold the row itself. */
@inline
function linkCount(row: u32): usize {
  const links = linksOf(row)
  let count = degree
  while (count >= 8 && u32At(links, count - 8) == row) count -= 8
  return count
}

function clearVisited(): void {
  const end = visited + (rowCount >> 3)
  for (let at = visited; at <= end; at += 16) v128.store(at, i64x2.splat(0))
}

/** Appends the rows that are met for the first time to the `count` rows of the batch, and returns the new count. */
@inline
function gatherUnvisited(rows: usize, rowsCount: usize, count: usize): usize {
  const bits = visited
  const batch = batchRows
  for (let at: usize = 0; at < rowsCount; at++) {
    const row = u32At(rows, at)
    const word = u32At(bits, row >> 5)
    setU32(bits, row >> 5, word | (1 << row))
    setU32(batch, count, row)
    count += (~word >> row) & 1
  }
  return count
}

/** Whether a row of the pool has links that were not followed. The frontier also holds rows that have left the pool. */
@inline
function hasFrontier(): bool {
  return frontierSize > 0 && keyAt(frontier, 0) <= ~keyAt(pool, 0)
}

/** No row that is farther away enters the pool. */
@inline
function poolLimit(): f64 {
  if (poolSize < poolMin) return Infinity
  const farthest = distanceIn(~keyAt(pool, 0))
  return poolSize < poolMax ? max(farthest, horizon) : farthest
}

/** Puts those of the batch into the pool and the frontier that are near enough. */
function offer(count: usize, isBySigns: bool): void {
  const limit = poolLimit()
  if (hasTellingSigns) count = screenBySigns(batchRows, count, isBySigns ? 0 : SIGN_SLACK, limit, batchDistances)
  else touch(heads, headBytes, batchRows, count)
  if (!isBySigns) {
    estimateByCodes(batchRows, count, batchDistances)
    count = keepWithin(batchRows, batchDistances, count, limit)
  }
  for (let at: usize = 0; at < count; at++) admit(keyOf(f64At(batchDistances, at), u32At(batchRows, at)))
}

@inline
function admit(key: i64): void {
  const farthest = ~keyAt(pool, 0)
  const isFull = poolSize >= poolMax || (poolSize >= poolMin && distanceIn(max(key, farthest)) > horizon)
  if (isFull && key >= farthest) return
  if (isFull) replaceTop(pool, poolSize, ~key)
  else pushKey(pool, poolSize++, ~key)
  if (frontierSize < FRONTIER_KEYS_MAX) pushKey(frontier, frontierSize++, key)
  if (hasMargin && (bestSize < wanted || key < ~keyAt(best, 0))) narrowPool(key)
}

/**
 * Takes a row among the wanted ones, and moves the horizon to the last of them plus the margin. The margin is a share of the
 * part of that row's distance which comes from its angle to the query: unlike an inner product, this is 0 for a perfect match.
 */
function narrowPool(key: i64): void {
  if (bestSize < wanted) pushKey(best, bestSize++, ~key)
  else replaceTop(best, bestSize, ~key)
  if (bestSize < wanted) return
  const distance = distanceIn(~keyAt(best, 0))
  const head = headOf(rowIn(~keyAt(best, 0)))
  const byAngle = max(0, distance - distanceTo(head, queryLength, queryAlong, 1))
  horizon = distance + margin * byAngle + REACH_SLACK * signError(head)
  while (poolSize > poolMin && distanceIn(~keyAt(pool, 0)) > horizon) popKey(pool, poolSize--)
}

function drainPool(rows: usize, distances: usize): usize {
  const count = poolSize
  for (let size = count; size > 0; size--) {
    const key = ~popKey(pool, size)
    setU32(rows, size - 1, rowIn(key))
    setF64(distances, size - 1, distanceIn(key))
  }
  poolSize = frontierSize = 0
  return count
}
