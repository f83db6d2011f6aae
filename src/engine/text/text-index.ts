import {tooNew} from '../../errors/too-new.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import {LiveCounts, liveLength} from './live-counts.js'
import type {PostingList} from './posting-list.js'
import {type SearchedTexts, type TextRowsAtInstant, windowRows} from './searched-texts.js'
import type {PostingsPlace} from './stored-postings.js'
import {textFormat, textFormatNote, textSections} from './text-format.js'
import {WordDictionary} from './word-dictionary.js'

const wordsBetweenPauses = 16

/** The text index of a segment, in the file of `text-format.ts`. The file must stay open while it is searched. */
export class TextIndex {
  readonly #totalLength: number
  /** The lowest rank of an id in each window. */
  readonly #lowestRanks: Uint32Array
  #liveCounts: LiveCounts | null = null

  private constructor(
    private readonly path: string,
    private readonly dictionary: WordDictionary,
    private readonly lengths: Uint32Array,
    private readonly idRanks: Uint32Array,
  ) {
    this.#totalLength = liveLength(lengths, lengths.length, null)
    this.#lowestRanks = lowestInWindows(idRanks)
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  static async open(file: BlockFile): Promise<TextIndex> {
    const format = file.note<unknown>(textFormatNote)
    if (typeof format !== 'number') throw damagedFile(file.path, 'it is not a text index')
    if (format > textFormat) throw tooNew(file.path, format, textFormat)
    const rows = Math.floor(file.section(textSections.lengths).bytes / Uint32Array.BYTES_PER_ELEMENT)
    const [lengths, idRanks] = [new Uint32Array(rows), new Uint32Array(rows)]
    await file.loadInto(textSections.lengths, lengths)
    await file.loadInto(textSections.idRanks, idRanks)
    return new TextIndex(file.path, await WordDictionary.open(file, lengths), lengths, idRanks)
  }

  /** Looks up the words of a query. Errors, also of the result's functions: DATA_CORRUPT. */
  async lookUp(words: readonly string[], {rows, live}: TextRowsAtInstant, pause: TaskPause): Promise<SearchedTexts> {
    const {dictionary, lengths, idRanks} = this
    if (rows !== lengths.length) throw damagedFile(this.path, `it has ${lengths.length} rows instead of ${rows}`)
    const places: (PostingsPlace | null)[] = []
    for (const word of words) if (places.push(dictionary.find(word)) % wordsBetweenPauses === 0) await pause()
    const lists: PostingList[] = []
    const listOf = (word: number, place: PostingsPlace) => {
      lists[word] ??= dictionary.postings(place)
      return lists[word]
    }
    return {
      lengths,
      counts: async () => {
        if (live === null) return {totalLength: this.#totalLength, containing: places.map((place) => place?.count ?? 0)}
        this.#liveCounts ??= new LiveCounts(lengths, this.#totalLength)
        const containing = words.map(() => 0)
        for (const [at, place] of places.entries()) {
          if (place === null) continue
          containing[at] = await this.#liveCounts.containing(words[at] ?? '', () => listOf(at, place), live, pause)
          await pause()
        }
        return {totalLength: this.#liveCounts.totalLength(live), containing}
      },
      postings(word) {
        const place = places[word] ?? null
        return place === null ? null : listOf(word, place)
      },
      hasLowerId: (row, other) => (idRanks[row] ?? 0) < (idRanks[other] ?? 0),
      mayHaveLowerId: (from, row) => (this.#lowestRanks[from / windowRows] ?? 0) < (idRanks[row] ?? 0),
    }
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
