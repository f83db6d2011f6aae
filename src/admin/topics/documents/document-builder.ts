/** Builds the JSON of documents from the rows of a file. */
import {FieldType} from '../../../entity/field.js'
import {parseJson} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {misuse} from '../../../errors/coded-error.js'
import type {Row} from '../../../formats/row-source.js'
import {doubtsAbout} from './cell-doubts.js'
import {type CellReader, cellReader, elementIn, idOfCell, NarrowField} from './cell-value.js'
import {type ColumnMatch, matchColumns, withPaths} from './column-match.js'
import {conventionsOf, type WrittenCell} from './conventions.js'
import {CellFault, type DocumentField, type DocumentSchema, documentKey} from './document-schema.js'
import type {ImportOptions} from './import-options.js'
import type {OpenedFile} from './opened-file.js'
import {type VectorWriter, vectorArray} from './vector-writer.js'

export interface RowFault {
  readonly place: number
  /** Null if the row as a whole is wrong. */
  readonly field: string | null
  readonly value: unknown
  readonly reason: Text
  /** The field and the type with which it would take the value. */
  readonly widening?: {readonly field: string; readonly type: NarrowField['wider']}
}

export interface BuiltDocument {
  readonly place: number
  readonly id: string
  /** See `documentKey`. */
  readonly key: string
  /** Is the same for documents that set the same fields. */
  readonly fields: string
  readonly json: string
}

/** The document, or why the row cannot be one. `defaultId` is for a row without an id, and `vector` comes from a file of its own. */
export type DocumentBuilder = (
  row: Row,
  defaultId: string,
  vector: ArrayLike<unknown> | null,
) => BuiltDocument | RowFault

type Placement =
  | {readonly type: 'id' | 'skip' | 'unknown'}
  | {
      readonly type: 'value'
      readonly key: string
      readonly read: CellReader
      readonly choosesRange: boolean
      doubt: ReturnType<typeof doubtsAbout>
    }
  | {readonly type: 'element'; readonly elements: (number | null)[]; readonly index: number}

/**
 * `onDoubt` gets the first cell of each column that is stored, but perhaps not as it was meant. Errors: USAGE if the columns and
 * the fields do not fit together, or if the file can be read in two ways.
 */
export function builderFor(
  file: OpenedFile,
  schema: DocumentSchema,
  options: ImportOptions,
  writeVector: VectorWriter = vectorArray,
  onDoubt: (doubt: RowFault) => void = () => {},
): DocumentBuilder {
  const paths = withPaths(file.source, options.map)
  let columns = paths.columns()
  const vectorField = fieldOfVectors(schema, options, columns)
  const match = matchColumns(schema, columns, options, vectorField)
  const head = file.head
    .filter(({fault}) => fault === undefined)
    .map((row) => ({...row, cells: paths.cellsOf(row.cells)}))
  const conventions = conventionsOf(writtenCells(head, columns, match), options, file.source.usesSemicolons ?? false)
  /** By column. Filled on first use, because JSON gets further columns while it is read. */
  const placements: Placement[] = []
  /** The vectors whose elements are in columns of their own. */
  const elementsByField = new Map<DocumentField, (number | null)[]>()

  const placementOf = (column: string): Placement => {
    const use = match(column)
    if (use === null) return {type: 'unknown'}
    if (use.type === 'id' || use.type === 'skip') return use
    const {field} = use
    if (use.type === 'field') {
      const read = cellReader(field, conventions, writeVector, !paths.hasValues(column))
      const choosesRange = field.name === schema.ranges?.field
      return {type: 'value', key: JSON.stringify(field.name), read, choosesRange, doubt: doubtsAbout(field.type)}
    }
    const elements = elementsByField.get(field) ?? new Array<number | null>(field.dimension).fill(null)
    elementsByField.set(field, elements)
    return {type: 'element', elements, index: use.index}
  }

  return ({place, cells: own, fault}, defaultId, vector) => {
    if (fault !== undefined) return {place, field: null, value: own.join(','), reason: fault}
    const cells = paths.cellsOf(own)
    if (cells.length > columns.length) columns = paths.columns()
    let id = defaultId
    let date: unknown = null
    let text = ''
    let fields = ''
    let at = 0
    /** The vector that is being written, after the cells. */
    let written: DocumentField | null = null
    // A short row must not get elements of the row before it.
    for (const elements of elementsByField.values()) elements.fill(null)
    try {
      for (; at < cells.length; at++) {
        const cell = cells[at]
        const placement = placements[at] ?? placementOf(columns[at] ?? '')
        placements[at] = placement
        if (placement.type === 'value') {
          const json = placement.read(cell)
          if (json === null) continue
          text += `,${placement.key}:${json}`
          fields += placement.key
          if (placement.choosesRange) date = parseJson(json)
          const reason = placement.doubt?.(cell) ?? null
          if (reason === null) continue
          placement.doubt = null
          onDoubt({place, field: columns[at] ?? null, value: cell, reason})
        } else if (placement.type === 'element') {
          placement.elements[placement.index] = elementIn(cell, conventions.decimal)
        } else if (placement.type === 'id') {
          id = idOfCell(cell)
        } else if (placement.type === 'unknown' && cell !== undefined) {
          throw new CellFault(sentence`the space has no such field`)
        }
      }
      const separate = vectorField === null || vector === null ? [] : [[vectorField, vector] as const]
      for (const [field, elements] of [...elementsByField, ...separate]) {
        written = field
        text += `,${JSON.stringify(field.name)}:${writeVector(elements, field.dimension)}`
      }
    } catch (thrown) {
      if (!(thrown instanceof CellFault)) throw thrown
      const fault = {place, field: written?.name ?? columns[at] ?? null, value: cells[at] ?? null}
      const use = match(columns[at] ?? '')
      if (!(thrown instanceof NarrowField) || use?.type !== 'field') return {...fault, reason: thrown.reason}
      const words = [`${schema.db}/${schema.space}`, use.field.name, thrown.wider].map(shellWord).join(' ')
      const reason = sentence`${thrown.reason}; to widen the field: vearchctl space fields widen ${words}`
      return {...fault, reason, widening: {field: use.field.name, type: thrown.wider}}
    }
    return {place, id, key: documentKey(schema, id, date), fields, json: `{"_id":${JSON.stringify(id)}${text}}`}
  }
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
  throw misuse(
    sentence`--vectors does not say which field of ${`${db}/${space}`} it fills`,
    sentence`write --vectors FIELD=${vectors.path}; its vector fields are ${all.map(({name}) => name).join(', ')}`,
  )
}

/** The cells of the first rows that are texts and belong to a field. */
function writtenCells(rows: readonly Row[], columns: readonly string[], match: ColumnMatch): WrittenCell[] {
  const uses = columns.map(match)
  return rows.flatMap(({cells, place}) =>
    cells.flatMap((text, at) => {
      const use = uses[at]
      if (use === null || use === undefined || !('field' in use) || typeof text !== 'string') return []
      return {text, place, field: use.field.name, type: use.type === 'element' ? FieldType.float : use.field.type}
    }),
  )
}
