/**
 * A change that a master makes, with its description for the proposal. The journal records the request and, for a
 * deletion, the deleted records.
 */

import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {withTimeout} from '../../../env/tasks/with-timeout.js'
import {CodedError, refused} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import type {KeyValue} from '../../../meta/store.js'
import {messageText} from '../../messages/message.js'
import {changedRecordMessage} from '../../session/changes/changed-record.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {HttpCall} from '../../session/http-call.js'
import type {Listing} from '../../session/listing.js'
import {objectsIn} from '../../session/loose-json.js'
import type {Capability} from '../../session/product/capabilities.js'
import type {Session} from '../../session/session.js'

export interface MasterRequest {
  /** The name of the command: `space create`. */
  readonly action: string
  /** For example `create space web/images`. */
  readonly step: string
  readonly method: HttpCall['method']
  readonly path: string
  readonly body?: unknown
  /** Not sent. It makes requests differ that are for different spaces of one name (`askAfterReading`). */
  readonly spaceId?: number
  /** The values that the proposal shows. They never include a password. */
  readonly before?: unknown
  readonly after?: unknown
  readonly isDestructive?: boolean
  /** The storage of backups that the body names, without credentials. The journal records it. */
  readonly destination?: string
  readonly needs?: readonly Capability[]
  /** The key of a record that the master changes in several steps, of which an error may leave some done. */
  readonly changesStepwise?: string
  /** The keys whose values the request deletes. */
  readonly loses?: readonly string[]
  /**
   * Whether the master stores the fields of the body, which GET then returns at the same path, before it tells them to the servers. If
   * one of these is down, masters of version 0.2 and older report an error although the change was made.
   */
  readonly isStoredFirst?: boolean
}

export interface RequestRow {
  readonly done: string
  readonly master: string
  readonly txn: string
  readonly answer: unknown
}

/** The request as the journal records it. */
export function requestLine({method, path, destination}: MasterRequest): string {
  return destination === undefined ? `${method} ${path}` : `${method} ${path} (storage ${destination})`
}

export function requestPlan(requests: readonly MasterRequest[]): Proposal {
  const steps = requests.map(({step, method, path, before = null, after = null}) => {
    return {step, subject: `${method} ${path}`, before, after}
  })
  const isDestructive = requests.some((request) => request.isDestructive === true)
  const needs = [...new Set(requests.flatMap((request) => request.needs ?? []))]
  return proposal(requests[0]?.action ?? '', steps, {isDestructive, needs})
}

/**
 * Sends the requests one after the other, and stops at the first that is refused. A stored change that a server has not heard of is a
 * warning. Errors: those of the master.
 */
export async function sendRequests(
  session: Session,
  writer: GuardedWriter,
  requests: readonly MasterRequest[],
): Promise<Listing<RequestRow>> {
  const masters = await session.masters()
  const rows: RequestRow[] = []
  const warnings: Text[] = []
  for (const request of requests) {
    const {action, step, method, path, body, loses = [], changesStepwise} = request
    const before = await recordsAt(session, loses)
    const [stepwise] = await recordsAt(session, changesStepwise === undefined ? [] : [changesStepwise])
    const {txn, value} = await writer.request({action, request: requestLine(request), before}, () =>
      masters.call(method, path, body).catch(async (thrown: unknown) => {
        refuseEarlierMaster(request, thrown)
        if (stepwise !== undefined) throw await withStepsDone(session, thrown, stepwise)
        const stored = request.isStoredFirst === true ? await masters.get(path).catch(() => null) : null
        if (!(thrown instanceof CodedError) || stored === null || !hasFields(stored.data, body)) throw thrown
        warnings.push(unused(thrown.message))
        return stored
      }),
    )
    warnings.push(...objectsIn(value.data, 'not_applied').map(({error}) => unused(String(error))))
    const taken = isObject(value.data) && Array.isArray(value.data.aliases_taken) ? value.data.aliases_taken : []
    warnings.push(...taken.map((alias) => sentence`alias ${String(alias)} stands for another space now, and stays so`))
    rows.push({done: step, master: value.master, txn, answer: value.data ?? null})
  }
  return {rows, source: null, warnings}
}

/**
 * The routers without a lease, if the requests replace or delete something that such a router may go on using, like an
 * account. None if the master does not tell: only this program does, and only to `root`.
 */
export async function routersThatMayMiss(session: Session, requests: readonly MasterRequest[]): Promise<string[]> {
  if (requests.every(({method, path}) => method === 'POST' || path.startsWith('/backup/'))) return []
  const masters = await session.masters()
  const ask = (late: AbortSignal) => masters.call('GET', '/routers/unregistered', undefined, late)
  const {data} = await withTimeout(session.env, 3_000, ask).catch(() => ({data: null}))
  return Array.isArray(data) ? data.map(String) : []
}

/** Masters of earlier versions know neither the routes nor the fields of later features. */
function refuseEarlierMaster({needs = []}: MasterRequest, thrown: unknown): void {
  if (needs.length === 0 || !(thrown instanceof CodedError) || thrown.outcome !== 'rejected') return
  if (/status 404, not a master|json: unknown key/.test(thrown.detail))
    throw refused(sentence`a master runs an earlier version, which cannot do this`, 'vearchctl upgrade check')
}

function unused(error: string): Text {
  const server = error.replace(/^.*\bnode:\[(\d+)\]$/, 'node $1')
  return sentence`stored, but a server may not use it until it starts again or you repeat this: ${server}`
}

function hasFields(stored: unknown, wanted: unknown): boolean {
  if (!isObject(stored) || !isObject(wanted)) return false
  return Object.entries(wanted).every(([name, value]) => stringifyJson(stored[name] ?? null) === stringifyJson(value))
}

/** Adds to an error how the record differs from what it was before the request. */
async function withStepsDone(session: Session, thrown: unknown, before: KeyValue): Promise<unknown> {
  const [now = null] = await recordsAt(session, [before.key]).catch(() => [before])
  if (!(thrown instanceof CodedError) || now?.modRevision === before.modRevision) return thrown
  const change = messageText(changedRecordMessage(before.key, before, now, []))
  return new CodedError(thrown.errorName, `${thrown.detail}; ${change}`, {outcome: 'unknown', cause: thrown})
}

async function recordsAt(session: Session, keys: readonly string[]): Promise<KeyValue[]> {
  if (keys.length === 0) return []
  const meta = await session.readingAt(null)
  const values = await Promise.all(keys.map((key) => meta.get(key)))
  return values.filter((kv) => kv !== null)
}

export const dbPath = (db: string): string => `/dbs/${encodeURIComponent(db)}`
export const spacePath = (db: string, space: string): string => `${dbPath(db)}/spaces/${encodeURIComponent(space)}`
/** The router's copy of the space's record. */
export const cachePath = (db: string, space: string): string => `/cache${spacePath(db, space)}`

export async function keysOf(session: Session): Promise<Keys> {
  return new Keys(await session.cluster())
}
