/**
 * The meaning of conditions, without an engine. Bounds are compared with plain arithmetic, and columns with the values
 * that they hold.
 */
import fc from 'fast-check'
import {describe, expect} from 'vitest'
import {columnsOf} from '../../src/engine/columns.js'
import {boundOf, type RangeOperator} from '../../src/engine/filter/bound.js'
import {compileFilter} from '../../src/engine/filter/compile.js'
import {matches} from '../../src/engine/filter/evaluate.js'
import {parseFilter} from '../../src/engine/filter/parse.js'
import {type Condition, type FieldValue, type Filter, isGroup} from '../../src/entity/document.js'
import {FieldType} from '../../src/entity/field.js'
import {assert} from '../../src/errors/assert.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {property} from '../harness/property.js'
import {indexed, spaceOf} from './spaces.js'

const operator = fc.constantFrom<RangeOperator>('<', '<=', '>', '>=', '=', '!=')
const int = fc.oneof(fc.integer(), fc.constantFrom(0, 2 ** 31 - 1, -(2 ** 31)))
const long = fc.oneof(fc.bigInt({min: -(2n ** 63n), max: 2n ** 63n - 1n}), fc.integer().map(BigInt))
const double = fc.double({noNaN: true, noDefaultInfinity: true}).map((value) => value + 0)
const float = fc.float({noNaN: true, noDefaultInfinity: true}).map((value) => value + 0)
const bound = fc.oneof(
  fc.bigInt({min: -(2n ** 65n), max: 2n ** 65n}),
  fc.double(),
  fc.float(),
  int,
  int.map((value) => value + 0.5),
)

/** Compares the exact values. JavaScript does not round bigints or numbers in comparisons. */
function holds(value: number | bigint, how: RangeOperator, other: number | bigint): boolean {
  switch (how) {
    case '<':
      return value < other
    case '<=':
      return value <= other
    case '>':
      return value > other
    case '>=':
      return value >= other
    case '=':
      return value >= other && value <= other
    case '!=':
      return value < other || value > other || Number.isNaN(other)
  }
}

function meets(type: FieldType, value: number | bigint, how: RangeOperator, other: number | bigint): boolean {
  const found = boundOf(type, how, other)
  return typeof found === 'boolean' ? found : holds(value, found.operator, found.value)
}

describe('a bound gives the same result as its condition for every value of a field of the type', () => {
  property('integer', [int, operator, bound], (value, how, other) => {
    expect(meets(FieldType.int, value, how, other)).toBe(holds(value, how, other))
  })
  property('long and date', [long, operator, bound], (value, how, other) => {
    expect(meets(FieldType.long, value, how, other)).toBe(holds(value, how, other))
    expect(meets(FieldType.date, value, how, other)).toBe(holds(value, how, other))
  })
  property('double', [double, operator, bound], (value, how, other) => {
    expect(meets(FieldType.double, value, how, other)).toBe(holds(value, how, Number(other)))
  })
  property('float, after the bound is rounded to 32 bits', [float, operator, bound], (value, how, other) => {
    expect(meets(FieldType.float, value, how, other)).toBe(holds(value, how, Math.fround(Number(other))))
  })
})

const space = spaceOf([
  indexed('i', 'integer'),
  indexed('l', 'long'),
  indexed('f', 'float'),
  indexed('d', 'double'),
  indexed('s', 'string'),
  indexed('tags', 'string_array'),
])
const {scalarByField} = columnsOf(space)
const text = fc.oneof(fc.string({maxLength: 3}), fc.constantFrom('a', 'b', '', "'", ' AND ', ','))
/** Some lists have more elements than the engine accepts at once. */
const wanted = fc
  .tuple(fc.array(text, {maxLength: 4}), fc.boolean())
  .map(([some, isLong]) => (isLong ? [...Array.from({length: 33}, (_, at) => `other ${at}`), ...some] : some))
