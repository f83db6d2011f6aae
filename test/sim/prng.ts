import {SeededRandom} from '../harness/random.js'
import {hash32} from './hash.js'

/**
 * A seeded random generator from which others can be forked by name. The numbers of a fork depend only on the seed and
 * on the names that led to it, not on numbers that were drawn before. If one part of the simulator draws an additional
 * number, the other parts do not change.
 *
 * If the name of a fork changes, every run changes.
 */
export class Prng extends SeededRandom {
  constructor(private readonly seed: number) {
    super(seed)
  }

  fork(name: string): Prng {
    return new Prng(hash32(name, this.seed))
  }

  chance(probability: number): boolean {
    return this.next() < probability
  }

  /** Returns an integer. Both limits are possible. */
  between(from: number, to: number): number {
    return from + this.below(to - from + 1)
  }

  /** Exponentially distributed: most numbers are below the mean, a few far above it. */
  exponential(mean: number): number {
    return -mean * Math.log(1 - this.next())
  }

  shuffled<T>(items: readonly T[]): T[] {
    return items
      .map((item) => ({item, rank: this.next()}))
      .sort((a, b) => a.rank - b.rank)
      .map(({item}) => item)
  }
}
