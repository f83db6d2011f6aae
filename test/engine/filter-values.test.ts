/** The meaning of conditions, without an engine. Bounds are compared with plain arithmetic. */
import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {columnSpecsOf} from '../../src/engine/columns/column-spec.js'
import {boundOf, type RangeOperator} from '../../src/engine/filter/bound.js'
import {filterTest} from '../../src/engine/filter/evaluate.js'
import {parseFilter} from '../../src/engine/filter/parse.js'
import {type Condition, type FieldValue, type Filter, isGroup} from '../../src/entity/document.js'
import {FieldType} from '../../src/entity/field.js'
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
const scalarByField = new Map(columnSpecsOf(space).map((spec) => [spec.field, spec]))
const text = fc.oneof(fc.string({maxLength: 3}), fc.constantFrom('a', 'b', '', "'", ' AND ', ','))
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
    value: fc.array(text, {maxLength: 4}),
  }),
)
const {filter} = fc.letrec<{filter: Filter}>((tie) => ({
  filter: fc.record({
    operator: fc.constantFrom('AND', 'OR'),
    conditions: fc.array(fc.oneof({maxDepth: 2}, condition, tie('filter')), {minLength: 1, maxLength: 3}),
  }),
}))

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
      isGroup(part)
        ? negated(part)
        : ({...part, operator: opposite[part.operator as keyof typeof opposite]} as Condition),
    ),
  }
}

function hasNumbers({conditions}: Filter): boolean {
  return conditions.every((part) => (isGroup(part) ? hasNumbers(part) : !Number.isNaN(part.value)))
}

describe('a filter', () => {
  property(
    'matches the opposite documents if the operator and every condition are negated',
    [fields, filter],
    (values, asked) => {
      fc.pre(hasNumbers(asked))
      const isMatch = filterTest(asked, scalarByField)(values)
      expect(filterTest(negated(asked), scalarByField)(values)).toBe(!isMatch)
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
      if (parsed !== null) expect(typeof filterTest(parsed, scalarByField)(values)).toBe('boolean')
    },
  )
})
