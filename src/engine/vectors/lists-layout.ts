/**
 * Inverted lists (IVF): each row is in the list of its nearest centre, and a search compares the rows of the lists that are
 * nearest to the query. Read `lists-training.ts`, `lists-build.ts` and `lists-search.ts` in this order.
 *
 *     listHeads, listCodes   the centres, coded as rows are (`kernels/codes.ts`)
 *     listStarts             u32: the slot at which each list begins, and the number of rows
 *     members                u32: the row in each slot, ascending within a list
 *     listReaches            f64, for inner products: the length of the longest vector of each list
 *     listCentres            f64 for each dimension of each centre, if the index is compressed
 *
 * An index with 8-bit codes has the same heads and codes as one without lists, so it can also be scanned. A compressed index has
 * only heads. They are in the order of the slots, and coded around the centre of their list, which makes their signs tell more.
 *
 * For inner products, centres have length 1 and the nearest is the one at the smallest angle. A long vector can be a hit at any
 * angle, so the longest are in one more list, the last, which every search probes. Its centre is zero. For L2 it is empty.
 */
import type {Codes, ResidentIndex} from './index-layout.js'
import type {VectorScratch} from './scratch.js'

/** Each list then has at least as many rows as there are lists, so that choosing lists costs less than probing one. */
export function listCount(rows: number, listsMax: number): number {
  return Math.min(listsMax, Math.floor(Math.sqrt(rows))) + 1
}

/** The centres as rows. */
export function centreCodes({region, dimension, isInnerProduct, at}: ResidentIndex): Codes {
  return {region, dimension, isInnerProduct, at: {centre: at.centre, heads: at.listHeads, codes: at.listCodes}}
}

/** The heads of one list of a compressed index. Their rows are slots. */
export function codesOfList({region, dimension, isInnerProduct, at}: ResidentIndex, list: number): Codes {
  const centre = at.listCentres + list * dimension * Float64Array.BYTES_PER_ELEMENT
  return {region, dimension, isInnerProduct, at: {centre, heads: at.heads, codes: at.codes}}
}

export function listArrays(buffer: SharedArrayBuffer, {at, lists, rows}: ResidentIndex) {
  return {
    starts: new Uint32Array(buffer, at.listStarts, lists + 1),
    members: new Uint32Array(buffer, at.members, rows),
    reaches: new Float64Array(buffer, at.listReaches, lists),
  }
}

/** Returns the list of the query, for which the kernels are set to `centreCodes`. Builds and searches agree on it. */
export function homeList({kernels, rows, distances}: VectorScratch, index: ResidentIndex): number {
  return kernels.nearestCentre(index.lists - 1, rows.byteOffset, distances.byteOffset)
}
