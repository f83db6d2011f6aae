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
    if (role?.limits !== undefined) this.#take(kind, `role:${role.name}`, role.limits[keys[kind].ofRole], role)
    const record = this.view.records.get(this.view.keys.requestLimit)
    const limit = isObject(record) ? {...defaultRequestLimit, ...record} : defaultRequestLimit
    if (limit.request_limit_enabled !== true) return
    // A user who is over the limit takes nothing from the others.
    if (user !== null) this.#take(kind, user, limit[keys[kind].ofUser])
    this.#take(kind, null, limit[keys[kind].ofAll])
  }

  /** `total` is the number of requests a second at all routers. A share below one admits nothing, as in Vearch, unless it is that of a role. */
  #take(kind: RequestKind, user: string | null, total: unknown, role?: Role): void {
    if (typeof total !== 'number') return
    const name = user === null ? kind : `${kind} ${user}`
    const perSecond = total / Math.max(1, this.view.routers.size)
    const burst = Math.max(role ? 1 : 0, Math.floor(perSecond * burstShare))
    const nowMs = this.clock.nowMs()
    const {tokens, filledAtMs} = this.#buckets.get(name) ?? {tokens: burst, filledAtMs: nowMs}
    const filled = Math.min(burst, tokens + ((nowMs - filledAtMs) / 1_000) * perSecond)
    // A refused request takes nothing, or a client that keeps trying would never be admitted.
    this.#buckets.set(name, {tokens: filled >= 1 ? filled - 1 : filled, filledAtMs: nowMs})
    if (filled >= 1) return
    if (role) this.refused.set(role.name, (this.refused.get(role.name) ?? 0) + 1)
    const whose = user === null ? '' : ` of ${user}`
    throw overLimit('overRate', `document ${kind} request${whose} too frequency, have reached limit ${burst}`)
  }
}
