/** Hamming distances of binary vectors of any number of bytes. The kernels read up to 8 bytes beyond a vector, and ignore them. */
import {setF64, setU32, u32At} from './lanes'

/** Writes the f64 distances between the query and `count` consecutive vectors. */
export function hammingDistances(query: usize, vectors: usize, count: usize, bytes: usize, distances: usize): void {
  for (let at: usize = 0; at < count; at++) setF64(distances, at, f64(differingBits(query, vectors + at * bytes, bytes)))
}

/** Keeps the rows whose vector is within `limit` of the query, writes their distances, and returns their number. */
export function screenByBits(
  query: usize,
  vectors: usize,
  bytes: usize,
  rows: usize,
  count: usize,
  limit: f64,
  distances: usize,
): usize {
  let kept: usize = 0
  for (let at: usize = 0; at < count; at++) {
    const row = u32At(rows, at)
    const distance = f64(differingBits(query, vectors + usize(row) * bytes, bytes))
    if (distance > limit) continue
    setU32(rows, kept, row)
    setF64(distances, kept++, distance)
  }
  return kept
}

@inline
function differingBits(a: usize, b: usize, bytes: usize): i32 {
  let sum: u64 = 0
  let at: usize = 0
  for (; at + 16 <= bytes; at += 16) {
    sum += popcnt(load<u64>(a + at) ^ load<u64>(b + at)) + popcnt(load<u64>(a + at, 8) ^ load<u64>(b + at, 8))
  }
  for (; at < bytes; at += 8) {
    const beyond = u64(8 - min<usize>(8, bytes - at)) << 3
    sum += popcnt((load<u64>(a + at) ^ load<u64>(b + at)) << beyond)
  }
  return i32(sum)
}
