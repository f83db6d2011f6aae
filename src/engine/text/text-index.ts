import {tooNew} from '../../errors/too-new.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {EngineRuntime, Region, TaskPause} from '../runtime/runtime.js'
import {LiveCounts, liveLength} from './live-counts.js'
import type {PostingList} from './posting-list.js'
import {recentPostings} from './recent-postings.js'
import {
  type RankedTexts,
  type SearchedTexts,
  type StoredTexts,
  stretchRows,
  type TextRowsAtInstant,
} from './searched-texts.js'
import type {PostingsPlace} from './stored-postings.js'
import {textFormat, textFormatNote, textSections} from './text-format.js'
import {WordDictionary} from './word-dictionary.js'
import type {WordPages} from './word-pages.js'

const wordsBetweenPauses = 16
const numberBytes = Uint32Array.BYTES_PER_ELEMENT

/** The text index of a segment, in the file of `text-format.ts`. The file must stay open until after `release`. */
export class TextIndex {
  readonly #totalLength: number
  #liveCounts: LiveCounts | null = null

  private constructor(
    private readonly runtime: EngineRuntime,
    private readonly dictionary: WordDictionary,
    private readonly lengths: Uint32Array,
    private readonly resident: Region,
  ) {
    this.#totalLength = liveLength(lengths, lengths.length, null)
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW, PARTITION_RESOURCE_EXHAUSTED. */
  static async open(runtime: EngineRuntime, file: BlockFile): Promise<TextIndex> {
    const format = file.note<unknown>(textFormatNote)
    if (typeof format !== 'number') throw damagedFile(file.path, 'it is not a text index')
    if (format > textFormat) throw tooNew(file.path, format, textFormat)
    const rows = Math.floor(file.section(textSections.lengths).bytes / numberBytes)
    const resident = runtime.allocate((2 * rows + Math.ceil(rows / stretchRows)) * numberBytes)
    try {
      const numbers = numbersIn(runtime.here.attach(resident).buffer, resident)
      const [lengths, idRanks] = [numbers.subarray(0, rows), numbers.subarray(rows, 2 * rows)]
      await file.loadInto(textSections.lengths, lengths)
      await file.loadInto(textSections.idRanks, idRanks)
      numbers.set(lowestInStretches(idRanks), 2 * rows)
      return new TextIndex(runtime, await WordDictionary.open(file, lengths), lengths, resident)
    } catch (thrown) {
      runtime.release(resident)
      throw thrown
    }
  }

  /** Frees the memory. No search may use the index any more. */
  release(): void {
    this.runtime.release(this.resident)
  }

  /** Looks up the words of a query. Errors, also of the result's functions: DATA_CORRUPT. */
  async lookUp(words: readonly string[], {rows, live}: TextRowsAtInstant, pause: TaskPause): Promise<SearchedTexts> {
    const {dictionary, lengths, resident} = this
    const {section} = dictionary.pages
    if (rows !== lengths.length) throw damagedFile(section.path, `it has ${lengths.length} rows instead of ${rows}`)
    const places: (PostingsPlace | null)[] = []
    for (const word of words) if (places.push(dictionary.find(word)) % wordsBetweenPauses === 0) await pause()
    const postings = (word: number) => {
      const place = places[word] ?? null
      return place === null ? null : dictionary.postings(place)
    }
    return {
      texts: {words: section, rows, resident, places},
      postings,
      counts: async () => {
        if (live === null) return {totalLength: this.#totalLength, containing: places.map((place) => place?.count ?? 0)}
        this.#liveCounts ??= new LiveCounts(lengths, this.#totalLength)
        const containing = words.map(() => 0)
        for (const [at, place] of places.entries()) {
          if (place === null) continue
          const list = () => dictionary.postings(place)
          containing[at] = await this.#liveCounts.containing(words[at] ?? '', list, live, pause)
          await pause()
        }
        return {totalLength: this.#liveCounts.totalLength(live), containing}
      },
    }
  }
}

export class SegmentTexts implements RankedTexts {
  readonly path: string
  readonly lengths: Uint32Array
  readonly isInArena = true
  readonly #resident: Uint32Array

  /** `arena` is the memory that has `stored.resident`. */
  constructor(
    private readonly pages: WordPages,
    private readonly stored: StoredTexts,
    arena: ArrayBufferLike,
  ) {
    this.path = stored.words.path
    this.#resident = numbersIn(arena, stored.resident)
    this.lengths = this.#resident.subarray(0, stored.rows)
  }

  postings(word: number): PostingList | null {
    const place = this.stored.places[word] ?? null
    return place === null ? null : recentPostings(this.pages, place, this.lengths)
  }

  hasLowerId(row: number, other: number): boolean {
    const {rows} = this.stored
    return (this.#resident[rows + row] ?? 0) < (this.#resident[rows + other] ?? 0)
  }

  mayHaveLowerId(from: number, row: number): boolean {
    const {rows} = this.stored
    return (this.#resident[2 * rows + from / stretchRows] ?? 0) < (this.#resident[rows + row] ?? 0)
  }
}

function numbersIn(arena: ArrayBufferLike, {address, bytes}: Region): Uint32Array {
  return new Uint32Array(arena, address, bytes / numberBytes)
}

function lowestInStretches(values: Uint32Array): Uint32Array {
  return new Uint32Array(Math.ceil(values.length / stretchRows)).map((_, stretch) => {
    const end = Math.min(values.length, (stretch + 1) * stretchRows)
    let lowest = values.length
    for (let at = stretch * stretchRows; at < end; at++) lowest = Math.min(lowest, values[at] ?? 0)
    return lowest
  })
}
