/** Binary search. Returns the index of the first of `count` ascending numbers that is at least `wanted`; `count` if there is none. */
export function firstAtLeast(ascending: ArrayLike<number>, wanted: number, count = ascending.length): number {
  let low = 0
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1
    if ((ascending[middle] ?? 0) >= wanted) high = middle
    else low = middle + 1
  }
  return low
}

/** As `firstAtLeast`, for any order: `isReached` is false up to some index, and true from there on. */
export function firstReached(count: number, isReached: (index: number) => boolean): number {
  let low = 0
  for (let high = count; low < high;) {
    const middle = (low + high) >>> 1
    if (isReached(middle)) high = middle
    else low = middle + 1
  }
  return low
}
