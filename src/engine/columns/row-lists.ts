/** What the indexes do with lists of rows and with bitmaps. */
import type {Bitmap} from '../bitmap.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import {inSteps, type Steps} from '../runtime/steps.js'
import {wordsOfSection} from './column-format.js'
import {loadSection} from './section-reader.js'

/** Returns a section of u32 rows, each less than `count`. Errors: DATA_CORRUPT. */
export function* loadRowList(file: BlockFile, name: string, count: number): Steps<Uint32Array> {
  const rows = wordsOfSection(file, yield* loadSection(file, name))
  yield* inSteps(rows.length, (from, to) => {
    for (let at = from; at < to; at++) {
      if ((rows[at] ?? 0) >= count) throw damagedFile(file.path, `section ${name} has a row that does not exist`)
    }
  })
  return rows
}

/** Adds the rows from position `from` of the list up to `to`. Neighbours in one word are stored together. */
export function addListedRows(target: Bitmap, rows: Uint32Array, from: number, to: number): void {
  for (let at = from; at < to;) {
    const word = (rows[at] ?? 0) >>> 5
    let bits = 0
    do bits |= 1 << (rows[at++] ?? 0)
    while (at < to && (rows[at] ?? 0) >>> 5 === word)
    target[word] = (target[word] ?? 0) | bits
  }
}

export function addAllRows(target: Bitmap, rows: Bitmap): void {
  for (let at = 0; at < target.length; at++) target[at] = (target[at] ?? 0) | (rows[at] ?? 0)
}

/** Adds those of `count` rows that `except` does not have. */
export function addOtherRows(target: Bitmap, count: number, except: Bitmap): void {
  const whole = count >>> 5
  for (let at = 0; at < whole; at++) target[at] = (target[at] ?? 0) | ~(except[at] ?? 0)
  if (count % 32 > 0) target[whole] = (target[whole] ?? 0) | (~(except[whole] ?? 0) & ~(-1 << (count % 32)))
}