const fields: fc.Arbitrary<Record<string, FieldValue>> = fc.record({
  i: int,
  l: long,
  f: float,
  d: double,
  s: text,
  tags: fc.array(text, {maxLength: 3}),
})
const condition: fc.Arbitrary<Condition> = fc.oneof(
  fc.record({field: fc.constant('i'), operator, value: fc.oneof(int, bound)}),
  fc.record({field: fc.constant('l'), operator, value: fc.oneof(long, bound)}),
  fc.record({field: fc.constant('f'), operator, value: fc.oneof(float, bound)}),
  fc.record({field: fc.constant('d'), operator, value: fc.oneof(double, bound)}),
  fc.record({
    field: fc.constantFrom('s', 'tags'),
    operator: fc.constantFrom('IN', 'NOT IN'),
    value: wanted,
  }),
)
// an AND of ORs is compiled into all their combinations, so a random filter must not be large
const {filter} = fc.letrec<{filter: Filter}>((tie) => ({
  filter: fc.record({
    operator: fc.constantFrom('AND', 'OR'),
    conditions: fc.array(fc.oneof({maxDepth: 2}, condition, tie('filter')), {minLength: 1, maxLength: 3}),
  }),
}))

/** Few values, so that conditions on one field repeat, contradict and include each other. */
const small = fc.constantFrom(-1, 0, 1, 2)
const word = fc.constantFrom('a', 'b', 'c')
const nullableTypes = {i: 'integer', l: 'long', f: 'float', d: 'double', s: 'string', tags: 'string_array'}
const {scalarByField: nullableByField} = columnsOf(
  spaceOf(
    Object.entries(nullableTypes).flatMap(([name, type]) => [
      indexed(name, type),
      {...indexed(`${name}_or_null`, type), nullable: true},
    ]),
  ),
)
const few = fc.constantFrom(...nullableByField.values()).map(({field, type, isNullable}) => {
  const values: fc.Arbitrary<FieldValue> =
    type === FieldType.string
      ? word
      : type === FieldType.stringArray
        ? fc.uniqueArray(word)
        : type === FieldType.long
          ? small.map(BigInt)
          : small
  return {field, values: isNullable ? fc.option(values, {freq: 3}) : values}
})

function manyOn(field: string): fc.Arbitrary<Filter> {
  const isText = /^(s|tags)/.test(field)
  const onValue: fc.Arbitrary<Condition> = isText
    ? fc.record({field: fc.constant(field), operator: fc.constantFrom('IN', 'NOT IN'), value: fc.array(word)})
    : fc.record({field: fc.constant(field), operator, value: fc.oneof(small, fc.constantFrom(0.5, NaN, 2 ** 70))})
  const onNull = fc.record({field: fc.constant(field), operator: fc.constantFrom('IS NULL', 'IS NOT NULL')})
  const one = fc.oneof({weight: 9, arbitrary: onValue}, {weight: 1, arbitrary: onNull})
  const group = (part: fc.Arbitrary<Condition | Filter>, maxLength: number): fc.Arbitrary<Filter> =>
    fc.record({
      operator: fc.constantFrom('AND', 'OR'),
      conditions: fc.array(part, {minLength: 1, maxLength}),
    })
  return group(fc.oneof({weight: 4, arbitrary: one}, {weight: 1, arbitrary: group(one, 4)}), 6)
}

const opposite = {
  '<': '>=',
  '>=': '<',
  '>': '<=',
  '<=': '>',
  '=': '!=',
  '!=': '=',
  IN: 'NOT IN',
  'NOT IN': 'IN',
  'IS NULL': 'IS NOT NULL',
  'IS NOT NULL': 'IS NULL',
} as const

function negated({operator, conditions}: Filter): Filter {
  return {
    operator: operator === 'AND' ? 'OR' : 'AND',
    conditions: conditions.map((part) =>
      isGroup(part) ? negated(part) : ({...part, operator: opposite[part.operator]} as Condition),
    ),
  }
}

function hasNumbers({conditions}: Filter): boolean {
  return conditions.every((part) => (isGroup(part) ? hasNumbers(part) : !Number.isNaN(part.value)))
}

describe('a column', () => {
  property('decodes every value as it was encoded', [fields], (values) => {
    for (const [name, value] of Object.entries(values)) {
      const column = scalarByField.get(name)
      expect(column?.decode(column.encode(value))).toEqual(value)
    }
  })
})

