/**
 * Builds the graph of an index that has its codes:
 *
 * 1. Equal rows are grouped, and only the first of each group becomes a node.
 * 2. In a merge, the nodes of the largest input keep their links (`adopt-graph.ts`).
 * 3. The other nodes are linked, by all builders at once (`linking-order.ts`).
 * 4. Nodes that no path leads to get a link (`connect-graph.ts`).
 *
 * With one builder, equal input gives an equal graph.
 */
import type {EngineRuntime, Task} from '../runtime/runtime.js'
import {adoptGraph, adoptTask, type GraphBase} from './adopt-graph.js'
import {connectTask} from './connect-graph.js'
import {
  type GraphDraft,
  linkingOrderIn,
  linkingPoolRows,
  linksIn,
  rowStates,
  startsIn,
  startsPerRow,
  statesIn,
  useDraft,
} from './graph-draft.js'
import {slotCount, useCodesOf} from './index-layout.js'
import {buildEntryCount, type LinkingSlice, orderingTasks, shuffleTask, sortByNearestEntry} from './linking-order.js'
import {scratchOf} from './scratch.js'
import {walkMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices} from './slices.js'

const groupedRowsPerPause = 2_048
const linkedRowsPerPause = 2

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
  const {from, to} = await runtime.build(shuffleTask, draft, onePass)
  // The first nodes are the entries for all later ones, so they are linked before those.
  const entries = Math.min(to, from + buildEntryCount(rows))
  const itemMicros = 1.5 * walkMicros(dimension, linkingPoolRows(draft))
  await buildInSlices(runtime, linkTask, {draft, entries}, {from, to: entries, itemMicros, builders: 1}, turn)
  await sortByNearestEntry(runtime, draft, {from: entries, to}, turn)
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

/** Links a slice of `order`. The walk for an entry begins at those before it, and any other at the row's starts. */
const linkTask: Task<LinkingSlice, void> = {
  name: 'vectors.link',
  async run({from, to, input: {draft, entries}}, thread) {
    const scratch = scratchOf(thread.attach(draft.index.region))
    const {kernels, rows, distances} = scratch
    const [order, starts] = [linkingOrderIn(scratch.buffer, draft), startsIn(scratch.buffer, draft)]
    for (let at = from; at < to; at++) {
      const row = order[at] ?? 0
      useDraft(scratch, draft)
      kernels.useRowAsQuery(row)
      const own = starts.subarray(row * startsPerRow, (row + 1) * startsPerRow)
      const {byteOffset, length} = at < entries ? order.subarray(0, at) : own
      const count = kernels.walk(byteOffset, length, rows.byteOffset, distances.byteOffset)
      kernels.linkRow(row, rows.byteOffset, distances.byteOffset, count)
      if (at % linkedRowsPerPause === 0) await thread.pause()
    }
  },
}

export const graphTasks = [groupTask, adoptTask, ...orderingTasks, linkTask, connectTask]
