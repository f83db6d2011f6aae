/**
 * One round over the documents of a space, in two passes. The first reads the source and looks its documents up in the target; the second
 * reads the ids of the target and looks them up in the source. With a writer, the round removes the differences that it finds and reads
 * back what it has changed; without one, it only compares. A `KeyTally` spares the source the look-up of ids that the first pass has seen.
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
import {KeyTally} from './key-tally.js'
import {sameDocuments} from './same-documents.js'

/** In the target: documents that are absent, that have other values, and that the source does not have. */
export type DifferenceCounts = Record<'missing' | 'differing' | 'extra', number>

export interface RoundProgress {
  pass: 'source' | 'target' | 'done'
  cursor: string | null
  /** The documents that each pass has read. */
  readonly read: {source: number; target: number}
  readonly found: DifferenceCounts
  /** Those that the round has not removed. */
  readonly left: DifferenceCounts
  /** The ids of the first of these. */
  readonly examples: string[]
  /** Why the target has refused the first document that it did refuse, and how many it has refused. */
  refusal: string | null
  refused: number
}

export function newRound(): RoundProgress {
  const none = {missing: 0, differing: 0, extra: 0}
  const counts = {read: {source: 0, target: 0}, found: {...none}, left: {...none}}
  return {pass: 'source', cursor: null, ...counts, examples: [], refusal: null, refused: 0}
}

export interface RoundParts {
  readonly source: OpenSpace
  readonly target: OpenSpace
  /** The record in the source. */
  readonly space: Space
  /** Null for a comparison. */
  readonly upserts: UpsertCalls<SentDocument> | null
  /** Whether the target was created just now, so that the round only writes, and compares nothing. */
  readonly isEmpty: boolean
  /** Repeats a request while its cluster is unavailable. */
  patiently<T>(request: () => Promise<T>): Promise<T>
  /** Errors: SERVICE_UNAVAILABLE unless all partitions of the source answer. */
  requireWholeSource(): Promise<unknown>
  /** Called after each page with the number of documents that the source was asked for. The round waits for it. */
  onPage(documents: number): Promise<void>
}

const whole: Selection = {filters: null, fields: null, hasVectors: true, isCurrent: true}
const examplesMax = 5
const keysPerPage = 5_000
/** How often a round begins again because its position has lost its meaning, as when a partition of Vearch gets another leader. */
const restartsMax = 3

export class DocumentRound {
  readonly #isSame: ReturnType<typeof sameDocuments>
  readonly #keys: Selection
  /** Null unless this process has made the first pass from its beginning, and once. */
  #tally: KeyTally | null
  #isEmpty: boolean

  constructor(
    private readonly parts: RoundParts,
    private readonly progress: RoundProgress,
  ) {
    const {ranges} = parts.target.schema
    this.#isSame = sameDocuments(parts.space)
    this.#keys = {...whole, fields: ranges === undefined ? ['_id'] : ['_id', ranges.field], hasVectors: false}
    this.#tally = progress.pass === 'source' && progress.cursor === null ? new KeyTally() : null
    this.#isEmpty = parts.isEmpty
  }

  async run(): Promise<void> {
    const {progress, parts} = this
    for (let restarts = 0; progress.pass !== 'done';) {
      const {pass} = progress
      try {
        if (pass === 'source') await this.#pass(pass, (documents) => this.#lookUpInTarget(documents))
        else if (this.#isEmpty || (await this.#hasSameKeys())) progress.pass = 'done'
        else await this.#pass(pass, (documents) => this.#lookUpInSource(documents))
      } catch (thrown) {
        const isLost =
          thrown instanceof CodedError && (thrown.errorName === 'GUARD_FAILED' || /cursor/.test(thrown.detail))
        if (!isLost || restarts++ === restartsMax) throw thrown
        this.#tally = null
        this.#isEmpty = false
        // What a writer has found is done. A comparison would count it twice.
        Object.assign(
          progress,
          parts.upserts === null ? newRound() : {cursor: null, read: {...progress.read, [pass]: 0}},
        )
      }
    }
  }

  /** `handle` returns the number of documents that the source was asked for. */
  async #pass(side: 'source' | 'target', handle: (documents: readonly DocumentRecord[]) => Promise<number>) {
    const {progress, parts} = this
    for await (const {documents, cursor} of this.#pages(side, progress.cursor)) {
      const asked = await handle(documents)
      progress.read[side] += documents.length
      progress.cursor = cursor
      if (cursor === null) progress.pass = side === 'source' ? 'target' : 'done'
      await parts.onPage(asked)
    }
  }

