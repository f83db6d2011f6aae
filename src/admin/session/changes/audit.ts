/**
 * The changes made from this machine, according to its journal, and the outcome of each.
 *
 * The journal does not contain changes made elsewhere. `meta history` and `meta watch` show those, but not who made
 * them.
 */
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import type {Listing} from '../listing.js'
import {type FieldChange, recordChanges} from './field-change.js'
import {type BegunEntry, type Journal, type JournalledChange, type JournalValue, journalledBytes} from './journal.js'

export interface AuditRow extends Pick<BegunEntry, 'txn' | 'at' | 'action' | 'context' | 'place'> {
  /** The changed keys, or the request that was sent. */
  readonly subject: string
  readonly outcome: 'done' | 'failed' | 'unknown'
  readonly revision: number | null
  readonly reason: string | null
}

/** Newest first. */
export async function listAudit(journal: Journal): Promise<Listing<AuditRow>> {
  const rows = (await journal.changes()).toReversed().map(auditRow)
  return {rows, source: journal.path, warnings: []}
}

export interface AuditedField extends FieldChange {
  readonly key: string
}

/** The values that one change replaced, field by field. Errors: NOT_FOUND. */
export async function showAudit(journal: Journal, keys: Keys, txn: string): Promise<Listing<AuditedField>> {
  const change = (await journal.changes()).find(({begun}) => begun.txn === txn)
  if (change === undefined) {
    throw notFound(sentence`change ${txn} does not exist in ${journal.path}`, 'vearchctl audit list')
  }
  const {changes, request = null} = change.begun
  const rows = changes.flatMap(({key, before, after}) =>
    recordChanges(valueIn(before), valueIn(after)).map((field) => ({key: keys.relative(key), ...field})),
  )
  const requested = request === null ? [] : [{key: request, field: '(request)', before: null, after: null}]
  return {rows: [...requested, ...rows], source: journal.path, warnings: []}
}

function auditRow({begun, end}: JournalledChange): AuditRow {
  const {txn, at, action, changes, request, context, place} = begun
  const subject = request ?? changes.map(({key}) => key).join(', ')
  const outcome = end === null || (end.phase === 'failed' && end.outcome === 'unknown') ? 'unknown' : end.phase
  const revision = end?.phase === 'done' ? end.revision : null
  const reason = end === null ? 'the result was not recorded' : end.phase === 'failed' ? end.reason : null
  return {txn, at, action, subject, outcome, revision, reason, context, place}
}

function valueIn(value: JournalValue | null): Uint8Array | null {
  return value === null ? null : journalledBytes(value)
}
