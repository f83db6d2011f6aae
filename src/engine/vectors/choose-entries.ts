/**
 * Chooses the nodes at which walks begin: a random sample. For inner products, half of them are the longest vectors, which
 * are hits of many queries and may be too few for a sample or for links from the others to lead to them.
 */
import {entriesIn} from './graph-draft.js'
import {headBytes, type ResidentIndex} from './index-layout.js'
import {Smallest} from './smallest.js'

/** `nodes` are in a random order. If they are too few, entries repeat. */
export function chooseEntries(buffer: SharedArrayBuffer, index: ResidentIndex, nodes: Uint32Array): void {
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
