/** Checks the size of a filter. Its cost grows with its conditions and values, and the stack with its depth. */
import {isGroup} from '../../entity/document.js'
import {limits} from '../../entity/limits.js'
import {type CodedError, paramError} from '../../errors/coded-error.js'

const {max: conditionsMax} = limits.conditions
const {max: valuesMax} = limits.values
const {max: depthMax} = limits.filterDepth

type SizedPart = SizedFilter | {readonly field: string; readonly operator: string; readonly value?: unknown}

export interface SizedFilter {
  readonly operator: string
  readonly conditions: readonly SizedPart[]
}

/** Throws PARAM_ERROR. */
export function checkFilterSize(filter: SizedFilter): void {
  const conditions = conditionsIn(filter, 1)
  // Each value of `HAS ALL` is a condition of its own.
  const count = conditions.reduce((sum, {operator, value}) => sum + (operator === 'HAS ALL' ? valuesIn(value) : 1), 0)
  if (count > conditionsMax) throw tooManyConditions(count)
  const values = conditions.reduce((sum, {value}) => sum + valuesIn(value), 0)
  if (values > valuesMax)
    throw paramError(`the lists in the filter have ${values} values, but at most ${valuesMax} are allowed`)
}

export function tooManyConditions(count: number): CodedError {
  return paramError(
    `the filter has ${count} conditions, but at most ${conditionsMax} are allowed; use IN for several values of one field`,
  )
}

type SizedCondition = Exclude<SizedPart, SizedFilter>

function conditionsIn({conditions}: SizedFilter, depth: number): readonly SizedCondition[] {
  if (depth > depthMax) throw paramError(`the filter has more than ${depthMax} levels of conditions`)
  return conditions.flatMap((part) => (isGroup(part) ? conditionsIn(part, depth + 1) : [part]))
}

function valuesIn(value: unknown): number {
  return Array.isArray(value) ? value.length : 0
}
