/** Writes and reads the postings of one word; `text-format.ts` has the layout. */
import {PlainPostings, type PostingList, postingsInBlock} from './posting-list.js'
import {blockPostings} from './text-format.js'
import type {WordWeight} from './text-score.js'
import {type TextBytesReader, TextBytesWriter} from './text-varints.js'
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
  readonly #skips = new TextBytesWriter()
  readonly #blocks = new TextBytesWriter()
  /** Pairs of frequency and length, for the current block. */
  readonly #impacts = new Uint32Array(2 * blockPostings)
  #impactsEnd = 0
  #count = 0
  #row = -1
  #rowBeforeBlock = -1
  #bytesBeforeBlock = 0

  constructor(private readonly lengths: Uint32Array) {}

  add(row: number, frequency: number): void {
    if (this.#count > 0 && this.#count % blockPostings === 0) this.#endBlock()
    this.#blocks.number(2 * (row - this.#row - 1) + (frequency === 1 ? 1 : 0))
    if (frequency !== 1) this.#blocks.number(frequency)
    this.#addImpact(frequency, this.lengths[row] ?? 0)
    this.#row = row
    this.#count++
  }

  /** Ends the word. The result is valid until the next `add`. */
  take(): EncodedPostings {
    const count = this.#count
    if (count > blockPostings) this.#endBlock()
    this.#count = this.#impactsEnd = this.#bytesBeforeBlock = 0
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

  #endBlock(): void {
    this.#skips.number(this.#row - this.#rowBeforeBlock)
    this.#skips.number(this.#blocks.length - this.#bytesBeforeBlock)
    this.#skips.number(this.#impactsEnd / 2)
    for (let at = 0; at < this.#impactsEnd; at++) this.#skips.number(this.#impacts[at] ?? 0)
    this.#impactsEnd = 0
    this.#rowBeforeBlock = this.#row
    this.#bytesBeforeBlock = this.#blocks.length
  }
}

/** Reads a list of one block whole, and of a longer one the skips. `lengths` has all rows. Errors: DATA_CORRUPT. */
export function readPostings(pages: WordPages, place: PostingsPlace, lengths: Uint32Array): PostingList {
  if (place.count > blockPostings) return new StoredPostings(pages, place, lengths.length)
  const reader = pages.read(place.position, place.blocksBytes)
  const pairs: number[] = []
  const lastRow = decodeBlock(reader, place.count, -1, pairs)
  if (lastRow >= lengths.length) throw reader.damaged('a word is in a row that does not exist')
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

  constructor(pages: WordPages, {count, position, skipsBytes}: PostingsPlace, rows: number) {
    this.count = count
    this.#pages = pages.fork()
    const skips = pages.read(position, skipsBytes)
    let lastRow = -1
    let end = position + skipsBytes
    this.#positions.push(end)
    for (let first = 0; first < count; first += blockPostings) {
      const step = skips.number()
      lastRow += step
      if (step === 0 || lastRow >= rows) throw skips.damaged('a word is in a row that does not exist')
      end += skips.number()
      this.lastRows.push(lastRow)
      this.#positions.push(end)
      for (let left = 2 * skips.number(); left > 0; left--) this.#impacts.push(skips.number())
      this.#impactStarts.push(this.#impacts.length)
    }
  }

  read(block: number, target: Int32Array): number {
    const position = this.#positions[block] ?? 0
    const reader = this.#pages.read(position, (this.#positions[block + 1] ?? 0) - position)
    const count = postingsInBlock(this.count, block)
    const lastRow = decodeBlock(reader, count, block === 0 ? -1 : (this.lastRows[block - 1] ?? 0), target)
    if (lastRow !== this.lastRows[block]) throw reader.damaged('a block of postings does not end where its skip says')
    return count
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

/** Returns the last row. */
function decodeBlock(reader: TextBytesReader, count: number, rowBefore: number, target: Int32Array | number[]): number {
  let row = rowBefore
  for (let at = 0; at < 2 * count; at += 2) {
    const code = reader.number()
    const frequency = (code & 1) === 1 ? 1 : reader.number() | 0
    if (frequency <= 0) throw reader.damaged('a posting has no frequency')
    row += (code >>> 1) + 1
    target[at] = row
    target[at + 1] = frequency
  }
  return row
}
