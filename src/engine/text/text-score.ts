/**
 * Scores the matches of a full-text search by BM25. Engines choose their hits and routers rank them with these same
 * functions, so both get the same numbers to the last bit. Pure.
 */

/** How a document matches: how often it has each word of the query, and the length of its text. */
export interface TextMatch {
  readonly frequencies: readonly number[]
  readonly length: number
}

export interface TextStatistics {
  readonly documents: number
  readonly averageLength: number
  /** The words of the query, and the number of documents that contain each of them. */
  readonly words: readonly string[]
  readonly containing: readonly number[]
}

/** BM25's k1: how soon more occurrences of a word in a document stop to count. */
const saturation = 1.2
/** BM25's b: how much longer documents are held back. */
const lengthWeight = 0.75

/** What one word adds to the score of a document. It rises with the frequency and falls with the length. */
export class WordWeight {
  /** Up to rounding, a score is scale × frequency / (frequency + normBase + normSlope × length). */
  readonly scale: number
  readonly normBase = saturation * (1 - lengthWeight)
  readonly normSlope: number
  readonly #rarity: number
  readonly #averageLength: number

  /** `containing` is the number of documents that have the word. */
  constructor({documents, averageLength}: Pick<TextStatistics, 'documents' | 'averageLength'>, containing: number) {
    const count = Math.min(documents, containing)
    this.#rarity = Math.log(1 + (documents - count + 0.5) / (count + 0.5))
    this.#averageLength = Math.max(1, averageLength)
    this.scale = this.#rarity * (saturation + 1)
    this.normSlope = (saturation * lengthWeight) / this.#averageLength
  }

  score(frequency: number, length: number): number {
    const norm = saturation * (1 - lengthWeight + (lengthWeight * length) / this.#averageLength)
    return (this.#rarity * frequency * (saturation + 1)) / (frequency + norm)
  }
}

/** Returns the statistics that one index with the documents of all would have, exactly. */
export function sumStatistics(all: readonly TextStatistics[]): TextStatistics {
  let documents = 0
  let totalLength = 0
  const containing = new Map<string, number>()
  for (const one of all) {
    documents += one.documents
    // Lengths are whole numbers, so rounding undoes the error of the division.
    totalLength += Math.round(one.documents * one.averageLength)
    for (const [at, word] of one.words.entries()) {
      containing.set(word, (containing.get(word) ?? 0) + (one.containing[at] ?? 0))
    }
  }
  const averageLength = totalLength / Math.max(1, documents)
  return {documents, averageLength, words: [...containing.keys()], containing: [...containing.values()]}
}

/** Returns the function that scores matches whose frequencies are in the order of `words`, and adds in that order. */
export function textScorer(
  statistics: readonly TextStatistics[],
): (words: readonly string[], match: TextMatch) => number {
  const sum = sumStatistics(statistics)
  const weights = new Map(sum.words.map((word, at) => [word, new WordWeight(sum, sum.containing[at] ?? 0)]))
  return (words, {frequencies, length}) =>
    words.reduce((score, word, at) => {
      const frequency = frequencies[at] ?? 0
      if (frequency === 0) return score
      return score + (weights.get(word) ?? new WordWeight(sum, 0)).score(frequency, length)
    }, 0)
}
