/** The reference implementation of filters, independent of the engine, whose results must agree with it. */
import {type Condition, type Document, type FieldValue, type Filter, isGroup} from '../../entity/document.js'
import type {FieldType} from '../../entity/field.js'
import {assert} from '../../errors/assert.js'
import {boundOf, isNullTest, isTerms, type RangeOperator} from './bound.js'

export type FieldTypes = ReadonlyMap<string, {readonly type: FieldType}>

export function matches(filter: Filter, document: Pick<Document, 'fields'>, fields: FieldTypes): boolean {
  const holds = (part: Condition | Filter) => {
    if (isGroup(part)) return matches(part, document, fields)
    const value = document.fields[part.field]
    assert(value !== undefined, `a stored document has every field, ${part.field} too`)
    return conditionTest(part, fields.get(part.field)?.type)(value)
  }
  return filter.operator === 'AND' ? filter.conditions.every(holds) : filter.conditions.some(holds)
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
