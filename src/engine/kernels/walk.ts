/**
 * The best-first search of a graph (Malkov and Yashunin, 2018, algorithm 2). The pool has the nearest rows so far, and the
 * frontier those of them whose links are still to be followed. A neighbour is judged by its signs first, which take one
 * cache line, and by its 8-bit code only if it may enter the pool.
 */
import {headBytes, heads} from './codes'
import {estimateByCodes, keepWithin, screenBySigns, touch} from './estimates'
import {degree, linksOf, rowCount} from './graph'
import {distanceIn, keyAt, keyOf, popKey, pushKey, replaceTop, rowIn} from './heap'
import {f64At, setF64, setU32, u32At} from './lanes'
import {batchDistances, batchRows, FRONTIER_KEYS_MAX, frontier, pool, visited} from './workspace'

/** A walk begins at so many of the entries. */
const STARTS: usize = 8
const ENTRIES_PER_BATCH: usize = 32
/** Following the links of two rows at once lets more cache misses overlap. */
const ROWS_PER_STEP = 2

/** The pool holds its keys inverted, so the farthest row is on top. */
let poolSize: usize = 0
let frontierSize: usize = 0
let poolMin: usize = 0
let poolMax: usize = 0
let horizon: f64 = 0
let slack: f64 = 0

/**
 * Sets how the next walks search. They keep `most` rows, but beyond the distance `enough` only `least`: other segments
 * have nearer rows. `signSlack` is that of `estimateBySigns`; with Infinity, signs are not looked at.
 */
export function useEffort(least: usize, most: usize, enough: f64, signSlack: f64): void {
  poolMin = least
  poolMax = most
  horizon = enough
  slack = signSlack
}

/** Writes the rows nearest to the query and their distances, nearest first, and returns their number. */
export function walk(entries: usize, entryCount: usize, rows: usize, distances: usize): usize {
  const starts = nearestEntries(entries, entryCount, rows, distances)
  clearVisited()
  let count = gatherUnvisited(rows, starts, 0)
  do {
    offer(count)
    count = 0
    for (let step = 0; step < ROWS_PER_STEP && hasFrontier(); step++) {
      count = gatherUnvisited(linksOf(rowIn(popKey(frontier, frontierSize--))), degree, count)
    }
  } while (count > 0 || hasFrontier())
  return drainPool(rows, distances)
}

function nearestEntries(entries: usize, entryCount: usize, rows: usize, distances: usize): usize {
  const least = poolMin
  const most = poolMax
  poolMin = poolMax = STARTS
  poolSize = frontierSize = 0
  for (let from: usize = 0; from < entryCount; from += ENTRIES_PER_BATCH) {
    const count = min(ENTRIES_PER_BATCH, entryCount - from)
    for (let at: usize = 0; at < count; at++) setU32(batchRows, at, u32At(entries, from + at))
    offer(count)
  }
  poolMin = least
  poolMax = most
  return drainPool(rows, distances)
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
function offer(count: usize): void {
  const limit = poolLimit()
  if (slack < Infinity && limit < Infinity) count = screenBySigns(batchRows, count, slack, limit, batchDistances)
  else touch(heads, headBytes, batchRows, count)
  estimateByCodes(batchRows, count, batchDistances)
  count = keepWithin(batchRows, batchDistances, count, limit)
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
