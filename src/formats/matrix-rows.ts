/**
 * Reads matrices of numbers, one vector in each row: NumPy's `.npy`, and the `.fvecs` and `.ivecs` of vector benchmarks, in which each
 * vector follows its length. The formats are small enough to be read here.
 */

import {Buffer} from 'node:buffer'
import {sentence} from '../entity/sentence.js'
import type {DiskFile} from '../env/disk.js'
import {CodedError} from '../errors/coded-error.js'
import type {FileBytes} from './file-bytes.js'
import type {Row, RowSource} from './row-source.js'

export type NumberArray = Float32Array | Float64Array | Int32Array

export interface MatrixRows {
  readonly columns: readonly string[]
  readonly pieces: AsyncIterable<readonly Row[]>
  /** Null if only the end of the file tells. */
  readonly rows: number | null
}

interface ElementType {
  readonly bytes: number
  read(bytes: Buffer, offset: number): number
  readonly array: Float32ArrayConstructor | Float64ArrayConstructor | Int32ArrayConstructor
}

const float32: ElementType = {bytes: 4, read: (bytes, at) => bytes.readFloatLE(at), array: Float32Array}
const int32: ElementType = {bytes: 4, read: (bytes, at) => bytes.readInt32LE(at), array: Int32Array}

/** By the name that NumPy gives them. */
const elementTypes: Readonly<Record<string, ElementType>> = {
  '<f4': float32,
  '<f8': {bytes: 8, read: (bytes, at) => bytes.readDoubleLE(at), array: Float64Array},
  '<f2': {bytes: 2, read: (bytes, at) => halfFloat(bytes.readUInt16LE(at)), array: Float32Array},
  '>f4': {bytes: 4, read: (bytes, at) => bytes.readFloatBE(at), array: Float32Array},
  '>f8': {bytes: 8, read: (bytes, at) => bytes.readDoubleBE(at), array: Float64Array},
  '<i4': int32,
  '<i8': {bytes: 8, read: (bytes, at) => Number(bytes.readBigInt64LE(at)), array: Float64Array},
  '<i2': {bytes: 2, read: (bytes, at) => bytes.readInt16LE(at), array: Int32Array},
  '|i1': {bytes: 1, read: (bytes, at) => bytes.readInt8(at), array: Int32Array},
  '|u1': {bytes: 1, read: (bytes, at) => bytes.readUInt8(at), array: Int32Array},
}

export const matrixColumn = 'vector'

export interface NpyHeader {
  readonly type: ElementType
  readonly rows: number
  readonly width: number
  /** The position of the first element. */
  readonly start: number
  /** Whether it is stored column by column, as matrices from pandas are. */
  readonly isByColumns: boolean
}

export function npyRows(file: FileBytes, {type, rows, width, start}: NpyHeader): MatrixRows {
  const bytes = width * type.bytes
  const vectors = async function* () {
    let pending: Buffer = Buffer.alloc(0)
    let [skip, place] = [start, 1]
    for await (const chunk of file.chunks) {
      const kept = chunk.subarray(Math.min(skip, chunk.length))
      skip -= chunk.length - kept.length
      const all = pending.length === 0 ? kept : Buffer.concat([pending, kept])
      const found: Row[] = []
      let at = 0
      for (; at + bytes <= all.length && place <= rows; at += bytes) {
        found.push({place: place++, cells: [vectorAt(all, at, width, type)]})
      }
      pending = all.subarray(at)
      if (place > rows && pending.length > 0) throw overlong(file.path, rows)
      yield found
    }
    if (place <= rows) throw cutOff(file.path, place - 1, rows)
  }
  return {columns: [matrixColumn], rows, pieces: vectors()}
}

const blockMax = {rows: 4_096, bytes: 16 * 1024 * 1024}

/** Reads a matrix that is stored column by column, in blocks of rows. `bytes.read` follows the rows. */
export function npyColumns(
  file: DiskFile,
  {path, bytes}: Pick<FileBytes, 'path' | 'bytes'>,
  {type, rows, width, start}: NpyHeader,
): MatrixRows & Pick<RowSource, 'close'> {
  const step = Math.min(blockMax.rows, Math.ceil(blockMax.bytes / (width * type.bytes)))
  const vectors = async function* () {
    const surplus = (await file.size()) - (start + rows * width * type.bytes)
    if (surplus !== 0) throw surplus < 0 ? cutOff(path, 0, rows) : overlong(path, rows)
    for (let first = 0; first < rows; first += step) {
      const block = Array.from({length: Math.min(step, rows - first)}, () => new type.array(width))
      const part = Buffer.allocUnsafe(block.length * type.bytes)
      for (let column = 0; column < width; column++) {
        await file.read(part, start + (column * rows + first) * type.bytes)
        block.forEach((vector, row) => {
          vector[column] = type.read(part, row * type.bytes)
        })
      }
      bytes.read = Math.round(((bytes.total ?? 0) * (first + block.length)) / rows)
      yield block.map((vector, row) => ({place: first + row + 1, cells: [vector]}))
    }
  }
  return {columns: [matrixColumn], rows, pieces: vectors(), close: () => file.close()}
}

