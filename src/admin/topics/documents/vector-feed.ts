/** Vectors in a file of their own, each of which belongs to the row of the same number in another file. */
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {CodedError} from '../../../errors/coded-error.js'
import {openRows} from '../../../formats/open-rows.js'
import {plainReading, type ReadingOptions, type Row} from '../../../formats/row-source.js'

export class VectorFeed {
  #piece: readonly Row[] = []
  #at = 0

  private constructor(
    readonly path: string,
    private readonly pieces: AsyncIterator<readonly Row[]>,
    readonly close: () => Promise<void>,
  ) {}

  /** Errors: NOT_FOUND; USAGE if the file is no matrix. */
  static async open(env: Pick<Env, 'disk' | 'random'>, path: string): Promise<VectorFeed> {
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

/** The number of rows in a file, by reading it once. */
export async function countRows(
  env: Pick<Env, 'disk' | 'random'>,
  path: string,
  reading: ReadingOptions,
): Promise<number> {
  const {pieces, close} = await openRows(env, path, reading)
  let rows = 0
  try {
    for await (const piece of pieces) rows += piece.length
  } finally {
    await close()
  }
  return rows
}
