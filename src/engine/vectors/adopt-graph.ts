/**
 * Carries the graph of a merge's input over to the merged segment. A node keeps its links to the nodes that remain. If it
 * has lost many, it is linked once more, which repairs the graph around the deleted rows.
 */
import type {EngineRuntime, Task} from '../runtime/runtime.js'
import {type GraphDraft, linksIn, rowStates, statesIn, useDraft} from './graph-draft.js'
import type {IndexShape, ResidentIndex} from './index-layout.js'
import {scratchOf} from './scratch.js'
import {codeMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'

export interface GraphBase {
  readonly index: ResidentIndex
  /** The new row of each of its rows; -1 for a deleted one. */
  readonly newRows: Int32Array
}

/** If fewer of the base's rows remain, nearly all nodes would be linked again, and a new graph is better. */
const keptRowsShareMin = 0.6
const keptLinksShareMin = 0.75
const rowsPerPause = 128

export function isWorthAdopting({index, newRows}: GraphBase, shape: IndexShape): boolean {
  if (shape.degree === 0 || index.degree !== shape.degree || index.isInnerProduct !== shape.isInnerProduct) return false
  let kept = 0
  for (let row = 0; row < newRows.length; row++) if ((newRows[row] ?? -1) >= 0) kept++
  return kept >= keptRowsShareMin * index.rows
}

export function adoptGraph(runtime: EngineRuntime, draft: GraphDraft, base: GraphBase, turn: BuildTurn): Promise<void> {
  const {index, newRows} = base
  new Int32Array(runtime.here.attach(draft.index.region).buffer, draft.at.newRows, index.rows).set(newRows)
  const work = {from: 0, to: index.rows, itemMicros: 2 * index.degree * codeMicros(index.dimension)}
  return buildInSlices(runtime, adoptTask, {draft, base: index}, work, turn)
}

type AdoptedSlice = Slice & {readonly input: {readonly draft: GraphDraft; readonly base: ResidentIndex}}

export const adoptTask: Task<AdoptedSlice, void> = {
  name: 'vectors.adopt',
  async run({from, to, input: {draft, base}}, thread) {
    const scratch = scratchOf(thread.attach(draft.index.region))
    const {kernels, buffer, rows} = scratch
    const states = statesIn(buffer, draft)
    const newRows = new Int32Array(buffer, draft.at.newRows, base.rows)
    const baseLinks = linksIn(thread.attach(base.region).buffer, base)
    const nodeOf = (baseRow: number) => {
      const row = newRows[baseRow] ?? -1
      return row < 0 || states[row] === rowStates.follower ? -1 : row
    }
    for (let baseRow = from; baseRow < to; baseRow++) {
      if (baseRow % rowsPerPause === 0) await thread.pause()
      const row = nodeOf(baseRow)
      if (row < 0) continue
      let had = 0
      let kept = 0
      for (; had < base.degree; had++) {
        const end = baseLinks[baseRow * base.degree + had] ?? baseRow
        if (end === baseRow) break
        if (nodeOf(end) >= 0) rows[kept++] = nodeOf(end)
      }
      useDraft(scratch, draft)
      kernels.useRowAsQuery(row)
      kernels.adoptLinks(row, rows.byteOffset, kept)
      if (kept >= Math.max(keptLinksShareMin * had, base.degree / 5)) states[row] = rowStates.linked
    }
  },
}
