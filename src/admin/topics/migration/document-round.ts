/**
 * One round over the documents of a space, in two passes. The first reads the source and looks its documents up in the target; the second
 * reads the ids of the target and looks them up in the source. With a writer, the round removes the differences that it finds; without
 * one, it is the comparison.
 *
 * Only one page is in memory, and the next one. All of a round's state is its `RoundProgress`, and a page can be repeated.
 */

import {vectorFields} from '../../../engine/vectors/vector-field.js'
import {base64OfFloats} from '../../../entity/base64-vector.js'
import {stringifyJson} from '../../../entity/json.js'
import type {Space} from '../../../entity/space.js'
import {CodedError} from '../../../errors/coded-error.js'
import {deleteByIds} from '../documents/change-documents.js'
import {documentPage} from '../documents/document-pages.js'
import {documentKey, rangeOf} from '../documents/document-schema.js'
import type {OpenSpace} from '../documents/open-space.js'
import {
  type DocumentPage,
  type DocumentRecord,
  getDocuments,
  idsAtOnce,
  type Selection,
} from '../documents/read-documents.js'
import type {SentDocument, UpsertCalls} from '../documents/upsert-calls.js'
import {sameDocuments} from './same-documents.js'

export interface RoundProgress {
  pass: 'source' | 'target' | 'done'
  cursor: string | null
  /** The documents that each pass has read. */
  readonly read: {source: number; target: number}
  /** In the target: documents that were absent, that had other values, and that the source does not have. */
  readonly found: {missing: number; differing: number; extra: number}
  /** The ids of the first of these. */
  readonly examples: string[]
  /** Why the target has refused the first document that it did refuse, and how many it has refused. */
  refusal: string | null
  refused: number
}

export function newRound(): RoundProgress {
  const found = {missing: 0, differing: 0, extra: 0}
  return {pass: 'source', cursor: null, read: {source: 0, target: 0}, found, examples: [], refusal: null, refused: 0}
}

export interface RoundParts {
  readonly source: OpenSpace
  readonly target: OpenSpace
  /** The record in the source. */
  readonly space: Space
  /** Null for a comparison. */
  readonly upserts: UpsertCalls<SentDocument> | null
  /** Whether the target was created just now, so that nothing needs to be looked up in it. */
  readonly isEmpty: boolean
  /** Repeats a request while its cluster is unavailable. */
  patiently<T>(request: () => Promise<T>): Promise<T>
  /** Errors: SERVICE_UNAVAILABLE unless all partitions of the source answer. */
  requireWholeSource(): Promise<unknown>
  /** Called after each page with the number of its documents. The round waits for it. */
  onPage(documents: number): Promise<void>
}

const whole: Selection = {filters: null, fields: null, hasVectors: true, isCurrent: true}
const examplesMax = 5
/** How often a round begins again because its position has lost its meaning, as when a partition of Vearch gets another leader. */
const restartsMax = 3

export class DocumentRound {
  readonly #isSame: ReturnType<typeof sameDocuments>
  readonly #keys: Selection
  #isEmpty: boolean

  constructor(
    private readonly parts: RoundParts,
    private readonly progress: RoundProgress,
  ) {
    const {ranges} = parts.target.schema
    this.#isSame = sameDocuments(parts.space)
    this.#keys = {...whole, fields: ranges === undefined ? ['_id'] : ['_id', ranges.field], hasVectors: false}
    this.#isEmpty = parts.isEmpty
  }

  async run(): Promise<void> {
    const {progress, parts} = this
    for (let restarts = 0; progress.pass !== 'done'; ) {
      const {pass} = progress
      try {
        if (pass === 'source') await this.#pass(pass, whole, (documents) => this.#lookUpInTarget(documents))
        else await this.#pass(pass, this.#keys, (documents) => this.#lookUpInSource(documents))
      } catch (thrown) {
        const isLost =
          thrown instanceof CodedError && (thrown.errorName === 'GUARD_FAILED' || /cursor/.test(thrown.detail))
        if (!isLost || restarts++ === restartsMax) throw thrown
        this.#isEmpty = false
        // What a writer has found is done. A comparison would count it twice.
        Object.assign(
          progress,
          parts.upserts === null ? newRound() : {cursor: null, read: {...progress.read, [pass]: 0}},
        )
      }
    }
  }

