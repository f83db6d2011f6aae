/** Checks the conditions that Vearch does not have, and reduces them to the few kinds that engines know. */
import {type Condition, type ElementCondition, type Filter, isGroup, type WordCondition} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import {stringifyJson} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import type {Space} from '../../entity/space.js'
import {paramError} from '../../errors/coded-error.js'
import {analyserOfField, type FieldsAndIndexes, indexedScalars} from '../space-indexes.js'
import {isWords} from './bound.js'
import {emptyValues, pathLengthMax, pathTerm, type Scalar, type ValuePlace} from './json-terms.js'
import {numberReaders} from './number-readers.js'

type Part = Condition | Filter

export interface ClientCondition {
  readonly field: string
  readonly operator: string
  readonly value: unknown
}

export interface TypedPlace extends ValuePlace {
  readonly type: FieldType
}

const lists = ['IN', 'NOT IN', 'ONE OF', 'NONE OF']
const equalities = ['=', '!=', '<>', ...lists]
const comparisons = ['<', '<=', '>', '>=']
const textTests = ['PREFIX', 'CONTAINS']
const emptyTests = ['IS EMPTY', 'IS NOT EMPTY']
const wordOperators = ['HAS ANY WORD', 'HAS ALL WORDS', 'HAS PHRASE']
/** Vearch's tests expect `IN` to be refused for numbers, so `ONE OF` is the list for every type. */
const ownOperators = ['ONE OF', 'NONE OF', ...textTests, ...emptyTests, 'HAS ALL', ...wordOperators]

/** Finds a field, `_id`, or a path in a JSON field such as `meta.source`. Null if there is none. Throws PARAM_ERROR. */
export function placeOf(
  name: string,
  {space_properties: properties}: Pick<Space, 'space_properties'>,
): TypedPlace | null {
  if (name === '_id') return {field: name, type: FieldType.string}
  const own = Object.hasOwn(properties, name) ? properties[name] : undefined
  if (own !== undefined && own.field_type !== FieldType.json) return {field: name, type: own.field_type}
  const [field] = Object.keys(properties)
    .filter((field) => properties[field]?.field_type === FieldType.json && `${name}.`.startsWith(`${field}.`))
    .sort((a, b) => b.length - a.length)
  if (field === undefined) return null
  const path = name.slice(field.length)
  if (path.length > pathLengthMax) throw paramError(`a path in ${field} has at most ${pathLengthMax} characters`)
  return {field, path, type: FieldType.json}
}

/** Returns null for a condition that Vearch takes or refuses itself. Throws PARAM_ERROR. */
export function furtherCondition(condition: ClientCondition, space: FieldsAndIndexes): Part | null {
  const {field: name, operator} = condition
  const place = placeOf(name, space)
  if (place === null) {
    if (ownOperators.includes(operator)) throw paramError(`field:[${name}] not found in space fields`)
    return null
  }
  if (wordOperators.includes(operator)) return wordCondition(condition, space)
  if (!isFurther(condition, place)) return null
  const part = reduced(condition, place)
  if (name !== '_id' && !indexedScalars(space).has(place.field))
    throw paramError(`field:[${place.field}] not set index`)
  return part
}

function isFurther({operator, value}: ClientCondition, {field, type}: TypedPlace): boolean {
  if (ownOperators.includes(operator)) return true
  if (type === FieldType.json) return [...equalities, ...comparisons, 'IS NULL', 'IS NOT NULL'].includes(operator)
  if (!equalities.includes(operator)) return false
  if (type === FieldType.bool || field === '_id') return true
  return !lists.includes(operator) && isText(type) && typeof value === 'string'
}

function isText(type: FieldType): boolean {
  return type === FieldType.string || type === FieldType.stringArray
}

