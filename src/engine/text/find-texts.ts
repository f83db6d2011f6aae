/**
 * Full-text search: the best documents for a text by BM25, exactly.
 *
 * Statistics count the live documents of all parts, and hits are ordered by score and then by id. So a result depends on
 * the documents alone, not on the order of writing, the segments or the limit.
 *
 * Read in this order: `analysers.ts` and `text-score.ts` (what is computed), `text-format.ts` (what is stored),
 * `write-text-index.ts`, `text-index.ts` and `tail-texts.ts` (the two kinds of parts), `rank-texts.ts`,
 * `max-score.ts`, `term.ts` and `kernels/postings.ts` (the search).
 */
import type {WordCondition} from '../../entity/document.js'
import type {AnalyserName} from '../../entity/field.js'
import {paramError} from '../../errors/coded-error.js'
import {addRow, type Bitmap, emptyBitmap, fullBitmap, type RowSet, rowsInBoth} from '../bitmap.js'
import {type TextSearch, textHitsMax} from '../engine.js'
import type {EngineRuntime, TaskPause, TaskThread} from '../runtime/runtime.js'
import {analyserNamed} from './analysers.js'
import type {ScoredText} from './best-texts.js'
import type {RankedPart} from './max-score.js'
import {PostingBlock} from './posting-list.js'
import {type BestOfParts, rankingMicros, rankSegments, rankTexts, type SegmentToRank} from './rank-texts.js'
import {type SearchedTexts, type TextRowsAtInstant, wordsMax} from './searched-texts.js'
import type {TailTexts} from './tail-texts.js'
import type {TextIndex} from './text-index.js'
import {sumStatistics, type TextMatch, type TextStatistics} from './text-score.js'
import {textScratchOf} from './text-scratch.js'
import {neededWords} from './word-tests.js'

const hitsBetweenPauses = 128

export interface TextPart extends TextRowsAtInstant {
  readonly index: TextIndex | TailTexts
  /** The live rows that pass the filter; null for all rows. */
  readonly accepted: RowSet | null
}

export interface FoundText extends TextMatch {
  readonly part: number
  readonly row: number
}

interface SearchedPart extends Omit<SearchedTexts, 'postings'> {
  readonly at: number
  readonly part: TextPart
}

interface Ranked {
  readonly part: number
  readonly text: ScoredText
  /** Read when a row of another part has the same score. */
  id: string | null
}

/** Returns the hits, best first, and the statistics of these parts. Errors: PARAM_ERROR, DATA_CORRUPT, and those of `runtime`. */
export async function findTexts(
  parts: readonly TextPart[],
  search: Pick<TextSearch, 'text' | 'topK' | 'statistics' | 'notes' | 'caller'>,
  pause: TaskPause,
  runtime: Pick<EngineRuntime, 'search' | 'here'>,
  analyser?: AnalyserName,
): Promise<{readonly hits: readonly FoundText[]; readonly statistics: TextStatistics}> {
  const {topK} = search
  if (topK > textHitsMax) throw paramError(`a text search returns at most ${textHitsMax} documents`)
  const words = searchedWords(search.text, analyser)
  const searched: SearchedPart[] = []
  for (const [at, part] of parts.entries()) {
    const {texts, counts} = await part.index.lookUp(words, part, pause)
    searched.push({at, part, texts, counts})
  }
  const statistics = await statisticsOf(words, searched)
  if (topK === 0 || words.length === 0) return {hits: [], statistics}

  const chosenBy = search.statistics === undefined ? statistics : sumStatistics([search.statistics])
  const containing = words.map((word) => chosenBy.containing[chosenBy.words.indexOf(word)] ?? 0)
  const ranking = {documents: chosenBy.documents, averageLength: chosenBy.averageLength, containing, topK, scoreMin: 0}
  const {segments, tails} = byThread(searched, runtime.here)
  let ranked: readonly Ranked[] = []
  let scored = 0
  const merge = async (from: readonly {readonly at: number}[], best: BestOfParts) => {
    scored += best.scored
    for (const [index, {at}] of from.entries()) {
      const found = (best.found[index] ?? []).map((text) => ({part: at, text, id: null}))
      ranked = await mergeRanked(ranked, found, parts, topK, pause)
    }
  }
  if (segments.length > 0) {
    const input = {ranking, segments}
    const options = {expectedMicros: rankingMicros(input), caller: search.caller}
    await merge(segments, await runtime.search(rankSegments, input, options))
  }
  if (tails.length > 0) {
    await merge(tails, await rankTexts(tails, {...ranking, scoreMin: ranked[topK - 1]?.text.score ?? 0}, pause))
  }
  search.notes?.indexed(scored)
  const hits = ranked.map(({part, text: {row, frequencies, length}}) => ({part, row, frequencies, length}))
  return {hits, statistics}
}

