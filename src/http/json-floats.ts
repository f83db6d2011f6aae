/**
 * Reads lists of numbers from the bytes of JSON into 32-bit floats, as `Math.fround` after `JSON.parse` would. A kernel reads them
 * (`engine/kernels/json-floats.ts`), and `JSON.parse` those that the kernel declines.
 */
import {Buffer} from 'node:buffer'
import {kernelModule} from '../env/process/kernel-module.js'
import {comma, listEnd} from './json-depth.js'

const floatBytes = Float32Array.BYTES_PER_ELEMENT
/** A longer list is read in pieces. The kernel's memory has one piece at address 0, and its floats after a gap. */
const pieceBytesMax = 20 * 1024
const floatsAddress = pieceBytesMax + 64

type PieceReader = (piece: Buffer) => Float32Array | null

let readByKernel: PieceReader | undefined

/**
 * Reads the list that begins at `begin`; `end` is the position after it. Null if it is not valid, or has anything but numbers that are
 * finite in 32 bits.
 */
export function readFloats(bytes: Buffer, begin: number): {floats: Float32Array; end: number} | null {
  readByKernel ??= kernelReader()
  const last = bytes.indexOf(listEnd, begin)
  if (last < 0) return null
  const pieces: Buffer[] = []
  for (let from = begin + 1, to = begin; to < last; from = to + 1) {
    to = last - from <= pieceBytesMax ? last : bytes.lastIndexOf(comma, from + pieceBytesMax)
    if (to <= from) return null
    const piece = bytes.subarray(from, to)
    const floats = readByKernel(piece) ?? parsed(piece)
    if (floats === null) return null
    pieces.push(copied(floats))
  }
  const {buffer, byteOffset, length} = (pieces.length === 1 && pieces[0]) || Buffer.concat(pieces)
  return {floats: new Float32Array(buffer, byteOffset, length / floatBytes), end: last + 1}
}

/** What it returns is valid until its next call. */
function kernelReader(): PieceReader {
  let memory: WebAssembly.Memory
  try {
    memory = new WebAssembly.Memory({initial: 1, maximum: 1, shared: true})
  } catch {
    // The memory reserves gigabytes of address space, and a router also runs where those are refused.
    return () => null
  }
  const {exports} = new WebAssembly.Instance(kernelModule(), {env: {memory}})
  const read = exports.readFloats as (text: number, end: number, floats: number) => number
  const text = Buffer.from(memory.buffer)
  const floats = new Float32Array(memory.buffer, floatsAddress)
  return (piece) => {
    // `set` would copy to shared memory byte by byte.
    text.fill(piece, 0, piece.length)
    text[piece.length] = 0
    const count = read(0, piece.length, floatsAddress)
    return count === 0 ? null : floats.subarray(0, count)
  }
}

function parsed(piece: Buffer): Float32Array | null {
  try {
    const values: unknown[] = JSON.parse(`[${piece.toString('latin1')}]`)
    const floats = Float32Array.from(values, (value) => (typeof value === 'number' ? value : Number.NaN))
    return floats.length > 0 && floats.every(Number.isFinite) ? floats : null
  } catch {
    return null
  }
}

/** A small buffer comes from Node's pool, which is aligned and costs much less than one of its own. */
function copied(floats: Float32Array): Buffer {
  const copy = Buffer.allocUnsafe(floats.byteLength)
  new Float32Array(copy.buffer, copy.byteOffset, floats.length).set(floats)
  return copy
}

/** Whether the list that begins at `begin` has a number first. */
export function beginsWithNumber(bytes: Uint8Array, begin: number): boolean {
  let at = begin + 1
  while (isSpace(bytes[at] ?? 0)) at++
  const first = bytes[at] ?? 0
  return first === 0x2d || (first >= 0x30 && first <= 0x39)
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
}
