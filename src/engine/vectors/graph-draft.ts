/** A graph while it is built: the arrays of its index, and beside them in the same region those that only the build needs. */
import {entryCount, headBytes, type IndexShape, type ResidentIndex} from './index-layout.js'
import type {VectorScratch} from './scratch.js'
import {isWalkedBySigns} from './search-costs.js'

/** What a row is to the build. */
export const rowStates = {unlinked: 0, follower: 1, linked: 2} as const

export const startsPerRow = 4

export function draftArrayBytes({rows, dimension, isInnerProduct, degree}: IndexShape, baseRows: number) {
  const words = (count: number) => count * Uint32Array.BYTES_PER_ELEMENT
  return {
    /** `kernels/link.ts` explains these two. */
    invertedHeads: isInnerProduct ? rows * headBytes(dimension) : 0,
    records: words(rows * (2 + degree)),
    fingerprints: words(rows),
    /** One of `rowStates` for each row. A follower is not the first of its group of equal rows, and gets no links. */
    states: rows,
    /** A sample of the rows that have links from the base, and then the others in the order in which they get theirs. */
    order: words(rows),
    /** For each row that is to be linked, the entries that are nearest to it. */
    starts: words(rows * startsPerRow),
    /** The new row of each row of the base, or -1. */
    newRows: words(baseRows),
  }
}

export interface GraphDraft {
  readonly index: ResidentIndex
  readonly at: Readonly<Record<keyof ReturnType<typeof draftArrayBytes>, number>>
  readonly efConstruction: number
}

export function linksIn(buffer: SharedArrayBuffer, {at, rows, degree}: ResidentIndex): Uint32Array {
  return new Uint32Array(buffer, at.links, rows * degree)
}

export function entriesIn(buffer: SharedArrayBuffer, {at, rows}: ResidentIndex): Uint32Array {
  return new Uint32Array(buffer, at.entries, entryCount(rows))
}

export function statesIn(buffer: SharedArrayBuffer, {at, index}: GraphDraft): Uint8Array {
  return new Uint8Array(buffer, at.states, index.rows)
}

export function linkingOrderIn(buffer: SharedArrayBuffer, {at, index}: GraphDraft): Uint32Array {
  return new Uint32Array(buffer, at.order, index.rows)
}

export function startsIn(buffer: SharedArrayBuffer, {at, index}: GraphDraft): Uint32Array {
  return new Uint32Array(buffer, at.starts, index.rows * startsPerRow)
}

interface LinkingStyle {
  /** Above this degree, a build uses a pool smaller than `efConstruction`, because each step meets more rows. */
  readonly usualDegree: number
  /** The share of its slots that a new row fills at least. */
  readonly filledShare: number
  /** The pruning factor of `kernels/link.ts`: above 1, fewer candidates count as redundant. */
  readonly alpha: number
}

const strictLinking: LinkingStyle = {usualDegree: 40, filledShare: 1 / 2, alpha: 1}
/**
 * Builds faster: it searches a smaller pool of candidates, and prunes fewer of them. That adds short links, which in a graph with few
 * slots or dimensions would displace the long ones.
 */
const relaxedLinking: LinkingStyle = {usualDegree: 24, filledShare: 1 / 3, alpha: 1.1}

function linkingStyleOf({dimension, degree}: IndexShape): LinkingStyle {
  return isWalkedBySigns(dimension) && degree > 32 ? relaxedLinking : strictLinking
}

/** Above this size the pool grows again, because neighbours are harder to find. */
const usualRows = 100_000

export function linkingPoolRows({index, efConstruction}: GraphDraft): number {
  const share = (linkingStyleOf(index).usualDegree / index.degree) * Math.max(1, index.rows / usualRows) ** 0.25
  return Math.ceil(efConstruction * Math.min(1, share))
}

/** The share of a walk's pool that must really be the nearest rows. The others become links only for their direction. */
const nearestShare = 0.1

/** Sets the kernels up for walks and links between the rows of the draft. */
export function useDraft({kernels}: VectorScratch, draft: GraphDraft): void {
  const {index, at} = draft
  const poolRows = linkingPoolRows(draft)
  const isBySigns = isWalkedBySigns(index.dimension)
  const heads = index.isInnerProduct ? at.invertedHeads : index.at.heads
  kernels.useCodes(index.dimension, false, index.at.centre, heads, index.at.codes)
  kernels.useGraph(index.rows, index.degree, index.at.links)
  const {filledShare, alpha} = linkingStyleOf(index)
  kernels.useLinking(at.records, isBySigns, Math.round(filledShare * index.degree), alpha)
  kernels.useEffort(Math.ceil(nearestShare * poolRows), poolRows, poolRows, Infinity, isBySigns)
}
