import type {TaskPause} from './runtime.js'

const stepsBetweenPauses = 8192

/** Returns the numbers from 0 up to `count`, sorted. It is a merge sort, because that can pause. */
export async function sortedOrder(
  count: number,
  isBefore: (a: number, b: number) => boolean,
  pause: TaskPause,
): Promise<Uint32Array> {
  let order = new Uint32Array(count).map((_, at) => at)
  let merged = new Uint32Array(count)
  for (let width = 1; width < count; width *= 2) {
    for (let from = 0; from < count; from += 2 * width) {
      const middle = Math.min(count, from + width)
      const end = Math.min(count, middle + width)
      for (let at = from, left = from, right = middle; at < end; at++) {
        const isLeft = right === end || (left < middle && isBefore(order[left] ?? 0, order[right] ?? 0))
        merged[at] = order[isLeft ? left++ : right++] ?? 0
        if (at % stepsBetweenPauses === 0) await pause()
      }
    }
    ;[order, merged] = [merged, order]
  }
  return order
}
