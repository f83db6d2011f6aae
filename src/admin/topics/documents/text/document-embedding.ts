/** Adds vectors to the documents of an import. A text that its document has already keeps its stored vector, and costs no call. */

import {FieldType} from '../../../../entity/field.js'
import {isObject, parseJson} from '../../../../entity/json.js'
import {sentence, type Text} from '../../../../entity/sentence.js'
import {misuse} from '../../../../errors/coded-error.js'
import type {MasterCalls} from '../../../session/master-calls.js'
import type {BuiltDocument} from '../document-builder.js'
import type {DocumentField, DocumentSchema, EmbeddingSpec} from '../document-schema.js'
import {patiently} from '../patiently.js'
import {type DocumentRecord, getDocuments} from '../read-documents.js'
import type {ProposedField} from '../space-proposal.js'
import type {RefusedDocument, UpsertCalls} from '../upsert-calls.js'
import {vectorArray} from '../vector-writer.js'
import {type EmbeddedText, Embedder} from './embedder.js'
import {endpointUrl} from './endpoint-model.js'
import type {ModelOptions} from './model.js'

const localModelDefault = 'Xenova/all-MiniLM-L6-v2'

/** `--embed`, `--model` and `--embed-url`. */
export interface EmbeddingWish {
  readonly fields: readonly string[] | undefined
  readonly model: string | undefined
  readonly url: string | undefined
}

/**
 * The vector field that a space with these fields needs for the wish; null if it has it. The model is tried, which also tells its
 * dimension. Errors: USAGE; those of the model.
 */
export async function missingVectorField(
  fields: readonly DocumentField[],
  wish: EmbeddingWish,
  options: ModelOptions,
): Promise<(ProposedField & {readonly embedding: EmbeddingSpec}) | null> {
  const {fields: from, url} = wish
  const recorded = fields.flatMap(({embedding}) => embedding ?? [])
  const present = recorded.filter((spec) => from === undefined || String(spec.fields) === String(from))
  for (const spec of present) {
    if ((wish.model ?? spec.model) === spec.model && (url === undefined || spec.url !== undefined)) continue
    const detail = sentence`the space embeds ${spec.fields.join(',')} with ${spec.model} (${spec.url ?? 'local'})`
    const hint = sentence`vectors of two models cannot be compared: import into another space, or drop the vector field first`
    throw misuse(detail, hint)
  }
  if (present.length > 0 || (from ?? wish.model ?? url) === undefined) return null
  if (from === undefined) throw misuse(sentence`--model and --embed-url need --embed FIELD`)
  const texts = fields.filter(({type}) => type === FieldType.string).map(({name}) => name)
  const wrong = from.find((name) => !texts.includes(name))
  if (wrong !== undefined) {
    throw misuse(sentence`--embed: there is no text field ${wrong}`, sentence`the text fields are ${texts.join(', ')}`)
  }
  const name = `${from.at(-1)}_vector`
  if (fields.some((field) => field.name === name))
    throw misuse(sentence`--embed needs the name ${name} for its vectors, and another field has it`)
  if (url !== undefined && wish.model === undefined) throw misuse(sentence`--embed-url needs --model NAME`)
  const embedding = {
    fields: from,
    model: wish.model ?? localModelDefault,
    ...(url === undefined ? {} : {url: endpointUrl(url)}),
  }
  const {length: dimension} = await new Embedder(embedding, null, {...options, isPatient: false}).vectorOf('text')
  const index = {type: 'HNSW', params: {metric_type: 'InnerProduct'}}
  return {name, type: 'vector', dimension, nullable: true, index, embedding}
}

/** The embedder of a field that records a model. `url` is where its endpoint is today, if not at the recorded address. */
export function embedderOf(
  {embedding, dimension}: EmbeddedField,
  url: string | undefined,
  options: ModelOptions,
): Embedder {
  return new Embedder(url === undefined ? embedding : {...embedding, url}, dimension, options)
}

export type EmbeddedField = DocumentField & {readonly embedding: EmbeddingSpec}

export function embeddedFields({fields}: DocumentSchema): EmbeddedField[] {
  return fields.filter((field): field is EmbeddedField => field.embedding !== undefined)
}

