/** Deletes documents through the routers, in as many requests as it takes. An error says how many were deleted before it. */
import {isObject} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError, toCodedError} from '../../../errors/coded-error.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {SpaceName} from '../entities/space-row.js'
import {idsAtOnce} from './read-documents.js'

/** One request deletes so many documents in each partition at most. */
const deletedAtOnce = 5_000

/** Returns how many documents were deleted. */
export async function deleteByIds(calls: MasterCalls, space: SpaceName, ids: readonly string[]): Promise<number> {
  let deleted = 0
  for (let at = 0; at < ids.length; at += idsAtOnce) {
    deleted += await deleteSome(calls, space, {document_ids: ids.slice(at, at + idsAtOnce)}, deleted)
  }
  return deleted
}

/** Repeats the request until nothing matches any more. */
export async function deleteByFilter(calls: MasterCalls, space: SpaceName, filters: unknown): Promise<number> {
  for (let deleted = 0; ; ) {
    const total = await deleteSome(calls, space, {filters, limit: deletedAtOnce}, deleted)
    if (total === 0) return deleted
    deleted += total
  }
}

async function deleteSome(calls: MasterCalls, {db, space}: SpaceName, which: object, before: number): Promise<number> {
  try {
    const {data} = await calls.call('POST', '/document/delete', {db_name: db, space_name: space, ...which})
    return isObject(data) ? Number(data.total ?? 0) : 0
  } catch (thrown) {
    const {errorName, said, outcome} = toCodedError(thrown)
    if (before === 0 && outcome === 'rejected') throw thrown
    throw new CodedError(errorName, sentence`stopped after at least ${before} documents were deleted: ${said.detail}`, {
      outcome: 'unknown',
      hint: sentence`to delete the rest, run the command again`,
      cause: thrown,
    })
  }
}
