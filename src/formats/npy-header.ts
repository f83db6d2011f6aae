/** The header of an array that NumPy saved, and the types of its elements. */
import {Buffer} from 'node:buffer'
import {renderDate} from '../entity/date.js'
import {sentence} from '../entity/sentence.js'
import {type CodedError, misuse} from '../errors/coded-error.js'
import {textOfBytes} from './file-text.js'

export interface ElementType {
  readonly bytes: number
  read(bytes: Buffer, offset: number): unknown
  /** What holds a vector of them without rounding; null if they are no numbers. */
  readonly array: (new (length: number) => {[index: number]: unknown}) | null
}

export interface NpyHeader {
  readonly type: ElementType
  /** Of more than two axes, those of length 1 are left out. */
  readonly shape: readonly number[]
  /** The position of the first element. */
  readonly start: number
  /** Whether it is stored column by column, as matrices from pandas are. */
  readonly isByColumns: boolean
}

/** By the names that NumPy gives them, with the lowest byte first. */
const numberReaders: Readonly<Record<string, ElementType['read']>> = {
  b1: (bytes, at) => bytes[at] !== 0,
  i1: (bytes, at) => bytes.readInt8(at),
  i2: (bytes, at) => bytes.readInt16LE(at),
  i4: (bytes, at) => bytes.readInt32LE(at),
  i8: (bytes, at) => bytes.readBigInt64LE(at),
  u1: (bytes, at) => bytes.readUInt8(at),
  u2: (bytes, at) => bytes.readUInt16LE(at),
  u4: (bytes, at) => bytes.readUInt32LE(at),
  u8: (bytes, at) => bytes.readBigUInt64LE(at),
  f2: (bytes, at) => new DataView(bytes.buffer, bytes.byteOffset + at, 2).getFloat16(0, true),
  f4: (bytes, at) => bytes.readFloatLE(at),
  f8: (bytes, at) => bytes.readDoubleLE(at),
  f16: longDouble,
}

const nanosByUnit: Readonly<Record<string, bigint>> = {
  D: 86_400_000_000_000n,
  h: 3_600_000_000_000n,
  m: 60_000_000_000n,
  s: 10n ** 9n,
  ms: 10n ** 6n,
  us: 1_000n,
  ns: 1n,
}

/** Null if the type is not read. */
export function elementType(name: string): ElementType | null {
  const [, order, kind = '', size = '', unit = ''] = /^([<>|=])([a-zA-Z])(\d+)(?:\[(\w+)\])?$/.exec(name) ?? []
  const [bytes, read, nanos] = [Number(size), numberReaders[kind + size], nanosByUnit[unit]]
  if (read !== undefined) {
    const array = kind === 'f' && bytes <= 4 ? Float32Array : kind !== 'f' && bytes === 8 ? Array : Float64Array
    return {
      bytes,
      array,
      read: order === '>' ? (all, at) => read(Buffer.from(all.subarray(at, at + bytes)).reverse(), 0) : read,
    }
  }
  if (order === '>') return null
  const text = (length: number, decode: (stored: Buffer) => string): ElementType => ({
    bytes: length,
    array: null,
    read: (all, at) => decode(all.subarray(at, at + length)).replace(/\0+$/, ''),
  })
  if (kind === 'S') return text(bytes, (stored) => textOfBytes(stored.subarray(0, stored.findLastIndex(Boolean) + 1)))
  if (kind === 'U') return text(bytes * 4, utf32)
  if (kind !== 'M' || typeof nanos !== 'bigint') return null
  const date = (count: bigint) => (count === -(2n ** 63n) ? null : renderDate(count * nanos))
  return {bytes, array: null, read: (all, at) => date(all.readBigInt64LE(at))}
}

/** `head` is the beginning of the file. Errors: USAGE. */
export function npyHeader(head: Buffer, path: string): NpyHeader {
  const isNpy = head.toString('latin1', 0, 6) === '\x93NUMPY' && head.length >= 12
  if (!isNpy) throw misuse(sentence`${path} is not in the format npy`)
  const isFirstVersion = head[6] === 1
  const length = isFirstVersion ? head.readUInt16LE(8) : head.readUInt32LE(8)
  const from = isFirstVersion ? 10 : 12
  const header = head.toString('latin1', from, from + length)
  const [, name = header.slice(0, 60)] = /'descr': *'([^']*)'/.exec(header) ?? []
  const axes = (/'shape': *\(([^)]*)\)/.exec(header)?.[1]?.match(/\d+/g) ?? []).map(Number)
  const type = elementType(name)
  if (type === null || (type.array === null && axes.length > 1)) throw noNumbers(path, name)
  const shape = axes.length > 2 ? axes.filter((count, at) => count !== 1 || at === 0) : axes
  if (shape.length > 2) {
    throw misuse(
      sentence`${path} is not a matrix with one vector in each row`,
      sentence`save it in NumPy with numpy.ascontiguousarray(array.reshape(len(array), -1))`,
    )
  }
  return {type, shape, start: from + length, isByColumns: shape.length > 1 && /'fortran_order': *True/.test(header)}
}

export function noNumbers(path: string, type: string): CodedError {
  return misuse(
    sentence`${path} has elements of the type ${type}, not numbers`,
    sentence`save vectors in NumPy with numpy.stack(array).astype('float32'), and texts in an .npz file with array.astype(str)`,
  )
}

function utf32(stored: Buffer): string {
  let text = ''
  for (let at = 0; at < stored.length; at += 4)
    text += String.fromCodePoint(Math.min(stored.readUInt32LE(at), 0x10ffff))
  return text
}

/**
 * The file does not say whether it has the 80 bits of x86 with padding, or the 128 bits of ARM. The padding is zeros or the rest of
 * an address, and never the exponent of a number that a vector can have.
 */
function longDouble(bytes: Buffer, at: number): number {
  const power = (offset: number) => (bytes.readUInt16LE(at + offset) & 0x7fff) - 16_383
  const isX86 = Math.abs(power(14)) > 200 || (Math.abs(power(8)) <= 200 && bytes.readInt8(at + 7) < 0)
  const fraction = isX86
    ? Number(bytes.readBigUInt64LE(at)) / 2 ** 63
    : 1 + Number(bytes.readBigUInt64LE(at + 6)) / 2 ** 64
  return (bytes.readInt8(at + (isX86 ? 9 : 15)) < 0 ? -fraction : fraction) * 2 ** power(isX86 ? 8 : 14)
}