  async #pass(
    side: 'source' | 'target',
    selection: Selection,
    handle: (documents: readonly DocumentRecord[]) => Promise<void>,
  ) {
    const {progress, parts} = this
    const {calls, schema} = parts[side]
    const pageAt = (cursor: string | null) =>
      parts.patiently(() => documentPage(calls, schema, selection, {cursor, limit: idsAtOnce}))
    for (let next: Promise<DocumentPage> | null = pageAt(progress.cursor); next !== null; ) {
      const {documents, cursor}: DocumentPage = await next
      next = cursor === null ? null : pageAt(cursor)
      // A failure is thrown when the page is awaited.
      next?.catch(() => {})
      await handle(documents)
      progress.read[side] += documents.length
      progress.cursor = cursor
      if (cursor === null) progress.pass = side === 'source' ? 'target' : 'done'
      await parts.onPage(documents.length)
    }
  }

  async #lookUpInTarget(documents: readonly DocumentRecord[]): Promise<void> {
    const {target, upserts} = this.parts
    const present = this.#isEmpty ? new Map<string, DocumentRecord>() : await this.#lookUp(target, documents, whole)
    const [missing, differing]: [DocumentRecord[], DocumentRecord[]] = [[], []]
    for (const document of documents) {
      const other = present.get(this.#keyOf(document))
      if (other === undefined) missing.push(document)
      else if (!this.#isSame(document, other)) differing.push(document)
    }
    if (upserts !== null) await this.#write(upserts, [...missing, ...differing])
    this.#count('missing', missing)
    this.#count('differing', differing)
  }

  async #lookUpInSource(documents: readonly DocumentRecord[]): Promise<void> {
    const {source, target, space, upserts, patiently, requireWholeSource} = this.parts
    const absentOf = async (some: readonly DocumentRecord[]) => {
      const present = await this.#lookUp(source, some, this.#keys)
      return some.filter((document) => !present.has(this.#keyOf(document)))
    }
    let extra = await absentOf(documents)
    if (extra.length === 0) return
    // Vearch leaves out the documents of a partition that does not answer, without a word.
    await patiently(requireWholeSource)
    extra = await absentOf(extra)
    if (upserts !== null) {
      const {ranges} = target.schema
      const rangeName = (document: DocumentRecord) =>
        ranges && space.partition_rule?.ranges[rangeOf(ranges, document[ranges.field])]?.name
      for (const range of new Set(extra.map(rangeName))) {
        const ids = extra.filter((document) => rangeName(document) === range).map(idOf)
        await patiently(() => deleteByIds(target.calls, target.schema, ids, range))
      }
    }
    this.#count('extra', extra)
  }

  async #lookUp({calls, schema}: OpenSpace, documents: readonly DocumentRecord[], selection: Selection) {
    const found = await this.parts.patiently(() =>
      getDocuments(calls, schema, [...new Set(documents.map(idOf))], selection),
    )
    return new Map(found.map((document) => [this.#keyOf(document), document]))
  }

  /** One request must not have an id twice, which documents of several date ranges may. */
  async #write(upserts: UpsertCalls<SentDocument>, documents: readonly DocumentRecord[]): Promise<void> {
    const fields = vectorFields(this.parts.space)
    for (let left = documents; left.length > 0; ) {
      const batch = new Set(new Map(left.map((document) => [idOf(document), document])).values())
      left = left.filter((document) => !batch.has(document))
      const refused = await upserts.upsert(
        [...batch].map((document) => {
          const vectors = fields.map(({name, metric}) => {
            // Null removes a vector that the source does not have.
            const vector = document[name] ?? null
            return [
              name,
              Array.isArray(vector) && metric !== 'Hamming'
                ? base64OfFloats(Float32Array.from(vector, Number))
                : vector,
            ]
          })
          return {id: idOf(document), json: stringifyJson({...document, ...Object.fromEntries(vectors)})}
        }),
      )
      this.progress.refused += refused.length
      for (const {document, reason} of refused) this.progress.refusal ??= `${document.id}: ${reason}`
    }
  }

  #count(kind: keyof RoundProgress['found'], documents: readonly DocumentRecord[]): void {
    const {found, examples} = this.progress
    found[kind] += documents.length
    examples.push(...documents.slice(0, examplesMax - examples.length).map(idOf))
  }

  #keyOf(document: DocumentRecord): string {
    const {schema} = this.parts.target
    return documentKey(schema, idOf(document), schema.ranges && document[schema.ranges.field])
  }
}

function idOf({_id: id}: DocumentRecord): string {
  return String(id)
}
