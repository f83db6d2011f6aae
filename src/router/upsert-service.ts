/**
 * Upserts documents. The batch is parsed as a whole, then each partition gets its part, and each document has its own
 * result.
 *
 * Unlike Vearch's answer, this one marks a document that is reported as failed but may have been written with
 * `"outcome":"unknown"`.
 */

import type {Document} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import {fieldsVersionOf, isSameSpace, type Space} from '../entity/space.js'
import {type CodedError, toCodedError} from '../errors/coded-error.js'
import {batchLengthOf, decodeDocuments, encodeDocuments} from '../rpc/document-codec.js'
import type {ItemResult} from '../rpc/ps-messages.js'
import {refuseWithKeyFilter, withKeyValues} from './key-filter.js'
import {changedDuringWrite, isReplaced} from './layout-changes.js'
import {outcomesOf} from './outcome.js'
import {Refusal, refusing} from './refusal.js'
import type {RouterParts} from './router-parts.js'
import {type PartitionGroup, routingOf} from './routing.js'
import type {SpaceNames} from './space-lookup.js'

export interface UpsertRequest extends SpaceNames {
  readonly documents: readonly unknown[]
  /** If not empty, these partitions replace the choice by hash. */
  readonly partitions: readonly number[]
}

export interface UpsertItem {
  readonly _id: string
  readonly code?: number
  readonly msg?: string
  readonly outcome?: 'unknown'
}

export interface UpsertReply {
  /** The number of documents that were written. */
  readonly total: number
  /** One item for each document, in the order of the request. */
  readonly document_ids: readonly UpsertItem[]
}

/** The code that Vearch gives every failed item, whatever the cause. `msg` has the cause. */
const itemFailedCode = 404
/** Limits on the pieces of a large batch that are written together. */
const writeMax = {bytes: 512 * 1024, documents: 500}

export class UpsertService {
  constructor(private readonly parts: RouterParts) {}

  async upsert(request: UpsertRequest, context: RequestContext): Promise<UpsertReply> {
    const {space, documents, override} = await refusing('failed', async () => {
      const space = await this.parts.spaces.find(request, context)
      const override = routingOf(space).checkOverride(request.partitions)
      const parser = this.parts.parserOf(space)
      return {space, override, documents: withKeyValues(parser.parseBatch(request.documents), {space, parser}, context)}
    })
    const items: UpsertItem[] = new Array(documents.length)
    const all = {documents, positions: documents.map((_, position) => position)}
    await this.#write({request, space, override, batch: all, items}, context)
    return {total: items.filter(({code}) => code === undefined).length, document_ids: items}
  }

  /**
   * As `upsert`, for a batch that is too large to be in the heap as a whole. Nothing is written before every document was
   * checked; then one piece is written after the other. Returns the reply as pieces of JSON.
   */
  async *upsertPieces(
    request: SpaceNames & Pick<UpsertRequest, 'partitions'>,
    pieces: AsyncIterable<readonly unknown[]>,
    context: RequestContext,
  ): AsyncGenerator<string> {
    // All pieces begin with the same record of the space, so none has to wait if the view is newer than that.
    const {revision} = this.parts.layouts
    const {space, override} = await refusing('failed', async () => {
      const space = await this.parts.spaces.find(request, context)
      return {space, override: routingOf(space).checkOverride(request.partitions)}
    })
    const parser = this.parts.parserOf(space)
    const checked: Uint8Array[] = []
    let first = 0
    for await (const values of pieces) {
      context.signal.throwIfAborted()
      const documents = refusing('failed', () =>
        withKeyValues(parser.parseBatch(values, first), {space, parser}, context),
      )
      refusing('unprocessable', () => routingOf(space).group(documents, override, first))
      checked.push(encodeDocuments(documents))
      first += values.length
    }
    const written: Buffer[] = []
    let total = 0
    for (const documents of joined(checked)) {
      context.signal.throwIfAborted()
      const items: UpsertItem[] = new Array(documents.length)
      const all = {documents, positions: documents.map((_, position) => position)}
      await this.#write({request, space, override, batch: all, items, revision}, context)
      total += items.filter(({code}) => code === undefined).length
      written.push(Buffer.from(JSON.stringify(items).slice(1, -1)))
    }
    yield `{"total":${total},"document_ids":[`
    for (const [index, items] of written.entries()) yield index === 0 ? String(items) : `,${items}`
    yield ']}'
  }

