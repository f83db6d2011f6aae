/** Filters the rows of a tail, one condition after the other. `../filter/evaluate.ts` defines what a filter means. */
import {type Condition, type FieldValue, type Filter, isGroup} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, fullBitmap, nextRow, type RowSet, rowSetOf, rowsWithout} from '../bitmap.js'
import {readingCost} from '../columns/column.js'
import type {ColumnSpec} from '../columns/column-spec.js'
import {conditionTest} from '../filter/evaluate.js'
import type {TaskPause} from '../runtime/runtime.js'

interface TailColumns {
  readonly columns: readonly ColumnSpec[]
  readerOf(column: ColumnSpec): (row: number) => FieldValue
  readonly count: number
}

/** In the units of `readingCost`: 512 numbers, or 64 KB of text. */
const costBetweenPauses = 8_192

export async function matchingTailRows(filter: Filter, tail: TailColumns, pause: TaskPause): Promise<RowSet> {
  const meeting = async (rows: Bitmap, condition: Condition | Filter) => {
    if (isGroup(condition)) return null
    const column = tail.columns.find(({field}) => field === condition.field)
    assert(column !== undefined, `${condition.field} is a scalar field`)
    const [meets, valueAt] = [conditionTest(condition, column.type), tail.readerOf(column)]
    return rowsPassing(rows, valueAt, meets, pause)
  }
  return rowSetOf(await matchesAmong(fullBitmap(tail.count), filter, meeting))
}

/**
 * Each part of a group gets only the rows that the parts before it have left undecided. `meeting` returns those of them that meet a part; for a
 * group, it may return null to be asked for each of its parts.
 */
export async function matchesAmong(
  rows: Bitmap,
  part: Condition | Filter,
  meeting: (rows: Bitmap, part: Condition | Filter) => Promise<Bitmap | null>,
): Promise<Bitmap> {
  const whole = await meeting(rows, part)
  if (whole !== null) return whole
  assert(isGroup(part), 'a condition is answered')
  let undecided = rows
  for (const inner of part.conditions) {
    const matches = await matchesAmong(undecided, inner, meeting)
    undecided = part.operator === 'AND' ? matches : rowsWithout(undecided, matches)
  }
  return part.operator === 'OR' ? rowsWithout(rows, undecided) : undecided
}

export async function rowsPassing(
  rows: Bitmap,
  valueAt: (row: number) => FieldValue,
  test: (value: FieldValue) => boolean,
  pause: TaskPause,
): Promise<Bitmap> {
  const matches = new Uint32Array(rows.length)
  for (let row = nextRow(rows, 0); row >= 0; await pause()) {
    for (let left = costBetweenPauses; row >= 0 && left > 0; row = nextRow(rows, row + 1)) {
      const value = valueAt(row)
      if (test(value)) addRow(matches, row)
      left -= readingCost(value)
    }
  }
  return matches
}
