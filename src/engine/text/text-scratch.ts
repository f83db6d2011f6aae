/** What the kernels of `kernels/postings.ts` work on, in a thread's scratch area. Nothing in it outlives an `await`. */
import {oncePer} from '../../entity/maps.js'
import {textHitsMax} from '../engine.js'
import type {AttachedArena} from '../runtime/runtime.js'
import {scratchOf} from '../vectors/scratch.js'
import {stretchRows, wordsMax} from './searched-texts.js'
import {blockBytesMax} from './text-format.js'

export const windowRowsMax = 65_536
/** A window of more than one stretch has at most so many postings. */
export const windowPostingsMax = 65_536
/** Of one word. In a damaged file, each block may be one row long. */
const windowBlocksMax = stretchRows + 1

/** The exports of `kernels/postings.ts`, which explains them. Arrays are passed as their addresses in the arena. */
interface TextKernels {
  useTextArrays(
    accepted: number,
    candidates: number,
    sums: number,
    heap: number,
    candidateRows: number,
    matches: number,
  ): void
  beginWindow(rows: number, lengths: number, topK: number, scoreMin: number): void
  needsWords(bound: number, postings: number): number
  addWord(
    blocks: number,
    end: number,
    skips: number,
    postings: number,
    rowBefore: number,
    rest: number,
    scale: number,
    normBase: number,
    normSlope: number,
  ): number
  prune(rest: number): number
  proposedRows(): number
}

export interface TextScratch {
  readonly kernels: TextKernels
  readonly accepted: Uint32Array
  /** For a part whose lengths are not in the arena. */
  readonly lengths: Uint32Array
  readonly skips: Float64Array
  readonly blocks: Uint8Array
  readonly candidateRows: Int32Array
  readonly matches: Int32Array
}

export const textScratchOf = oncePer(divided)

function divided(arena: AttachedArena): TextScratch {
  const {buffer} = arena
  let {end} = scratchOf(arena)
  const take = <View extends ArrayBufferView>(
    Type: new (buffer: SharedArrayBuffer, address: number, length: number) => View,
    length: number,
  ) => {
    const array = new Type(buffer, end, length)
    end += array.byteLength
    return array
  }
  const [accepted, candidates] = [take(Uint32Array, windowRowsMax / 32), take(Uint32Array, windowRowsMax / 32)]
  const [sums, heap] = [take(Float64Array, windowRowsMax), take(Float64Array, textHitsMax + 1)]
  // Kernels write one row beyond the candidates, and the next array must be aligned.
  const [lengths, candidateRows] = [take(Uint32Array, windowRowsMax), take(Int32Array, windowRowsMax + 2)]
  // A window of one stretch may have each word in each row, and a damaged block may repeat rows before it is refused.
  const matches = take(Int32Array, 2 * Math.max(windowPostingsMax, (wordsMax + 1) * stretchRows))
  const [skips, blocks] = [take(Float64Array, 2 * windowBlocksMax), take(Uint8Array, windowBlocksMax * blockBytesMax)]
  const kernels = arena.kernels as unknown as TextKernels
  kernels.useTextArrays(
    accepted.byteOffset,
    candidates.byteOffset,
    sums.byteOffset,
    heap.byteOffset,
    candidateRows.byteOffset,
    matches.byteOffset,
  )
  return {kernels, accepted, lengths, skips, blocks, candidateRows, matches}
}
