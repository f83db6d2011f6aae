/**
 * How many documents contain a word, and how long texts are. Searches need both for their scores, and zvec tells
 * neither.
 *
 * Up to `exactMax` documents with a word are counted. A more frequent word is counted in a part of the documents, the
 * last ones, and its share there is taken for the whole. Results are kept until a twentieth of the documents has been
 * written, so that a common word costs its queries once.
 */
import {docidColumn, type TextColumn} from '../columns.js'
import {docidFilter, type ZvecReads} from '../zvec-reads.js'

const exactMax = 200
/** The factor by which the counted part shrinks while it has too many documents with the word. */
const narrowing = 8
const keptMax = 20_000
const renewedShare = 0.05

export interface Counted {
  readonly reads: Pick<ZvecReads, 'rows'>
  readonly documents: number
  /** Greater than every docid. */
  readonly ceiling: number
}

export class WordCounts {
  readonly #kept = new Map<string, number>()
  #writes = 0

  /** Must be called for each document that is written or deleted. */
  written(documents: number): void {
    this.#writes += documents
  }

  async containing(word: string, {name}: TextColumn, counted: Counted): Promise<number> {
    const share = await this.#keep(`${name} ${word}`, counted, () => shareOf(word, name, counted))
    return Math.round(share * counted.documents)
  }

  averageLength({name}: TextColumn, counted: Counted): Promise<number> {
    return this.#keep(name, counted, () => lengthOf(name, counted))
  }

  async #keep(key: string, {documents}: Counted, count: () => Promise<number>): Promise<number> {
    if (this.#writes > documents * renewedShare || this.#kept.size >= keptMax) {
      this.#kept.clear()
      this.#writes = 0
    }
    const kept = this.#kept.get(key)
    if (kept !== undefined) return kept
    const found = await count()
    this.#kept.set(key, found)
    return found
  }
}

async function shareOf(word: string, column: string, {reads, documents, ceiling}: Counted): Promise<number> {
  for (let width = ceiling; ; width = Math.ceil(width / narrowing)) {
    const found = await reads.rows({
      fieldName: column,
      fts: {matchString: word},
      topk: exactMax,
      outputFields: [docidColumn],
      ...(width === ceiling ? {} : {filter: docidFilter(`>= ${ceiling - width}`)}),
    })
    if (found.length < exactMax || width <= exactMax) {
      const part = Math.max(1, (documents * width) / ceiling)
      return Math.min(1, found.length / part)
    }
  }
}

/** The average length of the last texts. */
async function lengthOf(column: string, {reads, documents, ceiling}: Counted): Promise<number> {
  const width = Math.ceil((exactMax * ceiling) / Math.max(1, documents))
  const rows = await reads.rows({
    filter: docidFilter(`>= ${Math.max(0, ceiling - width)}`),
    topk: exactMax,
    outputFields: [docidColumn, column],
  })
  const lengths = rows.map(({fields}) => String(fields[column]).length)
  return lengths.length === 0 ? 0 : lengths.reduce((total, length) => total + length, 0) / lengths.length
}
