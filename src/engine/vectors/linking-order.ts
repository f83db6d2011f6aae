/**
 * The order in which nodes are linked. It must be random, because documents often come sorted by topic, and the first nodes
 * must be spread over all of the data. But a walk is much faster after one that has met the same rows, which are then in the
 * processor's cache. So the shuffled nodes are cut into rounds that grow, and each round is sorted by the nearest entry
 * (Amenta, Choi and Rote, 2003).
 */

import {addTo} from '../../entity/maps.js'
import {avalanche} from '../../entity/slot.js'
import type {EngineRuntime, Task} from '../runtime/runtime.js'
import {
  entriesIn,
  type GraphDraft,
  linkingOrderIn,
  rowStates,
  startsIn,
  startsPerRow,
  statesIn,
  useDraft,
} from './graph-draft.js'
import {entryCount, headBytes, type ResidentIndex} from './index-layout.js'
import {scratchOf} from './scratch.js'
import {screenMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'
import {Smallest} from './smallest.js'

/** A slice of `order`, whose first rows are the entries of the build. */
export type LinkingSlice = Slice & {readonly input: {readonly draft: GraphDraft; readonly entries: number}}

/** Each round multiplies the number of linked nodes by this factor. */
const roundGrowth = 3
const rowsPerPause = 65_536
const startedRowsPerPause = 64

/** A build has fewer entries than a search. Its walks then begin farther away, and leave the long links that searches need. */
export function buildEntryCount(rows: number): number {
  return Math.ceil(entryCount(rows) / 4)
}

/** Finds the nearest entries of each row in the slice of `order`, and sorts each round by them. The rows before `from` are the entries. */
export async function sortByNearestEntry(
  runtime: EngineRuntime,
  draft: GraphDraft,
  {from, to}: Slice,
  turn: BuildTurn,
): Promise<void> {
  const input = {draft, entries: from}
  await buildInSlices(
    runtime,
    startsTask,
    input,
    {from, to, itemMicros: from * screenMicros(draft.index.dimension)},
    turn,
  )
  await runtime.build(sortTask, {from, to, input}, {expectedMicros: (to - from) / 10, ...turn})
}

/** Chooses the entries and fills `order`. Returns the part of `order` that is to be linked. */
export const shuffleTask: Task<GraphDraft, Slice> = {
  name: 'vectors.order',
  async run(draft, thread) {
    const {buffer} = thread.attach(draft.index.region)
    const [states, order] = [statesIn(buffer, draft), linkingOrderIn(buffer, draft)]
    const nodes = new Uint32Array(states.length)
    let count = 0
    for (let row = 0; row < states.length; row++) {
      if (row % rowsPerPause === 0) await thread.pause()
      if (states[row] === rowStates.follower) continue
      // The inside-out form of the Fisher-Yates shuffle.
      const place = (avalanche(row) >>> 0) % (count + 1)
      nodes[count++] = nodes[place] ?? 0
      nodes[place] = row
    }
    chooseEntries(buffer, draft.index, nodes.subarray(0, count))
    await thread.pause()
    const from = copyRows(
      nodes.subarray(0, count),
      order.subarray(0, buildEntryCount(states.length)),
      states,
      rowStates.linked,
    )
    return {from, to: from + copyRows(nodes.subarray(0, count), order.subarray(from), states, rowStates.unlinked)}
  },
}

/** Copies the rows that have this state, as many as fit, and returns their number. */
function copyRows(rows: Uint32Array, target: Uint32Array, states: Uint8Array, state: number): number {
  let count = 0
  for (let at = 0; at < rows.length && count < target.length; at++) {
    const row = rows[at] ?? 0
    if (states[row] === state) target[count++] = row
  }
  return count
}

const startsTask: Task<LinkingSlice, void> = {
  name: 'vectors.starts',
  async run({from, to, input: {draft, entries}}, thread) {
    const scratch = scratchOf(thread.attach(draft.index.region))
    const {kernels, buffer, rows, distances} = scratch
    const [order, starts] = [linkingOrderIn(buffer, draft), startsIn(buffer, draft)]
    for (let at = from; at < to; at++) {
      const row = order[at] ?? 0
      useDraft(scratch, draft)
      kernels.useRowAsQuery(row)
      const count = kernels.nearestEntries(order.byteOffset, entries, rows.byteOffset, distances.byteOffset)
      for (let start = 0; start < startsPerRow; start++) starts[row * startsPerRow + start] = rows[start % count] ?? 0
      if (at % startedRowsPerPause === 0) await thread.pause()
    }
  },
}

const sortTask: Task<LinkingSlice, void> = {
  name: 'vectors.sort',
  async run({from, to, input: {draft}}, thread) {
    const {buffer} = thread.attach(draft.index.region)
    const [order, starts] = [linkingOrderIn(buffer, draft), startsIn(buffer, draft)]
    for (let end = to; end > from; end = Math.floor(end / roundGrowth)) {
      const round = order.subarray(Math.max(from, Math.floor(end / roundGrowth)), end)
      const byEntry = new Map<number, number[]>()
      for (const [at, row] of round.entries()) {
        addTo(byEntry, starts[row * startsPerRow] ?? 0, row)
        if (at % rowsPerPause === 0) await thread.pause()
      }
      let filled = 0
      for (const rows of byEntry.values()) {
        round.set(rows, filled)
        filled += rows.length
      }
    }
  },
}

export const orderingTasks = [shuffleTask, startsTask, sortTask]

/**
 * Chooses the nodes at which walks begin: the first of `nodes`, which are in a random order. If they are too few, entries repeat. For
 * inner products, half are the longest vectors, which are hits of many queries and may be too few for links to lead to them.
 */
function chooseEntries(buffer: SharedArrayBuffer, index: ResidentIndex, nodes: Uint32Array): void {
  const entries = entriesIn(buffer, index)
  for (let at = 0; at < entries.length; at++) entries[at] = nodes[at % nodes.length] ?? 0
  if (!index.isInnerProduct || nodes.length <= entries.length) return
  const longest = longestNodes(buffer, index, nodes, entries.length >> 1)
  entries.set(longest, entries.length - longest.length)
}

function longestNodes(buffer: SharedArrayBuffer, index: ResidentIndex, nodes: Uint32Array, count: number): Uint32Array {
  const stride = headBytes(index.dimension) / Float32Array.BYTES_PER_ELEMENT
  const heads = new Float32Array(buffer, index.at.heads, index.rows * stride)
  // A head begins with the two components of its vector, which are at a right angle.
  const shortness = (row: number) => -((heads[row * stride] ?? 0) ** 2 + (heads[row * stride + 1] ?? 0) ** 2)
  const longest = new Smallest(count)
  for (const row of nodes) longest.add(shortness(row))
  return nodes.filter((row) => shortness(row) <= longest.last).subarray(0, count)
}
