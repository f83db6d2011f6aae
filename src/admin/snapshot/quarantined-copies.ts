/** The data that servers keep in quarantine. It is not part of a snapshot, because servers must read their disks for it. */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {QuarantinePosition} from '../../entity/report.js'
import {type Sentence, sentence} from '../../entity/sentence.js'
import {isSameSpace} from '../../entity/space.js'
import type {ObservedPartition} from './observed-partition.js'

export interface QuarantineLine {
  readonly node: NodeId
  /** Null for segments of a damaged log, which belong to all partitions of the server. */
  readonly partition: PartitionId | null
  readonly bytes: number
  /** Null if nothing can begin with it, or if the server does not tell. */
  readonly documents: number | null
  /** The writes after these documents that are in its log alone. A restore replays them. */
  readonly logWrites: number
  /** The last entry that a restore would include; null if unknown. */
  readonly position: QuarantinePosition | null
  /** When it was put into quarantine. */
  readonly since: string
  readonly reason: string
  readonly path: string
}

export function contentText(documents: number | null, hasLogWrites: boolean): Sentence {
  return hasLogWrites
    ? sentence`${documents} documents and further writes in its log`
    : sentence`${documents} documents`
}

/**
 * The copies that a partition could be restored from, best first. They are ordered by their raft position, because a server that was
 * down for long quarantines an old copy late. A copy without a position in this space keeps its rank by `since`, newest first.
 */
export function usableCopies(
  lines: readonly QuarantineLine[],
  {listing}: ObservedPartition,
): readonly QuarantineLine[] {
  const byTime = lines
    .filter(({documents, logWrites}) => (documents ?? 0) + logWrites > 0)
    .toSorted((a, b) => Date.parse(b.since) - Date.parse(a.since))
  const hasPosition = (line: QuarantineLine): line is QuarantineLine & {readonly position: QuarantinePosition} =>
    line.position !== null && listing !== null && isSameSpace(line.position.space, listing.space.value)
  const sorted = byTime.filter(hasPosition).sort(({position: a}, {position: b}) => b.term - a.term || b.index - a.index)
  return byTime.map((line) => (hasPosition(line) ? (sorted.shift() ?? line) : line))
}
