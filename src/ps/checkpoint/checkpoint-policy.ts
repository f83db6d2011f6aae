/**
 * A pure policy for when a partition takes a checkpoint, and when one keeps too much on disk.
 *
 * A checkpoint writes only what the engine has in memory, whatever the size of the partition. So checkpoints are scheduled to bound
 * the log replay after a restart, which should take seconds.
 */
import type {FileSummary} from '../../env/files/file-summary.js'

export const replayBytesMax = 64 * 1024 * 1024
/** Small documents take longer to replay than their size suggests. */
const replayDocumentsMax = 100_000

export interface CheckpointFigures {
  /** Size of the commands applied since the last checkpoint. */
  readonly changedBytes: number
  /** The documents that they have written or deleted. */
  readonly changedDocuments: number
  readonly changedEntries: number
  readonly sinceLastMs: number
  /** The setting `ps.flush_time_interval`. */
  readonly intervalMs: number
}

export function isCheckpointDue(figures: CheckpointFigures): boolean {
  if (figures.changedEntries === 0) return false
  if (figures.changedBytes > replayBytesMax || figures.changedDocuments > replayDocumentsMax) return true
  return figures.sinceLastMs >= figures.intervalMs
}

const obsoleteBytesMin = 64 * 1024
const obsoleteShareMax = 0.03

/** Whether it is worth freeing the files that the engine has merged away, and that only a checkpoint still keeps on disk. */
export function isWorthFreeing(obsolete: readonly FileSummary[], engineBytes: number): boolean {
  const bytes = obsolete.reduce((sum, file) => sum + file.bytes, 0)
  return bytes > Math.max(obsoleteBytesMin, engineBytes * obsoleteShareMax)
}
