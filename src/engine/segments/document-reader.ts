import type {FieldValue, StoredDocument} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import type {Disk} from '../../env/disk.js'
import type {Projection} from '../engine.js'
import {storedVector} from '../vectors/stored-vectors.js'
import type {Part} from './part.js'
import type {EngineSchema} from './schema.js'

export type ReadDocument = (part: Part, row: number) => StoredDocument

/** Returns the function that makes a document of a row. Names that the schema does not have are ignored. */
export function documentReader(disk: Disk, schema: EngineSchema, {fields, vectors}: Projection): ReadDocument {
  const columns = schema.columns.filter(
    ({field, type}) => type !== FieldType.vector && (fields === 'all' || fields.includes(field)),
  )
  const vectorFields = schema.vectors.filter(({name}) => vectors.includes(name))
  return (part, row) => {
    const values: Record<string, FieldValue> = {}
    for (const {field} of columns) values[field] = part.value(field, row)
    const stored: Record<string, Float32Array> = {}
    for (const field of vectorFields) {
      if (field.isNullable && part.value(field.name, row) === null) continue
      stored[field.name] = storedVector(disk, part.vectors(field, part.count), field, row)
    }
    return {id: part.id(row), docid: part.docid(row), fields: values, vectors: stored}
  }
}
