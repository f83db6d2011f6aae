/** Compares the words of one text with those of a query, without an index. */
import type {WordCondition} from '../../entity/document.js'
import type {AnalyserName} from '../../entity/field.js'
import {analyserNamed} from './analysers.js'
import {unspacedScripts} from './text-words.js'

const connector = /[-_.+#]/
/** Words whose cut depends on their neighbours: Chinese ones, single characters of other scripts without spaces, and identifiers. */
const dependsOnContext = new RegExp(String.raw`\p{sc=Han}|^[${unspacedScripts}]$|${connector.source}`, 'u')

/** Of the words of a query, those that a matching text must have: all of them, or any. */
export function neededWords(operator: WordCondition['operator'], words: readonly string[]) {
  const fixed = operator === 'HAS PHRASE' ? words.filter((word) => !dependsOnContext.test(word)) : words
  return fixed.length === 0 ? {words, needsAll: false} : {words: fixed, needsAll: operator !== 'HAS ANY WORD'}
}

/** A query without words matches nothing. A phrase has its words in a row, and its identifiers may be parts of longer ones. */
export function wordsTest({operator, value, analyser: name}: WordCondition): (text: string) => boolean {
  const analyser = analyserNamed(name)
  const {words: wanted, needsAll} = neededWords(operator, analyser.words(value))
  const identifiers = analyser.words(value).filter((word) => connector.test(word))
  const inRow = (text: string) => ` ${analyser.sequence(text).join(' ')} `
  const phrase = inRow(value)
  return (text) => {
    const words = new Set(analyser.words(text))
    if (!wanted[needsAll ? 'every' : 'some']((word) => words.has(word))) return false
    if (operator !== 'HAS PHRASE') return true
    return inRow(text).includes(phrase) && identifiers.every((part) => [...words].some((word) => word.includes(part)))
  }
}

/** A part of a text, in Unicode code points; `to` is exclusive. */
export type TextPlace = [from: number, to: number]

const unspaced = String.raw`\p{sc=Han}${unspacedScripts}`
const letters = String.raw`(?:(?![${unspaced}])[\p{L}\p{N}\p{M}])+`
const runs = new RegExp(String.raw`([${unspaced}]+)|${letters}(?:[-_.]{1,2}${letters})*(?:\+\+|#)?`, 'gu')
const plainRuns = /[\p{L}\p{N}\p{M}]+/gu

/** Returns the function that finds the places with words of the query. They ascend, and neither overlap nor touch. */
export function placeFinder(query: string, name: AnalyserName): (text: string) => TextPlace[] {
  const analyser = analyserNamed(name)
  const wanted = new Set(analyser.words(query))
  const wantedIn = (text: string) => analyser.words(text).filter((word) => wanted.has(word))
  return (text) => {
    const places: TextPlace[] = []
    for (const {0: run, 1: hasNoSpaces, index} of text.matchAll(runs)) {
      const mark = (part: string, at: number) => places.push([index + at, index + at + part.length])
      for (const word of new Set(wantedIn(run))) {
        // Identifiers, and words without spaces, are found as they are written.
        if (hasNoSpaces === undefined && !connector.test(word)) continue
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
