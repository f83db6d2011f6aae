/**
 * Builds the graph of an index that has its codes:
 *
 * 1. Equal rows are grouped, and only the first of each group becomes a node.
 * 2. In a merge, the nodes of the largest input keep their links (`adopt-graph.ts`).
 * 3. The other nodes are linked, by all builders at once. Their order is shuffled, because documents often come sorted by
 *    topic, and the first nodes must be spread over all of the data.
 * 4. Nodes that no path leads to get a link (`connect-graph.ts`).
 *
 * With one builder, equal input gives an equal graph.
 */
import type {EngineRuntime, Task} from '../runtime/runtime.js'
import {adoptGraph, adoptTask, type GraphBase} from './adopt-graph.js'
import {chooseEntries} from './choose-entries.js'
import {connectTask} from './connect-graph.js'
import {type GraphDraft, linkingOrderIn, linksIn, rowStates, statesIn, useDraft} from './graph-draft.js'
import {entryCount, slotCount, useCodesOf} from './index-layout.js'
import {scratchOf} from './scratch.js'
import {walkMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'

const groupedRowsPerPause = 2_048
const shuffledRowsPerPause = 65_536
const linkedRowsPerPause = 8

export async function buildGraph(
  runtime: EngineRuntime,
  draft: GraphDraft,
  base: GraphBase | null,
  turn: BuildTurn,
): Promise<void> {
  const {rows, dimension} = draft.index
  const onePass = {expectedMicros: rows, ...turn}
  await runtime.build(groupTask, draft, onePass)
  if (base !== null) await adoptGraph(runtime, draft, base, turn)
  const {from, to} = await runtime.build(orderTask, draft, onePass)
  // The first nodes are the entries for all later ones, so they are linked before those.
  const entries = Math.min(to, from + entryCount(rows))
  const itemMicros = 1.5 * walkMicros(dimension, draft.efConstruction)
  await buildInSlices(runtime, linkTask, {draft, entries}, {from, to: entries, itemMicros, builders: 1}, turn)
  await buildInSlices(runtime, linkTask, {draft, entries}, {from: entries, to, itemMicros}, turn)
  await runtime.build(connectTask, draft, onePass)
}

/** Groups the rows, frees all their slots, and inverts their heads for inner products. */
const groupTask: Task<GraphDraft, void> = {
  name: 'vectors.group',
  async run(draft, thread) {
    const {index, at} = draft
    const scratch = scratchOf(thread.attach(index.region))
    const {kernels, buffer} = scratch
    const [links, states] = [linksIn(buffer, index), statesIn(buffer, draft)]
    for (let end = index.rows; end > 0; end -= groupedRowsPerPause) {
      const first = Math.max(0, end - groupedRowsPerPause)
      useCodesOf(scratch, index)
      kernels.useEquals(index.at.equals, index.at.slots, slotCount(index.rows))
      if (index.isInnerProduct) kernels.invertHeads(first, end - first, at.invertedHeads)
      for (let row = end - 1; row >= first; row--) {
        const follower = kernels.groupRow(row, at.fingerprints)
        if (follower >= 0) states[follower] = rowStates.follower
        links.fill(row, row * index.degree, (row + 1) * index.degree)
      }
      await thread.pause()
    }
  },
}

/** Chooses the entries and fills `order`. Returns the part of `order` that is to be linked. */
const orderTask: Task<GraphDraft, Slice> = {
  name: 'vectors.order',
  async run(draft, thread) {
    const {buffer} = thread.attach(draft.index.region)
    const [states, order] = [statesIn(buffer, draft), linkingOrderIn(buffer, draft)]
    const nodes = new Uint32Array(states.length)
    let count = 0
    for (let row = 0; row < states.length; row++) {
      if (row % shuffledRowsPerPause === 0) await thread.pause()
      if (states[row] === rowStates.follower) continue
      // The inside-out form of the Fisher-Yates shuffle.
      const place = hashOf(row) % (count + 1)
      nodes[count++] = nodes[place] ?? 0
      nodes[place] = row
    }
    chooseEntries(buffer, draft.index, nodes.subarray(0, count))
    await thread.pause()
    const from = copyRows(
      nodes.subarray(0, count),
      order.subarray(0, entryCount(states.length)),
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

/** The finaliser of MurmurHash3. */
function hashOf(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
  return (second ^ (second >>> 16)) >>> 0
}

/** Links a slice of `order`. Its first `entries` rows are the entries of the walks, as far as they are linked. */
const linkTask: Task<Slice & {readonly input: {readonly draft: GraphDraft; readonly entries: number}}, void> = {
  name: 'vectors.link',
  async run({from, to, input: {draft, entries}}, thread) {
    const scratch = scratchOf(thread.attach(draft.index.region))
    const {kernels, rows, distances} = scratch
    const order = linkingOrderIn(scratch.buffer, draft)
    for (let at = from; at < to; at++) {
      const row = order[at] ?? 0
      useDraft(scratch, draft)
      kernels.useRowAsQuery(row)
      const count = kernels.walk(order.byteOffset, Math.min(at, entries), rows.byteOffset, distances.byteOffset)
      kernels.linkRow(row, rows.byteOffset, distances.byteOffset, count)
      if (at % linkedRowsPerPause === 0) await thread.pause()
    }
  },
}

export const graphTasks = [groupTask, adoptTask, orderTask, linkTask, connectTask]
