import {tooNew} from '../../errors/too-new.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import {LiveCounts, liveLength} from './live-counts.js'
import type {PostingList} from './posting-list.js'
import {
  type RankedTexts,
  type SearchedTexts,
  type StoredTexts,
  type TextRowsAtInstant,
  windowRows,
} from './searched-texts.js'
import {type PostingsPlace, readPostings} from './stored-postings.js'
import {textFormat, textFormatNote, textSections} from './text-format.js'
import {WordDictionary} from './word-dictionary.js'
import type {WordPages} from './word-pages.js'

const wordsBetweenPauses = 16

/** The text index of a segment, in the file of `text-format.ts`. The file must stay open while it is searched. */
export class TextIndex {
  readonly #totalLength: number
  #liveCounts: LiveCounts | null = null

  private constructor(
    private readonly dictionary: WordDictionary,
    private readonly lengths: Uint32Array,
    private readonly resident: StoredTexts['resident'],
  ) {
    this.#totalLength = liveLength(lengths, lengths.length, null)
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  static async open(file: BlockFile): Promise<TextIndex> {
    const format = file.note<unknown>(textFormatNote)
    if (typeof format !== 'number') throw damagedFile(file.path, 'it is not a text index')
    if (format > textFormat) throw tooNew(file.path, format, textFormat)
    const rows = Math.floor(file.section(textSections.lengths).bytes / Uint32Array.BYTES_PER_ELEMENT)
    const bytes = (2 * rows + Math.ceil(rows / windowRows)) * Uint32Array.BYTES_PER_ELEMENT
    const resident = new Uint32Array(new SharedArrayBuffer(bytes))
    const [lengths, idRanks] = [resident.subarray(0, rows), resident.subarray(rows, 2 * rows)]
    await file.loadInto(textSections.lengths, lengths)
    await file.loadInto(textSections.idRanks, idRanks)
    resident.set(lowestInWindows(idRanks), 2 * rows)
    return new TextIndex(await WordDictionary.open(file, lengths), lengths, resident)
  }

  /** Looks up the words of a query. Errors, also of the result's functions: DATA_CORRUPT. */
  async lookUp(words: readonly string[], {rows, live}: TextRowsAtInstant, pause: TaskPause): Promise<SearchedTexts> {
    const {dictionary, lengths, resident} = this
    const {pages} = dictionary
    const {section} = pages
    if (rows !== lengths.length) throw damagedFile(section.path, `it has ${lengths.length} rows instead of ${rows}`)
    const places: (PostingsPlace | null)[] = []
    for (const word of words) if (places.push(dictionary.find(word)) % wordsBetweenPauses === 0) await pause()
    const stored = {words: section, rows, resident, places}
    return {
      texts: new SegmentTexts(pages, stored),
      stored,
      counts: async () => {
        if (live === null) return {totalLength: this.#totalLength, containing: places.map((place) => place?.count ?? 0)}
        this.#liveCounts ??= new LiveCounts(lengths, this.#totalLength)
        const containing = words.map(() => 0)
        for (const [at, place] of places.entries()) {
          if (place === null) continue
          const postings = () => dictionary.postings(place)
          containing[at] = await this.#liveCounts.containing(words[at] ?? '', postings, live, pause)
          await pause()
        }
        return {totalLength: this.#liveCounts.totalLength(live), containing}
      },
    }
  }
}

export class SegmentTexts implements RankedTexts {
  readonly lengths: Uint32Array

  constructor(
    private readonly pages: WordPages,
    private readonly stored: StoredTexts,
  ) {
    this.lengths = stored.resident.subarray(0, stored.rows)
  }

  postings(word: number): PostingList | null {
    const place = this.stored.places[word] ?? null
    return place === null ? null : readPostings(this.pages, place, this.lengths)
  }

  hasLowerId(row: number, other: number): boolean {
    const {resident, rows} = this.stored
    return (resident[rows + row] ?? 0) < (resident[rows + other] ?? 0)
  }

  mayHaveLowerId(from: number, row: number): boolean {
    const {resident, rows} = this.stored
    return (resident[2 * rows + from / windowRows] ?? 0) < (resident[rows + row] ?? 0)
  }
}

function lowestInWindows(values: Uint32Array): Uint32Array {
  return new Uint32Array(Math.ceil(values.length / windowRows)).map((_, window) => {
    const end = Math.min(values.length, (window + 1) * windowRows)
    let lowest = values.length
    for (let at = window * windowRows; at < end; at++) lowest = Math.min(lowest, values[at] ?? 0)
    return lowest
  })
}
