/** Reads NumPy's `.npz`, in which each array is a column: a matrix has vectors, and a single value belongs to every row. */
import {Buffer} from 'node:buffer'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import {withHead} from './file-bytes.js'
import {matrixColumn, npyCells, npyColumns} from './matrix-rows.js'
import {type NpyHeader, npyHeader} from './npy-header.js'
import type {ReadingOptions, Row, RowSource} from './row-source.js'
import type {ZipEntry} from './zip-entries.js'

/** `bytes.read` follows the rows. Errors: USAGE. */
export async function npzRows(
  entries: ReadonlyMap<string, ZipEntry>,
  {path, bytes}: Pick<RowSource, 'bytes'> & {readonly path: string},
  {sheet: wanted}: ReadingOptions,
): Promise<Pick<RowSource, 'columns' | 'pieces'>> {
  const arrays: {name: string; header: NpyHeader; pieces: AsyncIterator<unknown[]>; cells: unknown[]}[] = []
  const names = [...entries.keys()].map((name) => name.replace(/\.npy$/, ''))
  if (wanted !== undefined && !names.includes(wanted))
    throw misuse(sentence`${path} has no array ${wanted}, only ${names.join(', ')}`)
  for (const [at, entry] of [...entries.values()].entries()) {
    const name = names[at] ?? ''
    if (wanted !== undefined && name !== wanted) continue
    const {head, chunks} = await withHead(entry.chunks())
    const header = npyHeader(head, `${path}: ${name}`)
    arrays.push({name, header, pieces: cellsOf(`${path}: ${name}`, chunks, header), cells: []})
  }
  const lengths = new Set(arrays.flatMap(({header}) => header.shape[0] ?? []))
  const [rows] = lengths
  if (rows === undefined || lengths.size > 1) {
    const detail = sentence`the arrays of ${path} are not the columns of one table: ${names.join(', ')}`
    const hint = sentence`choose one with --sheet NAME`
    throw misuse(detail, hint)
  }
  const pieces = async function* (): AsyncGenerator<Row[]> {
    for (let done = 0; done < rows;) {
      for (const array of arrays) {
        // An array that is cut off throws before it ends.
        while (array.cells.length === 0) array.cells = (await array.pieces.next()).value
      }
      const columns = arrays.filter(({header}) => header.shape.length > 0)
      const length = Math.min(...columns.map(({cells}) => cells.length))
      yield Array.from({length}, (_, at) => ({
        place: done + at + 1,
        cells: arrays.map(({header, cells}) => cells[header.shape.length === 0 ? 0 : at]),
      }))
      for (const column of columns) column.cells = column.cells.slice(length)
      done += length
      bytes.read = Math.round(((bytes.total ?? 0) * done) / rows)
    }
  }
  const isMatrix = arrays.length === 1 && arrays[0]?.header.shape.length === 2
  return {
    columns: isMatrix
      ? [matrixColumn]
      : arrays.map(({name}) => (name === 'ids' && !names.includes('id') ? 'id' : name)),
    pieces: pieces(),
  }
}

/** A matrix that is stored column by column is unpacked as a whole. */
async function* cellsOf(path: string, chunks: AsyncIterable<Buffer>, header: NpyHeader): AsyncGenerator<unknown[]> {
  if (!header.isByColumns) return yield* npyCells({path, chunks}, header)
  const whole = Buffer.concat((await Array.fromAsync(chunks)).splice(0))
  const file = {
    size: async () => whole.length,
    read: async (target: Uint8Array, at: number) => whole.copy(target, 0, at),
  }
  yield* npyColumns(file, path, header)
}
