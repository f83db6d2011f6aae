import type {AnalyserName} from '../../entity/field.js'
import {doubled} from '../columns/dictionary.js'
import type {TaskPause} from '../runtime/runtime.js'
import {InvertedTexts} from './inverted-texts.js'
import {liveLength, livePostings} from './live-counts.js'
import {PlainPostings} from './posting-list.js'
import type {SearchedTexts, TextRowsAtInstant} from './searched-texts.js'

const charactersBetweenPauses = 16_384

/**
 * The text index of a tail, in memory. Rows are indexed when a search first needs them, so a load without searches does
 * not pay for it. Rows are only appended, and a search sees those that existed when it began.
 */
export class TailTexts {
  readonly #inverted: InvertedTexts
  #lengths: Uint32Array = new Uint32Array(256)
  #rows = 0

  constructor(
    private readonly textOf: (row: number) => string | null,
    analyser?: AnalyserName,
  ) {
    this.#inverted = new InvertedTexts(analyser)
  }

  /** Looks up the words of a query. */
  async lookUp(words: readonly string[], part: TextRowsAtInstant, pause: TaskPause): Promise<SearchedTexts> {
    const {rows, live} = part
    while (this.#rows < rows) {
      this.#indexSome(rows)
      await pause()
    }
    const lengths = this.#lengths
    const lists = words.map((word) => {
      const pairs = this.#inverted.pairsByWord.get(word) ?? []
      let count = pairs.length / 2
      while (count > 0 && (pairs[2 * count - 2] ?? 0) >= rows) count--
      return count === 0 ? null : new PlainPostings(pairs, count, lengths)
    })
    const postings = (word: number) => lists[word] ?? null
    return {
      texts: {
        path: 'the newest documents',
        lengths,
        isInArena: false,
        postings,
        hasLowerId: (row, other) => part.id(row) < part.id(other),
        mayHaveLowerId: () => true,
      },
      postings,
      async counts() {
        const containing: number[] = []
        for (const list of lists) {
          containing.push(list === null || live === null ? (list?.count ?? 0) : await livePostings(list, live, pause))
        }
        return {totalLength: liveLength(lengths, rows, live), containing}
      },
    }
  }

  #indexSome(rows: number): void {
    while (this.#lengths.length < rows) this.#lengths = doubled(this.#lengths)
    for (let characters = 0; this.#rows < rows && characters < charactersBetweenPauses; this.#rows++) {
      const text = this.textOf(this.#rows) ?? ''
      this.#lengths[this.#rows] = this.#inverted.add(this.#rows, text)
      characters += text.length + 1
    }
  }
}
