/** Builds the JSON of documents from the rows of a file. */
import {parseJson} from '../../../entity/json.js'
import type {Text} from '../../../entity/sentence.js'
import {sentence} from '../../../entity/sentence.js'
import type {Row} from '../../../formats/row-source.js'
import {CellFault} from './cell-fault.js'
import {type CellReader, cellReader, idOfCell, isNumberCell} from './cell-value.js'
import type {ColumnMatch} from './column-match.js'
import type {Conventions} from './conventions.js'
import {documentKey} from './document-key.js'
import type {DocumentField, DocumentSchema} from './document-schema.js'
import type {VectorWriter} from './vector-writer.js'

export interface RowFault {
  readonly place: number
  /** Null if the row as a whole is wrong. */
  readonly field: string | null
  readonly value: unknown
  readonly reason: Text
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

export interface BuilderOptions {
  readonly schema: DocumentSchema
  readonly columns: readonly string[]
  readonly match: ColumnMatch
  readonly conventions: Conventions
  /** Makes the id of a document whose file has none, from the number of its row. */
  readonly newId: (row: number) => string
  /** The field whose vectors come from a file of their own. */
  readonly vectorField: DocumentField | null
  readonly writeVector: VectorWriter
}

type Placement =
  | {readonly type: 'id' | 'skip' | 'unknown'}
  | {readonly type: 'value'; readonly key: string; readonly read: CellReader; readonly choosesRange: boolean}
  | {readonly type: 'element'; readonly elements: ElementCells; readonly index: number}

/** A vector whose elements are in columns of their own. */
interface ElementCells {
  readonly field: DocumentField
  readonly values: (number | null)[]
}

export class DocumentBuilder {
  readonly #placements: Placement[] = []
  readonly #elements = new Map<string, ElementCells>()

  constructor(private readonly options: BuilderOptions) {}

  /** The document, or why the row cannot be one. `number` counts rows from 0, and `vector` comes from a file of its own. */
  build(row: Row, number: number, vector: ArrayLike<unknown> | null = null): BuiltDocument | RowFault {
    const {schema, columns, vectorField, newId, writeVector} = this.options
    const {place, cells} = row
    if (row.fault !== undefined) return {place, field: null, value: cells.join(','), reason: row.fault}
    let id: string | null = null
    let date: unknown = null
    let text = ''
    let fields = ''
    let at = 0
    try {
      for (; at < cells.length; at++) {
        const cell = cells[at]
        const placement = this.#placement(at)
        if (placement.type === 'value') {
          const json = placement.read(cell)
          if (json === null) continue
          text += `,${placement.key}:${json}`
          fields += placement.key
          if (placement.choosesRange) date = parseJson(json)
        } else if (placement.type === 'element') {
          placement.elements.values[placement.index] = elementIn(cell, this.options.conventions)
        } else if (placement.type === 'id') {
          id = idOfCell(cell)
        } else if (placement.type === 'unknown' && cell !== undefined) {
          throw new CellFault(sentence`the space has no such field`)
        }
      }
      for (const {field, values} of this.#elements.values()) {
        text += `,${JSON.stringify(field.name)}:${writeVector(values, field.dimension)}`
      }
      if (vectorField !== null && vector !== null) {
        text += `,${JSON.stringify(vectorField.name)}:${writeVector(vector, vectorField.dimension)}`
      }
    } catch (thrown) {
      if (!(thrown instanceof CellFault)) throw thrown
      return {place, field: columns[at] ?? vectorField?.name ?? null, value: cells[at] ?? null, reason: thrown.reason}
    }
    id ??= newId(number)
    return {place, id, key: documentKey(schema, id, date), fields, json: `{"_id":${JSON.stringify(id)}${text}}`}
  }

  #placement(at: number): Placement {
    this.#placements[at] ??= this.#newPlacement(this.options.columns[at] ?? '')
    return this.#placements[at]
  }

  #newPlacement(column: string): Placement {
    const use = this.options.match.useOf(column)
    if (use === null) return {type: 'unknown'}
    if (use.type === 'field') {
      const {field} = use
      const read = cellReader(field, this.options.conventions, this.options.writeVector)
      return {
        type: 'value',
        key: JSON.stringify(field.name),
        read,
        choosesRange: field.name === this.options.schema.ranges?.field,
      }
    }
    if (use.type !== 'element') return use
    const {field, index} = use
    const elements = this.#elements.get(field.name) ?? {
      field,
      values: new Array<number | null>(field.dimension).fill(null),
    }
    this.#elements.set(field.name, elements)
    return {type: 'element', elements, index}
  }
}

function elementIn(cell: unknown, {decimal}: Conventions): number | null {
  if (isNumberCell(cell)) return Number(cell)
  if (typeof cell !== 'string' || cell.trim() === '') return null
  return Number(decimal === ',' ? cell.replace(',', '.') : cell)
}
