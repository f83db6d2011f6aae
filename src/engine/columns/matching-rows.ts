/**
 * Evaluates a filter for all rows of a segment, with the meaning of `filter/evaluate.ts`.
 *
 * Everything is a union. An OR adds the rows that meet its parts to one bitmap. An AND adds those that fail its parts,
 * and takes the complement. So a long list of `=` in an OR, or of `!=` in an AND, costs only the rows with those values.
 */
import {type Condition, conditionsOf, type FieldValue, type Filter, isGroup} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, emptyBitmap, type RowSet, rowSetOf} from '../bitmap.js'
import {filterTest} from '../filter/evaluate.js'
import {filteredValue} from '../filter/json-terms.js'
import {itemsPerStep, type Steps} from '../runtime/steps.js'
import {readingCost, type SegmentColumn} from './column.js'
import {addOtherRows} from './row-lists.js'

type ColumnsByField = ReadonlyMap<string, SegmentColumn>

export function* matchingRows(filter: Filter, columns: ColumnsByField, count: number): Steps<RowSet> {
  const conditions = conditionsOf(filter)
  const used = new Map(conditions.map(({field}) => [field, columnOf(columns, field)]))
  let isIndexed = true
  for (const column of used.values()) isIndexed &&= yield* column.prepareIndex()
  const rows = emptyBitmap(count)
  if (isIndexed) yield* new Unions(used, count).addRows(rows, filter, true)
  else yield* scanRows(rows, {filter, conditions: conditions.length}, used, count)
  return rowSetOf(rows)
}

export function columnOf(columns: ColumnsByField, field: string): SegmentColumn {
  const column = columns.get(field)
  assert(column !== undefined, 'the field is a scalar of the space')
  return column
}

class Unions {
  /** The work since the last step. */
  #items = 0

  constructor(
    private readonly columns: ColumnsByField,
    private readonly count: number,
  ) {}

  /** Adds the rows that meet the part or, if `isMet` is false, all others. */
  *addRows(target: Bitmap, part: Filter | Condition, isMet: boolean): Steps {
    if (this.#items >= itemsPerStep) {
      this.#items = 0
      yield
    }
    if (!isGroup(part)) {
      this.#items += 64 + target.length
      yield* columnOf(this.columns, part.field).addRows(target, part, isMet)
    } else if (part.operator === 'NONE') {
      yield* this.addRows(target, {...part, operator: 'OR'}, !isMet)
    } else if (isMet === (part.operator === 'OR') || part.conditions.length === 1) {
      for (const inner of part.conditions) yield* this.addRows(target, inner, isMet)
    } else {
      const others = emptyBitmap(this.count)
      for (const inner of part.conditions) yield* this.addRows(others, inner, !isMet)
      addOtherRows(target, this.count, others)
    }
  }
}

/** Reads each value once, however many conditions ask for it. */
function* scanRows(
  target: Bitmap,
  {filter, conditions}: {readonly filter: Filter; readonly conditions: number},
  columns: ColumnsByField,
  count: number,
): Steps {
  const test = filterTest(filter, columns)
  const fields: Record<string, FieldValue> = Object.create(null)
  for (let row = 0, items = 0; row < count; row++) {
    for (const [field, column] of columns) {
      const value = filteredValue(column.value(row), column.type)
      fields[field] = value
      items += readingCost(value) * conditions
    }
    if (test(fields)) addRow(target, row)
    if (items < itemsPerStep) continue
    items = 0
    yield
  }
}
