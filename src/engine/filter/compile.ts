/**
 * Translates a filter into expressions of zvec's filter language.
 *
 * The result is a list of alternatives: a document matches if it meets any of them, and an empty list matches nothing.
 * An AND becomes one alternative, an OR one for each condition, and an AND of ORs one for each combination of theirs.
 * Before that, the conditions on each field are merged (`merge-tests.ts`).
 * zvec's own OR is not used, because it is wrong if only some of its fields are indexed (350 rows of 393) and for string
 * arrays (810 of 824).
 */
import {type Condition, type Filter, isGroup} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {nullText, type ScalarColumn} from '../columns.js'
import {quoteText} from '../safe-text.js'
import {boundOf, isNullTest, isTerms, type NullCondition} from './bound.js'
import {both, type EngineFilter, everything} from './engine-filter.js'
import {mergeAll, mergeAny, type Test, type TestedValue} from './merge-tests.js'
import {checkFilterSize} from './size.js'

/** zvec refuses longer lists after CONTAIN_ANY. */
const containMax = 32

export function compileFilter(
  filter: Filter | null,
  columnOf: ReadonlyMap<string, ScalarColumn>,
): readonly EngineFilter[] {
  if (filter === null) return [everything]
  // routers of earlier versions do not check the size
  checkFilterSize(filter)
  return alternativesOf(filter, columnOf)
}

function alternativesOf(filter: Filter, columnOf: ReadonlyMap<string, ScalarColumn>): readonly EngineFilter[] {
  const isAnd = filter.operator === 'AND'
  const ofField = new Map<string, Condition[]>()
  const compiled: (readonly EngineFilter[])[] = []
  for (const part of flat(filter)) {
    if (isGroup(part)) {
      compiled.push(alternativesOf(part, columnOf))
      continue
    }
    const conditions = ofField.get(part.field)
    if (conditions === undefined) ofField.set(part.field, [part])
    else conditions.push(part)
  }
  for (const [field, conditions] of ofField) {
    const column = columnOf.get(field)
    assert(column !== undefined, `field ${field} is a scalar of the space`)
    const texts = isAnd ? [textOfAll(column, conditions)] : textsOfAny(column, conditions)
    compiled.push(texts.flatMap((text) => filterOf(column, text)))
  }
  if (isAnd) return compiled.reduce(combined, [everything])
  const all = compiled.flat()
  return all.includes(everything) ? [everything] : all
}

/** The parts of a filter, with those of the filters in it that have the same operator. */
function flat({operator, conditions}: Filter): readonly (Condition | Filter)[] {
  return conditions.flatMap((part) => (isGroup(part) && part.operator === operator ? flat(part) : [part]))
}

function filterOf({name}: ScalarColumn, text: boolean | string): readonly EngineFilter[] {
  if (typeof text === 'boolean') return text ? [everything] : []
  return [[{column: name, text}]]
}

function combined(left: readonly EngineFilter[], right: readonly EngineFilter[]): readonly EngineFilter[] {
  return left.flatMap((one) => right.map((other) => both(one, other)))
}

function textOfAll(column: ScalarColumn, conditions: readonly Condition[]): boolean | string {
  const tests = conditions.filter((condition) => !isNullTest(condition)).map((condition) => testOf(column, condition))
  if (conditions.some(({operator}) => operator === 'IS NULL')) {
    const isAlone = conditions.every(({operator}) => operator === 'IS NULL')
    return column.isNullable && isAlone && nullTest(column, true)
  }
  const texts = mergeAll(tests, isList(column)).map((test) => testText(column, test))
  return texts.includes(false) ? false : withValue(column, texts.filter((text) => text !== true).join(' AND ') || true)
}

/** One text for each way in which a value can meet any of the conditions. */
function textsOfAny(column: ScalarColumn, conditions: readonly Condition[]): readonly (boolean | string)[] {
  const tests = conditions.filter((condition) => !isNullTest(condition)).map((condition) => testOf(column, condition))
  const nullTests = new Set(conditions.filter(isNullTest).map(({operator}) => operator === 'IS NULL'))
  return [
    ...mergeAny(tests, isList(column)).map((test) => withValue(column, testText(column, test))),
    ...[...nullTests].map((isNull) => (column.isNullable ? nullTest(column, isNull) : !isNull)),
  ]
}

/** Null meets no condition on a value. */
function withValue(column: ScalarColumn, text: boolean | string): boolean | string {
  if (!column.isNullable || text === false) return text
  return text === true ? nullTest(column, false) : `${text} AND ${nullTest(column, false)}`
}

function nullTest(column: ScalarColumn, isNull: boolean): string {
  const {name} = column
  if (isList(column)) return `${name} ${isNull ? '' : 'NOT '}CONTAIN_ANY ('${nullText}')`
  return `${name} ${isNull ? '=' : '!='} '${nullText}'`
}

function isList({stored}: ScalarColumn): boolean {
  return stored === 'STRING_ARRAY'
}

function testOf({type}: ScalarColumn, condition: Exclude<Condition, NullCondition>): Test {
  if (isTerms(condition)) return {operator: condition.operator, values: condition.value}
  const bound = boundOf(type, condition.operator, condition.value)
  if (typeof bound === 'boolean') return {operator: bound ? 'NOT IN' : 'IN', values: []}
  const {operator, value} = bound
  if (operator === '=' || operator === '!=') return {operator: operator === '=' ? 'IN' : 'NOT IN', values: [value]}
  return {operator, value}
}

function testText(column: ScalarColumn, test: Test): boolean | string {
  const {name} = column
  if ('value' in test) return `${name} ${test.operator} ${literal(column, test.value)}`
  const {operator, values} = test
  const isWanted = operator === 'IN'
  const [first] = values
  if (first === undefined) return !isWanted
  if (values.length === 1 && typeof first !== 'string')
    return `${name} ${isWanted ? '=' : '!='} ${literal(column, first)}`
  const parts = chunks(values, isList(column) ? containMax : values.length)
  const how = isList(column) ? operator.replace('IN', 'CONTAIN_ANY') : operator
  const texts = parts.map((part) => `${name} ${how} (${part.map((value) => literal(column, value)).join(',')})`)
  return texts.length === 1 ? texts.join() : `(${texts.join(isWanted ? ' OR ' : ' AND ')})`
}

function literal({stored, encode}: ScalarColumn, value: TestedValue): string {
  if (typeof value === 'string') return quoteText(value)
  return stored === 'INT32' ? String(value) : `'${encode(value)}'`
}

function chunks<T>(items: readonly T[], size: number): T[][] {
  const count = Math.ceil(items.length / size)
  return Array.from({length: count}, (_, index) => items.slice(index * size, (index + 1) * size))
}
