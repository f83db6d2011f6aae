/** Rough processor times of the steps of a search. They choose between plans and threads, so their ratios matter most. */
import {paddedDimension} from './index-layout.js'
import {type StoredVectors, storedVectorBytes, type VectorShape} from './stored-vectors.js'

/** With fewer dimensions, signs tell too little to be worth a look before the 8-bit codes. */
export function hasTellingSigns(dimension: number): boolean {
  return dimension > 64
}

/** A walk needs more of them than a scan does, because the neighbours that it judges are all near. */
export function isWalkedBySigns(dimension: number): boolean {
  return dimension > 128
}

/** One call that reads full vectors. */
export function readMicros(vectors: StoredVectors): number {
  return 'section' in vectors ? 3 : 0.1
}

/** One full vector: its copy, its checksum and its score. */
export function scoreMicros(vectors: StoredVectors, shape: VectorShape): number {
  return 0.02 + storedVectorBytes(shape) / ('section' in vectors ? 1_500 : 8_000)
}

/** The bounds of one row from its 8-bit code. */
export function codeMicros(dimension: number): number {
  return 0.008 + paddedDimension(dimension) / 12_000
}

/** One row of a scan that looks at the signs first. */
export function screenMicros(dimension: number): number {
  return hasTellingSigns(dimension) ? 0.008 + paddedDimension(dimension) / 36_000 : codeMicros(dimension)
}

/** A walk that keeps `ef` rows. */
export function walkMicros(dimension: number, ef: number): number {
  return 10 + ef * (0.5 + paddedDimension(dimension) / (isWalkedBySigns(dimension) ? 900 : 450))
}

/** Batches grow between these sizes, because the first rows set the limit that lets the kernels drop the later ones. */
export const batchRowsMin = 32
export const batchRowsMax = 512
