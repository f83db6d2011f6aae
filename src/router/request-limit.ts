/**
 * Limits the document requests that this router accepts: all reads, all writes, and those of each user and role.
 *
 * The live routers share the limits of the cluster (`/config/request_limit`) evenly. A query string does not turn the
 * limits off, as it does in Vearch.
 */

import {defaultRequestLimit} from '../entity/cluster-config.js'
import {isObject} from '../entity/json.js'
import type {Role} from '../entity/role.js'
import type {Clock} from '../env/clock.js'
import type {LiveView} from '../meta/live-view.js'
import {overLimit} from './refusal.js'

export type RequestKind = 'read' | 'write'

/** How many requests may arrive at once, as a share of the requests of one second. */
const burstShare = 1.1

const keys = {
  read: {ofAll: 'read_request_limit_count', ofUser: 'user_read_request_limit_count', ofRole: 'reads_per_second'},
  write: {ofAll: 'write_request_limit_count', ofUser: 'user_write_request_limit_count', ofRole: 'writes_per_second'},
} as const

interface Bucket {
  tokens: number
  filledAtMs: number
}

export class RequestLimiter {
  /** The numbers of requests that the limits of roles have refused, by role. */
  readonly refused = new Map<string, number>()
  /** Of the kinds, and of users and roles with a kind. */
  readonly #buckets = new Map<string, Bucket>()

  constructor(
    private readonly view: LiveView,
    private readonly clock: Clock,
  ) {}

  /** Throws a Refusal if the request exceeds a limit. `user` is null if users are not checked. */
  admit(kind: RequestKind, user: string | null, role?: Role): void {
    const record = this.view.records.get(this.view.keys.requestLimit)
    const limit = isObject(record) ? {...defaultRequestLimit, ...record} : defaultRequestLimit
    const isOn = limit.request_limit_enabled === true
    const ofRole = role?.limits && this.#withToken(kind, `role:${role.name}`, role.limits[keys[kind].ofRole], role)
    const ofUser = isOn && user !== null ? this.#withToken(kind, user, limit[keys[kind].ofUser]) : null
    const ofAll = isOn ? this.#withToken(kind, null, limit[keys[kind].ofAll]) : null
    // A refused request takes nothing from any bucket, or a client that keeps trying would lock out itself and others.
    for (const bucket of [ofRole, ofUser, ofAll]) if (bucket) bucket.tokens -= 1
  }

  /**
   * Refills a token bucket and returns it; null if there is no limit. Throws a Refusal if it has no token. `total` is the
   * number of requests a second at all routers. A share below one admits nothing, as in Vearch, unless it is a role's.
   */
  #withToken(kind: RequestKind, user: string | null, total: unknown, role?: Role): Bucket | null {
    if (typeof total !== 'number') return null
    const name = user === null ? kind : `${kind} ${user}`
    const perSecond = total / Math.max(1, this.view.routers.size)
    const burst = Math.max(role ? 1 : 0, Math.floor(perSecond * burstShare))
    const nowMs = this.clock.nowMs()
    const {tokens, filledAtMs} = this.#buckets.get(name) ?? {tokens: burst, filledAtMs: nowMs}
    const bucket = {tokens: Math.min(burst, tokens + ((nowMs - filledAtMs) / 1_000) * perSecond), filledAtMs: nowMs}
    this.#buckets.set(name, bucket)
    if (bucket.tokens >= 1) return bucket
    if (role) this.refused.set(role.name, (this.refused.get(role.name) ?? 0) + 1)
    const whose = user === null ? '' : ` of ${user}`
    throw overLimit('overRate', `document ${kind} request${whose} too frequency, have reached limit ${burst}`)
  }
}
