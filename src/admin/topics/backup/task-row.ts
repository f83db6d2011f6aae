/** How far a backup or a restore is. */
export interface BackupTaskRow {
  readonly task: 'backup' | 'restore'
  readonly space: string
  readonly version: string
  readonly status: string
  readonly done: number
  readonly of: number
  /** How much of the partitions is stored; null for a restore, and where the masters do not say. */
  readonly bytes: number | null
  readonly ofBytes: number | null
  /** A restore to this second would have writes that this one has left out. */
  readonly logUntil?: string
}

/** Called when a part is done, or has to be repeated for this reason. */
export type OnTaskProgress = (row: BackupTaskRow, waitsFor: string) => void
