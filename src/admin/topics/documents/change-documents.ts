/**
 * Writes and deletes documents through the routers. A deletion takes as many requests as it needs, and its error says how many
 * documents were deleted before it.
 */

import {numberReaders} from '../../../engine/filter/number-readers.js'
import {FieldType} from '../../../entity/field.js'
import {isObject, ownField} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError, misuse, paramError, toCodedError} from '../../../errors/coded-error.js'
import type {Listing} from '../../session/listing.js'
import {objectsAmong, objectsIn} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {SpaceName} from '../entities/space-row.js'
import {type DocumentSchema, documentKey} from './document-schema.js'
import {isVearchRouter} from './open-space.js'
import {idsAtOnce} from './read-documents.js'

export interface WrittenDocument {
  readonly id: string
  /** Null if the document was written. */
  readonly error: string | null
  /** Whether a later document of the command has the same id, and was written over this one. */
  readonly replaced: boolean
}

/** Errors: those of the router if it refuses all documents. */
export async function upsertDocuments(
  calls: MasterCalls,
  schema: DocumentSchema,
  documents: readonly unknown[],
): Promise<Listing<WrittenDocument>> {
  const {db, space, ranges} = schema
  // Our routers refuse a value that is out of range. In Vearch it overflows without an error.
  const overflow = firstOverflow(schema, documents)
  if (overflow !== null && (await isVearchRouter(calls))) throw paramError(overflow)
  const {data} = await calls.call('POST', '/document/upsert', {db_name: db, space_name: space, documents})
  const items = objectsIn(data, 'document_ids')
  if (items.length !== documents.length) {
    throw new CodedError(
      'INTERNAL_ERROR',
      sentence`the router answered for ${items.length} of ${documents.length} documents`,
      {outcome: 'unknown'},
    )
  }
  const keys = items.map(({_id: id, code = 0}, at) => {
    const document = documents[at]
    const date = ranges !== undefined && isObject(document) ? ownField(document, ranges.field) : null
    return code === 0 ? documentKey(schema, String(id), date) : null
  })
  const lastByKey = new Map(keys.map((key, at) => [key, at]))
  const rows = items.map(({_id: id, code = 0, msg}, at): WrittenDocument => {
    if (code !== 0) return {id: String(id), error: String(msg ?? `code ${code}`), replaced: false}
    return {id: String(id), error: null, replaced: lastByKey.get(keys[at] ?? null) !== at}
  })
  const failed = rows.filter(({error}) => error !== null).length
  const warnings: Text[] = failed === 0 ? [] : [sentence`${failed} of ${rows.length} documents were not written`]
  return {rows, source: null, warnings}
}

/** Describes the first number or date that its field cannot hold; null if there is none. */
function firstOverflow({fields}: DocumentSchema, documents: readonly unknown[]): Text | null {
  for (const [at, document] of documents.entries()) {
    for (const {name, type} of fields) {
      const values = isObject(document) ? [ownField(document, name) ?? []].flat() : []
      try {
        for (const value of values) numberReaders.get(type === FieldType.vector ? FieldType.float : type)?.read(value)
      } catch (thrown) {
        const {message} = thrown as RangeError
        if (/does not fit|not finite/.test(message)) return sentence`document ${at + 1}, field ${name}: ${message}`
      }
    }
  }
  return null
}

/** One request deletes so many documents in each partition at most. */
const deletedAtOnce = 5_000

/** Deletes in all date ranges, or in one. Returns how many documents were deleted. */
export async function deleteByIds(
  calls: MasterCalls,
  space: SpaceName,
  ids: readonly string[],
  range?: string,
): Promise<number> {
  const where = range === undefined ? {} : {partition_names: [range]}
  let deleted = 0
  for (let at = 0; at < ids.length; at += idsAtOnce) {
    deleted += await deleteSome(calls, space, {document_ids: ids.slice(at, at + idsAtOnce), ...where}, deleted)
  }
  return deleted
}

/** Repeats the request until nothing matches any more. */
export async function deleteByFilter(calls: MasterCalls, space: SpaceName, filters: unknown): Promise<number> {
  for (let deleted = 0; ;) {
    const total = await deleteSome(calls, space, {filters, limit: deletedAtOnce}, deleted)
    if (total === 0) return deleted
    deleted += total
  }
}

async function deleteSome(calls: MasterCalls, {db, space}: SpaceName, which: object, before: number): Promise<number> {
  let deleted = 0
  try {
    const {data} = await calls.call('POST', '/document/delete', {db_name: db, space_name: space, ...which})
    const {total = 0, failed_partitions: failures} = isObject(data) ? data : {}
    const [failed] = objectsAmong(failures)
    deleted = Number(total)
    if (failed === undefined) return deleted
    throw new CodedError('SERVICE_UNAVAILABLE', `partition ${failed.partition_id}: ${failed.msg}`, {outcome: 'unknown'})
  } catch (thrown) {
    const {errorName, said, outcome} = toCodedError(thrown)
    if (/^unsupported operator: (?:AND|OR)$/.test(String(said.detail)))
      throw misuse(
        sentence`these routers take no filter that has both && and ||`,
        sentence`delete the parts one after the other`,
        thrown,
      )
    if (before === 0 && outcome === 'rejected') throw thrown
    const detail = sentence`stopped after at least ${before + deleted} documents were deleted: ${said.detail}`
    const hint = sentence`to delete the rest, run the command again`
    throw new CodedError(errorName, detail, {outcome: 'unknown', hint, cause: thrown})
  }
}
