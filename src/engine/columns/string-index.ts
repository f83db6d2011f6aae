/**
 * Finds the rows that have a string, as their value or as an element of their array.
 *
 *     NAME.keys …        the terms, as a dictionary (`dictionary.ts`)
 *     NAME.postings      │ u32 row │ …                  those of term 0 in ascending order, then those of term 1, …
 *     NAME.postingEnds   │ u32 end of the term's postings │ …
 */
import {type Bitmap, emptyBitmap, hasRow} from '../bitmap.js'
import type {BlockFile} from '../files/block-file.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import {longMark, pathTerm} from '../filter/json-terms.js'
import {inSteps, itemsPerStep, type Steps} from '../runtime/steps.js'
import {wordsOfSection} from './column-format.js'
import {Dictionary, DictionaryBuilder, doubled, isAbridged, itemStart} from './dictionary.js'
import {addAllRows, addListedRows, loadRowList} from './row-lists.js'
import {loadSection} from './section-reader.js'
import {countsToStarts} from './sort-rows.js'
import type {TextValue} from './text-values.js'

/** A column whose index would take more memory has none, and filters read its values. */
const indexBytesMax = 256 * 1024 * 1024
/** Looking up a term costs about as much as adding this many rows. */
const lookupItems = 64

export class StringIndex {
  /** Bitmaps of the frequent terms that were asked for. None is larger than the term's postings. */
  readonly #bitmaps = new Map<number, Bitmap>()

  constructor(
    private readonly count: number,
    private readonly terms: Dictionary,
    private readonly postings: Uint32Array,
    private readonly ends: Uint32Array,
  ) {}

  static isStored(file: BlockFile, name: string): boolean {
    return file.has(`${name}.postings`)
  }

  /** Errors: DATA_CORRUPT. */
  static *load(file: BlockFile, name: string, count: number): Steps<StringIndex> {
    const contents: ArrayBuffer[] = []
    for (const section of Dictionary.sections(name)) contents.push(yield* loadSection(file, section))
    const terms = Dictionary.from(file, contents)
    const postings = yield* loadRowList(file, `${name}.postings`, count)
    const ends = wordsOfSection(file, yield* loadSection(file, `${name}.postingEnds`))
    if (ends.length !== terms.count || ends.some((end, term) => end < itemStart(ends, term) || end > postings.length))
      throw damagedFile(file.path, `the postings of ${name} overlap`)
    return new StringIndex(count, terms, postings, ends)
  }

  async write(writer: BlockFileWriter, name: string): Promise<void> {
    await this.terms.write(writer, name)
    await writer.section(`${name}.postings`, this.postings)
    await writer.section(`${name}.postingEnds`, this.ends)
  }

  /** Adds the rows that have any of the texts. */
  *addRows(target: Bitmap, texts: readonly string[]): Steps {
    const added = new Set([-1])
    let items = 0
    for (const text of texts) {
      const term = this.terms.find(text)
      items += lookupItems + (added.has(term) ? 0 : this.addTerm(target, term))
      added.add(term)
      if (items < itemsPerStep) continue
      items = 0
      yield
    }
  }

  /**
   * Visits the terms, or those of a path of JSON. The dictionary has only digests of long ones, so it returns the rows that have any such.
   * `visit` returns about how many rows it has handled.
   */
  *visitTerms(path: string | undefined, visit: (text: string, term: number) => number): Steps<Bitmap> {
    const {terms} = this
    const prefix = Buffer.from(path === undefined ? '' : pathTerm(path))
    const withLong = emptyBitmap(this.count)
    if (path !== undefined) yield* this.addRows(withLong, [pathTerm(path) + longMark])
    for (let term = 0; term < terms.count; yield) {
      for (let items = 0; term < terms.count && items < itemsPerStep; term++, items++) {
        if (!terms.beginsWith(term, prefix)) continue
        const text = terms.key(term)
        items += lookupItems + (isAbridged(text) ? this.addTerm(withLong, term) : visit(text, term))
      }
    }
    return withLong
  }

  rowsOf(term: number): Uint32Array {
    return this.postings.subarray(itemStart(this.ends, term), this.ends[term])
  }

  /** The number of accepted rows with this term; null accepts all. An array may have a term several times. */
  countOf(term: number, accepted: Bitmap | null): number {
    const {postings} = this
    let [count, last] = [0, -1]
    for (let at = itemStart(this.ends, term), end = this.ends[term] ?? 0; at < end; at++) {
      const row = postings[at] ?? 0
      if (row !== last && (accepted === null || hasRow(accepted, row))) count++
      last = row
    }
    return count
  }

  /** Returns the number of rows or words that it has handled. */
  addTerm(target: Bitmap, term: number): number {
    const [from, to] = [itemStart(this.ends, term), this.ends[term] ?? 0]
    // A bitmap of few rows would consist mostly of the object around it.
    if (to - from < Math.max(target.length, lookupItems)) {
      addListedRows(target, this.postings, from, to)
      return to - from
    }
    let bitmap = this.#bitmaps.get(term)
    if (bitmap === undefined) {
      bitmap = emptyBitmap(this.count)
      addListedRows(bitmap, this.postings, from, to)
      this.#bitmaps.set(term, bitmap)
    }
    addAllRows(target, bitmap)
    return target.length
  }
}

/** Takes the value of each row in turn. */
export class StringIndexBuilder {
  readonly #terms = new DictionaryBuilder()
  /** The terms of all rows, and where those of each row end. */
  #occurrences: Uint32Array = new Uint32Array(16)
  readonly #rowEnds: Uint32Array
  #length = 0
  #rows = 0

  constructor(count: number) {
    this.#rowEnds = new Uint32Array(count)
  }

  /** Whether it has given up, and ignores further rows. */
  get isTooLarge(): boolean {
    return this.#terms.bytes + 4 * this.#length > indexBytesMax
  }

  add(value: TextValue | null): void {
    if (typeof value === 'string') this.#addTerm(value)
    else if (value !== null) for (const text of value) this.#addTerm(text)
    this.#rowEnds[this.#rows++] = this.#length
  }

  /** Turns the terms by row into rows by term, with a counting sort. Returns null if the index is too large. */
  *finish(): Steps<StringIndex | null> {
    if (this.isTooLarge) return null
    const terms = this.#terms.finish()
    const [occurrences, rowEnds] = [this.#occurrences, this.#rowEnds]
    const places = new Uint32Array(terms.count)
    yield* inSteps(this.#length, (from, to) => {
      for (let at = from; at < to; at++) {
        const term = occurrences[at] ?? 0
        places[term] = (places[term] ?? 0) + 1
      }
    })
    countsToStarts(places)
    const postings = new Uint32Array(this.#length)
    let row = 0
    yield* inSteps(this.#length, (from, to) => {
      for (let at = from; at < to; at++) {
        while (rowEnds[row] === at) row++
        const term = occurrences[at] ?? 0
        const place = places[term] ?? 0
        places[term] = place + 1
        postings[place] = row
      }
    })
    return new StringIndex(rowEnds.length, terms, postings, places)
  }

  #addTerm(text: string): void {
    if (this.isTooLarge) return
    if (this.#length === this.#occurrences.length) this.#occurrences = doubled(this.#occurrences)
    this.#occurrences[this.#length++] = this.#terms.add(text)
  }
}
