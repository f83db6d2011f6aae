/**
 * The arrays of a vector index. Each is a section of its file, and all of them are resident in one region.
 *
 *     centre    f64 for each dimension                  ┐
 *     heads     lengths and sign bits of each row       │ `kernels/codes.ts`
 *     codes     a byte for each dimension of each row   ┘
 *     links     `degree` u32 for each row               ┐ `kernels/graph.ts`     ┐
 *     entries   u32: the rows at which walks begin      ┘                        │ empty without
 *     equals    u32 for each row                        ┐ `kernels/equals.ts`    │ a graph
 *     slots     u32: a hash set of rows                 ┘                        ┘
 *     list…, members                                      `lists-layout.ts`; empty without lists
 *     bits      the binary vectors, for Hamming distances; all else is then empty
 */
import type {Region} from '../runtime/runtime.js'
import type {VectorScratch} from './scratch.js'

/** The file has it as the note `shapeNote`. */
export interface IndexShape {
  readonly rows: number
  readonly dimension: number
  readonly isInnerProduct: boolean
  /** The most links that a row has; 0 without a graph. */
  readonly degree: number
  /** The number of inverted lists; 0 without them. */
  readonly lists: number
  /** What memory has of a row: its head and its 8-bit code, only its head, or a binary vector of `dimension` bytes. */
  readonly coding: 'bytes' | 'signs' | 'bits'
}

export const shapeNote = 'shape'

export const indexArrays = [
  'centre',
  'heads',
  'codes',
  'links',
  'entries',
  'equals',
  'slots',
  'listHeads',
  'listCodes',
  'listCentres',
  'listReaches',
  'listStarts',
  'members',
  'bits',
] as const
export type IndexArray = (typeof indexArrays)[number]

/** An index in memory, as plain data that any thread can search with. `at` has the addresses of the arrays. */
export interface ResidentIndex extends IndexShape {
  readonly region: Region
  readonly at: Readonly<Record<IndexArray, number>>
}

/** Heads and codes around one centre. */
export interface Codes extends Pick<ResidentIndex, 'region' | 'dimension' | 'isInnerProduct'> {
  readonly at: Pick<ResidentIndex['at'], 'centre' | 'heads' | 'codes'>
}

const cacheLineBytes = 64
const headNumbersBytes = 16
const wordBytes = Uint32Array.BYTES_PER_ELEMENT

export function paddedDimension(dimension: number): number {
  return multipleAbove(dimension, 64)
}

export function headBytes(dimension: number): number {
  return multipleAbove(headNumbersBytes + paddedDimension(dimension) / 8, 32)
}

/** Entries take the place of HNSW's upper levels: a walk begins at the nearest of them. */
export function entryCount(rows: number): number {
  return Math.min(rows, Math.ceil(2 * Math.sqrt(rows)))
}

/** A third of the slots stays free. */
export function slotCount(rows: number): number {
  return Math.ceil(1.5 * rows)
}

export function indexArrayBytes({rows, dimension, degree, lists, coding}: IndexShape): Record<IndexArray, number> {
  const graphRows = degree > 0 ? rows : 0
  const centreBytes = dimension * Float64Array.BYTES_PER_ELEMENT
  return {
    centre: coding === 'bits' ? 0 : centreBytes,
    heads: coding === 'bits' ? 0 : rows * headBytes(dimension),
    codes: coding === 'bytes' ? rows * paddedDimension(dimension) : 0,
    links: graphRows * degree * wordBytes,
    entries: entryCount(graphRows) * wordBytes,
    equals: graphRows * wordBytes,
    slots: slotCount(graphRows) * wordBytes,
    listHeads: lists * headBytes(dimension),
    listCodes: lists * paddedDimension(dimension),
    listCentres: coding === 'signs' ? lists * centreBytes : 0,
    listReaches: lists * Float64Array.BYTES_PER_ELEMENT,
    listStarts: lists > 0 ? (lists + 1) * wordBytes : 0,
    members: lists > 0 ? rows * wordBytes : 0,
    bits: coding === 'bits' ? rows * dimension : 0,
  }
}

/** Allocates one region for arrays of these sizes, each at the beginning of a cache line. */
export function allocateArrays<Name extends string>(
  allocator: {allocate(bytes: number): Region},
  sizes: Readonly<Record<Name, number>>,
): {region: Region; at: Record<Name, number>} {
  const spans = Object.entries<number>(sizes).map(([name, size]) => ({
    name,
    bytes: multipleAbove(size, cacheLineBytes),
  }))
  const region = allocator.allocate(spans.reduce((sum, {bytes}) => sum + bytes, 0))
  const at: Record<string, number> = {}
  let address = region.address
  for (const {name, bytes} of spans) {
    at[name] = address
    address += bytes
  }
  return {region, at: at as Record<Name, number>}
}

export function bytesOfIndexArray(buffer: SharedArrayBuffer, index: ResidentIndex, name: IndexArray): Uint8Array {
  return new Uint8Array(buffer, index.at[name], indexArrayBytes(index)[name])
}

/** Points the kernels at the codes of the index. */
export function useCodesOf({kernels}: VectorScratch, {dimension, isInnerProduct, at}: Codes): void {
  kernels.useCodes(dimension, isInnerProduct, at.centre, at.heads, at.codes)
}

function multipleAbove(value: number, unit: number): number {
  return Math.ceil(value / unit) * unit
}
