import {dataCorrupt} from '../../errors/coded-error.js'
import {emptyTermIndex, pushEntry, type TermIndex} from '../../raft/term-index.js'
import type {GroupLog} from '../log.js'
import {decodeEntry} from './entry-payload.js'

/**
 * Builds the term index that a core starts with. The log knows all terms; membership changes after the applied index
 * are found by reading those entries. Errors: DATA_CORRUPT if the log does not continue from the state.
 */
export async function termIndexOf(log: GroupLog, appliedIndex: number): Promise<TermIndex> {
  const {group, firstIndex, lastIndex} = log
  // A log that ends before the state has lost entries, and with them the votes of this node.
  if (appliedIndex + 1 < firstIndex || appliedIndex > lastIndex) {
    const detail = `the log of partition ${group} has entries ${firstIndex} to ${lastIndex}, which do not match its state at entry ${appliedIndex}`
    throw dataCorrupt(detail)
  }
  const termIndex = emptyTermIndex(firstIndex - 1, log.term(firstIndex - 1) ?? 0)
  for (let index = firstIndex; index <= appliedIndex; index++) {
    pushEntry(termIndex, {index, term: log.term(index) ?? 0, kind: 'command'})
  }
  if (appliedIndex === lastIndex) return termIndex
  for await (const entry of log.read(appliedIndex + 1)) pushEntry(termIndex, decodeEntry(entry))
  return termIndex
}
