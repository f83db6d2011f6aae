/** Writes and removes mutes. Errors: USAGE for an unknown check, PARAM_ERROR, NOT_FOUND. */
import {notFound} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import {checkOf} from '../../diagnosis/diagnose.js'
import {type MuteRequest, muteKey, muteRecord} from '../../diagnosis/mutes.js'
import type {Change} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {PreparedAction} from '../nodes/prepared-action.js'

export interface MuteRow {
  readonly code: string
  readonly subject: string | null
  /** ISO 8601; null if the mute was removed. */
  readonly until: string | null
}

type MuteChange = PreparedAction<MuteRow>

export async function muteFinding(meta: MetaReading, request: MuteRequest, nowMs: number): Promise<MuteChange> {
  const {code} = checkOf(request.code)
  const {key, value} = muteRecord(meta.keys, {...request, code}, nowMs)
  const until = new Date(nowMs + request.ttlMs).toISOString()
  const change = {key, before: await meta.get(key), after: value}
  return changeOf('doctor mute', change, {code, subject: request.subject, until})
}

export async function unmuteFinding(meta: MetaReading, asked: string, subject: string | null): Promise<MuteChange> {
  const {code} = checkOf(asked)
  const key = muteKey(meta.keys, code, subject)
  const before = await meta.get(key)
  if (before === null) {
    throw notFound(`${code}${subject === null ? '' : ` ${subject}`} is not muted`, 'vearchctl meta show mutes')
  }
  return changeOf('doctor unmute', {key, before, after: null}, {code, subject, until: null})
}

function changeOf(action: string, change: Change, row: MuteRow): MuteChange {
  const of = row.subject === null ? row.code : `${row.code} ${row.subject}`
  const step = {step: `${action} ${of}`, subject: change.key, after: row.until}
  return {
    plan: proposal(action, [step], {needsApproval: false}),
    apply: (writer) => writer.apply(action, [change]).then(() => ({rows: [row], source: null, warnings: []})),
  }
}
