/**
 * The data of the benchmarks, from a fixed seed: points around 1,000 centres, with clouds twice as wide as the distance
 * between the centres. Nearest neighbours are hard to find in it: of 100,000 points, HNSW finds 76 % at efSearch 64 and
 * 95 % at 256.
 */
import {SeededRandom} from '../test/harness/random.js'

export const dimension = 128
const centreCount = 1_000
const spread = 2

export class Points {
  readonly #random: SeededRandom
  readonly #centres: readonly Float32Array[]

  constructor(seed: number) {
    const layout = new SeededRandom(1)
    this.#centres = Array.from({length: centreCount}, () =>
      Float32Array.from({length: dimension}, () => gaussian(layout)),
    )
    this.#random = new SeededRandom(seed)
  }

  next(): Float32Array {
    const centre = this.#random.pick(this.#centres)
    // Four decimals, as clients usually send them, because the size of the JSON is part of the measurement.
    return centre.map((x) => Math.fround(Number((x + spread * gaussian(this.#random)).toFixed(4))))
  }
}

/** The vector as clients send it, with the four decimals that the data has. */
export function decimals(vector: Float32Array): number[] {
  return Array.from(vector, (x) => Number(x.toFixed(4)))
}

/** A vector of length 1, as embedding models return them. JSON has about 17 digits for each of its numbers. */
export function embedding(random: SeededRandom, dimensions: number): Float32Array {
  const vector = Float32Array.from({length: dimensions}, () => gaussian(random))
  const length = Math.hypot(...vector)
  return vector.map((x) => x / length)
}

/** The Box-Muller transform. */
function gaussian(random: SeededRandom): number {
  return Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next())
}
