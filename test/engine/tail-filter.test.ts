import {expect, test} from 'vitest'
import {fullBitmap} from '../../src/engine/bitmap.js'
import {rowsPassing} from '../../src/engine/segments/tail-filter.js'

test.each([
  [7, 1_024, 2],
  ['x'.repeat(100_000), 20, 20],
])('a test of rows pauses by the size of their values (case %#)', async (value, rows, pauses) => {
  let paused = 0
  const pause = () => void paused++
  await rowsPassing(fullBitmap(rows), () => value, Boolean, pause)
  expect(paused).toBe(pauses)
})
