/** Finds documents by a filter, in docid order. Writes that run meanwhile are corrected as in `write-watch.ts`. */
import type {StoredDocument} from '../entity/document.js'
import type {FilterQuery, Page, PageQuery, Projection} from './engine.js'
import {compileFilter} from './filter/compile.js'
import {matches} from './filter/evaluate.js'
import type {WriteWatch} from './write-watch.js'
import type {ZvecGeneration} from './zvec-generation.js'
import type {ZvecReads} from './zvec-reads.js'
import {projected} from './zvec-rows.js'

interface Match {
  readonly docid: number
  readonly document: StoredDocument | null
}

export async function queryDocuments(
  {reads, columns: {scalarByField}}: Pick<ZvecGeneration, 'reads' | 'columns'>,
  watch: WriteWatch,
  {filter, offset, limit, projection}: FilterQuery,
): Promise<StoredDocument[]> {
  const alternatives = compileFilter(filter, scalarByField)
  const found = await watch.first(offset + limit, {
    read: async (count) => {
      const docids = await reads.matching(alternatives, 0, count)
      const documents = await reads.byDocid(docids.slice(offset), projection)
      const byDocid = new Map(documents.map((document) => [document.docid, document]))
      return docids.map((docid): Match => ({docid, document: byDocid.get(docid) ?? null}))
    },
    itemOf: (document, last) => {
      if (last !== undefined && document.docid > last.docid) return null
      const isFound = filter === null || matches(filter, document, scalarByField)
      return isFound ? {docid: document.docid, document: projected(document, projection)} : null
    },
    isOf: ({docid, document}, written) => written.hasDocid(docid) || (document !== null && written.has(document.id)),
    compare: (a, b) => a.docid - b.docid,
  })
  return documentsAt(reads, found.slice(offset), projection)
}

/**
 * Returns the documents of these matches. Some matches have no document yet: they were before the query's offset when
 * they were read, or the document was deleted.
 */
async function documentsAt(
  reads: ZvecReads,
  found: readonly Match[],
  projection: Projection,
): Promise<StoredDocument[]> {
  const unread = found.flatMap(({docid, document}) => (document === null ? [docid] : []))
  const rest = await reads.byDocid(unread, projection)
  return [...found.flatMap(({document}) => document ?? []), ...rest].sort((a, b) => a.docid - b.docid)
}

export async function pageOfDocuments(
  {reads, columns: {scalarByField}}: Pick<ZvecGeneration, 'reads' | 'columns'>,
  watch: WriteWatch,
  {filter, from, to, limit, projection}: PageQuery,
): Promise<Page> {
  const alternatives = compileFilter(filter, scalarByField)
  const {found, written} = await watch.during(() => reads.page(alternatives, {from, to}, limit, projection))
  const isInPage = (document: StoredDocument) =>
    document.docid >= from &&
    document.docid < found.end &&
    (filter === null || matches(filter, document, scalarByField))
  const current = written.documents.filter(isInPage).map((document) => projected(document, projection))
  const documents = [...found.documents.filter(({id}) => !written.has(id)), ...current]
  const page = documents.sort((a, b) => a.docid - b.docid).slice(0, limit)
  const last = page.at(-1)
  const end = documents.length > limit && last !== undefined ? last.docid + 1 : found.end
  return {documents: page, next: end < to ? end : null}
}
