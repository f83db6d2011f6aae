/** Writes and reads the postings of one word; `text-format.ts` has the layout. */
import {PlainPostings, PostingBlock, type PostingList, postingsInBlock} from './posting-list.js'
import {type TextCodeReader, TextCodeWriter} from './text-codes.js'
import {blockBytesMax, blockPostings} from './text-format.js'
import type {WordWeight} from './text-score.js'
import type {WordPages} from './word-pages.js'

export interface EncodedPostings {
  readonly count: number
  readonly skips: Uint8Array
  readonly blocks: Uint8Array
}

/** Where the postings of a word are in the section `words`. */
export interface PostingsPlace {
  readonly count: number
  readonly position: number
  readonly skipsBytes: number
  readonly blocksBytes: number
}

/** Encodes the postings of one word after the other. */
export class PostingsEncoder {
  readonly #skips = new TextCodeWriter()
  readonly #blocks = new TextCodeWriter()
  /** The current block: the rows left out before each posting, and its frequency − 1. */
  readonly #gaps = new Int32Array(blockPostings)
  readonly #repeats = new Int32Array(blockPostings)
  #filled = 0
  /** Pairs of frequency and length. */
  readonly #impacts = new Uint32Array(2 * blockPostings)
  #impactsEnd = 0
  #count = 0
  #row = -1
  #rowBeforeBlock = -1

  constructor(private readonly lengths: Uint32Array) {}

  /** Adds postings to the current word. */
  add({count, rows, frequencies}: PostingBlock): void {
    for (let at = 0; at < count; at++) {
      if (this.#filled === blockPostings) this.#endBlock(true)
      const row = rows[at] ?? 0
      const frequency = frequencies[at] ?? 0
      this.#gaps[this.#filled] = row - this.#row - 1
      this.#repeats[this.#filled++] = frequency - 1
      this.#addImpact(frequency, this.lengths[row] ?? 0)
      this.#row = row
    }
    this.#count += count
  }

  /** Ends the word. The result is valid until the next `add`. */
  take(): EncodedPostings {
    const count = this.#count
    this.#endBlock(count > blockPostings)
    this.#count = 0
    this.#row = this.#rowBeforeBlock = -1
    return {count, skips: this.#skips.take(), blocks: this.#blocks.take()}
  }

  #addImpact(frequency: number, length: number): void {
    const impacts = this.#impacts
    for (let at = 0; at < this.#impactsEnd; at += 2) {
      if ((impacts[at] ?? 0) >= frequency && (impacts[at + 1] ?? 0) <= length) return
    }
    let end = 0
    for (let at = 0; at < this.#impactsEnd; at += 2) {
      if ((impacts[at] ?? 0) <= frequency && (impacts[at + 1] ?? 0) >= length) continue
      impacts[end++] = impacts[at] ?? 0
      impacts[end++] = impacts[at + 1] ?? 0
    }
    impacts[end++] = frequency
    impacts[end++] = length
    this.#impactsEnd = end
  }

  #endBlock(hasSkip: boolean): void {
    const bytesBefore = this.#blocks.length
    this.#blocks.packed(this.#gaps, this.#filled)
    this.#blocks.packed(this.#repeats, this.#filled)
    if (hasSkip) {
      this.#skips.number(this.#row - this.#rowBeforeBlock)
      this.#skips.number(this.#blocks.length - bytesBefore)
      this.#skips.number(this.#impactsEnd / 2)
      for (let at = 0; at < this.#impactsEnd; at++) this.#skips.number(this.#impacts[at] ?? 0)
    }
    this.#filled = this.#impactsEnd = 0
    this.#rowBeforeBlock = this.#row
  }
}

const shortList = new PostingBlock()
/** So much of a list is read ahead, which gives most lists their skips and blocks in one read of the disk. */
const aheadBytesMax = 16 * 1024

/** Reads a list of one block whole, and of a longer one the skips. `lengths` has all rows. Errors: DATA_CORRUPT. */
export function readPostings(pages: WordPages, place: PostingsPlace, lengths: Uint32Array): PostingList {
  if (place.count > blockPostings) return new StoredPostings(pages, place, lengths.length)
  const reader = pages.read(place.position, place.blocksBytes)
  const lastRow = decodeBlock(reader, place.count, -1, shortList)
  if (lastRow >= lengths.length) throw reader.damaged('a word is in a row that does not exist')
  const pairs: number[] = []
  for (let at = 0; at < place.count; at++) pairs.push(shortList.rows[at] ?? 0, shortList.frequencies[at] ?? 0)
  return new PlainPostings(pairs, place.count, lengths)
}

class StoredPostings implements PostingList {
  readonly count: number
  readonly lastRows: number[] = []
  readonly #pages: WordPages
  /** Where each block begins in the section, and where the last one ends. */
  readonly #positions: number[] = []
  /** Pairs of frequency and length. Those of block `b` are from `#impactStarts[b]` up to `#impactStarts[b + 1]`. */
  readonly #impacts: number[] = []
  readonly #impactStarts = [0]

  constructor(pages: WordPages, {count, position, skipsBytes, blocksBytes}: PostingsPlace, rows: number) {
    this.count = count
    this.#pages = pages.fork()
    this.#pages.read(position, Math.min(skipsBytes + blocksBytes, aheadBytesMax))
    const skips = this.#pages.read(position, skipsBytes)
    let lastRow = -1
    let end = position + skipsBytes
    this.#positions.push(end)
    for (let first = 0; first < count; first += blockPostings) {
      const step = skips.number()
      lastRow += step
      if (step === 0 || lastRow >= rows) throw skips.damaged('a word is in a row that does not exist')
      const bytes = skips.number()
      if (bytes > blockBytesMax) throw skips.damaged('a block of postings is too large')
      end += bytes
      // V8 then keeps the array as one of integers.
      this.lastRows.push(lastRow | 0)
      this.#positions.push(end)
      for (let left = 2 * skips.number(); left > 0; left--) this.#impacts.push(skips.number())
      this.#impactStarts.push(this.#impacts.length)
    }
  }

  read(block: number, target: PostingBlock): void {
    const position = this.#positions[block] ?? 0
    const reader = this.#pages.read(position, (this.#positions[block + 1] ?? 0) - position)
    const count = postingsInBlock(this.count, block)
    const lastRow = decodeBlock(reader, count, block === 0 ? -1 : (this.lastRows[block - 1] ?? 0), target)
    if (lastRow !== this.lastRows[block]) throw reader.damaged('a block of postings does not end where its skip says')
  }

  pack(first: number, end: number, target: Uint8Array): number {
    const position = this.#positions[first] ?? 0
    return this.#pages.read(position, (this.#positions[end] ?? 0) - position).copyTo(target)
  }

  bestScore(block: number, weight: WordWeight): number {
    let best = 0
    const end = this.#impactStarts[block + 1] ?? 0
    for (let at = this.#impactStarts[block] ?? 0; at < end; at += 2) {
      best = Math.max(best, weight.score(this.#impacts[at] ?? 0, this.#impacts[at + 1] ?? 0))
    }
    return best
  }
}

/** Returns the last row, which the caller must check: if that is in range, all are. */
function decodeBlock(reader: TextCodeReader, count: number, rowBefore: number, target: PostingBlock): number {
  const {rows, frequencies} = target
  reader.packed(rows, count, rowBefore)
  reader.packed(frequencies, count)
  target.count = count
  return count === 0 ? rowBefore : (rows[count - 1] ?? 0) >>> 0
}
