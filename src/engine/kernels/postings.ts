/**
 * Adds up the scores of a text search in a window of rows, one word after the other. `text/max-score.ts` explains the
 * algorithm, and `text/text-format.ts` the blocks of postings. Rows are counted from the start of the window.
 */
import {keyAt, pushKey, replaceTop} from './heap'
import {f64At, setF64, setU32, u32At} from './lanes'

const BLOCK_POSTINGS: u32 = 128
const PACKED_BITS_MAX: u32 = 24
/** Far more than the rounding errors of a sum of a query's words. */
const MARGIN: f64 = 1 - 1e-9

/** Bitmaps: the rows that may be found, and those of them that may still be among the best. */
let accepted: usize = 0
let candidates: usize = 0
/** f64 by row, for candidates: what their words add up to so far. */
let sums: usize = 0
/** A heap of the best sums that one pass has met. Positive floats have the order of their bits. */
let bestSums: usize = 0
/** u32: the candidates, in no order. */
let candidateRows: usize = 0
/** u32: a row and a frequency for each posting that was added to a sum. */
let matches: usize = 0

let rows: u32 = 0
/** u32 by row. */
let lengths: usize = 0
let topK: usize = 0
/** A little less than a score that `topK` rows are known to have. */
let threshold: f64 = 0
let bestCount: usize = 0
let candidateCount: u32 = 0
let matchCount: i32 = 0
let proposedCount: u32 = 0

export function useTextArrays(ofAccepted: usize, ofCandidates: usize, ofSums: usize, heap: usize, ofRows: usize, ofMatches: usize): void {
  accepted = ofAccepted
  candidates = ofCandidates
  sums = ofSums
  bestSums = heap
  candidateRows = ofRows
  matches = ofMatches
}

/** The caller has filled `accepted`. No row with less than `scoreMin` is wanted. */
export function beginWindow(rowCount: u32, rowLengths: usize, wanted: usize, scoreMin: f64): void {
  rows = rowCount
  lengths = rowLengths
  topK = wanted
  threshold = scoreMin * MARGIN
  candidateCount = matchCount = proposedCount = 0
  for (let row: u32 = 0; row < rows; row += 64) store<u64>(candidates + (row >> 3), 0)
}

/** Whether words that add at most `bound` can still make a difference. The next one has so many postings. */
export function needsWords(bound: f64, postings: u32): bool {
  // So pruning never takes much longer than the postings do.
  if (candidateCount > 0 && candidateCount <= 2 * postings) prune(bound)
  return candidateCount > 0 || bound >= threshold
}

/**
 * Adds a word from consecutive blocks between `at` and `end`. `skips` has the last row and the best score of each, as f64.
 * The words after it add at most `rest`. Returns the number of `matches` so far, or -1 if the blocks contradict their skips.
 */
export function addWord(
  at: usize,
  end: usize,
  skips: usize,
  postings: u32,
  rowBefore: i32,
  rest: f64,
  scale: f64,
  normBase: f64,
  normSlope: f64,
): i32 {
  bestCount = 0
  for (; postings > 0; skips += 16) {
    const count = min(postings, BLOCK_POSTINGS)
    const gaps = at
    const repeats = afterPacked(gaps, count)
    at = afterPacked(repeats, count)
    if (at > end || max(widthOf(gaps), widthOf(repeats)) > PACKED_BITS_MAX) return -1
    const lastRow = i32(f64At(skips, 0))
    const wanted = f64At(skips, 1) + rest >= threshold ? accepted : candidates
    if (hasAnyRow(wanted, max(0, rowBefore + 1), min(i32(rows) - 1, lastRow))) {
      if (addBlock(gaps, repeats, count, rowBefore, wanted, rest, scale, normBase, normSlope) != lastRow) return -1
    }
    rowBefore = lastRow
    postings -= count
  }
  return at == end ? matchCount : -1
}

/** Drops the candidates that cannot reach the threshold with `rest` more. Returns the number of the others. */
export function prune(rest: f64): u32 {
  bestCount = 0
  const count = candidateCount
  for (let at: u32 = 0; at < count; at++) noteSum(f64At(sums, u32At(candidateRows, at)))
  let kept: u32 = 0
  for (let at: u32 = 0; at < count; at++) {
    const row = u32At(candidateRows, at)
    const isKept = u32(f64At(sums, row) + rest >= threshold)
    setU32(candidates, row >> 5, u32At(candidates, row >> 5) ^ ((isKept ^ 1) << row))
    setU32(candidateRows, kept, row)
    kept += isKept
  }
  return (candidateCount = kept)
}

/** The number of rows of this window that have been candidates. */
export function proposedRows(): u32 {
  return proposedCount
}

/** Adds the postings of the `wanted` rows, and returns the last row. */
function addBlock(
  gaps: usize,
  repeats: usize,
  count: u32,
  row: i32,
  wanted: usize,
  rest: f64,
  scale: f64,
  normBase: f64,
  normSlope: f64,
): i32 {
  const gapWidth = widthOf(gaps)
  const repeatWidth = widthOf(repeats)
  const end = rows
  for (let at: u32 = 0; at < count; at++) {
    row += packedAt(gaps, gapWidth, at) + 1
    if (u32(row) >= end || rowBit(wanted, row) == 0) continue
    const frequency = packedAt(repeats, repeatWidth, at) + 1
    const isKnown = rowBit(candidates, row)
    let sum = (scale * f64(frequency)) / (f64(frequency) + normBase + normSlope * f64(u32At(lengths, row)))
    if (isKnown) sum += f64At(sums, row)
    // Such a row is not among the best, so it does no harm if it is found later without this word.
    if (sum + rest < threshold) continue
    setF64(sums, row, sum)
    setU32(candidates, row >> 5, u32At(candidates, row >> 5) | (1 << row))
    setU32(candidateRows, candidateCount, row)
    candidateCount += isKnown ^ 1
    proposedCount += isKnown ^ 1
    setU32(matches, 2 * matchCount, row)
    setU32(matches, 2 * matchCount++ + 1, frequency)
    noteSum(sum)
  }
  return row
}

/** Raises the threshold. A pass notes each row once at most. */
@inline
function noteSum(sum: f64): void {
  const lower = sum * MARGIN
  if (lower <= threshold) return
  if (bestCount < topK) pushKey(bestSums, bestCount++, reinterpret<i64>(lower))
  else replaceTop(bestSums, topK, reinterpret<i64>(lower))
  if (bestCount == topK) threshold = reinterpret<f64>(keyAt(bestSums, 0))
}

@inline
function widthOf(packed: usize): u32 {
  return load<u8>(packed)
}

@inline
function afterPacked(packed: usize, count: u32): usize {
  return packed + 1 + ((count * widthOf(packed) + 7) >> 3)
}

@inline
function packedAt(packed: usize, width: u32, index: u32): u32 {
  const bit = index * width
  return (load<u32>(packed + (bit >> 3), 1) >> (bit & 7)) & ((1 << width) - 1)
}

@inline
function rowBit(bitmap: usize, row: u32): u32 {
  return (u32At(bitmap, row >> 5) >> row) & 1
}

/** `last` is included. */
function hasAnyRow(bitmap: usize, first: i32, last: i32): bool {
  let at = first & ~63
  let bits = load<u64>(bitmap + (at >> 3)) & (u64.MAX_VALUE << first)
  while (bits == 0 && at + 64 <= last) bits = load<u64>(bitmap + ((at += 64) >> 3))
  return bits != 0 && at + i32(ctz(bits)) <= last
}