  async *#pages(side: 'source' | 'target', first: string | null): AsyncGenerator<DocumentPage> {
    const {calls, schema} = this.parts[side]
    const [selection, limit] = side === 'source' ? [whole, idsAtOnce] : [this.#keys, keysPerPage]
    const pageAt = (cursor: string | null) =>
      this.parts.patiently(() => documentPage(calls, schema, selection, {cursor, limit}))
    for (let next: Promise<DocumentPage> | null = pageAt(first); next !== null;) {
      const page: DocumentPage = await next
      next = page.cursor === null ? null : pageAt(page.cursor)
      // A failure is thrown when the page is awaited.
      next?.catch(() => {})
      yield page
    }
  }

  async #hasSameKeys(): Promise<boolean> {
    const tally = this.#tally
    if (tally === null) return false
    for await (const {documents} of this.#pages('target', null))
      for (const document of documents) tally.add(this.#keyOf(document), -1n)
    if (tally.isBalanced) this.progress.read.target = this.progress.read.source
    return tally.isBalanced
  }

  async #lookUpInTarget(documents: readonly DocumentRecord[]): Promise<number> {
    const [{upserts}, isEmpty] = [this.parts, this.#isEmpty]
    for (const document of documents) this.#tally?.add(this.#keyOf(document), 1n)
    const found = isEmpty ? {missing: documents, differing: []} : await this.#compare(documents)
    const changed = [...found.missing, ...found.differing]
    if (upserts !== null) await this.#write(upserts, changed)
    const left = upserts === null ? found : await this.#compare(isEmpty ? [] : changed)
    for (const kind of ['missing', 'differing'] as const) this.#count(kind, found[kind], left[kind])
    return documents.length
  }

  async #compare(documents: readonly DocumentRecord[]) {
    const present = await this.#lookUp(this.parts.target, documents, whole)
    const [missing, differing]: [DocumentRecord[], DocumentRecord[]] = [[], []]
    for (const document of documents) {
      const other = present.get(this.#keyOf(document))
      if (other === undefined) missing.push(document)
      else if (!this.#isSame(document, other)) differing.push(document)
    }
    return {missing, differing}
  }

  async #lookUpInSource(documents: readonly DocumentRecord[]): Promise<number> {
    const {source, target, space, upserts, patiently, requireWholeSource} = this.parts
    const among = async (side: OpenSpace, some: readonly DocumentRecord[], isPresent: boolean) => {
      const present = await this.#lookUp(side, some, this.#keys)
      return some.filter((document) => present.has(this.#keyOf(document)) === isPresent)
    }
    const doubtful = documents.filter((document) => this.#tally?.mayDiffer(this.#keyOf(document)) ?? true)
    let extra = await among(source, doubtful, false)
    if (extra.length === 0) return doubtful.length
    // Vearch leaves out the documents of a partition that does not answer, without a word.
    await patiently(requireWholeSource)
    extra = await among(source, extra, false)
    if (upserts !== null) {
      const {ranges} = target.schema
      const rangeName = (document: DocumentRecord) =>
        ranges && space.partition_rule?.ranges[rangeOf(ranges, document[ranges.field])]?.name
      for (const [range, inRange] of Map.groupBy(extra, rangeName))
        await patiently(() => deleteByIds(target.calls, target.schema, inRange.map(idOf), range))
    }
    this.#count('extra', extra, upserts === null ? extra : await among(target, extra, true))
    return doubtful.length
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
    for (let left = documents; left.length > 0;) {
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

  #count(kind: keyof DifferenceCounts, found: readonly DocumentRecord[], left: readonly DocumentRecord[]): void {
    const {progress} = this
    progress.found[kind] += found.length
    progress.left[kind] += left.length
    progress.examples.push(...left.slice(0, examplesMax - progress.examples.length).map(idOf))
  }

  #keyOf(document: DocumentRecord): string {
    const {schema} = this.parts.target
    return documentKey(schema, idOf(document), schema.ranges && document[schema.ranges.field])
  }
}

function idOf({_id: id}: DocumentRecord): string {
  return String(id)
}