export class DocumentEmbedding {
  /** Texts that went to a model, those of them that it cut, and documents without a text. */
  readonly counts = {embedded: 0, cut: 0, empty: 0}
  readonly #embedders: readonly (readonly [EmbeddedField, Embedder])[]
  #last: Promise<unknown> = Promise.resolve()

  constructor(
    private readonly calls: MasterCalls,
    private readonly schema: DocumentSchema,
    url: string | undefined,
    private readonly options: ModelOptions,
  ) {
    this.#embedders = embeddedFields(schema).map((field) => [field, embedderOf(field, url, options)])
  }

  /** What the vectors so far do not stand for. */
  get notes(): Text[] {
    const {cut, empty} = this.counts
    return [
      ...(cut === 0
        ? []
        : [sentence`texts that are longer than the model reads, so that only their beginning has a vector: ${cut}`]),
      ...(empty === 0 ? [] : [sentence`documents without a text, and so without a vector: ${empty}`]),
    ]
  }

  /**
   * Writes the documents with their vectors, and returns those that a model or the cluster refused. The text of a document includes
   * its stored fields, so no id may occur twice, and earlier rows with these ids must have been written. The models get one call
   * after the other, and after a failure all later ones fail too. Errors: those of models and routers.
   */
  async upsert(given: readonly BuiltDocument[], calls: UpsertCalls): Promise<RefusedDocument[]> {
    const work = this.#last.then(() => this.#complete(given))
    this.#last = work
    const {documents, refused} = await work
    const all = [...refused, ...(await calls.upsert(documents))]
    return all.map(({document, reason}) => ({document: given.find(({id}) => id === document.id) ?? document, reason}))
  }

  async #complete(given: readonly BuiltDocument[]) {
    let documents = [...given]
    const refused: RefusedDocument[] = []
    for (const [field, embedder] of this.#embedders) {
      const {texts, results} = await this.#embed(documents, field, embedder)
      documents = documents.flatMap((document, at) => {
        const text = texts[at] ?? null
        if (text === null) return document
        const result = results.get(text)
        if (result !== undefined && 'refusal' in result) {
          refused.push({document, reason: result.refusal})
          return []
        }
        if (result === undefined) this.counts.empty++
        const key = JSON.stringify(field.name)
        const vector = result === undefined ? 'null' : vectorArray(result.vector, field.dimension)
        return {...document, json: `${document.json.slice(0, -1)},${key}:${vector}}`}
      })
    }
    return {documents, refused}
  }

  /** The text of a document is null if it brings its vector, or sets none of the embedded fields. An empty text has no result. */
  async #embed(documents: readonly BuiltDocument[], {name, embedding}: EmbeddedField, embedder: Embedder) {
    const textOf = (values: DocumentRecord) =>
      embedding.fields.flatMap((field) => String(values[field] ?? '').trim() || []).join('\n')
    const selection = {filters: null, fields: [...embedding.fields, name], hasVectors: true, isCurrent: true}
    const read = () => getDocuments(this.calls, this.schema, [...new Set(documents.map(({id}) => id))], selection)
    const onWait = (reason: string) => this.options.onNote(sentence`trying again: ${reason}`)
    const stored = await patiently(this.options, onWait, read)
    const storedById = new Map(stored.map((document) => [document._id, document]))
    const texts = documents.map(({id, json}) => {
      const values = parseJson(json)
      if (!isObject(values) || values[name]) return null
      if (embedding.fields.some((field) => field in values)) return textOf({...storedById.get(id), ...values})
      return storedById.has(id) ? null : ''
    })
    const results = new Map<string, EmbeddedText>()
    for (const document of stored) {
      const [text, vector] = [textOf(document), document[name]]
      if (text !== '' && Array.isArray(vector))
        results.set(text, {vector: Float32Array.from(vector, Number), isCut: false})
    }
    const missing = [...new Set(texts.flatMap((text) => (!text || results.has(text) ? [] : text)))]
    for (const [at, result] of (await embedder.embed(missing)).entries()) {
      results.set(missing[at] ?? '', result)
      if ('refusal' in result) continue
      this.counts.embedded++
      if (result.isCut) this.counts.cut++
    }
    return {texts, results}
  }
}
