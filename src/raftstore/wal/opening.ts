/**
 * The opening record is the first one of a segment and holds the state of every group. It makes earlier segments
 * unnecessary except for the entries in them, so any sealed segment without live entries can be removed, in any order.
 *
 * Payload: u32 group | f64 first index | f64 prefix term | f64 last index | f64 term | f64 vote | f64 commit, for each
 * summary. A group has two (`GroupState.summaries`), or one if an earlier version wrote the record. All versions apply
 * them in order, so the last one counts.
 */
import type {GroupSummary} from './group-state.js'
import {headerAt, payloadRows, RecordKind, recordHeaderBytes, type WalRecord} from './record.js'
import {segmentHeaderBytes} from './segment.js'

const summaryBytes = 52

/**
 * Whether a segment ends no later than its opening record, as after a crash during its creation. The number of groups
 * gives the size of a record whose header cannot be read.
 */
export function endsWithOpening(bytes: Buffer, salt: number | null, groups: number): boolean {
  const header = salt === null ? null : headerAt(bytes, segmentHeaderBytes, salt)
  return bytes.length <= (header?.end ?? segmentHeaderBytes + recordHeaderBytes + 2 * groups * summaryBytes)
}

export function openingRecord(summaries: readonly GroupSummary[]): WalRecord {
  const payload = Buffer.allocUnsafe(summaries.length * summaryBytes)
  let at = 0
  for (const {group, firstIndex, prefixTerm, lastIndex, hardState} of summaries) {
    payload.writeUInt32LE(group, at)
    payload.writeDoubleLE(firstIndex, at + 4)
    payload.writeDoubleLE(prefixTerm, at + 12)
    payload.writeDoubleLE(lastIndex, at + 20)
    payload.writeDoubleLE(hardState.term, at + 28)
    payload.writeDoubleLE(hardState.vote, at + 36)
    payload.writeDoubleLE(hardState.commit, at + 44)
    at += summaryBytes
  }
  return {kind: RecordKind.opening, group: 0, index: 0, term: 0, payload}
}

export function decodeOpening(payload: Uint8Array): GroupSummary[] {
  return payloadRows(payload, summaryBytes, (bytes, at) => ({
    group: bytes.readUInt32LE(at),
    firstIndex: bytes.readDoubleLE(at + 4),
    prefixTerm: bytes.readDoubleLE(at + 12),
    lastIndex: bytes.readDoubleLE(at + 20),
    hardState: {
      term: bytes.readDoubleLE(at + 28),
      vote: bytes.readDoubleLE(at + 36),
      commit: bytes.readDoubleLE(at + 44),
    },
  }))
}
