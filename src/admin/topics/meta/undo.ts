/**
 * Undoes a change from the journal by restoring the previous value of every key.
 *
 * This is possible only if no key has been changed since. Each key must still be as the change left it, or as a later
 * undo restored it. Other records may have been written since that refer to what the change wrote, such as a space in a
 * database that it created. The undo would leave them without it, so it needs force then.
 */

import {Buffer} from 'node:buffer'
import {sentence} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import {clusterKeyValues, type MetaReading} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {subjectText} from '../../diagnosis/finding.js'
import {messageText} from '../../messages/message.js'
import type {Change} from '../../session/changes/guarded-writer.js'
import {type JournalledChange, type JournalValue, journalledBytes, undoPrefix} from '../../session/changes/journal.js'
import {asWritten, metadataOf} from '../../session/records/metadata-reader.js'
import {type PreparedChange, preparedChange} from './record-change.js'
import {recordFindings} from './validation.js'

/**
 * Undoes the named change, or the last one that has not been undone. Repeated calls go further back, but never past a
 * change that cannot be undone. Errors: NOT_FOUND, GUARD_FAILED.
 */
export async function prepareUndo(
  meta: MetaReading,
  recorded: readonly JournalledChange[],
  txn: string | null,
): Promise<PreparedChange> {
  const journal = await withoutUnapplied(meta, recorded)
  const change = txn === null ? lastChange(journal) : namedChange(journal, txn)
  const {begun} = change
  // With the former record, the old replicas would return as a second raft group.
  if (begun.action === 'partitions restore')
    throw refused(`change ${begun.txn} restored a partition and cannot be undone`, 'vearchctl doctor')
  const revisions = revisionsOf([change, ...journal.slice(journal.indexOf(change)).filter(isUndoing)])
  const changes: Change[] = []
  for (const {key, before, after} of begun.changes) {
    const now = await meta.get(key)
    if (!isAsLeft(now, after, revisions)) {
      throw refused(
        sentence`${key} has changed again since change ${begun.txn}`,
        sentence`check the current value: vearchctl meta get ${shellWord(key)}`,
      )
    }
    const lease = now?.lease ?? undefined
    const back = before === null ? null : journalledBytes(before)
    changes.push({key, before: now, after: back, ...(lease === undefined || back === null ? {} : {lease})})
  }
  const objections = (await builtOn(meta, changes, change)).map((fault) => ({
    guard: 'later',
    reason: sentence`later changes need what change ${begun.txn} wrote: ${fault}`,
  }))
  if (!isSamePlace(begun.place, meta.place)) {
    const reason = sentence`change ${begun.txn} was made at ${begun.place}, which may hold another cluster of this name`
    objections.push({guard: 'place', reason})
  }
  const {plan, apply} = preparedChange(`${undoPrefix}${begun.txn}`, meta, changes, {objections})
  const steps = plan.steps.map((each) => ({...each, step: `${each.step} (undoes ${begun.action} of ${begun.at})`}))
  const rest = openChanges(journal).filter((other) => other !== change && firstOf(other) === firstOf(change))
  const more = sentence`${begun.action} made ${rest.length} more changes before this one; to go on, run vearchctl meta undo again`
  const warnings = txn === null && rest.length > 0 ? [more] : []
  return {plan: {...plan, steps}, changes, apply: async (writer) => ({...(await apply(writer)), warnings})}
}

/** Leaves out the undos whose outcome was not recorded, and whose keys still have the values from before. */
async function withoutUnapplied(meta: MetaReading, journal: readonly JournalledChange[]): Promise<JournalledChange[]> {
  const unapplied = new Set<JournalledChange>()
  for (const undo of journal.filter((change) => isUndoing(change) && isUncertain(change))) {
    const areAsBefore = undo.begun.changes.map(async ({key, before}) => isAsLeft(await meta.get(key), before, null))
    if ((await Promise.all(areAsBefore)).every(Boolean)) unapplied.add(undo)
  }
  return journal.filter((change) => !unapplied.has(change))
}

/** Identifies the command that made a change. */
const firstOf = ({begun}: JournalledChange): string => begun.follows ?? begun.txn

/** Clusters of the same name share a journal. Places such as `etcd a:2379,b:2379` are the same if they have an endpoint in common. */
function isSamePlace(one: string, other: string): boolean {
  const endpointsOf = (place: string) => place.split(' ')[1]?.split(',') ?? []
  return endpointsOf(one).some((endpoint) => endpointsOf(other).includes(endpoint))
}

/**
 * The faults that the undo would cause in records that were written after the change. A fault that also appears without
 * these records was there before the change.
 */
