/**
 * Estimates the size of a replica's documents, so that a read can limit how many it requests from the engine at once; the size is
 * known only after they are read. The estimate starts with a conservative guess from the schema, rises at once to the largest
 * document of a read, and decays in steps.
 */
import type {Projection} from '../../engine/engine.js'
import type {Document} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import type {Space} from '../../entity/space.js'
import {documentBytes, vectorNumberBytes} from '../../rpc/answer-size.js'

/** The approximate limit on the bytes of one call to the engine. */
const readBytesMax = 8 * 1024 * 1024
const smallBytes = 64
const guessedBytes = new Map<FieldType, number>([
  [FieldType.string, 16 * 1024],
  [FieldType.stringArray, 256 * 1024],
  [FieldType.json, 64 * 1024],
])
const fallFactor = 4
const projectionsMax = 256

export class DocumentSizes {
  readonly #byProjection = new Map<string, number>()

  constructor(private readonly space: () => Space) {}

  expectedBytes(projection: Projection): number {
    return this.#byProjection.get(keyOf(projection)) ?? guess(this.space(), projection)
  }

  /** How many documents to read in one call. */
  countAtOnce(projection: Projection, countMax: number): number {
    return Math.max(1, Math.min(countMax, Math.floor(readBytesMax / this.expectedBytes(projection))))
  }

  /** Returns the size of each document, and updates the estimate. */
  measure(projection: Projection, documents: readonly Document[]): readonly number[] {
    const sizes = documents.map(documentBytes)
    if (sizes.length === 0) return sizes
    const expected = sizes.reduce((a, b) => Math.max(a, b), this.expectedBytes(projection) / fallFactor)
    if (this.#byProjection.size > projectionsMax) this.#byProjection.clear()
    this.#byProjection.set(keyOf(projection), expected)
    return sizes
  }
}

function keyOf({fields, vectors}: Projection): string {
  return fields === 'all' ? `${vectors}` : `${fields} ${vectors}`
}

function guess({space_properties: properties}: Space, {fields, vectors}: Projection): number {
  let bytes = smallBytes
  for (const [name, {field_type: type, dimension = 0}] of Object.entries(properties)) {
    if (type === FieldType.vector) bytes += vectors.includes(name) ? dimension * vectorNumberBytes : 0
    else if (fields === 'all' || fields.includes(name)) bytes += guessedBytes.get(type) ?? smallBytes
  }
  return bytes
}
