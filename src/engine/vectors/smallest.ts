/** Keeps the smallest numbers of a stream, in a heap with the largest of them on top. */
export class Smallest {
  readonly #heap: number[] = []

  constructor(private readonly count: number) {}

  /** The largest of the `count` smallest; Infinity until there are so many. */
  get last(): number {
    return this.#heap.length < this.count ? Infinity : (this.#heap[0] ?? -Infinity)
  }

  add(value: number): void {
    if (this.#heap.length < this.count) this.#push(value)
    else if (value < this.last) this.#replaceTop(value)
  }

  #push(value: number): void {
    const heap = this.#heap
    let at = heap.length
    while (at > 0) {
      const parent = heap[(at - 1) >> 1] ?? 0
      if (parent >= value) break
      heap[at] = parent
      at = (at - 1) >> 1
    }
    heap[at] = value
  }

  #replaceTop(value: number): void {
    const heap = this.#heap
    let at = 0
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && (heap[child + 1] ?? 0) > (heap[child] ?? 0)) child++
      const larger = heap[child] ?? 0
      if (larger <= value) break
      heap[at] = larger
      at = child
    }
    heap[at] = value
  }
}
