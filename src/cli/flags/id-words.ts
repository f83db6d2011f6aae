import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'

/** Parses the ids given as words of the command line. Errors: USAGE. */
export function wordIds(words: readonly string[]): number[] {
  return words.map((word) => {
    if (/^[1-9]\d{0,15}$/.test(word)) return Number(word)
    throw new CodedError('USAGE', sentence`${word} is not an id`, {hint: sentence`examples: 3 4 7`})
  })
}
