/**
 * Converts entries between the core and the log. The first byte of the payload distinguishes the kinds: a command is
 * logged unchanged and never begins with a zero byte; an empty payload is the first entry of a leader; a zero byte
 * begins a membership entry.
 */
import {encodeJson, parseJson} from '../../entity/json.js'
import {assert} from '../../errors/assert.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Entry} from '../../raft/entry.js'
import type {LogEntry} from '../log.js'
import {decodeMembership, encodeMembership} from '../transport/wire-message.js'

const membershipMark = 0

export function encodeEntry(entry: Entry): LogEntry {
  if (entry.kind !== 'membership') return commandOf(entry)
  const text = encodeJson(encodeMembership(entry.membership))
  return {index: entry.index, term: entry.term, payload: Uint8Array.of(membershipMark, ...text)}
}

/** Throws DATA_CORRUPT. */
export function decodeEntry({index, term, payload}: LogEntry): Entry {
  if (payload.length === 0) return {kind: 'empty', index, term}
  if (payload[0] !== membershipMark) return {kind: 'command', index, term, payload}
  try {
    const lists = parseJson(new TextDecoder().decode(payload.subarray(1)))
    assert(Array.isArray(lists), 'a membership is a list of lists')
    return {kind: 'membership', index, term, membership: decodeMembership(lists)}
  } catch (thrown) {
    throw new CodedError('DATA_CORRUPT', `log entry ${index} is damaged: it is not a valid change of the replicas`, {
      cause: thrown,
    })
  }
}

/** Returns the entry as the state machine gets it: entries that belong to raft itself become empty commands. */
export function commandOf(entry: Entry): LogEntry {
  const {index, term} = entry
  return {index, term, payload: entry.kind === 'command' ? entry.payload : new Uint8Array(0)}
}
