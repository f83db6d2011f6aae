/**
 * Mutes hide known findings for a limited time, as in Ceph. A mute has a reason and an expiry. It is stored in the
 * metadata (`/<cluster>/vearchctl/mutes/<code or code:subject>`), so that all operators see the same.
 */
import {stringifyJson} from '../../entity/json.js'
import {paramError} from '../../errors/coded-error.js'
import type {Keys} from '../../meta/keys.js'
import type {MuteRecord, StoredRecord} from '../session/records/metadata.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {type Finding, subjectText} from './finding.js'

export type Mute = StoredRecord<MuteRecord>

/** The limit keeps a forgotten mute from hiding new faults. */
const ttlMaxMs = 30 * 24 * 3_600_000

/** The mutes in force when the snapshot was taken. */
export function mutesIn({metadata, takenAtMs}: Pick<ClusterSnapshot, 'metadata' | 'takenAtMs'>): readonly Mute[] {
  return metadata.mutes.filter(({value}) => value.untilMs > takenAtMs)
}

export function isMuted({code, subject}: Pick<Finding, 'code' | 'subject'>, mutes: readonly Mute[]): boolean {
  return mutes.some(
    ({value}) => value.code === code && (value.subject === null || value.subject === subjectText(subject)),
  )
}

export interface MuteRequest extends Omit<MuteRecord, 'untilMs'> {
  readonly ttlMs: number
}

/** Returns the key and the value to write. Errors: PARAM_ERROR. */
export function muteRecord(keys: Keys, {ttlMs, ...request}: MuteRequest, nowMs: number): {key: string; value: string} {
  if (request.reason.trim() === '')
    throw paramError('--reason is empty', {hint: "give a reason, for example --reason 'new disk'"})
  if (!(ttlMs > 0 && ttlMs <= ttlMaxMs))
    throw paramError('--ttl is longer than 30 days', {hint: 'for example --ttl 4h'})
  const value: MuteRecord = {...request, untilMs: nowMs + ttlMs}
  return {key: muteKey(keys, request.code, request.subject), value: stringifyJson(value)}
}

export function muteKey(keys: Keys, code: string, subject: string | null): string {
  return keys.mute(subject === null ? code : `${code}:${subject}`)
}
