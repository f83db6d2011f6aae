/** Filters the rows of a tail, one condition after the other. `../filter/evaluate.ts` defines what a filter means. */
import {type Condition, type FieldValue, type Filter, isGroup} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, emptyBitmap, fullBitmap, nextRow, type RowSet, rowSetOf, rowsWithout} from '../bitmap.js'
import type {ColumnSpec} from '../columns/column-spec.js'
import {conditionTest} from '../filter/evaluate.js'
import type {TaskPause} from '../runtime/runtime.js'

interface TailColumns {
  readonly columns: readonly ColumnSpec[]
  readonly values: ReadonlyMap<string, readonly FieldValue[]>
  readonly count: number
}

export async function matchingTailRows(filter: Filter, tail: TailColumns, pause: TaskPause): Promise<RowSet> {
  return rowSetOf(await matchesAmong(fullBitmap(tail.count), filter, tail, pause))
}

/** Each part of a group tests only the rows that the parts before it have left undecided. */
async function matchesAmong(
  rows: Bitmap,
  part: Condition | Filter,
  tail: TailColumns,
  pause: TaskPause,
): Promise<Bitmap> {
  if (!isGroup(part)) {
    await pause()
    return meeting(rows, part, tail)
  }
  let undecided = rows
  for (const inner of part.conditions) {
    const matches = await matchesAmong(undecided, inner, tail, pause)
    undecided = part.operator === 'AND' ? matches : rowsWithout(undecided, matches)
  }
  return part.operator === 'AND' ? undecided : rowsWithout(rows, undecided)
}

function meeting(rows: Bitmap, condition: Condition, {columns, values, count}: TailColumns): Bitmap {
  const column = columns.find(({field}) => field === condition.field)
  const stored = values.get(condition.field)
  assert(column !== undefined && stored !== undefined, `${condition.field} is a scalar field`)
  const meets = conditionTest(condition, column.type)
  const matches = emptyBitmap(count)
  for (let row = nextRow(rows, 0); row >= 0; row = nextRow(rows, row + 1)) {
    if (meets(stored[row] ?? null)) addRow(matches, row)
  }
  return matches
}
