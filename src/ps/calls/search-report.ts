/** Records how a partition executes searches, for its metrics and for clients that ask with `explain`. */
import {SearchNotes} from '../../engine/search-notes.js'
import type {Filter} from '../../entity/document.js'
import type {SearchReport} from '../../rpc/ps-messages.js'
import type {PartitionReads} from './partition-reads.js'
import type {CallParts} from './served-calls.js'

interface AskedSearch {
  readonly explain?: boolean
  readonly filter: Filter | null
  /** Absent in a search for vectors. */
  readonly text?: string
}

/** Searches `fields`, with notes for each of them. The answer has a report only if the request asks for it. */
export async function withReport<T extends object>(
  {explain = false, filter, text}: AskedSearch,
  fields: readonly string[],
  reads: PartitionReads,
  {nodeId, env}: Pick<CallParts, 'nodeId' | 'env'>,
  search: (notes: readonly SearchNotes[]) => Promise<T>,
): Promise<T & {readonly report?: SearchReport}> {
  const notes = fields.map(() => new SearchNotes())
  const begunMs = env.clock.nowMs()
  const answer = await search(notes)
  const ms = env.clock.nowMs() - begunMs
  reads.searches.add(ms, notes)
  if (!explain) return answer
  const {documents, indexed} = reads.counts()
  const reports = notes.map((each, at) => {
    // a vector index that has no documents yet is a scan, too
    const by = text === undefined && indexed === 0 ? 'scan' : each.by
    const candidates = by === 'index' ? each.candidates : filter === null ? documents : null
    return {field: fields[at] ?? '', by, candidates}
  })
  return {...answer, report: {nodeId, ms, documents, indexed, fields: reports}}
}
