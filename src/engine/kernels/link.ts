/**
 * Links rows into the graph, as HNSW does. All distances come from the codes, and are those of L2.
 *
 * Several threads link at once. One that changes the links of a row holds that row's lock. Walks take no lock: whatever they
 * read in a slot is a row.
 */
import {
  alongIn,
  codeFactorIn,
  codeOf,
  HEAD_ALONG,
  HEAD_LENGTH,
  headBytes,
  headOf,
  heads,
  LENGTH_UNIT,
  lengthIn,
  paddedDimension,
} from './codes'
import {distanceTo, estimateByCodes, estimateBySigns, touch} from './estimates'
import {degree, linksOf} from './graph'
import {addProducts, f64At, setF64, setU32, sumOfIntegers, u32At} from './lanes'
import {batchDistances, batchRows} from './workspace'

/** A thread that has ended while it held a lock must not stop the others. They leave out the link instead. */
const LOCK_ATTEMPTS_MAX = 100_000
const NO_SLOT: usize = usize.MAX_VALUE

/**
 * Each row has a record of u32: its lock, the number of links to it, and for each slot the upper half of the f64 distance that
 * its link spans. In arrays of their own, the locks and counts of many rows would share cache lines that all threads write.
 */
let records: usize = 0
const RECORD_INCOMING: usize = 4
const RECORD_SPANS: usize = 8
let hasTellingSigns = false
let linksMin: usize = 0
/** The α of Vamana (Subramanya et al., 2019), for squared distances. */
let alpha: f64 = 1

export function useLinking(recordsAt: usize, bySigns: bool, leastLinks: usize, pruningFactor: f64): void {
  records = recordsAt
  hasTellingSigns = bySigns
  linksMin = leastLinks
  alpha = pruningFactor
}

@inline
function recordBytes(): usize {
  return RECORD_SPANS + (degree << 2)
}

@inline
function recordOf(row: u32): usize {
  return records + usize(row) * recordBytes()
}

/** Links a row, which is the query, with some of the `count` rows that a walk has found for it, in both directions. */
export function linkRow(row: u32, rows: usize, distances: usize, count: usize): void {
  const chosen = chooseNeighbours(row, rows, distances, count)
  touch(linksOf(0), degree << 2, rows, chosen)
  touch(records, recordBytes(), rows, chosen)
  for (let at: usize = 0; at < chosen; at++) {
    addLink(row, u32At(rows, at), f64At(distances, at), false)
    addLink(u32At(rows, at), row, f64At(distances, at), true)
  }
}

/** Gives a row, which is the query and has no links, those that it had in an earlier graph. */
export function adoptLinks(row: u32, rows: usize, count: usize): void {
  estimateByCodes(rows, count, batchDistances)
  for (let slot: usize = 0; slot < count; slot++) setLink(row, slot, u32At(rows, slot), f64At(batchDistances, slot))
}

/**
 * Moves the candidates that lead in different directions to the front, and returns their number. The nearest of the
 * rest fill up to `linksMin`: with many dimensions, or a zero vector among them, one candidate is near to most others.
 */
function chooseNeighbours(row: u32, rows: usize, distances: usize, count: usize): usize {
  let chosen: usize = 0
  for (let at: usize = 0; at < count && chosen < degree; at++) {
    const candidate = u32At(rows, at)
    if (candidate == row || isRedundant(candidate, f64At(distances, at), rows, chosen)) continue
    moveForward(rows, distances, at, chosen++)
  }
  for (let at = chosen; at < count && chosen < linksMin; at++) {
    if (u32At(rows, at) != row) moveForward(rows, distances, at, chosen++)
  }
  return chosen
}

/** Keeps the order of the rows in between. */
function moveForward(rows: usize, distances: usize, from: usize, to: usize): void {
  const row = u32At(rows, from)
  const distance = f64At(distances, from)
  for (let at = from; at > to; at--) {
    setU32(rows, at, u32At(rows, at - 1))
    setF64(distances, at, f64At(distances, at - 1))
  }
  setU32(rows, to, row)
  setF64(distances, to, distance)
}

/** Whether one of the neighbours is nearer to the candidate than the row is, by the factor `alpha`. */
function isRedundant(candidate: u32, distance: f64, neighbours: usize, count: usize): bool {
  const head = headOf(candidate)
  for (let at: usize = 0; at < count; at++) {
    const neighbour = u32At(neighbours, at)
    const other = headOf(neighbour)
    const cosine = f64(productOfCodes(codeOf(candidate), codeOf(neighbour))) * codeFactorIn(head) * codeFactorIn(other)
    if (alpha * distanceTo(other, lengthIn(head), alongIn(head), cosine) < distance) return true
  }
  return false
}

