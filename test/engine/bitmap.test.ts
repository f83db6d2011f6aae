/** Bitmaps agree with lists of rows. */
import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {
  addRow,
  type Bitmap,
  emptyBitmap,
  fullBitmap,
  hasRow,
  nextRow,
  removeRow,
  rowCount,
  rowsInBoth,
  rowsWithout,
} from '../../src/engine/bitmap.js'
import {property} from '../harness/property.js'

/** For each row, whether the set has it. */
const members = fc.array(fc.boolean(), {maxLength: 200, size: 'max'})

function bitmapOf(isMember: readonly boolean[]): Bitmap {
  const bitmap = emptyBitmap(isMember.length)
  for (const [row, is] of isMember.entries()) if (is) addRow(bitmap, row)
  return bitmap
}

function listed(bitmap: Bitmap): number[] {
  const rows: number[] = []
  for (let row = nextRow(bitmap, 0); row >= 0; row = nextRow(bitmap, row + 1)) rows.push(row)
  return rows
}

const rowsWhere = (isMember: readonly boolean[]) => [...isMember.keys()].filter((row) => isMember[row])

describe('a bitmap', () => {
  property('has, lists and counts the rows that were added', [members], (isMember) => {
    const bitmap = bitmapOf(isMember)
    expect(isMember.map((_, row) => hasRow(bitmap, row))).toEqual(isMember)
    expect(listed(bitmap)).toEqual(rowsWhere(isMember))
    expect(rowCount(bitmap)).toBe(rowsWhere(isMember).length)
  })

  property('that is full has whole registers, and no bit after its last row', [members], (isMember) => {
    const bitmap = fullBitmap(isMember.length)
    expect([bitmap.byteLength % 16, rowCount(bitmap)]).toEqual([0, isMember.length])
    for (const [row, is] of isMember.entries()) if (!is) removeRow(bitmap, row)
    expect(listed(bitmap)).toEqual(rowsWhere(isMember))
  })

  property('is intersected with and subtracted from one of any length', [members, members], (a, b) => {
    expect(listed(rowsInBoth(bitmapOf(a), bitmapOf(b)))).toEqual(rowsWhere(a).filter((row) => b[row]))
    expect(listed(rowsWithout(bitmapOf(a), bitmapOf(b)))).toEqual(rowsWhere(a).filter((row) => !b[row]))
  })
})
