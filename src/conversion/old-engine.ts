/**
 * Reads the documents that the versions up to 0.3 kept in zvec, so that they can be written to the present engine.
 *
 * Reading order: this file, `convert-documents.ts` (writes and compares), `zvec-reader.ts` and `zvec-reader-main.ts` (the only
 * process that loads zvec), `zvec-rows.ts`. Which files of a partition are converted, and when the old ones go, is in
 * `ps/conversion`.
 */
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'

export interface OldEngine {
  /** Errors: CONFIG_ERROR, which says what to install. */
  assertInstalled(): void
  /** `directory` must be a copy, because opening changes it. The signal ends every read. */
  open(directory: string, space: Space, signal: AbortSignal): OldDocuments
}

export interface OldDocuments {
  /**
   * Reads all documents from the files, in no particular order, and at most `writeBatchMax` at a time. One reading runs at a time.
   * Errors: DATA_CORRUPT; any other error says nothing about the files.
   */
  batches(): AsyncIterable<readonly StoredDocument[]>
  /** Resolves when nothing uses the files any more. */
  close(): Promise<void>
}

/**
 * What a conversion needs free: room for a copy of the old files, and twice for the new ones, which a merge may write again. These
 * are up to a quarter larger than the old ones.
 */
export function conversionBytes(oldBytes: number): number {
  return Math.ceil(3.5 * oldBytes)
}

/** The number of partitions that a server converts at once. */
export const conversionsMax = 2