@inline
function productOfCodes(a: usize, b: usize): i32 {
  const end = a + paddedDimension
  let even = i32x4.splat(0)
  let odd = even
  do {
    even = addProducts(even, v128.load8x8_s(a), v128.load8x8_s(b))
    odd = addProducts(odd, v128.load8x8_s(a, 8), v128.load8x8_s(b, 8))
    even = addProducts(even, v128.load8x8_s(a, 16), v128.load8x8_s(b, 16))
    odd = addProducts(odd, v128.load8x8_s(a, 24), v128.load8x8_s(b, 24))
    a += 32
    b += 32
  } while (a < end)
  return sumOfIntegers(i32x4.add(even, odd))
}

function addLink(from: u32, to: u32, distance: f64, isToQuery: bool): void {
  const lock = recordOf(from)
  for (let attempt = 0; atomic.cmpxchg<u32>(lock, 0, 1) != 0; attempt++) if (attempt == LOCK_ATTEMPTS_MAX) return
  const slot = slotFor(from, to, distance, isToQuery)
  if (slot != NO_SLOT) setLink(from, slot, to, distance)
  atomic.store<u32>(lock, 0)
}

/** A free slot, or else that of a link which the new one makes redundant, or else that of the longest link. */
function slotFor(from: u32, to: u32, distance: f64, isToQuery: bool): usize {
  const links = linksOf(from)
  for (let slot: usize = 0; slot < degree; slot++) {
    const end = u32At(links, slot)
    if (end == to) return NO_SLOT
    if (end == from) return slot
  }
  const redundant = isToQuery ? slotNearQuery(from, distance) : NO_SLOT
  return redundant != NO_SLOT ? redundant : longestSlot(from, canSpareLink(to) ? distance : -1)
}

/** Of the links that are longer than `distance`, the one whose end is best reached by way of the query. */
function slotNearQuery(from: u32, distance: f64): usize {
  const links = linksOf(from)
  const slots = batchRows + (degree << 2)
  let count: usize = 0
  for (let slot: usize = 0; slot < degree; slot++) {
    setU32(batchRows, count, u32At(links, slot))
    setU32(slots, count, u32(slot))
    count += usize(spanOf(from, slot) > distance)
  }
  touch(heads, headBytes, batchRows, count)
  if (hasTellingSigns) estimateBySigns(batchRows, count, 0, batchDistances)
  else estimateByCodes(batchRows, count, batchDistances)
  let best = NO_SLOT
  let bestRatio: f64 = 1
  for (let at: usize = 0; at < count; at++) {
    const ratio = f64At(batchDistances, at) / spanOf(from, u32At(slots, at))
    if (ratio >= bestRatio || !canSpareLink(u32At(batchRows, at))) continue
    best = u32At(slots, at)
    bestRatio = ratio
  }
  return best
}

function longestSlot(from: u32, longerThan: f64): usize {
  let longest = NO_SLOT
  for (let slot: usize = 0; slot < degree; slot++) {
    const span = spanOf(from, slot)
    if (span <= longerThan || !canSpareLink(u32At(linksOf(from), slot))) continue
    longest = slot
    longerThan = span
  }
  return longest
}

/** Without a least number of incoming links, the hubs of a graph crowd out all links to its outliers. */
@inline
function canSpareLink(row: u32): bool {
  return usize(load<u32>(recordOf(row), RECORD_INCOMING)) > degree / 8
}

@inline
function spanOf(from: u32, slot: usize): f64 {
  return reinterpret<f64>(u64(u32At(recordOf(from) + RECORD_SPANS, slot)) << 32)
}

function setLink(from: u32, slot: usize, to: u32, distance: f64): void {
  const former = u32At(linksOf(from), slot)
  if (former != from) atomic.sub<u32>(recordOf(former) + RECORD_INCOMING, 1)
  atomic.add<u32>(recordOf(to) + RECORD_INCOMING, 1)
  setU32(linksOf(from), slot, to)
  setU32(recordOf(from) + RECORD_SPANS, slot, u32(reinterpret<u64>(max(distance, 0)) >> 32))
}

/**
 * Copies heads to the array `target`, changed to those of x / |x|². This inversion brings the long vectors, which have the
 * largest inner products, near to each other, so that a graph for L2 between the images serves inner products (Zhou et al.,
 * 2019). It leaves vectors of length 1 as they are, and moves a zero vector far away.
 */
export function invertHeads(firstRow: u32, count: u32, target: usize): void {
  for (let row = firstRow; row < firstRow + count; row++) {
    const head = headOf(row)
    const image = target + (head - heads)
    for (let at: usize = 0; at < headBytes; at += 16) v128.store(image + at, v128.load(head + at))
    const squares = lengthIn(head) * lengthIn(head) + alongIn(head) * alongIn(head)
    store<f32>(image, squares > 0 ? storedLength(lengthIn(head) / squares) : 0, HEAD_LENGTH)
    store<f32>(image, squares > 0 ? storedLength(alongIn(head) / squares) : f32.MAX_VALUE, HEAD_ALONG)
  }
}

function storedLength(length: f64): f32 {
  return max(-f32.MAX_VALUE, min(f32.MAX_VALUE, f32(length / LENGTH_UNIT)))
}
