/** The meaning of a filter, for one document. What the indexes of a segment find must agree with it. */
import {
  type Condition,
  type Document,
  type ElementCondition,
  type FieldValue,
  type Filter,
  isGroup,
} from '../../entity/document.js'
import type {FieldType} from '../../entity/field.js'
import {parseJson} from '../../entity/json.js'
import {assert} from '../../errors/assert.js'
import {wordsTest} from '../text/word-tests.js'
import {boundOf, isNullTest, isTerms, isWords, type RangeOperator, widened} from './bound.js'
import {filteredValue, isSameKind, type Scalar, scalarReader} from './json-terms.js'

export type FieldTypes = ReadonlyMap<string, {readonly type: FieldType}>
/** A condition on `_id` finds it among the fields. */
export type FilterTest = (fields: Document['fields']) => boolean

/** Prepares a filter for many documents: its lists become sets, and its bounds get the types of their fields. */
export function filterTest({operator, conditions}: Filter, types: FieldTypes): FilterTest {
  const tests = conditions.map((part) => (isGroup(part) ? filterTest(part, types) : fieldTest(part, types)))
  if (operator === 'AND') return (fields) => tests.every((test) => test(fields))
  return (fields) => tests.some((test) => test(fields)) === (operator === 'OR')
}

function fieldTest(condition: Condition, types: FieldTypes): FilterTest {
  const isMet = conditionTest(condition, types.get(condition.field)?.type)
  return (fields) => {
    const value = fields[condition.field]
    assert(value !== undefined, 'a stored document has every field')
    return isMet(value)
  }
}

/** Returns the test of whether a value of a field of this type meets the condition. */
export function conditionTest(condition: Condition, type: FieldType | undefined): (value: FieldValue) => boolean {
  if (isNullTest(condition)) return (value) => (value === null) === (condition.operator === 'IS NULL')
  if (isWords(condition)) {
    const hasWords = wordsTest(condition)
    return (value) => typeof value === 'string' && hasWords(value)
  }
  if (isTerms(condition)) {
    const wanted = new Set<FieldValue>(condition.value.map((value) => widened(value, type)))
    return someElement((element) => wanted.has(element), condition.operator === 'IN', type)
  }
  if (condition.operator === 'SOME') {
    const passes = elementTest(condition)
    return someElement((element) => passes(String(element)), true, type)
  }
  assert(type !== undefined, `${condition.field} has a type`)
  const bound = boundOf(type, condition.operator, condition.value)
  return (value) => {
    if (value === null) return false
    assert(typeof value === 'number' || typeof value === 'bigint', 'a range is over numbers')
    return typeof bound === 'boolean' ? bound : compare(value, bound.operator, bound.value)
  }
}

function someElement(test: (element: FieldValue) => boolean, isWanted: boolean, type: FieldType | undefined) {
  return (stored: FieldValue) => {
    const value = filteredValue(stored, type)
    return value !== null && (typeof value === 'object' ? value.some(test) : test(value)) === isWanted
  }
}

export function elementTest({path, test, value}: ElementCondition): (element: string) => boolean {
  const [scalarOf, operand] = [scalarReader(path), parseJson(value) as Scalar]
  return (element) => {
    const scalar = scalarOf(element)
    if (scalar === null || !isSameKind(scalar, operand)) return false
    if (test === 'PREFIX') return String(scalar).startsWith(String(operand))
    return test === 'CONTAINS' ? String(scalar).includes(String(operand)) : compare(scalar, test, operand)
  }
}

function compare(value: Scalar, operator: RangeOperator, bound: Scalar): boolean {
  switch (operator) {
    case '<':
      return value < bound
    case '<=':
      return value <= bound
    case '>':
      return value > bound
    case '>=':
      return value >= bound
    case '=':
      return value === bound
    case '!=':
      return value !== bound
  }
}
