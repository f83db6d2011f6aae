import type {AnalyserName} from '../../entity/field.js'
import {analyserNamed} from './analysers.js'
import {wordsLength} from './text-words.js'

/** The postings of texts, in memory: for each word, pairs of a row and how often its text has the word. */
export class InvertedTexts {
  readonly pairsByWord = new Map<string, number[]>()

  constructor(private readonly analyser: AnalyserName = 'basic') {}

  /** Rows must ascend. Returns the length that the text has for its score. */
  add(row: number, text: string): number {
    const words = analyserNamed(this.analyser).words(text)
    for (const word of words) {
      const pairs = this.pairsByWord.get(word)
      if (pairs === undefined) this.pairsByWord.set(word, [row, 1])
      else if (pairs[pairs.length - 2] === row) pairs[pairs.length - 1] = (pairs[pairs.length - 1] ?? 0) + 1
      else pairs.push(row, 1)
    }
    return wordsLength(words)
  }
}