async function builtOn(meta: MetaReading, changes: readonly Change[], {end}: JournalledChange): Promise<string[]> {
  const revision = end?.phase === 'done' ? (end.revision ?? 0) : 0
  const now = await clusterKeyValues(meta)
  const then = new Map(now)
  for (const {key, after} of changes) {
    if (after === null) then.delete(key)
    else then.set(key, asWritten(key, Buffer.from(after)))
  }
  const old = new Map([...then].filter(([, {modRevision}]) => modRevision <= revision))
  const known = new Set([...faultsIn(meta, now).keys(), ...faultsIn(meta, old).keys()])
  return [...faultsIn(meta, then)].flatMap(([fault, text]) => (known.has(fault) ? [] : [text]))
}

/** The texts by check and subject: a text may have a figure that changes although the fault stays. */
function faultsIn(meta: MetaReading, kvs: ReadonlyMap<string, KeyValue>): ReadonlyMap<string, string> {
  const findings = recordFindings(metadataOf(meta, kvs.values()))
  return new Map(
    findings.map(({code, subject, message}) => {
      const about = subjectText(subject)
      return [`${code} ${about}`, `${about}: ${messageText(message)}`]
    }),
  )
}

/**
 * Whether a key is still at a revision that the change wrote, or at one that an undo wrote to restore it. If the
 * revisions are unknown, only the value is compared.
 */
function isAsLeft(now: KeyValue | null, after: JournalValue | null, revisions: ReadonlySet<number> | null): boolean {
  if (now === null || after === null) return now === null && after === null
  const hasItsValue = Buffer.from(now.value).equals(journalledBytes(after))
  return hasItsValue && (revisions === null || revisions.has(now.modRevision))
}

/** Null if one of the changes may have written a revision that is not known. */
function revisionsOf(changes: readonly JournalledChange[]): ReadonlySet<number> | null {
  if (changes.some(isUncertain)) return null
  return new Set(changes.flatMap(({end}) => (end?.phase === 'done' && end.revision !== null ? [end.revision] : [])))
}

const isUndoing = ({begun}: JournalledChange): boolean => begun.action.startsWith(undoPrefix)

/** The changes that have been undone, and the undos themselves. An undone undo makes its change count again. */
function undoneBy(journal: readonly JournalledChange[]): ReadonlySet<string> {
  const undone = new Set<string>()
  const undoneAt = new Map<string, string>()
  for (const {begun} of journal.filter(isUndoing)) {
    const txn = begun.action.slice(undoPrefix.length)
    undone.add(begun.txn).add(txn)
    undoneAt.set(begun.txn, txn)
    undone.delete(undoneAt.get(txn) ?? '')
  }
  return undone
}

const mayHaveHappened = ({end}: JournalledChange): boolean => end?.phase !== 'failed' || end.outcome === 'unknown'
const isUncertain = (change: JournalledChange): boolean => change.end?.phase !== 'done' && mayHaveHappened(change)

/** The changes that may have been made and were not undone, oldest first. */
function openChanges(journal: readonly JournalledChange[]): JournalledChange[] {
  const made = journal.filter(mayHaveHappened)
  const undone = undoneBy(made)
  return made.filter(({begun}) => !undone.has(begun.txn) && (begun.request !== undefined || begun.changes.length > 0))
}

function lastChange(journal: readonly JournalledChange[]): JournalledChange {
  const last = openChanges(journal).at(-1)
  if (last === undefined) {
    const detail = sentence`there is no change to undo in the journal of this machine`
    throw notFound(detail, 'vearchctl audit list')
  }
  if (isOfKeys(last)) return last
  const {action, txn} = last.begun
  throw refused(
    sentence`the last change, ${action} (${txn}), cannot be undone`,
    sentence`nothing was changed; to undo an earlier change, name its id from vearchctl audit list`,
  )
}

function namedChange(journal: readonly JournalledChange[], txn: string): JournalledChange {
  const named = journal.find(({begun}) => begun.txn === txn)
  if (named === undefined) {
    const detail = sentence`change ${txn} does not exist in the journal of this machine`
    throw notFound(detail, 'vearchctl audit list')
  }
  if (!mayHaveHappened(named)) throw refused(`change ${txn} was never applied`)
  if (isOfKeys(named)) return named
  const detail = `change ${txn} was made by a master (${named.begun.request}) and cannot be undone here`
  throw refused(detail, `to see what it changed: vearchctl audit show ${txn}`)
}

/**
 * Whether both values of every key are known. They are not for a request to a master, which decides itself what it
 * changes.
 */
function isOfKeys({begun}: JournalledChange): boolean {
  return begun.request === undefined && begun.changes.length > 0
}
