/** What an import makes of the rows of a file: which columns are which fields, and how numbers and dates are written. */
import {FieldType} from '../../../entity/field.js'
import {parseJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {plainReading, type ReadingOptions} from '../../../formats/row-source.js'
import type {Session} from '../../session/session.js'
import {ColumnMatch} from './column-match.js'
import {conventionsOf, type WrittenCell} from './conventions.js'
import {DocumentBuilder, type RowFault} from './document-builder.js'
import type {DocumentField, DocumentSchema} from './document-schema.js'
import type {OpenedFile} from './opened-file.js'
import {countRows, VectorFeed} from './vector-feed.js'
import {type VectorWriter, vectorArray} from './vector-writer.js'
import type {DateOrder} from './written-date.js'
import type {DecimalSign} from './written-number.js'

export interface ImportOptions {
  readonly reading: ReadingOptions
  readonly map: ReadonlyMap<string, string>
  readonly skip: readonly string[]
  readonly vectors: {readonly path: string; readonly field: string | null} | null
  readonly decimal: DecimalSign | null
  readonly dates: DateOrder | null
  /** Whether the number of a row, from 0, is the id of its document. */
  readonly usesRowNumbers: boolean
  /** Only so many rows from the beginning of the file; null for all. */
  readonly rowsMax: number | null
  readonly resume: boolean
  /** Whether an earlier import of the file that was interrupted may be forgotten. */
  readonly startsAgain: boolean
}

/** The documents of the first rows, as they would be sent, and the rows that are wrong. Errors: USAGE. */
export async function previewFile(
  {env}: Session,
  {file, schema, options}: {file: OpenedFile; schema: DocumentSchema; options: ImportOptions},
): Promise<{readonly documents: readonly unknown[]; readonly faults: readonly RowFault[]}> {
  const newId = options.usesRowNumbers ? (row: number) => String(row) : () => ''
  const builder = builderFor(file, schema, options, newId)
  const vectors = options.vectors === null ? null : await VectorFeed.open(env, options.vectors.path)
  const documents: unknown[] = []
  const faults: RowFault[] = []
  try {
    for (const [number, row] of file.head.slice(0, options.rowsMax ?? undefined).entries()) {
      const built = builder.build(row, number, (await vectors?.next()) ?? null)
      if ('json' in built) documents.push(parseJson(built.json))
      else faults.push(built)
    }
  } finally {
    await vectors?.close()
  }
  return {documents, faults}
}

/** Errors: USAGE if the columns and the fields do not fit together, or if the file can be read in two ways. */
export function builderFor(
  file: OpenedFile,
  schema: DocumentSchema,
  options: ImportOptions,
  newId: (row: number) => string,
  writeVector: VectorWriter = vectorArray,
): DocumentBuilder {
  const {columns, usesSemicolons = false} = file.source
  const vectorField = fieldOfVectors(schema, options, columns)
  const match = new ColumnMatch(schema, columns, {...options, vectorField: vectorField?.name ?? null})
  match.check(columns)
  const conventions = conventionsOf(writtenCells(file, match), options, usesSemicolons)
  return new DocumentBuilder({schema, columns, match, conventions, newId, vectorField, writeVector})
}

/** The field that `--vectors` fills: the one it names, or the only one that no column fills. Errors: USAGE. */
function fieldOfVectors(
  {db, space, fields}: DocumentSchema,
  {vectors, map}: ImportOptions,
  columns: readonly string[],
): DocumentField | null {
  if (vectors === null) return null
  const all = fields.filter(({type}) => type === FieldType.vector)
  const free = all.filter(({name}) => !columns.includes(name) && !map.has(name))
  const field =
    vectors.field === null ? (free.length === 1 ? free[0] : undefined) : all.find(({name}) => name === vectors.field)
  if (field !== undefined) return field
  throw new CodedError('USAGE', sentence`--vectors does not say which field of ${`${db}/${space}`} it fills`, {
    hint: sentence`write --vectors FIELD=${vectors.path}; its vector fields are ${all.map(({name}) => name).join(', ')}`,
  })
}

function writtenCells({head, source}: OpenedFile, match: ColumnMatch): WrittenCell[] {
  const fields = source.columns.map((column) => {
    const use = match.useOf(column)
    return use?.type === 'field' ? use.field : null
  })
  return head.flatMap(({cells, place, fault}) =>
    fault !== undefined
      ? []
      : cells.flatMap((cell, at) => {
          const field = fields[at] ?? null
          return field === null || typeof cell !== 'string'
            ? []
            : [{text: cell, place, field: field.name, type: field.type}]
        }),
  )
}

/** Errors: USAGE if the file and the matrix do not have the same number of rows. */
export async function checkLengths(session: Session, path: string, {reading, vectors}: ImportOptions): Promise<void> {
  if (vectors === null) return
  const {env} = session
  const rows = await countRows(env, path, reading)
  const rowsOfMatrix = await countRows(env, vectors.path, plainReading)
  if (rows === rowsOfMatrix) return
  throw new CodedError('USAGE', sentence`${path} has ${rows} rows, and ${vectors.path} has ${rowsOfMatrix}`, {
    hint: sentence`each vector belongs to the row of the same number`,
  })
}
