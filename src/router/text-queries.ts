/** Reads the `texts` of a search: the words to look for in each field. */
import {analyserOfField} from '../engine/space-indexes.js'
import type {WordCondition} from '../entity/document.js'
import type {AnalyserName} from '../entity/field.js'
import {limits} from '../entity/limits.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'

/** One element of `texts`, as the client sent it. */
export interface TextQuery {
  readonly field: string
  readonly text: string
  /** How much the text counts beside other texts and the vectors. */
  readonly weight: number | undefined
  readonly match?: string | undefined
}

export interface SearchedText extends Pick<TextQuery, 'field' | 'text' | 'weight'> {
  readonly analyser: AnalyserName
  /** What a hit needs beyond any of the words. */
  readonly condition: WordCondition | null
}

const operators = new Map<string, WordCondition['operator'] | null>([
  ['any', null],
  ['all', 'HAS ALL WORDS'],
  ['phrase', 'HAS PHRASE'],
])

/** `queries` is the number of query vectors for each field. Throws PARAM_ERROR. */
export function readTextQueries(space: Space, texts: readonly TextQuery[], queries: number): readonly SearchedText[] {
  if (texts.length === 0) return []
  if (queries > 1) throw paramError(`a search with texts takes one vector for each field, not ${queries}`)
  const {max: textMax} = limits.searchedText
  return texts.map(({field, text, weight, match = 'any'}) => {
    if (!Object.hasOwn(space.space_properties, field)) throw paramError(`field:[${field}] not found in space fields`)
    const [analyser, operator] = [analyserOfField(space, field), operators.get(match)]
    if (analyser === null)
      throw paramError(`field:[${field}] has no full-text index: add an index of type FTS to search its text`)
    if (text.length > textMax) throw paramError(`text for field:[${field}] is longer than ${textMax} characters`)
    if (!((weight ?? 1) > 0)) throw paramError(`weight of the text for field:[${field}] should be larger than 0`)
    if (operator === undefined) throw paramError(`match of the text for field:[${field}] should be any, all or phrase`)
    return {field, text, weight, analyser, condition: operator && {field, operator, value: text, analyser}}
  })
}
