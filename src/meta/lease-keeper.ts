/**
 * Keeps one key in the metadata while this process lives, under a lease that it renews. Servers and routers announce
 * themselves in this way.
 *
 * - The key always returns to this keeper's value: a lost lease, a deleted key or an unreachable store is repaired
 *   without a limit on attempts.
 * - A key that another process holds is overwritten only if `mayTake` allows it, so two processes with the same id do
 *   not compete.
 * - `state` is what other processes must be assumed to see. It is `registered`; `suspect` after two thirds of the
 *   lease's time without a renewal; and `lost` after all of it, or when the store reports the end of the lease. (etcd's
 *   client would notice this one lease time later.)
 */
import type {Env} from '../env/env.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import {isLeaseGone} from './etcd-refusal.js'
import type {CallOptions, KeyValue, Lease, LeaseId, MetaStore} from './store.js'
import {isTemporaryFailure} from './when-reachable.js'

export type LeaseState = 'registered' | 'suspect' | 'lost'

export interface LeaseKeeperOptions {
  readonly key: string
  readonly value: string
  readonly ttlSeconds: number
  /**
   * Whether a key under another process's lease may be taken over. It is not called for this keeper's own key. Default:
   * yes.
   */
  readonly mayTake?: (held: KeyValue) => boolean
}

const backoffFirstMs = 100
const conflictsMax = 10
const revokeTimeoutMs = 2_000
/** How many former leases are remembered, so that a key under one of them is recognised as this keeper's own. */
const formerLeasesMax = 8

export class LeaseKeeper {
  #value: Uint8Array
  #lease: Lease | null = null
  readonly #ownLeases = new Set<LeaseId>()
  #renewedAtMs = 0
  #renewSoon = false
  #state: LeaseState = 'lost'
  readonly #stopping = new AbortController()
  #running: Promise<void> | null = null

  constructor(
    readonly store: MetaStore,
    readonly env: Pick<Env, 'clock' | 'random' | 'log'>,
    readonly options: LeaseKeeperOptions,
  ) {
    this.#value = new TextEncoder().encode(options.value)
  }

  get state(): LeaseState {
    return this.#state
  }

  /** The time since the lease was granted or renewed. */
  get ageMs(): number {
    return this.env.clock.nowMs() - this.#renewedAtMs
  }

