/** Checks what the kernels rely on in a graph that was read from a file: they test no row against a bound. */
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import {nextEqualRow} from './equal-rows.js'
import {entriesIn, linksIn} from './graph-draft.js'
import {type ResidentIndex, slotCount} from './index-layout.js'

const wordsPerPause = 512 * 1024

/** Errors: DATA_CORRUPT. */
export async function checkGraph(
  buffer: SharedArrayBuffer,
  index: ResidentIndex,
  path: string,
  pause: TaskPause,
): Promise<void> {
  const {rows, at} = index
  const slots = new Uint32Array(buffer, at.slots, slotCount(rows))
  const equals = new Uint32Array(buffer, at.equals, rows)
  const isSound =
    (await areAllBelow(linksIn(buffer, index), rows, pause)) &&
    (await areAllBelow(entriesIn(buffer, index), rows, pause)) &&
    (await areAllBelow(slots, rows + 1, pause)) &&
    slots.includes(0) &&
    areGroupsAscending(equals)
  if (!isSound) throw damagedFile(path, 'its graph leads to rows that it cannot have')
}

async function areAllBelow(words: Uint32Array, bound: number, pause: TaskPause): Promise<boolean> {
  for (let from = 0; from < words.length; from += wordsPerPause) {
    if (hasWordFrom(words.subarray(from, from + wordsPerPause), bound)) return false
    await pause()
  }
  return true
}

function hasWordFrom(words: Uint32Array, bound: number): boolean {
  for (let at = 0; at < words.length; at++) if ((words[at] ?? 0) >= bound) return true
  return false
}

function areGroupsAscending(equals: Uint32Array): boolean {
  for (let row = 0; row < equals.length; row++) {
    const next = nextEqualRow(equals, row)
    if (next !== 0 && (next <= row || next >= equals.length)) return false
  }
  return true
}
