/** What became of the rows of an import: `rows` = `written` + `replaced` + `refused`, for each file. */
import {sentence, type Text} from '../../../entity/sentence.js'
import type {Disk} from '../../../env/disk.js'
import type {Listing} from '../../session/listing.js'
import {countReplaced, fingerprintBytes, type KeyFile} from './written-keys.js'

export interface ImportRow {
  readonly file: string
  readonly rows: number
  /** Rows that are the last of the command with their id: one for each document. */
  readonly written: number
  /** Rows whose document was written again by a later row, of this file or of a later one. */
  readonly replaced: number
  readonly refused: number
  readonly seconds: number
  readonly perSecond: number
  /** The file with the refused rows; null if there are none. */
  readonly refusedFile: string | null
}

export interface ImportedFile extends Omit<ImportRow, 'written' | 'replaced'> {
  readonly keys: KeyFile
  /** Removes what is kept to resume the import. */
  forget(): Promise<void>
}

/** Ends the import of all files of a command. */
export async function importTotals(disk: Disk, files: readonly ImportedFile[]): Promise<Listing<ImportRow>> {
  const keyFiles = files.map(({keys}) => keys)
  const counts = await countReplaced(disk, keyFiles)
  const warnings: Text[] = []
  const totals = files.map(({file, rows, refused, seconds, perSecond, refusedFile, keys}, at): ImportRow => {
    const replaced = counts[at] ?? 0
    const unknown = rows - refused - keys.bytes / fingerprintBytes
    if (refusedFile !== null)
      warnings.push(sentence`${refused} rows of ${file} were refused; they are in ${refusedFile}`)
    if (unknown > 0) {
      warnings.push(
        sentence`${unknown} rows of ${file} from before the interruption count as written even if a later row replaced them`,
      )
    }
    return {file, rows, written: rows - refused - replaced, replaced, refused, seconds, perSecond, refusedFile}
  })
  for (const file of files) await file.forget()
  return {rows: totals, source: null, warnings}
}
