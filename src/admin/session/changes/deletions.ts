import type {BegunEntry, JournalledChange} from './journal.js'

/** A change from the journal of this machine that deleted a record. */
export type Deletion = Pick<BegunEntry, 'txn' | 'action' | 'at'>

/** The change that deleted each key last, for keys that no later change from this machine wrote again. */
export function deletionsIn(journal: readonly JournalledChange[]): ReadonlyMap<string, Deletion> {
  const deletions = new Map<string, Deletion>()
  for (const {begun, end} of journal) {
    // What a master changed for a request cannot be undone.
    if (end?.phase !== 'done' || begun.request !== undefined) continue
    const {txn, action, at} = begun
    for (const {key, before, after} of begun.changes) {
      if (after !== null) deletions.delete(key)
      else if (before !== null) deletions.set(key, {txn, action, at})
    }
  }
  return deletions
}
