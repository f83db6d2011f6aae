import type {DocumentField, DocumentSchema} from '../../admin/topics/documents/document-schema.js'
import {FieldType} from '../../entity/field.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'

/** The vector field that is searched: the one that is named, or the only one. Errors: USAGE. */
export function searchedField({fields, db, space}: DocumentSchema, name: string | undefined): DocumentField {
  const vectors = fields.filter(({type}) => type === FieldType.vector)
  const field =
    name === undefined ? (vectors.length === 1 ? vectors[0] : undefined) : vectors.find((each) => each.name === name)
  if (field !== undefined) return field
  const names = vectors.map((each) => each.name).join(', ')
  throw name === undefined
    ? new CodedError('USAGE', sentence`${`${db}/${space}`} has several vector fields`, {
        hint: sentence`choose with --field: ${names}`,
      })
    : new CodedError('USAGE', sentence`${`${db}/${space}`} has no vector field ${name}`, {
        hint: sentence`its vector fields are ${names}`,
      })
}

/** Reads `[0.1, 0.2]`, with or without brackets and commas. Errors: USAGE. */
export function vectorIn(text: string, field: DocumentField): readonly number[] {
  const numbers = text.replaceAll(/[[\](){}]/g, ' ').trim()
  return checkedVector(numbers.split(/[\s,;]+/).map(Number), field)
}

/** Errors: USAGE. */
export function checkedVector(vector: readonly number[], {name, dimension}: DocumentField): readonly number[] {
  if (vector.length !== dimension) {
    const reason = sentence`the vector has ${vector.length} numbers, and ${name} has ${dimension} dimensions`
    throw new CodedError('USAGE', reason)
  }
  const wrong = vector.findIndex((element) => !Number.isFinite(element))
  if (wrong < 0) return vector
  throw new CodedError('USAGE', sentence`element ${wrong + 1} of the vector is not a number`)
}

/** The fields whose text is searched: those that are named, or all with a full-text index. Errors: USAGE. */
export function searchedTexts(
  {fields, db, space}: DocumentSchema,
  text: string,
  named: readonly string[] | undefined,
): readonly {readonly field: string; readonly text: string}[] {
  const names = fields.filter(({hasTextIndex}) => hasTextIndex).map((field) => field.name)
  const missing = named?.find((name) => !names.includes(name))
  const hint = sentence`to add an index: POST /dbs/${db}/spaces/${space}/indexes with the type FTS`
  if (missing !== undefined) throw new CodedError('USAGE', sentence`${missing} has no full-text index`, {hint})
  if (names.length > 0) return (named ?? names).map((field) => ({field, text}))
  throw new CodedError('USAGE', sentence`no field of ${`${db}/${space}`} has a full-text index`, {hint})
}
