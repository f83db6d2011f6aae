/** Compares the words of one text with those of a query, without an index. */
import type {WordCondition} from '../../entity/document.js'
import type {AnalyserName} from '../../entity/field.js'
import {analyserNamed} from './analysers.js'
import {unspacedScripts} from './text-words.js'

/** How Chinese words and lone characters of other scripts without spaces are cut depends on the text around them. */
const dependsOnContext = new RegExp(String.raw`\p{sc=Han}|^[${unspacedScripts}]$`, 'u')

/** A matching text has at least one word of each list. A query without words has one empty list, so it matches nothing. */
export function neededWords({operator, value, analyser: name}: WordCondition): readonly (readonly string[])[] {
  const analyser = analyserNamed(name)
  const words = [...new Set(analyser.words(value))]
  if (operator === 'HAS ANY WORD' || words.length === 0) return [words]
  const phrase = operator === 'HAS PHRASE' ? analyser.sequence(value).join('') : ''
  const outer = words.filter((word) => phrase.startsWith(word) || phrase.endsWith(word))
  // A word that the phrase cuts off may fall into single characters.
  const mayDiffer = (word: string) =>
    phrase !== '' && dependsOnContext.test(word) && (word.length === 1 || outer.includes(word))
  const certain = words.filter((word) => !mayDiffer(word))
  return [...certain.map((word) => [word]), ...(certain.length < words.length ? [outer] : [])]
}

/** A phrase also has its words in a row. */
export function wordsTest(condition: WordCondition): (text: string) => boolean {
  const {operator, value} = condition
  const analyser = analyserNamed(condition.analyser)
  const needed = neededWords(condition)
  const inRow = (text: string) => ` ${analyser.sequence(text).join(' ')} `
  const phrase = inRow(value)
  return (text) => {
    const words = new Set(analyser.words(text))
    if (!needed.every((list) => list.some((word) => words.has(word)))) return false
    return operator !== 'HAS PHRASE' || inRow(text).includes(phrase)
  }
}

/** A part of a text, in Unicode code points; `to` is exclusive. */
export type TextPlace = [from: number, to: number]

/** Runs are found before the text is normalised, so these include the combining and half-width signs of kana, which have no script. */
const unspaced = String.raw`\p{sc=Han}${unspacedScripts}\u3099\u309a\uff70\uff9e\uff9f`
const letters = String.raw`(?:(?![${unspaced}])[\p{L}\p{N}\p{M}\u00ad])+`
const runs = new RegExp(String.raw`([${unspaced}]+)|${letters}(?:[-_.]{1,2}${letters})*(?:\+\+|#)?`, 'gu')

/** Returns the function that finds the places with words of the query. They ascend, and neither overlap nor touch. */
export function placeFinder(query: string, name: AnalyserName): (text: string) => TextPlace[] {
  const analyser = analyserNamed(name)
  // A soft hyphen ends a word only for `basic`.
  const plainRuns = name === 'basic' ? /[\p{L}\p{N}\p{M}]+/gu : /[\p{L}\p{N}\p{M}\u00ad]+/gu
  const wanted = new Set(analyser.words(query))
  const wantedIn = (text: string) => analyser.words(text).filter((word) => wanted.has(word))
  return (text) => {
    const places: TextPlace[] = []
    for (const {0: run, 1: hasNoSpaces, index} of text.matchAll(runs)) {
      const mark = (part: string, at: number) => places.push([index + at, index + at + part.length])
      for (const word of new Set(wantedIn(run))) {
        // Identifiers, and words without spaces, are found as they are written.
        if (hasNoSpaces === undefined && !/[-_.+#]/.test(word)) continue
        const lower = run.toLowerCase()
        if (!lower.includes(word) || lower.length !== run.length) mark(run, 0)
        else for (let at = lower.indexOf(word); at >= 0; at = lower.indexOf(word, at + 1)) mark(word, at)
      }
      if (hasNoSpaces !== undefined) continue
      for (const {0: word, index: at} of run.matchAll(plainRuns)) if (wantedIn(word).length > 0) mark(word, at)
    }
    return inCodePoints(text, joined(places))
  }
}

function joined(places: TextPlace[]): TextPlace[] {
  const all: TextPlace[] = []
  for (const place of places.sort(([a], [b]) => a - b)) {
    const last = all.at(-1)
    if (last === undefined || place[0] > last[1]) all.push(place)
    else last[1] = Math.max(last[1], place[1])
  }
  return all
}

function inCodePoints(text: string, places: readonly TextPlace[]): TextPlace[] {
  let [units, points] = [0, 0]
  const pointsBefore = (end: number) => {
    points += [...text.slice(units, end)].length
    units = end
    return points
  }
  return places.map(([from, to]) => [pointsBefore(from), pointsBefore(to)])
}
