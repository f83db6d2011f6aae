/** Vectors that gather around topics, as embeddings do. */
import type {SeededRandom} from '../harness/random.js'

const spread = 0.7

export class Topics {
  readonly #centres: readonly Float32Array[]

  constructor(
    private readonly random: SeededRandom,
    readonly dimension: number,
    readonly count = 40,
  ) {
    this.#centres = Array.from({length: count}, () => Float32Array.from(random.vector(dimension)))
  }

  /** Returns a vector of this topic, or of any. */
  vector(topic = this.random.below(this.count)): Float32Array {
    const centre = this.#centres[topic % this.count] ?? new Float32Array()
    return centre.map((x) => x + spread * (2 * this.random.next() - 1))
  }

  vectors(count: number): Float32Array[] {
    return Array.from({length: count}, () => this.vector())
  }
}

export function scaled(vector: Float32Array, factor: number): Float32Array {
  return vector.map((x) => x * factor)
}

export function unit(vector: Float32Array): Float32Array {
  return scaled(vector, 1 / Math.sqrt(vector.reduce((sum, x) => sum + x * x, 0)))
}