  /**
   * Resolves when the key is written, and waits for a store that cannot be reached or is full. If another process holds
   * the key, it throws GUARD_FAILED with that key in `facts.held`.
   */
  async start(signal?: AbortSignal): Promise<void> {
    if (this.#running !== null) return
    const either = signal === undefined ? this.#stopping.signal : AbortSignal.any([signal, this.#stopping.signal])
    try {
      await this.#register(either, isTemporaryFailure)
    } catch (thrown) {
      await this.#revoke()
      throw thrown
    }
    this.#running ??= this.#keep()
  }

  /** Replaces the value. If this fails, the next renewal writes it. */
  async update(value: string): Promise<void> {
    this.#value = new TextEncoder().encode(value)
    if (this.#lease !== null && this.#state !== 'lost')
      await this.#converge(this.#lease.id, {signal: this.#stopping.signal})
  }

  /** Revokes the lease, which deletes the key. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
    await this.#revoke()
    this.#become('lost')
  }

  async #keep(): Promise<void> {
    const {signal} = this.#stopping
    while (!signal.aborted) {
      if (this.#lease === null) await this.#register(signal, () => true).catch(() => {})
      else await this.#renew(this.#lease, signal)
    }
  }

  /** Repeats until the key is written. Throws if the signal is aborted, or if `isRetried` is false for an error. */
  async #register(signal: AbortSignal, isRetried: (thrown: unknown) => boolean): Promise<void> {
    const {clock, random, log} = this.env
    const {key, ttlSeconds} = this.options
    const backoffMaxMs = (ttlSeconds * 1_000) / 3
    let lease: Lease | null = null
    for (let backoffMs = backoffFirstMs; ; backoffMs = Math.min(backoffMs * 2, backoffMaxMs)) {
      try {
        if (lease === null) {
          this.#renewedAtMs = clock.nowMs()
          lease = await this.store.grantLease(ttlSeconds, {signal})
          this.#remember(lease.id)
        }
        await this.#converge(lease.id, {signal})
        this.#lease = lease
        this.#renewSoon = backoffMs > backoffFirstMs
        this.#become('registered')
        return
      } catch (thrown) {
        const {message, said} = toCodedError(thrown)
        const hasExpired = isLeaseGone(message)
        if (signal.aborted || !(hasExpired || isRetried(thrown))) throw thrown
        if (hasExpired) lease = null
        const fields = {key, reason: message, ...(said.hint === undefined ? {} : {hint: said.hint})}
        log[backoffMs === backoffFirstMs ? 'warn' : 'debug']('meta.lease.not_registered', fields)
      }
      await clock.sleep(backoffMs / 2 + random.below(Math.ceil(backoffMs)), signal)
    }
  }

  /** Waits for a third of the lease's time, or less after a failure, and renews the lease. */
  async #renew(lease: Lease, signal: AbortSignal): Promise<void> {
    const {id, ttlSeconds} = lease
    const {clock, log} = this.env
    const {key} = this.options
    const ttlMs = ttlSeconds * 1_000
    await clock.sleep(this.#renewSoon ? backoffFirstMs : ttlMs / 3, signal).catch(() => {})
    if (signal.aborted) return
    const sentAtMs = clock.nowMs()
    const leftMs = this.#state === 'lost' ? ttlMs : Math.max(1, this.#renewedAtMs + ttlMs - sentAtMs)
    const untilSuspectMs = leftMs - ttlMs / 3
    // Only a retry marks the lease as suspect: a first attempt is late if this process was paused, and usually succeeds.
    if (this.#renewSoon && untilSuspectMs <= 0) this.#become('suspect')
    // The state changes only between attempts, so an attempt times out when the next change is due.
    const timeoutMs = Math.min(ttlMs / 3, untilSuspectMs > 0 ? untilSuspectMs : leftMs)
    try {
      const leftSeconds = await this.store.renewLease(id, {signal, timeoutMs})
      if (leftSeconds === 0) return this.#lose('the lease has expired')
      this.#renewedAtMs = sentAtMs
      await this.#converge(id, {signal, timeoutMs: ttlMs / 3})
      this.#renewSoon = false
      this.#become('registered')
    } catch (thrown) {
      if (signal.aborted) return
      const {errorName, message} = toCodedError(thrown)
      log.debug('meta.lease.not_renewed', {key, reason: message})
      this.#renewSoon = true
      if (errorName === 'GUARD_FAILED') this.#lose(message)
      // The next attempt would come too late. A timeout at the end of the lease may also fire a moment before it.
      else if (this.ageMs + backoffFirstMs >= ttlMs) this.#lose('the lease could not be renewed in time', lease)
    }
  }

  /** Makes the key have this keeper's value under its lease. */
  async #converge(lease: LeaseId, limits: CallOptions): Promise<void> {
    const {key, mayTake} = this.options
    for (let conflict = 0; conflict < conflictsMax; conflict++) {
      const held = await this.store.get(key, limits)
      const value = this.#value
      const isOwn = held !== null && held.lease !== null && this.#ownLeases.has(held.lease)
      if (isOwn && held.lease === lease && Buffer.compare(held.value, value) === 0) return
      if (held !== null && !isOwn && mayTake?.(held) === false)
        throw new CodedError('GUARD_FAILED', `${key} belongs to another process`, {facts: {held}})
      const {succeeded} = await this.store.transact(
        {
          compare: [{key, target: 'modRevision', equals: held?.modRevision ?? 0}],
          then: [{type: 'put', key, value, lease}],
        },
        limits,
      )
      if (succeeded) return
    }
    throw new CodedError(
      'META_UNREACHABLE',
      `${this.options.key} could not be written, because others keep changing it`,
    )
  }

  #remember(id: LeaseId): void {
    this.#ownLeases.add(id)
    const [oldest] = this.#ownLeases
    if (this.#ownLeases.size > formerLeasesMax && oldest !== undefined) this.#ownLeases.delete(oldest)
  }

  /** Goes on renewing `kept`, which may still be valid: etcd extends all leases when it restarts, and grants none while it is full. */
  #lose(reason: string, kept: Lease | null = null): void {
    if (this.#state !== 'lost') this.env.log.warn('meta.lease.lost', {key: this.options.key, reason})
    this.#lease = kept
    this.#become('lost')
  }

  #become(state: LeaseState): void {
    if (this.#state === state) return
    this.#state = state
    this.env.log.info('meta.lease.state', {key: this.options.key, state})
  }

  /**
   * Revokes every lease that this keeper was granted and that may still live. A lease that cannot be revoked now expires
   * by itself.
   */
  async #revoke(): Promise<void> {
    this.#lease = null
    await Promise.all(
      [...this.#ownLeases].map((id) => this.store.revokeLease(id, {timeoutMs: revokeTimeoutMs}).catch(() => {})),
    )
    this.#ownLeases.clear()
  }
}
