/** Vectors in a file of their own, each of which belongs to the row of the same number in another file. */

import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {misuse} from '../../../errors/coded-error.js'
import {openRows} from '../../../formats/open-rows.js'
import {plainReading, type ReadingOptions, type RowSource} from '../../../formats/row-source.js'
import type {ImportOptions} from './import-options.js'

export interface VectorFeed {
  readonly path: string
  /** Null after the last. */
  next(): Promise<ArrayLike<unknown> | null>
  close(): Promise<void>
}

/** Errors: NOT_FOUND; USAGE if the file is no matrix. */
export async function openVectorFeed(env: Env, path: string): Promise<VectorFeed> {
  const {columns, pieces, close} = await openRows(env, path, plainReading)
  const vectors = vectorsOfRows(pieces, path)
  // JSON has no columns before it is read.
  if (columns.length <= 1) return {path, close, next: async () => (await vectors.next()).value ?? null}
  await close()
  throw misuse(
    sentence`${path} is not a matrix: it has ${columns.length} columns`,
    sentence`vectors are read from .npy, .fvecs, .ivecs and JSON`,
  )
}

async function* vectorsOfRows(pieces: RowSource['pieces'], path: string): AsyncGenerator<ArrayLike<unknown>> {
  for await (const piece of pieces) {
    for (const {cells, place} of piece) {
      const vector = cells.find(isVector)
      if (vector === undefined) throw misuse(sentence`row ${place} of ${path} has no vector`)
      yield vector
    }
  }
}

function isVector(cell: unknown): cell is ArrayLike<unknown> {
  return ArrayBuffer.isView(cell) || (Array.isArray(cell) && ['number', 'bigint'].includes(typeof cell[0]))
}

/** Fewer than `count` if the file has no more. Errors: those of `openVectorFeed`, also for a row without a vector. */
export async function firstVectors(env: Env, path: string, count: number): Promise<ArrayLike<unknown>[]> {
  const feed = await openVectorFeed(env, path)
  const vectors: ArrayLike<unknown>[] = []
  try {
    while (vectors.length < count) {
      const vector = await feed.next()
      if (vector === null) break
      vectors.push(vector)
    }
  } finally {
    await feed.close()
  }
  return vectors
}

/** Reads both files once. Errors: USAGE if they do not have the same number of rows. */
export async function checkLengths(env: Env, path: string, {reading, vectors}: ImportOptions): Promise<void> {
  if (vectors === null) return
  const rows = await countRows(env, path, reading)
  const rowsOfMatrix = await countRows(env, vectors.path, plainReading)
  if (rows === rowsOfMatrix) return
  throw misuse(
    sentence`${path} has ${rows} rows, and ${vectors.path} has ${rowsOfMatrix}`,
    sentence`each vector belongs to the row of the same number`,
  )
}

async function countRows(env: Env, path: string, reading: ReadingOptions): Promise<number> {
  const {pieces, close} = await openRows(env, path, reading)
  let rows = 0
  try {
    for await (const piece of pieces) rows += piece.length
  } finally {
    await close()
  }
  return rows
}