/** Separates the segments, which another thread may search, from the tails. The largest come first. */
function byThread(searched: readonly SearchedPart[], here: TaskThread) {
  const [segments, tails] = [[] as (SegmentToRank & {at: number})[], [] as (RankedPart & {at: number})[]]
  for (const {at, part, texts} of searched.toSorted((a, b) => b.part.rows - a.part.rows)) {
    const accepted = part.accepted?.bitmap ?? null
    if ('places' in texts) segments.push({at, stored: texts, accepted})
    else tails.push({at, texts, rows: part.rows, accepted, scratch: textScratchOf(here.attach())})
  }
  return {segments, tails}
}

function searchedWords(text: string, analyser: AnalyserName = 'basic'): readonly string[] {
  const words = [...new Set(analyserNamed(analyser).words(text))]
  if (words.length > wordsMax) throw paramError(`a text to search for has at most ${wordsMax} different words`)
  return words
}

/** Returns the rows that have the words that the condition needs. An index does not know their order. */
export async function rowsWithWords(part: TextPart, condition: WordCondition, pause: TaskPause): Promise<Bitmap> {
  const words = searchedWords(condition.value, condition.analyser)
  const {postings} = await part.index.lookUp(words, part, pause)
  const block = new PostingBlock()
  let found = fullBitmap(part.rows)
  for (const alternatives of neededWords(condition)) {
    const rows = emptyBitmap(part.rows)
    for (const list of alternatives.map((word) => postings(words.indexOf(word)))) {
      for (let at = 0; list !== null && at < list.lastRows.length; at++) {
        list.read(at, block)
        for (let posting = 0; posting < block.count; posting++) addRow(rows, block.rows[posting] ?? 0)
        if (at % hitsBetweenPauses === 0) await pause()
      }
    }
    found = rowsInBoth(found, rows)
  }
  return found
}

async function statisticsOf(words: readonly string[], parts: readonly SearchedPart[]): Promise<TextStatistics> {
  let [documents, totalLength, containing] = [0, 0, words.map(() => 0)]
  for (const searched of parts) {
    const {part} = searched
    const counts = await searched.counts()
    documents += part.live?.count ?? part.rows
    totalLength += counts.totalLength
    containing = containing.map((count, word) => count + (counts.containing[word] ?? 0))
  }
  return {documents, averageLength: totalLength / Math.max(1, documents), words, containing}
}

/** Returns the best `topK` of two sorted lists. */
async function mergeRanked(
  left: readonly Ranked[],
  right: readonly Ranked[],
  parts: readonly TextPart[],
  topK: number,
  pause: TaskPause,
): Promise<readonly Ranked[]> {
  if (right.length === 0) return left
  if (left.length === 0) return right
  const idOf = (hit: Ranked) => {
    hit.id ??= parts[hit.part]?.id(hit.text.row) ?? ''
    return hit.id
  }
  const isBetter = (a: Ranked, b: Ranked) =>
    a.text.score === b.text.score ? idOf(a) < idOf(b) : a.text.score > b.text.score
  const merged: Ranked[] = []
  for (let inLeft = 0, inRight = 0; merged.length < topK;) {
    const [a, b] = [left[inLeft], right[inRight]]
    const next = a !== undefined && (b === undefined || isBetter(a, b)) ? left[inLeft++] : right[inRight++]
    if (next === undefined) break
    if (merged.push(next) % hitsBetweenPauses === 0) await pause()
  }
  return merged
}
