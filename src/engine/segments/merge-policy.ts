/**
 * Decides from figures alone which segments become one. Few segments make searches fast, and every merge writes its rows
 * again, so a merge waits until it adds a good share to its largest segment.
 *
 * - The engine merges by itself what no build has covered yet, in tiers as an LSM tree does, and rewrites a segment with
 *   many dead rows.
 * - A build takes all segments that are not indexed, together with the indexed ones that are not much larger, and gives
 *   the result its graph or its lists.
 */
import type {BuildOptions} from '../engine.js'

export interface PartFigures {
  /** Dead rows included. */
  readonly count: number
  readonly liveCount: number
  readonly bytes: number
  readonly isIndexed: boolean
}

export interface MergeLimits {
  readonly rowsMax: number
  /** The rows that were written since writing last stopped. */
  readonly recentRows: number
}

/** The number of segments of one tier that become one segment of the next. */
const tierWidth = 8
const segmentBytesMax = 8 * 1024 ** 3
/** Fewer dead rows are not worth a rewrite, however large their share is. */
const deadRowsMin = 1_000
const deadShare = 0.3
/** While documents are being written, a build waits until a search would scan this many. */
const scannedRowsMax = 100_000
/** A build takes an indexed segment along if that has at most this many times the rows that it has taken so far. */
const growthFactor = 2
/** A segment of this size costs less to write again than to search beside the others. */
const tinyRows = 500
/** When writing stops, a build may write this many times the rows that were written, so that a load ends in one segment. */
const restFactor = 3

/** Returns the segments that the engine should merge next, or none. */
export function nextMerge<Part extends PartFigures>(segments: readonly Part[], limits: MergeLimits): readonly Part[] {
  const wasteful = segments.find(
    ({count, liveCount}) => liveCount === 0 || count - liveCount >= Math.max(deadRowsMin, count * deadShare),
  )
  if (wasteful !== undefined) return [wasteful]
  const tiers: Part[][] = []
  for (const segment of segments.filter(({isIndexed}) => !isIndexed)) {
    const tier = Math.floor(Math.log2(Math.max(1, segment.liveCount)) / Math.log2(tierWidth))
    tiers[tier] = [...(tiers[tier] ?? []), segment]
  }
  const groups = tiers.flatMap((tier) => (tier.length >= tierWidth ? packed(tier, limits) : []))
  return groups.find(({length}) => length > 1) ?? []
}

/** Returns the groups of a build, each of which becomes one indexed segment. `onlyStructure` is not decided here. */
export function buildGroups<Part extends PartFigures>(
  parts: readonly Part[],
  {rebuild = false, automatic}: BuildOptions,
  limits: MergeLimits,
): readonly (readonly Part[])[] {
  const taken = automatic === undefined ? parts : worthTaking(parts, automatic, limits)
  const isDone = ([first, ...others]: readonly Part[]) =>
    others.length === 0 && first?.isIndexed && (automatic !== undefined || first.liveCount === first.count)
  return packed(taken, limits).filter((group) => rebuild || !isDone(group))
}

function worthTaking<Part extends PartFigures>(
  parts: readonly Part[],
  moment: 'writing' | 'quiet',
  {recentRows}: MergeLimits,
): readonly Part[] {
  const taken = parts.filter(({isIndexed}) => !isIndexed)
  let rows = liveRowsOf(taken)
  if (moment === 'writing' && rows < scannedRowsMax) return []
  const allowed = moment === 'quiet' ? recentRows * restFactor : 0
  for (const part of parts.filter(({isIndexed}) => isIndexed).sort((a, b) => a.liveCount - b.liveCount)) {
    const isCheap = rows > 0 && part.liveCount <= Math.max(tinyRows, rows * growthFactor)
    if (!isCheap && rows + part.liveCount > allowed) break
    taken.push(part)
    rows += part.liveCount
  }
  return taken
}

/** Puts the parts into as few groups as the size of a segment allows, the largest first. */
function packed<Part extends PartFigures>(parts: readonly Part[], {rowsMax}: MergeLimits): Part[][] {
  const groups: Part[][] = []
  for (const part of parts.toSorted((a, b) => b.liveCount - a.liveCount)) {
    const fits = (group: Part[]) =>
      liveRowsOf([...group, part]) <= rowsMax && liveBytesOf([...group, part]) <= segmentBytesMax
    const group = groups.find(fits)
    if (group === undefined) groups.push([part])
    else group.push(part)
  }
  return groups
}

function liveRowsOf(parts: readonly PartFigures[]): number {
  return parts.reduce((sum, {liveCount}) => sum + liveCount, 0)
}

/** About the size of the segment that the parts would become. */
export function liveBytesOf(parts: readonly PartFigures[]): number {
  return Math.ceil(parts.reduce((sum, {bytes, count, liveCount}) => sum + (bytes * liveCount) / Math.max(1, count), 0))
}
