/** Vectors in a file of their own, each of which belongs to the row of the same number in another file. */

import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {CodedError} from '../../../errors/coded-error.js'
import {openRows} from '../../../formats/open-rows.js'
import {plainReading, type ReadingOptions, type Row} from '../../../formats/row-source.js'
import type {ImportOptions} from './import-options.js'

export class VectorFeed {
  #piece: readonly Row[] = []
  #at = 0

  private constructor(
    readonly path: string,
    private readonly pieces: AsyncIterator<readonly Row[]>,
    readonly close: () => Promise<void>,
  ) {}

  /** Errors: NOT_FOUND; USAGE if the file is no matrix. */
  static async open(env: Env, path: string): Promise<VectorFeed> {
    const {columns, pieces, close} = await openRows(env, path, plainReading)
    // JSON has no columns before it is read.
    if (columns.length <= 1) return new VectorFeed(path, pieces[Symbol.asyncIterator](), close)
    await close()
    throw new CodedError('USAGE', sentence`${path} is not a matrix: it has ${columns.length} columns`, {
      hint: sentence`vectors are read from .npy, .fvecs, .ivecs and JSON`,
    })
  }

  /** Null after the last. */
  async next(): Promise<ArrayLike<unknown> | null> {
    while (this.#at >= this.#piece.length) {
      const {value, done} = await this.pieces.next()
      if (done === true) return null
      this.#piece = value
      this.#at = 0
    }
    const {cells = [], place = 0} = this.#piece[this.#at++] ?? {}
    const vector = cells.find(isVector)
    if (vector === undefined) throw new CodedError('USAGE', sentence`row ${place} of ${this.path} has no vector`)
    return vector
  }
}

function isVector(cell: unknown): cell is ArrayLike<unknown> {
  return ArrayBuffer.isView(cell) || (Array.isArray(cell) && ['number', 'bigint'].includes(typeof cell[0]))
}

/** Fewer than `count` if the file has no more. Errors: those of `VectorFeed`. */
export async function firstVectors(env: Env, path: string, count: number): Promise<ArrayLike<unknown>[]> {
  const feed = await VectorFeed.open(env, path)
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
  throw new CodedError('USAGE', sentence`${path} has ${rows} rows, and ${vectors.path} has ${rowsOfMatrix}`, {
    hint: sentence`each vector belongs to the row of the same number`,
  })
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
