/**
 * Adapts a range condition to the values that its field's type can hold, so that the engine compares values of the same
 * type: an integer field has no fractions and a limited range, a float field has 32-bit precision.
 *
 * The result is `true` or `false` for a condition that every document meets, or none.
 */
import type {Condition, WordCondition} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'

export type TermCondition = Extract<Condition, {operator: 'IN' | 'NOT IN'}>
export type NullCondition = Extract<Condition, {operator: 'IS NULL' | 'IS NOT NULL'}>
export type RangeCondition = Extract<Condition, {value: number | bigint}>
export type RangeOperator = RangeCondition['operator']
export type Bound = boolean | {readonly operator: RangeOperator; readonly value: number | bigint}

export function isTerms(condition: Condition): condition is TermCondition {
  return typeof condition.value === 'object'
}

export function isWords(condition: Condition): condition is WordCondition {
  return 'analyser' in condition
}

export function isNullTest(condition: {readonly operator: string}): condition is NullCondition {
  return condition.operator === 'IS NULL' || condition.operator === 'IS NOT NULL'
}

const ranges: ReadonlyMap<FieldType, {readonly min: bigint; readonly max: bigint}> = new Map([
  [FieldType.int, {min: -(2n ** 31n), max: 2n ** 31n - 1n}],
  [FieldType.long, {min: -(2n ** 63n), max: 2n ** 63n - 1n}],
  [FieldType.date, {min: -(2n ** 63n), max: 2n ** 63n - 1n}],
])

export function boundOf(type: FieldType, operator: RangeOperator, value: number | bigint): Bound {
  const range = ranges.get(type)
  const number = type === FieldType.float ? Math.fround(Number(value)) : Number(value)
  if (Number.isNaN(number)) return operator === '!='
  if (!Number.isFinite(number)) return beyond(operator, number > 0 ? '<' : '>')
  if (range === undefined) return {operator, value: number === 0 ? 0 : number}
  if (!Number.isInteger(number)) return fractional(type, operator, number)
  const whole = BigInt(value)
  if (whole > range.max) return beyond(operator, '<')
  if (whole < range.min) return beyond(operator, '>')
  return {operator, value: type === FieldType.int ? Number(whole) : whole}
}

/** A number as a field of this type stores it. The field may have been widened since the number was read. */
export function widened<Value>(value: Value, type: FieldType | undefined): Value | number | bigint {
  if (type === FieldType.long) return Number.isInteger(value) ? BigInt(value as number) : value
  return type === FieldType.double && typeof value === 'bigint' ? Number(value) : value
}

/** The result for a bound outside the field's range, with every value of the field on its `side`. */
function beyond(operator: RangeOperator, side: '<' | '>'): boolean {
  return operator === '!=' || operator.startsWith(side)
}

function fractional(type: FieldType, operator: RangeOperator, value: number): Bound {
  if (operator === '=' || operator === '!=') return operator === '!='
  return operator.startsWith('<') ? boundOf(type, '<=', Math.floor(value)) : boundOf(type, '>=', Math.ceil(value))
}