describe('a filter', () => {
  property('matches the same documents after it is compiled for the engine', [fields, filter], (values, asked) => {
    const alternatives = compileFilter(asked, scalarByField)
    const row = new Map(
      [...scalarByField.values()].map((column) => [column.name, column.encode(values[column.field] ?? 0)]),
    )
    const isFound = alternatives.some((alternative) => alternative.every(({text: condition}) => isTrue(condition, row)))
    expect(isFound).toBe(matches(asked, {fields: values}, scalarByField))
  })

  property(
    'matches the same documents if many conditions are on one field',
    [few.chain(({field, values}) => fc.tuple(fc.constant(field), values, manyOn(field)))],
    ([field, value, asked]) => {
      const column = nullableByField.get(field)
      assert(column !== undefined, `${field} is a field`)
      const row = new Map([[column.name, column.encode(value)]])
      const alternatives = compileFilter(asked, nullableByField)
      const isFound = alternatives.some((alternative) =>
        alternative.every(({text: condition}) => isTrue(condition, row)),
      )
      expect(isFound).toBe(matches(asked, {fields: {[field]: value}}, nullableByField))
    },
  )

  property(
    'matches the opposite documents if the operator and every condition are negated',
    [fields, filter],
    (values, asked) => {
      fc.pre(hasNumbers(asked))
      const isMatch = matches(asked, {fields: values}, scalarByField)
      expect(matches(negated(asked), {fields: values}, scalarByField)).toBe(!isMatch)
    },
  )

  const written = fc.record({
    field: fc.constantFrom('i', 'l', 'f', 'd', 's', 'tags', 'x', 'constructor'),
    operator: fc.constantFrom('<', '<=', '>', '>=', '=', '<>', '!=', 'IN', 'NOT IN', 'LIKE'),
    value: fc.oneof(fc.array(text, {maxLength: 2}), bound, fc.anything({maxDepth: 1})),
  })

  property(
    'from a client is either evaluated or refused with a coded error',
    [fields, fc.array(written, {minLength: 1, maxLength: 3})],
    (values, conditions) => {
      let parsed: Filter | null
      try {
        parsed = parseFilter({operator: 'AND', conditions}, space)
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(CodedError)
        return
      }
      expect(parsed?.conditions).toHaveLength(conditions.length)
      if (parsed !== null) expect(typeof matches(parsed, {fields: values}, scalarByField)).toBe('boolean')
    },
  )
})

/**
 * Evaluates the part of the engine's filter language that `compileFilter` uses: `c < 1`, `c IN ('a','b')`, joined by
 * AND, or by OR within brackets.
 */
function isTrue(expression: string, row: ReadonlyMap<string, unknown>): boolean {
  const quoted: string[] = []
  const bare = expression.replace(/'([^']*)'/g, (_, inner: string) => `'${quoted.push(inner) - 1}'`)
  const literalOf = (literal: string) =>
    literal.startsWith("'") ? quoted[Number(literal.slice(1, -1))] : Number(literal)
  const term = (one: string): boolean => {
    const [, column = '', how = '', rest = ''] =
      /^(\w+) (NOT CONTAIN_ANY|CONTAIN_ANY|NOT IN|IN|[<>=!]+) (.+)$/.exec(one) ?? []
    const value = row.get(column)
    assert(value !== undefined, `${one} is a term`)
    if (!/IN$|ANY$/.test(how)) return holds(value as number, how as RangeOperator, literalOf(rest) as number)
    const wanted = rest.slice(1, -1).split(',').map(literalOf)
    return [value].flat().some((each) => wanted.includes(each as string)) !== how.startsWith('NOT')
  }
  const evaluate = (text: string): boolean => {
    const [alternatives, conditions] = [split(text, ' OR '), split(text, ' AND ')]
    if (alternatives.length > 1) return alternatives.some(evaluate)
    if (conditions.length > 1) return conditions.every(evaluate)
    return text.startsWith('(') ? evaluate(text.slice(1, -1)) : term(text)
  }
  return evaluate(bare)
}

/** Splits the text at the separators that are outside all brackets. */
function split(text: string, by: string): string[] {
  const parts: string[] = []
  for (const piece of text.split(by)) {
    const begun = parts.at(-1)
    if (begun !== undefined && begun.split('(').length > begun.split(')').length)
      parts.push(`${parts.pop()}${by}${piece}`)
    else parts.push(piece)
  }
  return parts
}
