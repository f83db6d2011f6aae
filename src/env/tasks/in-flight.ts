/**
 * The requests, calls or tasks that are under way, by their numbers, in the order of their start. Most end in that order, so the
 * search for one is short. Removing it shifts the later ones, which costs 2 to 4 µs for every 1,000.
 *
 * A `Map` or a `Set` would make every minor garbage collection of a busy server several times as long. V8 replaces the table of such a
 * collection after a few deletions, and each old table points to the next. Once one of them is in the old generation, all later ones
 * survive until a full collection, and so do their entries.
 */
export class InFlight<Value extends object> {
  readonly #ids: number[] = []
  readonly #values: Value[] = []

  get size(): number {
    return this.#ids.length
  }

  /** `id` is not in use. */
  add(id: number, value: Value): void {
    this.#ids.push(id)
    this.#values.push(value)
  }

  get(id: number): Value | undefined {
    const at = this.#ids.indexOf(id)
    return at < 0 ? undefined : this.#values[at]
  }

  /** Removes the value and returns it. */
  take(id: number): Value | undefined {
    const at = this.#ids.indexOf(id)
    if (at < 0) return undefined
    this.#ids.splice(at, 1)
    return this.#values.splice(at, 1)[0]
  }

  takeAll(): Value[] {
    this.#ids.length = 0
    return this.#values.splice(0)
  }

  /** A copy, so values may be added and taken in a loop over it. */
  values(): Value[] {
    return this.#values.slice()
  }
}
