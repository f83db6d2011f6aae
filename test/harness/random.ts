import {isRepeatable} from './repeatable.js'

const fixedSeed = 1

/** Random numbers for tests. The same seed gives the same numbers. */
export class SeededRandom {
  #state: number

  constructor(seed: number) {
    this.#state = seed >>> 0
  }

  /** Uniform in [0, 1): mulberry32. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0
    let mixed = this.#state
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296
  }

  below(bound: number): number {
    return Math.floor(this.next() * bound)
  }

  bytes(count: number): Uint8Array {
    return Uint8Array.from({length: count}, () => this.below(256))
  }

  pick<T>(items: readonly T[]): T {
    const item = items[this.below(items.length)]
    if (item === undefined) throw new Error('cannot pick from nothing')
    return item
  }

  vector(dimension: number): number[] {
    return Array.from({length: dimension}, () => Math.fround(this.next() * 2 - 1))
  }
}

/** The seed in the environment variable SEED, or else the fixed or a new one. A test must print it when it fails. */
export function testSeed(): number {
  return Number(process.env.SEED ?? (isRepeatable ? fixedSeed : Math.floor(Math.random() * 2 ** 31)))
}
