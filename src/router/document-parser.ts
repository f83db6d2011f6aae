/**
 * Turns documents as clients write them into documents as the cluster stores them, checked against the space.
 *
 * A parser is compiled once for each state of a space. The treatment of a field is then looked up by its name, and
 * nothing about the schema is decided again for each document. The rules (`docs/schema.md`) and error texts are
 * Vearch's, with three differences: an integer that does not fit 32 bits is refused instead of wrapped, a vector in
 * object form is refused instead of ending the process, and a zero vector that has to be normalised is refused with its
 * batch instead of failing later.
 *
 * Reading order: this file, `scalar-parser.ts`, `vector-parser.ts`, `document-id.ts`.
 */

import {type VectorField, vectorFields} from '../engine/vectors/vector-field.js'
import {type Document, elementCount, type FieldValue} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import {FloatList} from '../entity/float-list.js'
import {isObject, ownField} from '../entity/json.js'
import {oncePer} from '../entity/maps.js'
import type {Space} from '../entity/space.js'
import type {Random} from '../env/random.js'
import {paramError} from '../errors/coded-error.js'
import {newDocumentId, readDocumentId} from './document-id.js'
import {withExpectation, withPlace} from './document-refusal.js'
import {requireFewElements, type ScalarParser, scalarParser} from './scalar-parser.js'
import {parseVector} from './vector-parser.js'

type Schema = Pick<Space, 'name' | 'fields' | 'indexes' | 'space_properties'>

export class DocumentParser {
  readonly #scalars = new Map<string, ScalarParser>()
  readonly #vectors = new Map<string, VectorField>()
  /** The field that takes unknown keys. */
  readonly #dynamic: string | undefined

  constructor(
    private readonly space: Schema,
    private readonly random: Random,
  ) {
    for (const [name, property] of Object.entries(space.space_properties)) {
      if (property.field_type !== FieldType.vector) this.#scalars.set(name, scalarParser(name, property))
    }
    for (const field of vectorFields(space)) this.#vectors.set(field.name, field)
    this.#dynamic = space.fields.find(({type, dynamic}) => type === 'json' && dynamic === true)?.name
  }

  /** The first invalid document refuses the whole batch, in which these values begin at `first`. Throws PARAM_ERROR. */
  parseBatch(values: readonly unknown[], first = 0): Document[] {
    if (values.length === 0) throw paramError('empty documents, should set at least one document')
    return values.map((value, position) => {
      try {
        return this.parse(value)
      } catch (thrown) {
        throw withPlace(
          thrown,
          first + position,
          isObject(value) ? FloatList.asWritten(ownField(value, '_id')) : undefined,
        )
      }
    })
  }

  parse(given: unknown): Document {
    if (!isObject(given)) throw paramError(`data format error, object is required but received ${jsonKind(given)}`)
    const value = this.#dynamic === undefined ? given : this.#gathered(given, this.#dynamic)
    const clientId = readDocumentId(FloatList.asWritten(ownField(value, '_id')))
    const fields: Record<string, FieldValue> = {}
    const vectors: Record<string, Float32Array> = {}
    for (const name of Object.keys(value)) {
      try {
        const vector = this.#vectors.get(name)
        if (vector?.isNullable && value[name] === null) fields[name] = null
        else if (vector !== undefined) vectors[name] = parseVector(vector, value[name])
        else if (name !== '_id') fields[name] = this.#scalar(name)(FloatList.asWritten(value[name]))
      } catch (thrown) {
        throw withExpectation(thrown, name, value[name], this.space.space_properties, this.#vectors.get(name))
      }
    }
    requireFewElements(elementCount({fields}))
    if (clientId === null) this.#requireVectors(vectors)
    return {id: clientId ?? newDocumentId(this.random), fields, vectors}
  }

  #requireVectors(vectors: Document['vectors']): void {
    const missing = [...this.#vectors.values()].filter(
      ({name, isNullable}) => !isNullable && !Object.hasOwn(vectors, name),
    )
    if (missing.length === 0) return
    throw paramError(
      `vector field num:${Object.keys(vectors).length} is not equal to vector num of space fields:${this.#vectors.size} and document_id is empty; ` +
        `a new document needs ${missing.map(({name}) => name).join(', ')}`,
    )
  }

  /** Moves the keys that are no fields into the dynamic field. */
  #gathered(document: Readonly<Record<string, unknown>>, field: string): Readonly<Record<string, unknown>> {
    const isKnown = ([name]: readonly [string, unknown]) =>
      name === '_id' || Object.hasOwn(this.space.space_properties, name)
    const entries = Object.entries(document)
    const unknown = entries
      .filter((entry) => !isKnown(entry))
      .map(([name, value]) => [name, FloatList.asWritten(value)] as const)
    if (unknown.length === 0) return document
    const own = FloatList.asWritten(ownField(document, field)) ?? {}
    if (!isObject(own) || unknown.some(([name]) => Object.hasOwn(own, name))) {
      throw paramError(
        `field:[${field}] takes the unknown keys of the document, so it must be an object that does not have them`,
      )
    }
    return Object.fromEntries([...entries.filter(isKnown), [field, {...own, ...Object.fromEntries(unknown)}]])
  }

  #scalar(name: string): ScalarParser {
    const parser = this.#scalars.get(name)
    if (parser !== undefined) return parser
    throw paramError(`unrecognizable field, ${name} is not found in space[${this.space.name}] fields`)
  }
}

/**
 * A space's record is replaced whenever it changes, so a parser lives exactly as long as the state that it was compiled
 * for.
 */
export function documentParsers(random: Random): (space: Schema) => DocumentParser {
  return oncePer((space) => new DocumentParser(space, random))
}

/** The name of a JSON value in error messages, as Vearch's JSON parser calls it. */
function jsonKind(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  if (typeof value === 'boolean') return String(value)
  return typeof value === 'string' ? 'string' : 'number'
}
