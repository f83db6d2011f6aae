/**
 * Text in, search out. Commands turn texts into vectors; servers never do. A vector field records its model under the key
 * `embedding`, which servers keep without reading it.
 *
 * Invariants
 * - The record has no secret, and a key goes only to the address that the environment names beside it.
 * - Every vector has the length 1, so that the dot product is the cosine.
 *
 * Reading order: this file, `local-model.ts` and `endpoint-model.ts`, `document-embedding.ts` (imports), `search-page.ts`. Apart from
 * these, `text-chunks.ts` and `text-files.ts` make documents of a folder.
 */
import {sentence, type Text} from '../../../../entity/sentence.js'
import {misuse, refused} from '../../../../errors/coded-error.js'
import type {EmbeddingSpec} from '../document-schema.js'
import {endpointModel} from './endpoint-model.js'
import {localModel} from './local-model.js'
import type {EmbeddingModel, ModelOptions} from './model.js'

export type EmbeddedText = {readonly vector: Float32Array; readonly isCut: boolean} | {readonly refusal: Text}

export class Embedder {
  readonly #model: EmbeddingModel

  /** `dimension` is that of the field; null if there is none yet. Nothing is loaded or asked before the first text. */
  constructor(
    readonly spec: EmbeddingSpec,
    private readonly dimension: number | null,
    options: ModelOptions,
  ) {
    const {model, url} = spec
    this.#model = url === undefined ? localModel(model, options) : endpointModel(model, url, options)
  }

  /** One result for each text, none of which may be empty. Errors: those of the model; GUARD_FAILED for a vector that does not fit. */
  async embed(texts: readonly string[]): Promise<EmbeddedText[]> {
    const results = texts.length === 0 ? [] : await this.#model(texts)
    return results.map((one) => ('refusal' in one ? one : {vector: this.#unit(one.numbers), isCut: one.isCut}))
  }

  /** Errors: those of `embed`; USAGE if the model refuses the text. */
  async vectorOf(text: string): Promise<number[]> {
    const [result = {refusal: ''}] = await this.embed([text])
    if ('refusal' in result) throw misuse(result.refusal)
    return Array.from(result.vector)
  }

  #unit(numbers: readonly number[]): Float32Array {
    const {model} = this.spec
    if (numbers.length !== (this.dimension ?? numbers.length)) {
      const detail = sentence`${model} gave a vector of ${numbers.length} numbers, and the field has ${this.dimension ?? 0} dimensions`
      throw refused(detail, sentence`it is not the model that the space was made with`)
    }
    const length = Math.hypot(...numbers)
    if (length > 0 && Number.isFinite(length)) return Float32Array.from(numbers, (number) => number / length)
    throw refused(sentence`${model} gave a vector that is zero or not finite`)
  }
}
