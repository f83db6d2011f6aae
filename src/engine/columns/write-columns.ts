/** Writes the documents of a segment in the format of `column-format.ts`. Equal rows give equal bytes. */
import type {FieldValue} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, emptyBitmap, nextRow} from '../bitmap.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import {filteredValue} from '../filter/json-terms.js'
import type {TaskPause} from '../runtime/runtime.js'
import {runSteps} from '../runtime/steps.js'
import {
  type ColumnNote,
  columnEncodingOf,
  columnPrefix,
  columnsNote,
  isTextEncoding,
  type NumberEncoding,
  type TextEncoding,
  valueBlockBytes,
} from './column-format.js'
import type {ColumnSpec, DocumentRows} from './column-spec.js'
import {collectNumbers} from './number-values.js'
import {writeIds} from './segment-ids.js'
import {rowsByValue} from './sort-rows.js'
import {StringIndexBuilder} from './string-index.js'
import {writeTextValues} from './text-values.js'

interface ColumnSource extends Pick<ColumnSpec, 'type' | 'isIndexed'> {
  readonly prefix: string
  readonly count: number
  /** Has the rows for which `valueAt` has returned null. */
  readonly nulls: Bitmap
  valueAt(row: number): FieldValue
}

/** Reads `rows`, of which there is at least one, column by column and in ascending order. */
export async function writeColumns(
  writer: BlockFileWriter,
  specs: readonly ColumnSpec[],
  rows: DocumentRows,
  pause: TaskPause,
): Promise<void> {
  assert(rows.count > 0, 'a segment has a row')
  await writeIds(writer, rows, pause)
  const notes: ColumnNote[] = []
  for (const {field, type, isIndexed, since} of specs) {
    const encoding = columnEncodingOf(type)
    const nulls = emptyBitmap(rows.count)
    const valueAt = (row: number) => {
      const value = rows.value(field, row)
      if (value === null) addRow(nulls, row)
      return value
    }
    const column = {prefix: columnPrefix(notes.length), count: rows.count, type, isIndexed, nulls, valueAt}
    if (isTextEncoding(encoding)) await writeTexts(writer, column, encoding, pause)
    else await writeNumbers(writer, column, encoding, pause)
    if (nextRow(nulls, 0) >= 0) await writer.section(`${column.prefix}.nulls`, nulls)
    notes.push({field, type, encoding, ...(since ? {since} : {})})
    await pause()
  }
  writer.note(columnsNote, notes)
}

async function writeNumbers(
  writer: BlockFileWriter,
  {prefix, count, isIndexed, nulls, valueAt}: ColumnSource,
  encoding: NumberEncoding,
  pause: TaskPause,
): Promise<void> {
  const values = await runSteps(collectNumbers(encoding, count, valueAt), pause)
  await writer.section(`${prefix}.values`, values, valueBlockBytes)
  if (isIndexed) await writer.section(`${prefix}.order`, await runSteps(rowsByValue(values, nulls), pause))
}

async function writeTexts(
  writer: BlockFileWriter,
  {prefix, count, type, isIndexed, valueAt}: ColumnSource,
  encoding: TextEncoding,
  pause: TaskPause,
): Promise<void> {
  if (!isIndexed) return writeTextValues(writer, {prefix, encoding, count}, valueAt, pause)
  const builder = new StringIndexBuilder(count)
  const indexedAt = (row: number) => {
    const value = valueAt(row)
    const elements = filteredValue(value, type)
    assert(typeof elements === 'string' || typeof elements === 'object', 'a column of texts gets no numbers')
    builder.add(elements)
    return value
  }
  await writeTextValues(writer, {prefix, encoding, count}, indexedAt, pause)
  const index = await runSteps(builder.finish(), pause)
  await index?.write(writer, prefix)
}
