/** Keeps the first `limit` of all items that it is offered. It sorts whenever it has collected as many again. */
export class BestItems<Item> {
  /** Nothing after it is needed. Null until there are enough items. */
  last: Item | null = null
  readonly #items: Item[] = []

  constructor(
    private readonly limit: number,
    private readonly order: (a: Item, b: Item) => number,
  ) {}

  offer(item: Item): void {
    if (this.last !== null && this.order(item, this.last) >= 0) return
    if (this.#items.push(item) === (this.last === null ? this.limit : 2 * this.limit)) this.sorted()
  }

  sorted(): readonly Item[] {
    this.#items.sort(this.order).splice(this.limit)
    this.last = this.#items[this.limit - 1] ?? null
    return this.#items
  }
}
