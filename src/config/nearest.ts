import {createRequire} from 'node:module'
import type * as Levenshtein from 'fastest-levenshtein'
import {sentence, type Text} from '../entity/sentence.js'

let library: typeof Levenshtein | undefined

/** The edit distance. Every command has this module, and only a mistyped one needs the library. */
export function distance(a: string, b: string): number {
  library ??= createRequire(import.meta.url)('fastest-levenshtein') as typeof Levenshtein
  return library.distance(a, b)
}

/** Returns the name in `known` that is most similar to a mistyped one, or null if none is similar. */
export function nearestName(name: string, known: readonly string[]): string | null {
  // A request may have a name of megabytes.
  if (known.every(({length}) => name.length > 2 * length + 2)) return null
  const letters = lettersOf(name)
  const [best] = known
    .map((candidate) => ({candidate, off: distance(name, candidate), isSwapped: lettersOf(candidate) === letters}))
    .sort((a, b) => a.off - b.off || Number(b.isSwapped) - Number(a.isSwapped))
  const isNear = best !== undefined && best.off < name.length && best.off <= Math.max(2, name.length / 3)
  return isNear ? best.candidate : null
}

/** The hint for a mistyped name, or null if no name in `known` is similar. */
export function didYouMean(name: string, known: readonly string[]): Text | null {
  const nearest = nearestName(name, known)
  return nearest === null ? null : sentence`did you mean ${nearest}?`
}

/** Letters in the wrong order are a usual mistake. */
function lettersOf(name: string): string {
  return [...name].sort().join('')
}
