/**
 * Shared memory in which a worker gets short tasks and returns their outputs. Nothing is cloned, and a message is sent only to
 * wake a thread that has run out of work.
 *
 * ```
 *         post          take           answer             collect
 * free ─────────► id ─────────► taken ────────► answered ─────────► free
 *                  └─ take, by the thread that has posted it ─────► free
 * ```
 */

export const slots = 32
/** Enough for the bitmaps of two million rows. Pages that are never touched cost nothing. */
const slotBytes = 256 * 1024
/** The state of a slot is the id of the task that waits in it, or one of these. */
const [taken, answered] = [0, -1]
/** After the states comes a flag for each of the two threads, which is 1 if it must be woken. */
export const [runtimeSide, workerSide] = [0, 1]
const headBytes = 256

/** The numbers of a slot, which are read in the order in which they were written. */
export class Slot {
  readonly #numbers: Float64Array
  readonly #words: Uint32Array
  readonly #floats: Float32Array
  #at = 0

  constructor(
    readonly index: number,
    memory: SharedArrayBuffer,
  ) {
    const offset = headBytes + index * slotBytes
    this.#numbers = new Float64Array(memory, offset, slotBytes / 8)
    this.#words = new Uint32Array(memory, offset, slotBytes / 4)
    this.#floats = new Float32Array(memory, offset, slotBytes / 4)
  }

  /** Whether something was written that does not fit. */
  get hasOverflowed(): boolean {
    return this.#at > this.#numbers.length
  }

  rewind(): this {
    this.#at = 0
    return this
  }

  put(value: number): void {
    this.#numbers[this.#at++] = value
  }

  putArray(array: Uint32Array | Float32Array): void {
    this.put(array.length)
    const from = this.#skip(array.length)
    if (!this.hasOverflowed) (array instanceof Uint32Array ? this.#words : this.#floats).set(array, from)
  }

  putList<Item>(items: readonly Item[], putItem: (item: Item) => void): void {
    this.put(items.length)
    for (const item of items) putItem(item)
  }

  next(): number {
    return this.#numbers[this.#at++] ?? 0
  }

  /** As `next`, in the form in which V8 keeps small integers. */
  nextInteger(): number {
    return this.next() | 0
  }

  nextList<Item>(nextItem: () => Item): Item[] {
    const items: Item[] = []
    for (let left = this.next(); left > 0; left--) items.push(nextItem())
    return items
  }

  /** A view of the slot, as is that of `nextFloats`. */
  nextWords(): Uint32Array {
    const length = this.nextInteger()
    const from = this.#skip(length)
    return this.#words.subarray(from, from + length)
  }

  nextFloats(): Float32Array {
    const length = this.nextInteger()
    const from = this.#skip(length)
    return this.#floats.subarray(from, from + length)
  }

  /** Returns the position of the first of these words. */
  #skip(words: number): number {
    const from = 2 * this.#at
    this.#at += (words + 1) >> 1
    return from
  }
}

/** Each of the two threads has one on the same memory. */
export class Mailbox {
  readonly slots: readonly Slot[]
  readonly #states: Int32Array
  readonly #asleep: Int32Array

  constructor(readonly memory = new SharedArrayBuffer(headBytes + slots * slotBytes)) {
    this.#states = new Int32Array(memory, 0, slots)
    this.#asleep = new Int32Array(memory, this.#states.byteLength, 2)
    this.slots = Array.from({length: slots}, (_, index) => new Slot(index, memory))
  }

  /** An id is between 1 and 2^31. */
  post({index}: Slot, id: number): void {
    Atomics.store(this.#states, index, id)
  }

  /** The id of the task that has waited longest; 0 if none waits. */
  firstWaiting(): number {
    let first = 0
    for (let index = 0; index < slots; index++) {
      const id = Atomics.load(this.#states, index)
      if (id > 0 && (first === 0 || id < first)) first = id
    }
    return first
  }

  /** Undefined if the other thread has taken the task. */
  take(id: number): Slot | undefined {
    const index = this.#states.indexOf(id)
    return index >= 0 && Atomics.compareExchange(this.#states, index, id, taken) === id ? this.slots[index] : undefined
  }

  answer({index}: Slot): void {
    Atomics.store(this.#states, index, answered)
  }

  isAnswered({index}: Slot): boolean {
    return Atomics.load(this.#states, index) === answered
  }

  /** Sets whether a thread must be woken, and returns whether it had to be. One that sets it looks at the slots once more. */
  setAsleep(side: number, isAsleep: boolean): boolean {
    return Atomics.exchange(this.#asleep, side, isAsleep ? 1 : 0) === 1
  }
}
