/** pandas stores an index of evenly spaced integers, such as the ids 101, 102, 103, as a note in a Parquet file, not as a column. */
import type {FileMetaData} from 'hyparquet'
import {isObject, parseJson} from '../entity/json.js'

export interface RangeIndex {
  readonly name: string
  /** `row` counts from 0. */
  valueAt(row: number): bigint
}

/** Null unless the file has such an index with a name. pandas, too, ignores a note that does not fit the number of rows. */
export function rangeIndexOf({key_value_metadata: notes = [], num_rows: rows}: FileMetaData): RangeIndex | null {
  try {
    const note = parseJson(notes.find(({key}) => key === 'pandas')?.value ?? 'null')
    const index: unknown = isObject(note) && Array.isArray(note.index_columns) ? note.index_columns[0] : null
    if (!isObject(index) || index.kind !== 'range' || typeof index.name !== 'string') return null
    const [start = 0n, stop = 0n, step = 1n] = [index.start, index.stop, index.step].map((each) => BigInt(String(each)))
    const length = (stop - start + step - (step > 0n ? 1n : -1n)) / step
    return length === rows ? {name: index.name, valueAt: (row) => start + BigInt(row) * step} : null
  } catch {
    // It is the note of another program.
    return null
  }
}
