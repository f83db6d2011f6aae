/** What a search looks for, and in which fields: a vector, words, their meaning, or several of them. */
import {FieldType} from '../../../entity/field.js'
import {sentence} from '../../../entity/sentence.js'
import {misuse} from '../../../errors/coded-error.js'
import type {DocumentField, DocumentSchema} from './document-schema.js'
import type {SearchOptions} from './read-documents.js'
import type {Embedder} from './text/embedder.js'
import type {ModelOptions} from './text/model.js'

interface WordsWish {
  readonly words: string
  /** `words` or `meaning`; otherwise both, as far as the space has indexes and models. */
  readonly by: string | undefined
  readonly field: string | undefined
  readonly textFields: readonly string[] | undefined
}

/** Errors: USAGE; those of the models. */
export async function wordsQuery(
  schema: DocumentSchema,
  {words, by, field: name, textFields}: WordsWish,
  embedders: () => Promise<ReadonlyMap<string, Embedder>>,
): Promise<Pick<SearchOptions, 'vectors' | 'texts'>> {
  const chosen = by === 'words' ? [] : [...(await embedders())].filter(([field]) => field === (name ?? field))
  if (chosen.length === 0) {
    if (by === 'words' || (by ?? name) === undefined)
      return {vectors: [], texts: searchedTexts(schema, words, textFields)}
    const what = sentence`${name ?? `${schema.db}/${schema.space}`} records no model for the meaning of words`
    throw misuse(what, sentence`import with --embed FIELD, or give a vector with --vector`)
  }
  const hasIndex = textFields !== undefined || schema.fields.some(({hasTextIndex}) => hasTextIndex)
  const texts = by !== 'meaning' && hasIndex ? searchedTexts(schema, words, textFields) : []
  return {
    vectors: await Promise.all(chosen.map(async ([field, model]) => ({field, feature: await model.vectorOf(words)}))),
    // The words count as much as the meaning, in however many fields they are searched.
    texts: texts.map((text) => ({...text, weight: 1 / texts.length})),
  }
}

/** By the name of their vector field. The code of models is loaded only for a space that records one. */
export async function embeddersOf(schema: DocumentSchema, url: string | undefined, options: ModelOptions) {
  if (schema.fields.every(({embedding}) => embedding === undefined)) return new Map<string, Embedder>()
  const {embeddedFields, embedderOf} = await import('./text/document-embedding.js')
  return new Map(embeddedFields(schema).map((field) => [field.name, embedderOf(field, url, options)]))
}

/** The vector field that is searched: the one that is named, or the only one. Errors: USAGE. */
export function searchedField({fields, db, space}: DocumentSchema, name: string | undefined): DocumentField {
  const vectors = fields.filter(({type}) => type === FieldType.vector)
  const field =
    name === undefined ? (vectors.length === 1 ? vectors[0] : undefined) : vectors.find((each) => each.name === name)
  if (field !== undefined) return field
  if (vectors.length === 0) throw misuse(sentence`${`${db}/${space}`} has no vector field`)
  const names = vectors.map((each) => each.name).join(', ')
  throw name === undefined
    ? misuse(sentence`${`${db}/${space}`} has several vector fields`, sentence`choose with --field: ${names}`)
    : misuse(sentence`${`${db}/${space}`} has no vector field ${name}`, sentence`its vector fields are ${names}`)
}

/** Reads `[0.1, 0.2]`, with or without brackets and commas. Errors: USAGE. */
export function vectorIn(text: string, field: DocumentField): readonly number[] {
  const numbers = text.replaceAll(/[[\](){}]/g, ' ').trim()
  return checkedVector(numbers.split(/[\s,;]+/).map(Number), field)
}

/** Errors: USAGE. */
export function checkedVector(vector: readonly number[], {name, dimension}: DocumentField): readonly number[] {
  if (vector.length !== dimension)
    throw misuse(sentence`the vector has ${vector.length} numbers, and ${name} has ${dimension} dimensions`)
  const wrong = vector.findIndex((element) => !Number.isFinite(element))
  if (wrong < 0) return vector
  throw misuse(sentence`element ${wrong + 1} of the vector is not a number`)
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
  if (missing !== undefined) throw misuse(sentence`${missing} has no full-text index`, hint)
  if (names.length > 0) return (named ?? names).map((field) => ({field, text}))
  throw misuse(sentence`no field of ${`${db}/${space}`} has a full-text index`, hint)
}
