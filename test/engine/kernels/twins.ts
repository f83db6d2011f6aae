/** What the kernels compute, in plain TypeScript. `src/engine/kernels` explains why. */

export type Vector = readonly number[]

export const sumOf = (values: Vector) => values.reduce((sum, value) => sum + value, 0)
export const productOf = (a: Vector, b: Vector) => sumOf(a.map((value, at) => value * (b[at] ?? 0)))
export const lengthOf = (vector: Vector) => Math.sqrt(productOf(vector, vector))
export const timesOf = (vector: Vector, factor: number) => vector.map((value) => value * factor)
export const differenceOf = (a: Vector, b: Vector) => a.map((value, at) => value - (b[at] ?? 0))
export const unitOf = (vector: Vector) => timesOf(vector, 1 / (lengthOf(vector) || 1))

export function rotated(vector: Vector): Vector {
  const block = 2 ** Math.floor(Math.log2(vector.length))
  let result = vector
  for (let round = 0; round < 3; round++) {
    const from = round % 2 === 1 ? vector.length - block : 0
    const flipped = result.map((value, at) => (isFlipped(at, round) ? -value : value))
    result = flipped.toSpliced(from, block, ...hadamard(flipped.slice(from, from + block)))
    if (block < vector.length) result = mixedHalves(result)
  }
  return result
}

function isFlipped(at: number, round: number): boolean {
  const seed = Math.imul(at + 1 + (round << 16), 0x9e3779b1)
  return Math.imul(seed ^ (seed >>> 15), 0x85ebca6b) < 0
}

function hadamard(vector: Vector): Vector {
  const half = vector.length / 2
  return half < 1 ? vector : mixedHalves([...hadamard(vector.slice(0, half)), ...hadamard(vector.slice(half))])
}

function mixedHalves(vector: Vector): Vector {
  const [a, b] = [vector.slice(0, vector.length / 2), vector.slice(vector.length / 2)]
  return timesOf([...differenceOf(a, timesOf(b, -1)), ...differenceOf(a, b)], Math.SQRT1_2)
}

export interface Split {
  readonly length: number
  readonly along: number
  readonly direction: Vector
}

export function splitOf(vector: Vector, centre: Vector, isInnerProduct: boolean): Split {
  const along = isInnerProduct ? productOf(vector, centre) : 0
  const residual = differenceOf(vector, timesOf(centre, isInnerProduct ? along : 1))
  const padded = Array.from({length: Math.ceil(vector.length / 64) * 64}, (_, at) => residual[at] ?? 0)
  return {length: lengthOf(residual), along, direction: rotated(unitOf(padded))}
}

export function codeOf({direction}: Split): Vector {
  return timesOf(direction, 127 / Math.max(...direction.map(Math.abs))).map(Math.round)
}

export function distanceOf(a: Split, b: Split, cosine: number, isInnerProduct: boolean): number {
  if (isInnerProduct) return -(a.along * b.along + a.length * b.length * cosine)
  return (a.along - b.along) ** 2 + a.length ** 2 + b.length ** 2 - 2 * a.length * b.length * cosine
}

export function cosineByCode(query: Split, row: Split): number {
  return productOf(query.direction, unitOf(codeOf(row)))
}

export function cosineBySigns(query: Split, row: Split, slack: number): number {
  const root = Math.sqrt(query.direction.length)
  const level = (value: number) => Math.sign(value) * Math.min(3, Math.round((Math.abs(value) * root) / 0.651))
  const levels = query.direction.map(level)
  const bySigns = productOf(levels, row.direction.map(Math.sign)) / productOf(levels, query.direction)
  return bySigns / sumOf(row.direction.map(Math.abs)) + (slack * 0.8) / root
}

/** The walk with sorted lists in place of heaps. Returns its pool, nearest first. */
export function walked(
  links: readonly Vector[],
  entries: Vector,
  poolRows: number,
  distance: (row: number) => number,
): number[] {
  const nearest = (rows: Vector, count: number) =>
    rows.toSorted((a, b) => distance(a) - distance(b) || a - b).slice(0, count)
  const met = new Set(nearest(entries, 8))
  const followed = new Set<number>()
  for (;;) {
    const pool = nearest([...met], poolRows)
    const next = pool.filter((row) => !followed.has(row)).slice(0, 2)
    if (next.length === 0) return pool
    for (const row of next) {
      followed.add(row)
      for (const end of links[row] ?? []) met.add(end)
    }
  }
}

/** The candidates, which are sorted by their distance from the row, to which it is linked. */
export function neighboursOf(
  row: number,
  candidates: Vector,
  {degree, linksMin, detour}: {readonly degree: number; readonly linksMin: number; readonly detour: number},
  distance: (a: number, b: number) => number,
): number[] {
  const chosen: number[] = []
  for (const candidate of candidates) {
    const isRedundant = chosen.some((other) => detour * distance(other, candidate) < distance(row, candidate))
    if (!isRedundant && chosen.length < degree) chosen.push(candidate)
  }
  const others = candidates.filter((candidate) => !chosen.includes(candidate))
  return [...chosen, ...others.slice(0, Math.max(0, linksMin - chosen.length))]
}
