/**
 * Translates an expression into the filter of the REST interface: conditions on single fields, joined by AND or OR. Negations
 * are moved to the conditions, and what has to be equal to one of several values becomes a list. Pure.
 */

import {type DocumentField, type DocumentSchema, fieldNamed} from '../../admin/topics/documents/document-schema.js'
import {FieldType} from '../../entity/field.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {shellWord} from '../../entity/shell-word.js'
import {type CodedError, misuse} from '../../errors/coded-error.js'
import {type Expression, parseExpression, quotedComparison} from './expression.js'

export interface DocumentFilter {
  readonly operator: 'AND' | 'OR' | 'NONE'
  readonly conditions: readonly (FieldCondition | DocumentFilter)[]
}

interface FieldCondition {
  readonly field: string
  readonly operator: string
  /** Absent where the operator is a test for null. */
  readonly value?: unknown
}

const opposite: Readonly<Record<string, string>> = {
  ...{'<': '>=', '<=': '>', '>': '<=', '>=': '<', '=': '!=', '!=': '='},
  ...{IN: 'NOT IN', 'NOT IN': 'IN'},
}
const mirrored: Readonly<Record<string, string>> = {'<': '>', '<=': '>=', '>': '<', '>=': '<='}

/** Errors: USAGE if the text is no expression, or says what a filter cannot. */
export function documentFilter(text: string, schema: DocumentSchema): DocumentFilter {
  return new FilterReader(text, schema).read(parseExpression(text), false)
}

class FilterReader {
  constructor(
    private readonly text: string,
    private readonly schema: DocumentSchema,
  ) {}

  read(expression: Expression, isNegated: boolean): DocumentFilter {
    switch (expression.type) {
      case 'not':
        return this.read(expression.of, !isNegated)
      case 'and':
      case 'or': {
        const operator = (expression.type === 'and') === isNegated ? 'OR' : 'AND'
        return joined(operator, [this.read(expression.left, isNegated), this.read(expression.right, isNegated)])
      }
      case 'compare':
        return this.#comparison(expression, isNegated)
      default:
        throw this.#wrong(sentence`it has a value without a comparison`)
    }
  }

  #comparison(expression: Expression & {readonly type: 'compare'}, isNegated: boolean): DocumentFilter {
    const isSwapped = expression.right.type === 'path'
    const [path, other] = isSwapped ? [expression.right, expression.left] : [expression.left, expression.right]
    if (path.type !== 'path' || !this.#isPlace(path.steps) || other.type === 'path') {
      const quoted = quotedComparison(expression, String(path.type === 'path' ? path.steps[0] : ''))
      if (quoted !== null) throw this.#wrong(sentence`a text needs quotes: ${quoted}`)
      throw this.#wrong(sentence`a condition compares one field with a value`)
    }
    const isNullTest = other.type === 'literal' && other.value === null && /^[!=]=$/.test(expression.operator)
    const field = {...this.#field(String(path.steps[0]), isNullTest), name: path.steps.join('.')}
    if (isNullTest) {
      const isNull = (expression.operator === '==') !== isNegated
      return {operator: 'AND', conditions: [{field: field.name, operator: isNull ? 'IS NULL' : 'IS NOT NULL'}]}
    }
    const values = this.#values(other)
    const isText = field.type === FieldType.string || field.type === FieldType.stringArray
    const sign = this.#restOperator(expression.operator, field, {isSwapped, isList: other.type === 'list'})
    const one = (operator: string, value: unknown): FieldCondition => {
      return {field: field.name, operator: isNegated ? (opposite[operator] ?? operator) : operator, value}
    }
    if (field.type === FieldType.json || sign === 'CONTAINS') {
      // A path may lack a value or have several, so no operator is the opposite of another.
      const condition = {field: field.name, operator: sign, value: sign === 'IN' ? values : values[0]}
      return {operator: 'AND', conditions: [isNegated ? {operator: 'NONE', conditions: [condition]} : condition]}
    }
    if (isText) {
      if (!['IN', '=', '!='].includes(sign))
        throw this.#wrong(sentence`${field.name} is a text: compare it with == or in`)
      return {operator: 'AND', conditions: [one(sign === '!=' ? 'NOT IN' : 'IN', values.map(String))]}
    }
    if (sign !== 'IN') return {operator: 'AND', conditions: [one(sign, values[0])]}
    return {operator: isNegated ? 'AND' : 'OR', conditions: values.map((value) => one('=', value))}
  }

