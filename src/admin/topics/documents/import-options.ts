import type {ReadingOptions} from '../../../formats/row-source.js'
import type {DateOrder} from './written-date.js'
import type {DecimalSign} from './written-number.js'

export interface ImportOptions {
  readonly reading: ReadingOptions
  /** Column names by field names; `id` stands for `_id`. */
  readonly map: ReadonlyMap<string, string>
  readonly skip: readonly string[]
  readonly vectors: {readonly path: string; readonly field: string | null} | null
  /** The decimal sign that the operator named. */
  readonly decimal: DecimalSign | null
  readonly dates: DateOrder | null
  /** With `--row-ids`, the id of the first row, which is the number of rows in the earlier files; otherwise null. */
  readonly firstRowId: number | null
  /** Only so many rows from the beginning of the file; null for all. */
  readonly rowsMax: number | null
  readonly resume: boolean
  /** Whether an earlier import of the file that was interrupted may be forgotten. */
  readonly startsAgain: boolean
}
