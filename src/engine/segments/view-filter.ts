/** Filters a part by conditions that its columns do not answer: those on ids and on words. The columns get the rest. */
import {type Condition, conditionsOf, type Filter, isGroup, type WordCondition} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {
  addRow,
  type Bitmap,
  emptyBitmap,
  fullBitmap,
  type RowSet,
  rowSetOf,
  rowsInBoth,
  rowsWithout,
} from '../bitmap.js'
import {isTerms, isWords} from '../filter/bound.js'
import {conditionTest} from '../filter/evaluate.js'
import type {TaskPause} from '../runtime/runtime.js'
import {rowsWithWords, type TextPart} from '../text/find-texts.js'
import {wordsTest} from '../text/word-tests.js'
import type {PartView} from './part.js'
import type {EngineSchema} from './schema.js'
import {Tail} from './tail.js'
import {matchesAmong, rowsPassing} from './tail-filter.js'

/** Returns the live rows of each view that pass. Errors: PARAM_ERROR for a field that was dropped; those of `textPartOf` and `requireAnalyser`. */
export async function passingRows(
  views: readonly PartView[],
  filter: Filter,
  schema: EngineSchema,
  pause: TaskPause,
): Promise<RowSet[]> {
  const conditions = conditionsOf(filter)
  for (const {field} of conditions) requireColumn(schema, field)
  const isOfColumns = conditions.every(isOfColumn)
  const accepted: RowSet[] = []
  for (const view of views) {
    const rows = isOfColumns ? view.matching(filter, pause) : mixedRows(view, filter, schema, pause)
    accepted.push(rows instanceof Promise ? await rows : rows)
  }
  return accepted
}

export function requireColumn({columns}: EngineSchema, name: string): void {
  if (name !== '_id' && !columns.some(({field}) => field === name))
    throw paramError(`field:[${name}] not found in space fields`)
}

function isOfColumn(condition: Condition): boolean {
  return condition.field !== '_id' && !isWords(condition)
}

async function mixedRows(view: PartView, filter: Filter, schema: EngineSchema, pause: TaskPause): Promise<RowSet> {
  const meeting = async (rows: Bitmap, part: Condition | Filter) => {
    const whole: Filter = isGroup(part) ? part : {operator: 'AND', conditions: [part]}
    if (conditionsOf(whole).every(isOfColumn)) return rowsInBoth(rows, (await view.matching(whole, pause)).bitmap)
    if (isGroup(part)) return null
    if (!isWords(part)) return rowsWithIds(view, rows, part, pause)
    requireAnalyser(schema, part)
    const found = rowsInBoth(rows, await rowsWithWords(textPartOf(view, schema, part.field), part, pause))
    if (part.operator !== 'HAS PHRASE') return found
    const hasPhrase = wordsTest(part)
    const textAt = (row: number) => view.part.value(part.field, row)
    return rowsPassing(found, textAt, (text) => hasPhrase(String(text)), pause)
  }
  return rowSetOf(await matchesAmong(view.live?.bitmap ?? fullBitmap(view.count), filter, meeting))
}

/** Terms of one analyser do not match an index built with another. `replaced` makes the router retry once its metadata is current. */
function requireAnalyser({texts}: EngineSchema, {field, analyser}: WordCondition): void {
  if (!texts.some((column) => column.field === field && column.analyser !== analyser)) return
  const detail = `the router and the partition have different analysers for field:[${field}], repeat later`
  throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true, facts: {replaced: true}})
}

async function rowsWithIds({part, count}: PartView, rows: Bitmap, condition: Condition, pause: TaskPause) {
  // A tail knows only the newest row of an id, which may be newer than the view.
  if (!isTerms(condition) || part instanceof Tail) {
    const meets = conditionTest(condition, FieldType.string)
    return rowsPassing(rows, (row) => part.id(row), meets, pause)
  }
  const listed = emptyBitmap(count)
  for (const id of condition.value) {
    const row = part.rowOf(String(id))
    if (row >= 0) addRow(listed, row)
  }
  await pause()
  return condition.operator === 'IN' ? rowsInBoth(rows, listed) : rowsWithout(rows, listed)
}

/** Errors: SEARCH_ENGINE_ERR if the index is not built yet. */
export function textPartOf(
  {part, count, live}: PartView,
  schema: EngineSchema,
  field: string,
  accepted: RowSet | null = null,
): TextPart {
  const column = schema.texts.find((column) => column.field === field)
  const index = column === undefined ? null : part.textIndex(column)
  if (index !== null) return {index, rows: count, live, accepted, id: (row) => part.id(row)}
  throw notBuiltYet(field)
}

export function notBuiltYet(field: string): CodedError {
  const reason = `IndexError: Index not trained: the index of ${field} is being built, repeat later`
  return new CodedError('SEARCH_ENGINE_ERR', reason, {retryable: true, facts: {isBuilding: true}})
}
