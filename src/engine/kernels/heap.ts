/**
 * Binary heaps of i64 keys, with the smallest on top. A key orders a row by its distance, and equal distances by the row:
 *
 *     key   │ the top 42 bits of the f64 distance, in the order of integers │ row: 22 bits │
 */

const ROW_MASK: i64 = (1 << 22) - 1

@inline
export function keyOf(distance: f64, row: u32): i64 {
  return (ordered(reinterpret<i64>(distance)) & ~ROW_MASK) | i64(row)
}

@inline
export function rowIn(key: i64): u32 {
  return u32(key & ROW_MASK)
}

/** Rounded up, by a billionth at most. */
@inline
export function distanceIn(key: i64): f64 {
  return reinterpret<f64>(ordered(key | ROW_MASK))
}

/** Negative floats are in the reverse order of their bits. The function is its own inverse. */
@inline
function ordered(bits: i64): i64 {
  return bits ^ ((bits >> 63) >>> 1)
}

@inline
export function keyAt(heap: usize, index: usize): i64 {
  return load<i64>(heap + (index << 3))
}

/** Adds a key to a heap of `size` keys. */
@inline
export function pushKey(heap: usize, size: usize, key: i64): void {
  let at = size
  while (at > 0) {
    const parent = (at - 1) >> 1
    const above = keyAt(heap, parent)
    if (above <= key) break
    store<i64>(heap + (at << 3), above)
    at = parent
  }
  store<i64>(heap + (at << 3), key)
}

/** Replaces the top of a heap of `size` keys. The gap sinks to the bottom first, which needs no branch that is hard to predict. */
export function replaceTop(heap: usize, size: usize, key: i64): void {
  store<i64>(heap + (size << 3), i64.MAX_VALUE)
  let at: usize = 0
  for (let child: usize = 1; child < size; child = 2 * at + 1) {
    child += usize(keyAt(heap, child + 1) < keyAt(heap, child))
    store<i64>(heap + (at << 3), keyAt(heap, child))
    at = child
  }
  pushKey(heap, at, key)
}

/** Removes and returns the top of a heap of `size` keys. */
@inline
export function popKey(heap: usize, size: usize): i64 {
  const top = keyAt(heap, 0)
  replaceTop(heap, size - 1, keyAt(heap, size - 1))
  return top
}
