/**
 * Finds the documents whose text fits a query best.
 *
 * zvec ranks each of its segments by the statistics of that segment alone: after 100 documents in a new segment, a word
 * that nearly every document has made these the best ones. Its order is therefore only used to choose candidates, more
 * than are wanted, and the engine scores them itself.
 */
import type {StoredDocument} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import type {TextColumn} from '../columns.js'
import {type TextFindings, type TextHit, type TextSearch, textHitsMax} from '../engine.js'
import {compileFilter} from '../filter/compile.js'
import {filteredColumns} from '../filter/engine-filter.js'
import {matches} from '../filter/evaluate.js'
import type {WriteWatch} from '../write-watch.js'
import type {ZvecGeneration} from '../zvec-generation.js'
import {projected, RowReader} from '../zvec-rows.js'
import {textScorer} from './text-score.js'
import {textWords} from './text-words.js'
import type {Counted, WordCounts} from './word-counts.js'

/** Limit on the different words of a query. */
const wordsMax = 256
/** The number of candidates for one wanted hit, and the smallest number in addition. */
const candidatesEach = 3
const candidatesMore = 100

export interface SearchedText {
  readonly live: Pick<ZvecGeneration, 'reads' | 'columns'>
  readonly watch: WriteWatch
  readonly counts: WordCounts
  readonly counted: Omit<Counted, 'reads'>
}

/** Errors: PARAM_ERROR; SEARCH_ENGINE_ERR if the index is not built yet. */
export async function searchText(searched: SearchedText, search: TextSearch): Promise<TextFindings> {
  const {live, watch, counts} = searched
  const column = live.columns.texts.find(({field}) => field === search.field)
  if (column === undefined) {
    const reason = `IndexError: Index not trained: the index of ${search.field} is being built, repeat later`
    throw new CodedError('SEARCH_ENGINE_ERR', reason, {retryable: true})
  }
  if (search.topK > textHitsMax) throw paramError(`a text search returns at most ${textHitsMax} documents`)
  const words = [...new Set(textWords(search.text))]
  if (words.length > wordsMax) throw paramError(`a text to search for has at most ${wordsMax} different words`)
  const counted = {...searched.counted, reads: live.reads}
  const statistics = {
    documents: counted.documents,
    averageLength: await counts.averageLength(column, counted),
    words,
    containing: await Promise.all(words.map((word) => counts.containing(word, column, counted))),
  }
  if (words.length === 0) return {hits: [], statistics}
  const scoreOf = textScorer([statistics])
  const hitOf = (document: StoredDocument, text: string) => ({document, ...textMatch(words, text)})
  const compare = (a: TextHit, b: TextHit) =>
    scoreOf(words, b) - scoreOf(words, a) || a.document.docid - b.document.docid
  const {scalarByField} = live.columns
  const hits = await watch.first<TextHit>(search.topK, {
    read: async (count) => (await candidates(live, column, words, search, count, hitOf)).sort(compare).slice(0, count),
    itemOf: (document) => {
      const text = document.fields[search.field] ?? ''
      assert(typeof text === 'string', `a stored document has a text for ${search.field}`)
      const hit = hitOf(projected(document, search.projection), textWords(text).join(' '))
      const isFound = search.filter === null || matches(search.filter, document, scalarByField)
      return isFound && hit.frequencies.some((frequency) => frequency > 0) ? hit : null
    },
    isOf: ({document}, written) => written.has(document.id),
    compare,
  })
  return {hits, statistics}
}

async function candidates(
  {reads, columns}: SearchedText['live'],
  {name}: TextColumn,
  words: readonly string[],
  {filter, projection, notes}: TextSearch,
  wanted: number,
  hitOf: (document: StoredDocument, text: string) => TextHit,
): Promise<TextHit[]> {
  const reader = new RowReader(columns, projection)
  const found = new Map<string, TextHit>()
  for (const alternative of compileFilter(filter, columns.scalarByField)) {
    const rows = await reads.rows({
      fieldName: name,
      fts: {matchString: words.join(' ')},
      topk: wanted * candidatesEach + candidatesMore,
      outputFields: [...new Set([...reader.outputFields, name, ...filteredColumns(alternative)])],
      includeVector: reader.includeVector,
      filter: alternative,
    })
    notes?.indexed(rows.length)
    for (const row of rows) found.set(row.id, hitOf(reader.read(row), String(row.fields[name])))
  }
  return [...found.values()]
}

/** `text` has spaces between its words. */
export function textMatch(words: readonly string[], text: string): Pick<TextHit, 'frequencies' | 'length'> {
  const padded = ` ${text} `
  const count = (word: string) => {
    const wanted = ` ${word} `
    let found = 0
    for (let at = padded.indexOf(wanted); at >= 0; at = padded.indexOf(wanted, at + wanted.length - 1)) found++
    return found
  }
  return {frequencies: words.map(count), length: text.length}
}
