/** Goes through all documents of a space or of a filter: page by page, to count them, or to choose some at random. */
import {isObject} from '../../../entity/json.js'
import type {Random} from '../../../env/random.js'
import {CodedError, isError} from '../../../errors/coded-error.js'
import {objectsAmong} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {SpaceName} from '../entities/space-row.js'
import {type DocumentPage, type DocumentRecord, getDocuments, type Selection, selectionBody} from './read-documents.js'
import {vearchCursor, vearchPage} from './vearch-pages.js'

const idsPerPage = 5_000

/** One page of all documents. Errors: those of the routers; those of `vearchPage`. */
export async function documentPage(
  calls: MasterCalls,
  space: SpaceName,
  selection: Selection,
  {cursor, limit}: {readonly cursor: string | null; readonly limit: number},
): Promise<DocumentPage> {
  const ofVearch = () => vearchPage(calls, space, selection, cursor)
  if (cursor?.startsWith(vearchCursor)) return ofVearch()
  const body = {...selectionBody(space, {...selection, isCurrent: true}), limit, ...(cursor === null ? {} : {cursor})}
  try {
    const {data} = await calls.call('POST', '/document/scroll', body)
    const {documents, cursor: next = null} = isObject(data) ? data : {}
    return {documents: objectsAmong(documents), cursor: typeof next === 'string' ? next : null}
  } catch (thrown) {
    if (cursor === null && lacksRoute(thrown)) return ofVearch()
    throw thrown
  }
}

function lacksRoute(thrown: unknown): boolean {
  return thrown instanceof CodedError && /status 404/.test(thrown.detail)
}

/** The ids of all documents that match. */
export async function* idPages(
  calls: MasterCalls,
  space: SpaceName,
  filters: unknown,
): AsyncGenerator<readonly string[]> {
  const onlyIds = {filters, fields: ['_id'], hasVectors: false}
  let cursor: string | null = null
  do {
    const page: DocumentPage = await documentPage(calls, space, onlyIds, {cursor, limit: idsPerPage})
    yield page.documents.map(({_id: id}) => String(id))
    cursor = page.cursor
  } while (cursor !== null)
}

/** Vearch and earlier versions cannot count, so their ids are read. */
export async function countDocuments(calls: MasterCalls, space: SpaceName, filters: unknown): Promise<number> {
  try {
    const body = {db_name: space.db, space_name: space.space, filters, load_balance: 'leader'}
    const {data} = await calls.call('POST', '/document/count', body)
    if (isObject(data) && typeof data.total === 'number') return data.total
  } catch (thrown) {
    if (!isError(thrown, 'METHOD_NOT_IMPLEMENT') && !lacksRoute(thrown)) throw thrown
  }
  let documents = 0
  for await (const page of idPages(calls, space, filters)) documents += page.length
  return documents
}

/** Chooses documents by reservoir sampling, so each has the same probability. */
export async function sampleDocuments(
  calls: MasterCalls,
  space: SpaceName,
  {count, random, ...selection}: Selection & {readonly count: number; readonly random: Random},
): Promise<readonly DocumentRecord[]> {
  const ids: string[] = []
  let seen = 0
  for await (const page of idPages(calls, space, selection.filters)) {
    for (const id of page) {
      const place = seen++ < count ? ids.length : random.below(seen)
      if (place < count) ids[place] = id
    }
  }
  // Several date ranges may have the same id.
  return (await getDocuments(calls, space, [...new Set(ids)], {...selection, filters: null})).slice(0, count)
}
