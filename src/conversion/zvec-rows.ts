/**
 * Turns the rows that the versions up to 0.3 stored in zvec into documents.
 *
 *     key           the id; or `#` and a digest, if zvec did not accept the id
 *     docid         the docid
 *     long_id       the id, if the key is a digest
 *     s_<digest>    a scalar field (`zvec-values.ts`); the digest is of the field's name
 *     v_<digest>    a vector field
 *
 * The words of a full-text index have a further column, which is not read: indexes are built again.
 */
import {createHash} from 'node:crypto'
import type {FieldValue, StoredDocument} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import {type DecodeValue, decodeZvecText, zvecValueDecoder} from './zvec-values.js'

export interface ZvecRow {
  readonly id: string
  readonly fields: Readonly<Record<string, unknown>>
  readonly vectors: Readonly<Record<string, unknown>>
}

export class ZvecRows {
  readonly #scalars: {readonly field: string; readonly column: string; readonly decode: DecodeValue}[] = []
  readonly #vectors: {readonly field: string; readonly column: string; readonly dimension: number}[] = []

  constructor(space: Pick<Space, 'space_properties'>) {
    for (const [field, property] of Object.entries(space.space_properties)) {
      const {field_type: type, nullable = false, dimension = 0} = property
      const decode = zvecValueDecoder(type, nullable)
      if (decode !== null) this.#scalars.push({field, column: columnName('s', field), decode})
      if (type === FieldType.vector) this.#vectors.push({field, column: columnName('v', field), dimension})
    }
  }

  /** The scalar columns that `document` needs. */
  get columns(): string[] {
    return ['docid', 'long_id', ...this.#scalars.map(({column}) => column)]
  }

  /** Throws if the row is not one that a version has written. */
  document(row: ZvecRow): StoredDocument {
    const id = row.id.startsWith('#') ? decodeZvecText(row.fields.long_id) : row.id
    const {docid} = row.fields
    if (typeof docid !== 'number') throw new Error(`document ${id} has no docid`)
    const fields: Record<string, FieldValue> = {}
    for (const {field, column, decode} of this.#scalars) fields[field] = decode(row.fields[column])
    const vectors: Record<string, Float32Array> = {}
    for (const {field, column, dimension} of this.#vectors) {
      const vector = finiteVector(row.vectors[column])
      if (vector?.length !== dimension) throw new Error(`document ${id} lacks ${dimension} finite numbers in ${field}`)
      vectors[field] = vector
    }
    return {id, docid, fields, vectors}
  }
}

function columnName(prefix: 's' | 'v', field: string): string {
  return `${prefix}_${createHash('sha256').update(field).digest('hex').slice(0, 24)}`
}

function finiteVector(stored: unknown): Float32Array | null {
  if (!(stored instanceof Float32Array || Array.isArray(stored))) return null
  const vector = new Float32Array(stored)
  for (const value of vector) if (!Number.isFinite(value)) return null
  return vector
}
