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
  /** The id of the first row, if the rows are numbered: the rows in the earlier files of the command. */
  readonly firstRowId: number | null
  /** Only so many rows from the beginning of the file; null for all. */
  readonly rowsMax: number | null
  readonly resume: boolean
  /** Whether an earlier import of the file that was interrupted may be forgotten. */
  readonly startsAgain: boolean
}
