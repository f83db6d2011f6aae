/** Says which condition of a filter was refused, and what its field would take. */
import {type ClientCondition, placeOf} from '../engine/filter/further-conditions.js'
import {pathLengthMax} from '../engine/filter/json-terms.js'
import {type ClientFilter, parseFilter} from '../engine/filter/parse.js'
import {indexedScalars} from '../engine/space-indexes.js'
import {isGroup} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import {CodedError} from '../errors/coded-error.js'
import {namesLike} from './document-refusal.js'

export function withCondition(thrown: unknown, filter: ClientFilter, space: Space): unknown {
  if (!(thrown instanceof CodedError) || thrown.errorName === 'FILTER_OPERATOR_TYPE_ERR') return thrown
  const found = refusedIn(filter, space, 'filters')
  if (found === null || found.condition.field.length > pathLengthMax) return thrown
  const {condition, place} = found
  const advice = `${adviceFor(condition, space)}; see ${place}`
  return new CodedError(thrown.errorName, `${thrown.detail}; ${advice}`, {cause: thrown})
}

function refusedIn(
  {operator, conditions}: ClientFilter,
  space: Space,
  path: string,
): {readonly condition: ClientCondition; readonly place: string} | null {
  const position = conditions.findIndex((part) => isRefused({operator, conditions: [part]}, space))
  const refused = conditions[position]
  if (refused === undefined) return null
  const place = `${path}.conditions[${position}]`
  return isGroup(refused) ? refusedIn(refused, space, place) : {condition: refused, place}
}

function isRefused(filter: ClientFilter, space: Space): boolean {
  try {
    parseFilter(filter, space)
    return false
  } catch {
    return true
  }
}

function adviceFor({field: name, operator}: ClientCondition, space: Space): string {
  const place = placeOf(name, space)
  if (place === null) return namesLike(name, space.space_properties)
  const {field, type} = place
  if (type === FieldType.vector) return `${field} is a vector, so a filter cannot compare it`
  if (/WORD|PHRASE/.test(operator))
    return 'the operators for words are HAS ANY WORD, HAS ALL WORDS and HAS PHRASE, with an index FTS'
  if (field !== '_id' && !indexedScalars(space).has(field)) return `${field} needs a scalar index`
  const number = `<, <=, >, >=, = or != with ${type === FieldType.date ? 'seconds since 1970 or a date' : 'a number'}`
  const takes = operators[type] ?? `${number}, ONE OF or NONE OF with an array of them`
  return `${name} takes ${takes}${space.space_properties[field]?.nullable === true ? ', or IS NULL' : ''}`
}

const ofStrings = '=, !=, PREFIX or CONTAINS with a string, IN or NOT IN with an array of strings'
const operators: Partial<Record<FieldType, string>> = {
  [FieldType.string]: ofStrings,
  [FieldType.stringArray]: `${ofStrings}, HAS ALL, IS EMPTY`,
  [FieldType.bool]: '= or != with true or false',
  [FieldType.json]:
    '=, !=, <, <=, >, >=, PREFIX or CONTAINS with a value, IN, NOT IN or HAS ALL with an array, IS EMPTY',
}
