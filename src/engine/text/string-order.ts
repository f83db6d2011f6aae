import type {TaskPause} from '../runtime/runtime.js'

const stepsBetweenPauses = 8192

/** Returns the indexes of the strings in the order of their UTF-16 code units. It is a merge sort, because that can pause. */
export async function stringOrder(strings: readonly string[], pause: TaskPause): Promise<Uint32Array> {
  const count = strings.length
  let order = new Uint32Array(count).map((_, at) => at)
  let merged = new Uint32Array(count)
  for (let width = 1; width < count; width *= 2) {
    for (let from = 0; from < count; from += 2 * width) {
      const middle = Math.min(count, from + width)
      const end = Math.min(count, middle + width)
      for (let at = from, left = from, right = middle; at < end; at++) {
        const isLeft =
          right === end || (left < middle && (strings[order[left] ?? 0] ?? '') <= (strings[order[right] ?? 0] ?? ''))
        merged[at] = order[isLeft ? left++ : right++] ?? 0
        if (at % stepsBetweenPauses === 0) await pause()
      }
    }
    ;[order, merged] = [merged, order]
  }
  return order
}
