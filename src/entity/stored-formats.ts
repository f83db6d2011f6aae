/**
 * What a version writes to disk. A later version reads everything that has the same or a lower number. An earlier one
 * refuses a higher number, so these decide whether a cluster can return to it.
 */
export interface StoredFormats {
  /** The segments of the raft log. */
  readonly log: number
  /** The files of a partition. 2: the documents are in segments of our own engine, and no longer in zvec. */
  readonly files: number
  /**
   * What the entries of the log may contain. A replica of an earlier version stops at an entry that it does not know,
   * which only appears once somebody uses what needs it. 2: `null` values, and changes of the partitions of a space.
   */
  readonly entries: number
}

/** Servers of the first version do not tell their formats. */
export const firstFormats: StoredFormats = {log: 1, files: 1, entries: 1}

/** Whether a server with these formats keeps its documents in zvec; null if it does not tell them. */
export function hasOldEngine(formats: StoredFormats | null): boolean {
  return (formats ?? firstFormats).files < 2
}

/** The words in the error of a closed replica that say that it only waits for the conversion of its old data. */
export const beingConverted = 'is being converted'
