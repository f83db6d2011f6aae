/** A pure policy for log compaction: which prefix of a partition's log its server may truncate. */

export interface LogFigures {
  readonly firstIndex: number
  readonly lastIndex: number
  /** A restart begins at a checkpoint of this index, so the entries after it are never removed. */
  readonly checkpointedIndex: number
  /** Whether the group has no other member that could still need an entry. */
  readonly isAlone: boolean
  /** Whether a checkpoint is being sent to another member, which will need the entries after it. */
  readonly isSending: boolean
  /**
   * Whether the group pins more of the node's shared WAL than it may. Members that still need the truncated entries then get a
   * checkpoint.
   */
  readonly isPinning: boolean
  /** The setting `ps.raft_retain_logs`: the number of entries that are kept for members that are slightly behind. */
  readonly retained: number
  /** The setting `ps.raft_truncate_count`: fewer entries than this are not worth removing. */
  readonly countMin: number
}

/** Returns the index of the last entry to remove; null if none should be removed. */
export function releaseIndex(figures: LogFigures): number | null {
  const {firstIndex, lastIndex, checkpointedIndex, isAlone, isSending, isPinning, retained, countMin} = figures
  if (isPinning) return checkpointedIndex < firstIndex ? null : checkpointedIndex
  if (isSending) return null
  const index = isAlone ? checkpointedIndex : Math.min(checkpointedIndex, lastIndex - retained)
  return index - firstIndex + 1 < countMin ? null : index
}