function reduced({field: name, operator, value}: ClientCondition, place: TypedPlace): Part {
  const {field, path, type} = place
  const wrong = (takes: string) => paramError(`${operator} on field:[${name}] takes ${takes}`)
  const scalar = (item: unknown) => scalarFor(place, item, name)
  const list = () => {
    if (!Array.isArray(value)) throw wrong('an array')
    return value.map(scalar)
  }
  if (type === FieldType.vector) throw wrong('no vector field')
  if (equalities.includes(operator)) {
    const values = lists.includes(operator) ? list() : [scalar(value)]
    return ['=', 'IN', 'ONE OF'].includes(operator) ? oneOf(place, values) : noneOf(place, values)
  }
  if (!isText(type) && type !== FieldType.json) throw wrong('a field of strings or of JSON')
  if (operator === 'HAS ALL') {
    const conditions = [...new Set(list())].map((each) => oneOf(place, [each]))
    if (conditions.length === 0) throw wrong('at least one value')
    return {operator: 'AND', conditions}
  }
  if (operator.startsWith('IS ')) {
    const has = operator.endsWith('NULL') ? hasValue(place) : isFilled(place)
    return operator.startsWith('IS NOT') ? has : not(has)
  }
  if (textTests.includes(operator) && typeof value !== 'string') throw wrong('a string')
  if (typeof value === 'boolean') throw wrong('a number or a string')
  return {
    field,
    operator: 'SOME',
    path,
    test: operator as ElementCondition['test'],
    value: stringifyJson(scalar(value)),
  }
}

function scalarFor({field, type}: TypedPlace, value: unknown, name: string): Scalar {
  const isNumber = typeof value === 'bigint' || Number.isFinite(value)
  const isScalar = isNumber || typeof value === 'string' || typeof value === 'boolean'
  if (type === FieldType.json && isScalar) return value as Scalar
  if (type === FieldType.bool && typeof value === 'boolean') return Number(value)
  if (isText(type) && (typeof value === 'string' || (field === '_id' && isNumber))) return String(value)
  let reason = 'it has another type'
  try {
    const number = numberReaders.get(type)?.read(value)
    if (number !== undefined) return number
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown
    reason = thrown.message
  }
  throw paramError(`field:[${name}] can not be compared with ${stringifyJson(value ?? null).slice(0, 100)}: ${reason}`)
}

function wordCondition({field, operator, value}: ClientCondition, space: FieldsAndIndexes): WordCondition {
  const analyser = analyserOfField(space, field)
  if (analyser === null) throw paramError(`field:[${field}] has no full-text index`)
  if (typeof value !== 'string' || value.length > limits.searchedText.max)
    throw paramError(`${operator} on field:[${field}] takes a string of up to ${limits.searchedText.max} characters`)
  return {field, operator: operator as WordCondition['operator'], value, analyser}
}

/** `values` are as the field stores them. */
export function oneOf({field, path}: ValuePlace, values: readonly Scalar[]): Condition {
  const element = (value: Scalar) => (path === undefined ? value : pathTerm(path) + stringifyJson(value))
  return {field, operator: 'IN', value: values.map(element) as readonly (string | number | bigint)[]}
}

/** The place has a value, and none of these. */
export function noneOf(place: ValuePlace, values: readonly Scalar[]): Part {
  const some = oneOf(place, values)
  if (place.path === undefined) return {...some, operator: 'NOT IN'} as Condition
  return {operator: 'AND', conditions: [hasValue(place), not(some)]}
}

function hasValue({field, path = ''}: ValuePlace): Condition {
  return {field, operator: 'IN', value: ['', ...emptyValues].map((rest) => pathTerm(path) + rest)}
}

function isFilled({field, path}: ValuePlace): Condition {
  if (path !== undefined) return {field, operator: 'IN', value: [pathTerm(path)]}
  return {field, operator: 'SOME', test: '>', value: '""'}
}

function not(part: Part): Filter {
  return {operator: 'NONE', conditions: [part]}
}

/** Whether servers that still run the former engine understand the filter. They would misread another one. */
export function isForAnyServer(part: Part): boolean {
  if (isGroup(part)) return part.operator !== 'NONE' && part.conditions.every(isForAnyServer)
  return part.field !== '_id' && part.operator !== 'SOME' && !isWords(part)
}
