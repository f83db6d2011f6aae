/** Assigns the query to an inverted list. The rows of the codes in use are the centres of the lists. */
import {estimateByCodes, estimateBySigns, keepWithin} from './estimates'
import {f64At, setF64, setU32, u32At} from './lanes'

/** In standard deviations of the signs' error. A miss only puts a row into the list of its second nearest centre. */
const SLACK: f64 = 2

/**
 * Returns the nearest of the first `count` rows by its 8-bit code, among those that their signs do not rule out. Its distance
 * is the first of `distances`. Both arrays have room for `count` elements.
 */
export function nearestCentre(count: usize, rows: usize, distances: usize): u32 {
  for (let row: usize = 0; row < count; row++) setU32(rows, row, u32(row))
  estimateBySigns(rows, count, SLACK, distances)
  // The favourite of the signs sets the limit for the others.
  moveNearestFirst(rows, distances, count)
  estimateByCodes(rows, 1, distances)
  const kept = keepWithin(rows, distances, count, f64At(distances, 0))
  estimateByCodes(rows, kept, distances)
  moveNearestFirst(rows, distances, kept)
  return u32At(rows, 0)
}

function moveNearestFirst(rows: usize, distances: usize, count: usize): void {
  let nearest: usize = 0
  let least = f64At(distances, 0)
  for (let at: usize = 1; at < count; at++) {
    if (f64At(distances, at) < least) {
      least = f64At(distances, at)
      nearest = at
    }
  }
  const row = u32At(rows, nearest)
  setU32(rows, nearest, u32At(rows, 0))
  setF64(distances, nearest, f64At(distances, 0))
  setU32(rows, 0, row)
  setF64(distances, 0, least)
}
