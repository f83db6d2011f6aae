/**
 * Rows that the codes cannot tell apart form a group. Only its first row is in the graph: as nodes of their own, many equal
 * vectors would fill each other's links and every pool that meets them.
 *
 *     equals   for each row, the next row of its group, or 0; with the top bit if all later ones have this row's very vector
 *     slots    a hash set with linear probing: 1 + the first row of each group, or 0
 *
 * The hash set also finds a row by its own vector, which no walk can promise.
 */
import {codeOf, dimension, HEAD_ALONG, HEAD_LENGTH, headBytes, headOf, paddedDimension} from './codes'
import {encodeSplit} from './encode'
import {touch} from './estimates'
import {setU32, sumOfIntegers, u32At} from './lanes'
import {QUERY_SCALE} from './query'
import {roundDirection} from './split'
import {residual} from './workspace'

const REST_IS_SAME: u32 = 1 << 31
/** Lengths are alike if they agree but for these last bits, which is closer than a code can tell. */
const LENGTH_BITS_IGNORED = 12
const GOLDEN: u32 = 0x9e3779b1

let equals: usize = 0
let slots: usize = 0
let slotCount: usize = 0

export function useEquals(equalsAt: usize, slotsAt: usize, count: usize): void {
  equals = equalsAt
  slots = slotsAt
  slotCount = count
}

/** Writes a u32 hash of each of `count` consecutive full vectors. The two zeros of floats count as one. */
export function fingerprintVectors(vectors: usize, count: usize, fingerprints: usize): void {
  for (let index: usize = 0; index < count; index++) {
    const vector = vectors + index * (dimension << 2)
    let hash: u32 = 0
    for (let at: usize = 0; at < dimension; at++) hash = mixed(hash, bitsOf(load<f32>(vector + (at << 2))))
    setU32(fingerprints, index, hash)
  }
}

/** Makes a row the first of its group, and returns the row that was the first, or -1. Rows must come in descending order. */
export function groupRow(row: u32, fingerprints: usize): i32 {
  const slot = slotOf(headOf(row), codeOf(row))
  const next = i32(load<u32>(slot)) - 1
  store<u32>(slot, row + 1)
  if (next < 0) return next
  const rest = u32At(equals, next)
  const isSame = u32At(fingerprints, row) == u32At(fingerprints, next) && (rest == 0 || (rest & REST_IS_SAME) != 0)
  setU32(equals, row, next | (isSame ? REST_IS_SAME : 0))
  return next
}

/** Gets the entries of these rows in `equals` into the processor's cache. */
export function touchGroups(rows: usize, count: usize): void {
  touch(equals, 4, rows, count)
}

/** Returns the first row of the group that the vector of the last `useQuery` belongs to, or -1. */
export function groupOfQuery(): i32 {
  const head = residual
  const code = head + headBytes
  encodeSplit(head, code)
  roundDirection(QUERY_SCALE)
  return i32(load<u32>(slotOf(head, code))) - 1
}

/** The address of the group's slot, or of the free one that it would get. There always is a free one. */
function slotOf(head: usize, code: usize): usize {
  const hash = mixed(mixed(hashOfCode(code), coarse(head, HEAD_LENGTH)), coarse(head, HEAD_ALONG))
  let slot = usize((u64(hash * GOLDEN) * u64(slotCount)) >> 32)
  for (let held = u32At(slots, slot); held != 0 && !isAlike(held - 1, head, code); held = u32At(slots, slot)) {
    slot = slot + 1 < slotCount ? slot + 1 : 0
  }
  return slots + (slot << 2)
}

function isAlike(row: u32, head: usize, code: usize): bool {
  if (coarse(headOf(row), HEAD_LENGTH) != coarse(head, HEAD_LENGTH)) return false
  if (coarse(headOf(row), HEAD_ALONG) != coarse(head, HEAD_ALONG)) return false
  for (let at: usize = 0; at < paddedDimension; at += 16) {
    if (v128.any_true(v128.xor(v128.load(codeOf(row) + at), v128.load(code + at)))) return false
  }
  return true
}

@inline
function coarse(head: usize, field: usize): u32 {
  return load<u32>(head + field) >> LENGTH_BITS_IGNORED
}

function hashOfCode(code: usize): u32 {
  const golden = i32x4.splat(GOLDEN)
  let hashes = i32x4(1, 2, 3, 4)
  for (let at: usize = 0; at < paddedDimension; at += 16) {
    const products = i32x4.mul(v128.xor(hashes, v128.load(code + at)), golden)
    hashes = v128.xor(products, i32x4.shr_u(products, 15))
  }
  return sumOfIntegers(hashes)
}

@inline
function mixed(hash: u32, value: u32): u32 {
  const product = (hash ^ value) * GOLDEN
  return product ^ (product >> 15)
}

@inline
function bitsOf(value: f32): u32 {
  return select<u32>(0, reinterpret<u32>(value), value == 0)
}