export function vecsRows(file: FileBytes, format: 'fvecs' | 'ivecs'): MatrixRows {
  const type = format === 'fvecs' ? float32 : int32
  const vectors = async function* () {
    let pending: Buffer = Buffer.alloc(0)
    let place = 1
    for await (const chunk of file.chunks) {
      const all = pending.length === 0 ? chunk : Buffer.concat([pending, chunk])
      const found: Row[] = []
      let at = 0
      while (at + 4 <= all.length) {
        const width = all.readInt32LE(at)
        if (width < 1 || width > dimensionMax) {
          throw new CodedError(
            'USAGE',
            sentence`${file.path} is not in the format ${format}: vector ${place} has the length ${width}`,
          )
        }
        const end = at + 4 + width * type.bytes
        if (end > all.length) break
        found.push({place: place++, cells: [vectorAt(all, at + 4, width, type)]})
        at = end
      }
      pending = all.subarray(at)
      yield found
    }
    if (pending.length > 0) throw cutOff(file.path, place - 1, null)
  }
  return {columns: [matrixColumn], rows: null, pieces: vectors()}
}

/** No vector is longer, so a larger length means another format. */
const dimensionMax = 1_000_000

function cutOff(path: string, whole: number, rows: number | null): CodedError {
  return rows === null
    ? new CodedError('USAGE', sentence`${path} is cut off after ${whole} vectors`)
    : new CodedError('USAGE', sentence`${path} is cut off after ${whole} of ${rows} vectors`)
}

function overlong(path: string, rows: number): CodedError {
  return new CodedError('USAGE', sentence`${path} has more data than the ${rows} vectors that its header names`, {
    hint: sentence`if several arrays were saved to it, join them with numpy.concatenate and save that`,
  })
}

/** An array with one dimension is one vector. Errors: USAGE. */
export function npyHeader({head, path}: FileBytes): NpyHeader {
  const isNpy = head.toString('latin1', 0, 6) === '\x93NUMPY' && head.length >= 12
  if (!isNpy) throw new CodedError('USAGE', sentence`${path} is not in the format npy`)
  const isFirstVersion = head[6] === 1
  const length = isFirstVersion ? head.readUInt16LE(8) : head.readUInt32LE(8)
  const from = isFirstVersion ? 10 : 12
  const header = head.toString('latin1', from, from + length)
  const [, name = ''] = /'descr': *'([^']*)'/.exec(header) ?? []
  const [, shape = ''] = /'shape': *\(([^)]*)\)/.exec(header) ?? []
  const [width = 1, rows = 1, ...more] = (shape.match(/\d+/g) ?? []).map(Number).reverse()
  const type = Object.hasOwn(elementTypes, name) ? elementTypes[name] : undefined
  if (type === undefined) {
    throw new CodedError(
      'USAGE',
      sentence`${path} has elements of the type ${name || header.slice(0, 60)}, not numbers`,
      {
        hint: sentence`save it in NumPy with array.astype('float32')`,
      },
    )
  }
  if (more.length > 0) {
    throw new CodedError('USAGE', sentence`${path} is not a matrix with one vector in each row`, {
      hint: sentence`save it in NumPy with numpy.ascontiguousarray(array.reshape(len(array), -1))`,
    })
  }
  return {type, rows, width, start: from + length, isByColumns: /'fortran_order': *True/.test(header)}
}

function vectorAt(bytes: Buffer, offset: number, width: number, {bytes: size, read, array}: ElementType): NumberArray {
  const vector = new array(width)
  for (let index = 0; index < width; index++) vector[index] = read(bytes, offset + index * size)
  return vector
}

function halfFloat(bits: number): number {
  const [sign, exponent, fraction] = [bits >> 15 === 0 ? 1 : -1, (bits >> 10) & 0x1f, bits & 0x3ff]
  if (exponent === 0) return sign * fraction * 2 ** -24
  if (exponent === 0x1f) return fraction === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN
  return sign * (1 + fraction / 1024) * 2 ** (exponent - 15)
}
