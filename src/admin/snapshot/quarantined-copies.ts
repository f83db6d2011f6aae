/** The data that servers keep in quarantine. It is not part of a snapshot, because servers must read their disks for it. */
import type {NodeId, PartitionId} from '../../entity/ids.js'

export interface QuarantineLine {
  readonly node: NodeId
  /** Null for segments of a damaged log, which belong to all partitions of the server. */
  readonly partition: PartitionId | null
  readonly bytes: number
  /** Null if nothing can begin with it, or if the server does not tell. */
  readonly documents: number | null
  /** When it was put into quarantine. */
  readonly since: string
  readonly reason: string
  readonly path: string
}

/** The copies that a partition could begin with, newest first. */
export function usableCopies(lines: readonly QuarantineLine[]): readonly QuarantineLine[] {
  return lines
    .filter(({documents}) => (documents ?? 0) > 0)
    .toSorted((a, b) => Date.parse(b.since) - Date.parse(a.since))
}
