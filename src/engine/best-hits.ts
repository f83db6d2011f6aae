/** Collects hits and keeps the best ones, each document once. At most twice the wanted number is kept. */
import type {Hit} from './engine.js'
import type {Ranking} from './ranking.js'

export class BestHits {
  #kept = new Map<string, Hit>()
  #hasDropped = false

  constructor(
    private readonly wanted: number,
    private readonly ranking: Ranking,
  ) {}

  /** Adds hits. A document may be found twice, in its old and its new version. */
  add(found: Iterable<Hit>): void {
    for (const hit of found) {
      this.#kept.set(hit.document.id, hit)
      if (this.#kept.size > 2 * this.wanted) this.#keep(this.inOrder())
    }
  }

  /** Whether no hit was dropped and there are no more than wanted. */
  get isAll(): boolean {
    return !this.#hasDropped && this.#kept.size <= this.wanted
  }

  inOrder(): readonly Hit[] {
    return [...this.#kept.values()].sort((a, b) => this.ranking.compare(a, b)).slice(0, this.wanted)
  }

  /** Returns the last wanted hit; undefined if there are fewer. */
  worst(): Hit | undefined {
    return this.inOrder()[this.wanted - 1]
  }

  #keep(hits: readonly Hit[]): void {
    this.#hasDropped ||= hits.length < this.#kept.size
    this.#kept = new Map(hits.map((hit) => [hit.document.id, hit]))
  }
}
