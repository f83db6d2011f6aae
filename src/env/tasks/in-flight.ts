/**
 * The requests, calls or tasks that are under way, by their numbers, in the order of their start.
 *
 * A `Map` or a `Set` would make every garbage collection of a busy server several times as long. V8 replaces the table of such a
 * collection after a few deletions, and once it is in the old generation, each replaced table keeps its last entries alive until a full
 * collection. Here, such a table has only boxes, which are emptied.
 */
export class InFlight<Value extends object> {
  readonly #boxes = new Map<number, {value: Value | undefined}>()

  get size(): number {
    return this.#boxes.size
  }

  add(id: number, value: Value): void {
    this.#boxes.set(id, {value})
  }

  get(id: number): Value | undefined {
    return this.#boxes.get(id)?.value
  }

  /** Removes the value and returns it. */
  take(id: number): Value | undefined {
    const box = this.#boxes.get(id)
    if (box === undefined) return undefined
    const {value} = box
    box.value = undefined
    this.#boxes.delete(id)
    return value
  }

  takeAll(): Value[] {
    return [...this.#boxes.keys()].map((id) => this.take(id) as Value)
  }

  /** A copy, so values may be added and taken in a loop over it. */
  values(): Value[] {
    return [...this.#boxes.values()].map(({value}) => value as Value)
  }
}
