/** Vectors in a file of their own, each of which belongs to the row of the same number in another file. */

import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {misuse} from '../../../errors/coded-error.js'
import {openRows} from '../../../formats/open-rows.js'
import {plainReading, type ReadingOptions, type RowSource} from '../../../formats/row-source.js'
import {idColumn} from './column-match.js'
import type {ImportOptions} from './import-options.js'

type VectorFile = NonNullable<ImportOptions['vectors']>

export interface VectorFeed {
  readonly path: string
  /** Null after the last. */
  next(): Promise<ArrayLike<unknown> | null>
  close(): Promise<void>
}

/** Errors: NOT_FOUND; USAGE if the file is no matrix. */
export async function openVectorFeed(env: Env, {path, field}: VectorFile): Promise<VectorFeed> {
  const {columns, pieces, close} = await openRows(env, path, plainReading)
  const vectors = vectorsOfRows({columns, pieces}, {path, field})
  // JSON has no columns before it is read.
  if (columns.length <= 1) return {path, close, next: async () => (await vectors.next()).value ?? null}
  await close()
  throw misuse(
    sentence`${path} is not a matrix: it has ${columns.length} columns`,
    sentence`vectors are read from .npy, .fvecs, .ivecs and JSON`,
  )
}

async function* vectorsOfRows({columns, pieces}: Pick<RowSource, 'columns' | 'pieces'>, {path, field}: VectorFile) {
  for await (const piece of pieces) {
    for (const {cells, place} of piece) {
      const isNamed = columns.some((name) => name === field)
      const lists = columns.filter((name, at) => isVector(cells[at]) && (!isNamed || name === field))
      if (lists.length === 0) throw misuse(sentence`row ${place} of ${path} has no vector`)
      const [name, other] = lists.length === 1 ? lists : lists.filter((name) => /embed|vec/i.test(name))
      if (name === undefined || other !== undefined) {
        const hint = sentence`choose the one that has the name of its field: --vectors FIELD=${path}`
        throw misuse(sentence`row ${place} of ${path} has several lists of numbers: ${lists.join(', ')}`, hint)
      }
      yield cells[columns.indexOf(name)] as ArrayLike<unknown>
    }
  }
}

function isVector(cell: unknown): boolean {
  return ArrayBuffer.isView(cell) || (Array.isArray(cell) && ['number', 'bigint'].includes(typeof cell[0]))
}

/** Fewer than `count` if the file has no more. Errors: those of `openVectorFeed`, also for a row without a vector. */
export async function firstVectors(env: Env, file: VectorFile, count: number): Promise<ArrayLike<unknown>[]> {
  const feed = await openVectorFeed(env, file)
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

/**
 * Reads both files once. Errors: USAGE if they do not have the same number of rows, or if their ids show another order. The ids
 * need not be the same: those of the vectors may name the requests that made them.
 */
export async function checkPairing(env: Env, path: string, {reading, vectors, map}: ImportOptions): Promise<void> {
  if (vectors === null) return
  const [ofRows, ofVectors] = [
    idsIn(env, path, reading, map.get('_id') ?? map.get('id')),
    idsIn(env, vectors.path, plainReading),
  ]
  const hint = sentence`each vector belongs to the row of the same number`
  /** The first pair of different ids. If the files have the same ids in another order, each of the two comes again. */
  let odd: {readonly row: string; readonly vector: string; readonly number: number} | undefined
  let [rows, vectorRows] = [0, 0]
  try {
    for (;;) {
      const [{value: row}, {value: vector}] = [await ofRows.next(), await ofVectors.next()]
      if (row === undefined && vector === undefined) break
      if (row !== undefined) rows++
      if (vector !== undefined) vectorRows++
      if (row == null || vector == null || row === vector) continue
      odd ??= {row, vector, number: rows}
      if (odd.row !== vector && odd.vector !== row) continue
      const detail = sentence`row ${odd.number} has the id ${odd.row} in ${path}, but ${odd.vector} in ${vectors.path}`
      throw misuse(detail, sentence`${hint}; bring both files into the same order, or remove the ids of the vectors`)
    }
  } finally {
    await Promise.all([ofRows.return(undefined), ofVectors.return(undefined)])
  }
  if (rows !== vectorRows) throw misuse(sentence`${path} has ${rows} rows, and ${vectors.path} has ${vectorRows}`, hint)
}

/** Null for a row without an id. */
async function* idsIn(env: Env, path: string, reading: ReadingOptions, column?: string) {
  const {columns, pieces, close} = await openRows(env, path, reading)
  try {
    for await (const piece of pieces) {
      const at = columns.indexOf(column ?? idColumn(columns) ?? '_id')
      for (const {cells} of piece) yield cells[at] == null ? null : String(cells[at])
    }
  } finally {
    await close()
  }
}