  /** The operator of the REST interface, with the field on its left side. */
  #restOperator(
    operator: string,
    field: Pick<DocumentField, 'name' | 'type'>,
    {isSwapped, isList}: Record<'isSwapped' | 'isList', boolean>,
  ) {
    const fieldIsIn = operator === (isSwapped ? 'contains' : 'in')
    const fieldContains = operator === (isSwapped ? 'in' : 'contains')
    if (!isList && fieldContains && field.type === FieldType.string) return 'CONTAINS'
    const hasElements = field.type === FieldType.stringArray || field.type === FieldType.json
    if (isList ? fieldIsIn : fieldContains && hasElements) return 'IN'
    if (operator === '==') return isList ? 'IN' : '='
    if (operator === '!=' && !isList) return '!='
    const mirror = mirrored[operator]
    if (mirror !== undefined && !isList) return isSwapped ? mirror : operator
    throw this.#wrong(sentence`${operator} is not possible in a filter on ${field.name}`)
  }

  /** A field, or keys in a JSON field. */
  #isPlace([name, ...keys]: readonly (string | number)[]): boolean {
    const isJson = this.schema.fields.some((field) => field.name === name && field.type === FieldType.json)
    return keys.every((key) => isJson && typeof key === 'string')
  }

  #field(name: string, isNullTest: boolean): Pick<DocumentField, 'name' | 'type'> {
    if (name === '_id') return {name, type: FieldType.string}
    const {db, space} = this.schema
    const field = fieldNamed(this.schema, name)
    if (field.type === FieldType.vector && isNullTest) return field
    if (field.type === FieldType.vector) throw this.#wrong(sentence`${name} is a vector`)
    if (field.isIndexed) return field
    throw misuse(
      sentence`a filter on ${name} needs an index on it`,
      sentence`to add one while the space is in use: vearchctl space index add ${shellWord(db)}/${shellWord(space)} ${shellWord(name)} INVERTED`,
    )
  }

  #values(expression: Expression): unknown[] {
    if (expression.type === 'list') return expression.items.flatMap((item) => this.#values(item))
    if (expression.type === 'literal' && expression.value !== null) return [expression.value]
    throw this.#wrong(sentence`a condition compares one field with a value`)
  }

  #wrong(reason: Text): CodedError {
    return misuse(sentence`--filter ${this.text}: ${reason}`, sentence`example: price < 50 && tag in ["a", "b"]`)
  }
}

function joined(operator: 'AND' | 'OR', parts: readonly DocumentFilter[]): DocumentFilter {
  const conditions = parts.flatMap((part) =>
    part.conditions.length === 1 || part.operator === operator ? part.conditions : [part],
  )
  return {operator, conditions: operator === 'OR' ? merged(conditions) : conditions}
}

/** `tag == "a" || tag == "b"` is one list. */
function merged(conditions: DocumentFilter['conditions']): DocumentFilter['conditions'] {
  const found: (FieldCondition | DocumentFilter)[] = []
  for (const condition of conditions) {
    const list = 'value' in condition && condition.operator === 'IN' ? condition : undefined
    const same = found.findIndex((each) => 'value' in each && each.operator === 'IN' && each.field === list?.field)
    const earlier = found[same]
    if (list === undefined || earlier === undefined || !('value' in earlier)) found.push(condition)
    else found[same] = {...earlier, value: [...(earlier.value as unknown[]), ...(list.value as unknown[])]}
  }
  return found
}
