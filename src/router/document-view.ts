/** Turns stored documents into the JSON that query and search return. */
import type {Scalar} from '../engine/filter/json-terms.js'
import {renderDate} from '../entity/date.js'
import type {FieldValue, StoredDocument} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import {shortest} from '../entity/field-number.js'
import {numberIfExact, parseJson} from '../entity/json.js'
import type {Space} from '../entity/space.js'
import {renderedList} from './answer-steps.js'

export type DocumentJson = Record<string, unknown>

type Schema = Pick<Space, 'space_properties'>

export class DocumentView {
  constructor(private readonly space: Schema) {}

  renderAll(documents: readonly StoredDocument[]): object[] {
    return renderedList(documents, (document) => this.render(document))
  }

  /** Adds the values to `json`, which has `_id` and what follows directly after it: a score or a docid. */
  render({id, fields, vectors}: StoredDocument, json: DocumentJson = {_id: id}): DocumentJson {
    for (const name in fields) {
      const type = this.space.space_properties[name]?.field_type
      // A partition may have a field that was dropped a moment ago.
      if (type !== undefined) json[name] = renderScalar(fields[name] ?? null, type)
    }
    for (const name in vectors) json[name] = Array.from(vectors[name] ?? [], shortest)
    return json
  }
}

/** Also for the value of a group. Partitions send these as JSON, so a date or a float may arrive as a number or as a bigint. */
export function renderFacetValue(value: Scalar | null, type: FieldType): unknown {
  if (value === null || type === FieldType.json || typeof value === 'boolean') return value
  if (type === FieldType.float || type === FieldType.double) return renderScalar(Number(value), type)
  return renderScalar(type === FieldType.date ? BigInt(value) : value, type)
}

function renderScalar(value: FieldValue, type: FieldType): unknown {
  if (type === FieldType.json && typeof value === 'string') return parseJson(value)
  if (type === FieldType.bool && value !== null) return value === 1
  if (typeof value === 'bigint') return type === FieldType.date ? renderDate(value) : numberIfExact(value)
  return type === FieldType.float && typeof value === 'number' ? shortest(value) : value
}
