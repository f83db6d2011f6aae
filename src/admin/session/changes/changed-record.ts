/**
 * Describes how a record differs from the version that was read earlier, and names the author if this machine's journal
 * has the change.
 */

import {stringifyJson} from '../../../entity/json.js'
import {shortened} from '../../../entity/sentence.js'
import type {KeyValue} from '../../../meta/store.js'
import {type Message, texts} from '../../messages/message.js'
import {recordChanges} from './field-change.js'
import type {JournalledChange} from './journal.js'

const say = texts({
  'change.record': '{key} changed from revision {was} to {now}{by}: {fields}',
  'change.new': '{key} was created at revision {now}{by}',
  'change.gone': '{key} was deleted (last revision {was}){by}',
})

/** Of the remaining fields, only the number is shown. */
const fieldsMax = 3
const valueMax = 60

/** `before` and `now` are null where the key does not exist. The earlier value is null if it is not known any more. */
export function changedRecordMessage(
  key: string,
  before: {readonly modRevision: number; readonly value: Uint8Array | null} | null,
  now: KeyValue | null,
  journal: readonly JournalledChange[],
): Message {
  const was = before?.modRevision ?? null
  const by = authorOf(key, was ?? 0, now, journal)
  if (now === null) return say('change.gone', {key, was, by})
  const {modRevision} = now
  if (before === null) return say('change.new', {key, now: modRevision, by})
  const fields = before.value === null ? [] : fieldTexts(before.value, now)
  return say('change.record', {key, was, now: modRevision, by, fields})
}

function fieldTexts(before: Uint8Array, now: KeyValue): string[] {
  const all = recordChanges(before, now.value).map(
    ({field, before: old, after}) => `${field === '' ? '' : `${field} `}${brief(old)} → ${brief(after)}`,
  )
  const more = all.length - fieldsMax
  return more > 0 ? [...all.slice(0, fieldsMax), `… +${more}`] : all
}

function brief(value: unknown): string {
  if (value === null || value === undefined) return '–'
  return shortened(typeof value === 'string' ? value : stringifyJson(value), valueMax)
}

/**
 * For example ` (vearchctl node cordon 4, 3f09a1b2c3d4)`. Empty if the journal does not have the change, because
 * another machine, a master or a server made it.
 */
function authorOf(key: string, was: number, now: KeyValue | null, journal: readonly JournalledChange[]): string {
  const change = journal.findLast(({begun, end}) => {
    if (end?.phase !== 'done' || end.revision === null || !begun.changes.some((each) => each.key === key)) return false
    return now === null ? end.revision > was : end.revision === now.modRevision
  })
  return change === undefined ? '' : ` (vearchctl ${change.begun.action}, ${change.begun.txn})`
}
