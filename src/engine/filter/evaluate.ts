/** The meaning of a filter, for one document. What the indexes of a segment find must agree with it. */
import {type Condition, type Document, type FieldValue, type Filter, isGroup} from '../../entity/document.js'
import type {FieldType} from '../../entity/field.js'
import {assert} from '../../errors/assert.js'
import {boundOf, isNullTest, isTerms, type RangeOperator} from './bound.js'

export type FieldTypes = ReadonlyMap<string, {readonly type: FieldType}>
export type FilterTest = (fields: Document['fields']) => boolean

export function matches(filter: Filter, document: Pick<Document, 'fields'>, types: FieldTypes): boolean {
  return filterTest(filter, types)(document.fields)
}

/** Prepares a filter for many documents: its lists become sets, and its bounds get the types of their fields. */
export function filterTest({operator, conditions}: Filter, types: FieldTypes): FilterTest {
  const tests = conditions.map((part) => (isGroup(part) ? filterTest(part, types) : fieldTest(part, types)))
  if (operator === 'AND') return (fields) => tests.every((test) => test(fields))
  return (fields) => tests.some((test) => test(fields))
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
  if (isTerms(condition)) {
    const wanted = new Set<FieldValue>(condition.value)
    const isWanted = (element: FieldValue) => wanted.has(element)
    return (value) =>
      value !== null &&
      (typeof value === 'object' ? value.some(isWanted) : isWanted(value)) === (condition.operator === 'IN')
  }
  assert(type !== undefined, `${condition.field} has a type`)
  const bound = boundOf(type, condition.operator, condition.value)
  return (value) => {
    if (value === null) return false
    assert(typeof value === 'number' || typeof value === 'bigint', 'a range is over numbers')
    return typeof bound === 'boolean' ? bound : compare(value, bound.operator, bound.value)
  }
}

function compare(value: number | bigint, operator: RangeOperator, bound: number | bigint): boolean {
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
