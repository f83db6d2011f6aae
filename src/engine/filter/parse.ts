/**
 * Checks a client's filter against the space, with Vearch's codes and texts; see `docs/document-routes.md`. `further-conditions.ts` has what Vearch lacks.
 *
 * As in Vearch, operators are checked first, then the values of range conditions, then the fields of term conditions.
 * Vearch also merges conditions into intervals, which is not done here because it does not change their meaning.
 */

import {type Condition, type Filter, isGroup} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import {fieldTypeNames} from '../../entity/field-rules.js'
import {jsonType, stringifyJson} from '../../entity/json.js'
import {isOneOf} from '../../entity/maps.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {type FieldsAndIndexes, indexedScalars} from '../space-indexes.js'
import {isNullTest, type NullCondition, type RangeOperator, type TermCondition} from './bound.js'
import {type ClientCondition, furtherCondition} from './further-conditions.js'
import {numberReaders} from './number-readers.js'
import {checkFilterSize} from './size.js'

/** The `filters` of a request. Only the outer shape of this object has been checked. */
export interface ClientFilter {
  readonly operator: string
  readonly conditions: readonly (ClientCondition | ClientFilter)[]
}

type Range = Omit<ClientCondition, 'operator'> & {readonly operator: RangeOperator}

const rangeOperators: readonly RangeOperator[] = ['<', '<=', '>', '>=', '=', '!=']

/**
 * Returns null for a filter without conditions. Throws FILTER_OPERATOR_TYPE_ERR, FILTER_CONDITION_OPERATOR_TYPE_ERR or
 * PARAM_ERROR.
 */
export function parseFilter(filter: ClientFilter, space: FieldsAndIndexes): Filter | null {
  checkFilterSize(filter)
  return filterFrom(filter, space)
}

function filterFrom({operator, conditions: parts}: ClientFilter, space: FieldsAndIndexes): Filter | null {
  // Vearch's tests expect this to be refused, so negation has another name.
  if (operator === 'NOT') throw new CodedError('FILTER_OPERATOR_TYPE_ERR', 'to negate conditions, write NONE')
  if (operator !== 'AND' && operator !== 'OR' && operator !== 'NONE') throw new CodedError('FILTER_OPERATOR_TYPE_ERR')
  const conditions: ClientCondition[] = []
  const further: (Condition | Filter)[] = []
  for (const part of parts) {
    if (isGroup(part)) continue
    const reduced = furtherCondition(part, space)
    if (reduced === null) conditions.push(part)
    else further.push(reduced)
  }
  const tests = conditions.filter(isNullTest).map((test) => nullCondition(test, space))
  const checked = conditions.filter((condition) => !isNullTest(condition)).map(checkOperator)
  const indexed = indexedScalars(space)
  const ranges = checked.filter(isRange).map((range) => rangeCondition(range, space, indexed))
  const terms = checked.filter((each) => !isRange(each)).map((term) => termCondition(term, space, indexed))
  const groups = parts.filter((part) => isGroup(part)).map((group) => groupFrom(group, space))
  return parts.length === 0 ? null : {operator, conditions: [...ranges, ...terms, ...tests, ...further, ...groups]}
}

function groupFrom(group: ClientFilter, space: FieldsAndIndexes): Filter {
  const filter = filterFrom(group, space)
  if (filter === null) throw paramError('a filter inside a filter has no conditions')
  return filter
}

function nullCondition({field, operator}: ClientCondition, space: FieldsAndIndexes): NullCondition {
  const isVector = typeOf(field, space, 'parseNull') === FieldType.vector
  if (space.space_properties[field]?.nullable !== true)
    throw nested('parseNull', `field:[${field}] is not nullable, so every document has a value`)
  if (!isVector && !indexedScalars(space).has(field)) throw nested('parseNull', `field:[${field}] not set index`)
  return {field, operator: operator === 'IS NULL' ? 'IS NULL' : 'IS NOT NULL'}
}

function checkOperator({field, operator, value}: ClientCondition): Range | TermCondition {
  const range = operator === '<>' ? '!=' : operator
  if (isOneOf(rangeOperators, range)) return {field, operator: range, value}
  if (operator !== 'IN' && operator !== 'NOT IN')
    throw new CodedError('FILTER_CONDITION_OPERATOR_TYPE_ERR', `unsupported operator: ${operator}`)
  if (!Array.isArray(value))
    throw paramError(`json: cannot unmarshal ${jsonType(value)} into Go value of type []string`)
  const invalid = value.find((item) => typeof item !== 'string')
  if (invalid !== undefined)
    throw paramError(`json: cannot unmarshal ${jsonType(invalid)} into Go value of type string`)
  return {field, operator, value}
}

function isRange(condition: Range | TermCondition): condition is Range {
  return condition.operator !== 'IN' && condition.operator !== 'NOT IN'
}

function rangeCondition(
  {field, operator, value}: Range,
  space: FieldsAndIndexes,
  indexed: ReadonlySet<string>,
): Condition {
  const type = typeOf(field, space, 'parseRange')
  const range = numberReaders.get(type)
  if (range === undefined) throw notSupported('parseRange', field, type, operator)
  if (!indexed.has(field)) throw nested('parseRange', `field:[${field}] not set index`)
  try {
    return {field, operator, value: range.read(value)}
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown
    throw nested('parseRange', `${range.label} ${stringifyJson(value)} Unmarshal err ${thrown.message}`)
  }
}

function termCondition(condition: TermCondition, space: FieldsAndIndexes, indexed: ReadonlySet<string>): Condition {
  const {field, operator} = condition
  const type = typeOf(field, space, 'parseTerm')
  if (type !== FieldType.string && type !== FieldType.stringArray)
    throw notSupported('parseTerm', field, type, operator)
  if (!indexed.has(field)) throw nested('parseTerm', `field:[${field}] not set index, please check space`)
  return condition
}

function typeOf(field: string, space: FieldsAndIndexes, step: string): FieldType {
  const property = Object.hasOwn(space.space_properties, field) ? space.space_properties[field] : undefined
  if (property === undefined) throw nested(step, `field:[${field}] not found in space fields`)
  return property.field_type
}

function notSupported(step: string, field: string, type: FieldType, operator: string): CodedError {
  return nested(step, `field:[${field}] type is ${fieldTypeNames[type]} and operator ${operator} is not supported now`)
}

/** Vearch includes the whole message of the inner error. */
function nested(step: string, detail: string): CodedError {
  return paramError(`${step} err ${paramError(detail).message}`)
}
