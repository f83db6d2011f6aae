/**
 * Makes every node reachable from the first entry, as NSG does (Fu et al., 2019). A breadth-first search grows a tree, and a
 * node outside of it gets a link from the nearest node inside. That link never replaces one of the tree.
 */
import {assert} from '../../errors/assert.js'
import type {Task, TaskPause} from '../runtime/runtime.js'
import {entriesIn, type GraphDraft, linksIn, rowStates, statesIn, useDraft} from './graph-draft.js'
import {scratchOf} from './scratch.js'

const nodesPerPause = 4_096

export const connectTask: Task<GraphDraft, void> = {
  name: 'vectors.connect',
  async run(draft, thread) {
    const {index} = draft
    const scratch = scratchOf(thread.attach(index.region))
    const {kernels, buffer, rows, distances} = scratch
    const [states, entries] = [statesIn(buffer, draft), entriesIn(buffer, index)]
    const tree = new SpanningTree(linksIn(buffer, index), index.degree)
    const root = entries[0] ?? 0
    await tree.grow(root, root, thread.pause)
    for (let row = 0; row < index.rows; row++) {
      if (states[row] === rowStates.follower || tree.has(row)) continue
      useDraft(scratch, draft)
      kernels.useRowAsQuery(row)
      const count = kernels.walk(entries.byteOffset, entries.length, rows.byteOffset, distances.byteOffset)
      await tree.grow(tree.linkTo(row, rows.subarray(0, count)), row, thread.pause)
      await thread.pause()
    }
  },
}

class SpanningTree {
  /** -1 for a node outside of the tree. */
  readonly #parents: Int32Array
  /** The nodes in the order in which they were reached. */
  readonly #queue: Uint32Array
  #size = 0

  constructor(
    private readonly links: Uint32Array,
    private readonly degree: number,
  ) {
    this.#parents = new Int32Array(links.length / degree).fill(-1)
    this.#queue = new Uint32Array(links.length / degree)
  }

  has(row: number): boolean {
    return this.#parents[row] !== -1
  }

  /** Adds a node, and all that can be reached from it. */
  async grow(parent: number, row: number, pause: TaskPause): Promise<void> {
    let next = this.#size
    this.#add(parent, row)
    for (; next < this.#size; next++) {
      this.#addNeighbours(this.#queue[next] ?? 0)
      if (next % nodesPerPause === 0) await pause()
    }
  }

  /** Links the first of the candidates that is in the tree and has a slot to spare, or else a leaf, to the row. Returns that node. */
  linkTo(row: number, candidates: Uint32Array): number {
    const leaf = this.#queue[this.#size - 1] ?? 0
    const from = candidates.find((node) => this.has(node) && this.#spareSlot(node) >= 0) ?? leaf
    const slot = this.#spareSlot(from)
    assert(slot >= 0, 'no link of a leaf belongs to the tree')
    this.links[from * this.degree + slot] = row
    return from
  }

  /** The first free slot, or else the last one whose link is not in the tree, or -1. */
  #spareSlot(node: number): number {
    const slots = this.links.subarray(node * this.degree, (node + 1) * this.degree)
    const free = slots.indexOf(node)
    return free >= 0 ? free : slots.findLastIndex((end) => this.#parents[end] !== node)
  }

  #addNeighbours(node: number): void {
    for (let slot = node * this.degree; slot < (node + 1) * this.degree; slot++) {
      const end = this.links[slot] ?? node
      if (!this.has(end)) this.#add(node, end)
    }
  }

  #add(parent: number, row: number): void {
    this.#parents[row] = parent
    this.#queue[this.#size++] = row
  }
}