  /** Writes documents, and fills in their items. Those of replaced partitions are written to the new ones. */
  async #write(writing: Writing, context: RequestContext): Promise<void> {
    const {scatter, layouts, spaces} = this.parts
    const {request, space, override, batch, items, revision = layouts.revision} = writing
    // Another partition may have the id, and one of the two documents would be lost when the partitions are replaced.
    if (override.length > 0) refuseWithKeyFilter('partitions', context)
    const keeps = context.account?.filter ? Object.keys(context.account.filter) : null
    const groups = refusing('unprocessable', () => routingOf(space).group(batch.documents, override))
    const outcomes = await outcomesOf([...groups.keys()], (partition) => {
      const documents = encodeDocuments(groups.get(partition)?.documents ?? [])
      if (keeps === null) return scatter.write(space, partition, 'upsert', {documents}, context)
      return scatter.write(space, partition, 'upsertKeeping', {keeps, documents}, context)
    })
    const again: PartitionGroup = {documents: [], positions: []}
    let refusal: CodedError | null = null
    for (const outcome of outcomes) {
      const group = groups.get(outcome.partition)
      if (group === undefined) continue
      const placed = {...group, positions: group.positions.map((index) => batch.positions[index] ?? 0)}
      if ('answer' in outcome) placeResults(items, placed, outcome.answer.results)
      else if (isReplaced(outcome.error)) {
        refusal = outcome.error
        again.documents.push(...placed.documents)
        again.positions.push(...placed.positions)
      } else {
        placeError(items, placed, outcome.error)
        context.notes?.partFailed(outcome.error.message)
      }
    }
    if (refusal === null) return
    if (!(await layouts.wait(context, revision))) return placeError(items, again, refusal)
    try {
      const current = await spaces.find(request, context)
      // The documents were parsed for the fields that the space had before.
      if (!isSameSpace(current, space) || fieldsVersionOf(current) !== fieldsVersionOf(space))
        throw changedDuringWrite(request)
      const left = override.filter((id) => routingOf(current).has(id))
      await this.#write({request, space: current, override: left, batch: again, items}, context)
    } catch (thrown) {
      // Other documents of the request are written already.
      placeError(items, again, toCodedError(thrown instanceof Refusal ? thrown.error : thrown))
    }
  }
}

/** Yields the documents of the pieces. Vectors are much shorter here than as JSON, so several pieces may fit into one write. */
function* joined(pieces: readonly Uint8Array[]): Generator<Document[]> {
  let documents: Document[] = []
  let bytes = 0
  for (const piece of pieces) {
    const fits = bytes + piece.length <= writeMax.bytes && documents.length + batchLengthOf(piece) <= writeMax.documents
    if (!fits && documents.length > 0) {
      yield documents
      ;[documents, bytes] = [[], 0]
    }
    documents.push(...decodeDocuments(piece))
    bytes += piece.length
  }
  if (documents.length > 0) yield documents
}

interface Writing {
  readonly request: SpaceNames
  readonly space: Space
  readonly override: readonly PartitionId[]
  readonly batch: PartitionGroup
  readonly items: UpsertItem[]
  /** The revision of the view before `space` was read; by default the present one. */
  readonly revision?: number
}

/** Documents of a batch that have the same id all get the result of the last one. */
function placeResults(items: UpsertItem[], group: PartitionGroup, results: readonly ItemResult[]): void {
  const lastById = new Map(results.map((result) => [result.id, result]))
  for (const [index, position] of group.positions.entries()) {
    const id = group.documents[index]?.id ?? ''
    const result = lastById.get(id) ?? {id, code: 500, msg: 'item is nil'}
    items[position] =
      result.code === 0 ? {_id: id} : {_id: id, code: itemFailedCode, msg: result.msg ?? `code ${result.code}`}
  }
}

function placeError(items: UpsertItem[], {documents, positions}: PartitionGroup, {message, outcome}: CodedError): void {
  for (const [index, position] of positions.entries()) {
    const item = {_id: documents[index]?.id ?? '', code: itemFailedCode, msg: message}
    items[position] = outcome === 'unknown' ? {...item, outcome} : item
  }
}
