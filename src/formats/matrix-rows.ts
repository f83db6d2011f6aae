/**
 * Reads matrices of numbers, one vector in each row: NumPy's `.npy`, and the `.fvecs` and `.ivecs` of vector benchmarks, in which each
 * vector follows its length. The formats are small enough to be read here.
 */

import {Buffer} from 'node:buffer'
import {sentence} from '../entity/sentence.js'
import type {DiskFile} from '../env/disk.js'
import {type CodedError, misuse} from '../errors/coded-error.js'
import type {FileBytes} from './file-bytes.js'
import {type ElementType, elementType, type NpyHeader, noNumbers, npyHeader} from './npy-header.js'
import type {Row, RowSource} from './row-source.js'

export const matrixColumn = 'vector'

/** An array with one dimension is one vector. Errors: USAGE. */
export function matrixHeader({head, path}: FileBytes): NpyHeader {
  const header = npyHeader(head, path)
  if (header.type.array === null) throw noNumbers(path, /'descr': *'([^']*)'/.exec(head.toString('latin1'))?.[1] ?? '')
  return header.shape.length === 2 ? header : {...header, shape: [1, header.shape[0] ?? 1]}
}

export function matrixRows(vectors: AsyncIterable<readonly unknown[]>): Pick<RowSource, 'columns' | 'pieces'> {
  const pieces = async function* (): AsyncGenerator<Row[]> {
    let place = 0
    for await (const piece of vectors) yield piece.map((vector) => ({place: ++place, cells: [vector]}))
  }
  return {columns: [matrixColumn], pieces: pieces()}
}

/** The vectors of a matrix, or the elements of another array, in pieces. */
export async function* npyCells(
  {path, chunks}: Pick<FileBytes, 'path' | 'chunks'>,
  {type, shape: [rows = 1, width], start}: NpyHeader,
): AsyncGenerator<unknown[]> {
  const bytes = (width ?? 1) * type.bytes
  if (bytes === 0) throw misuse(sentence`${path} has no rows`)
  let pending: Buffer = Buffer.alloc(0)
  let [skip, done] = [start, 0]
  for await (const chunk of chunks) {
    const kept = chunk.subarray(Math.min(skip, chunk.length))
    skip -= chunk.length - kept.length
    const all = pending.length === 0 ? kept : Buffer.concat([pending, kept])
    const found: unknown[] = []
    let at = 0
    for (; at + bytes <= all.length && done < rows; at += bytes, done++) {
      found.push(width === undefined ? type.read(all, at) : vectorAt(all, at, width, type))
    }
    pending = all.subarray(at)
    if (done === rows && pending.length > 0) throw overlong(path, rows)
    yield found
  }
  if (done < rows) throw cutOff(path, done, rows)
}

const blockMax = {rows: 4_096, bytes: 16 * 1024 * 1024}

/** The vectors of a matrix that is stored column by column, in blocks of rows. `onRead` gets the share that was read. */
export async function* npyColumns(
  file: Pick<DiskFile, 'size' | 'read'>,
  path: string,
  {type, shape: [rows = 1, width = 1], start}: NpyHeader,
  onRead?: (share: number) => void,
): AsyncGenerator<unknown[]> {
  const step = Math.min(blockMax.rows, Math.ceil(blockMax.bytes / (width * type.bytes)))
  const surplus = (await file.size()) - (start + rows * width * type.bytes)
  if (surplus !== 0) throw surplus < 0 ? cutOff(path, 0, rows) : overlong(path, rows)
  for (let first = 0; first < rows; first += step) {
    const block = Array.from({length: Math.min(step, rows - first)}, () => new (type.array ?? Float64Array)(width))
    const part = Buffer.allocUnsafe(block.length * type.bytes)
    for (let column = 0; column < width; column++) {
      await file.read(part, start + (column * rows + first) * type.bytes)
      block.forEach((vector, row) => {
        vector[column] = type.read(part, row * type.bytes)
      })
    }
    onRead?.((first + block.length) / rows)
    yield block
  }
}

export async function* vecsVectors(file: FileBytes, format: 'fvecs' | 'ivecs'): AsyncGenerator<unknown[]> {
  const type = elementType(format === 'fvecs' ? '<f4' : '<i4') as ElementType
  let pending: Buffer = Buffer.alloc(0)
  let done = 0
  for await (const chunk of file.chunks) {
    const all = pending.length === 0 ? chunk : Buffer.concat([pending, chunk])
    const found: unknown[] = []
    let at = 0
    while (at + 4 <= all.length) {
      const width = all.readInt32LE(at)
      if (width < 1 || width > dimensionMax) {
        throw misuse(sentence`${file.path} is not in the format ${format}: vector ${done + 1} has the length ${width}`)
      }
      const end = at + 4 + width * type.bytes
      if (end > all.length) break
      found.push(vectorAt(all, at + 4, width, type))
      done++
      at = end
    }
    pending = all.subarray(at)
    yield found
  }
  if (pending.length > 0) throw misuse(sentence`${file.path} is cut off after ${done} vectors`)
}

/** No vector is longer, so a larger length means another format. */
const dimensionMax = 1_000_000

function cutOff(path: string, whole: number, rows: number): CodedError {
  return misuse(sentence`${path} is cut off after ${whole} of ${rows} vectors`)
}

function overlong(path: string, rows: number): CodedError {
  return misuse(
    sentence`${path} has more data than the ${rows} vectors that its header names`,
    sentence`if several arrays were saved to it, join them with numpy.concatenate and save that`,
  )
}

function vectorAt(bytes: Buffer, offset: number, width: number, {bytes: size, read, array}: ElementType) {
  const vector = new (array ?? Float64Array)(width)
  for (let index = 0; index < width; index++) vector[index] = read(bytes, offset + index * size)
  return vector
}
