/**
 * The lease of this master. Keys for work in progress are written under it, so that other masters see when this one is
 * gone.
 *
 * A claim is a lock key in Vearch's format whose value names the work. The claim alone guards nothing: the transaction that
 * completes the work compares it.
 */
import type {Env} from '../env/env.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {MetaRepository} from '../meta/repository.js'
import type {CallOptions, LeaseId} from '../meta/store.js'

const ttlSecondsDefault = 15
const renewalsPerTtl = 3
const retryMs = 500
/** A lease that cannot be revoked in this time expires by itself. */
const revokeTimeoutMs = 2_000

export interface Claim {
  readonly key: string
  readonly lease: LeaseId
  /** Marks that this process no longer works on the claim. The last transaction of the work deletes the key itself. */
  release(): void
}

export class MasterSession {
  /** Whether the last renewal of the lease has failed. */
  isCutOff = false
  #lease: LeaseId | null = null
  #running: Promise<void> | null = null
  #claims = 0
  readonly #held = new Set<string>()
  readonly #stopping = new AbortController()

  constructor(
    private readonly repository: MetaRepository,
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly ttlSeconds = ttlSecondsDefault,
  ) {}

  /** Has no effect if the session has already started. */
  async start(): Promise<void> {
    this.#lease ??= (await this.repository.store.grantLease(this.ttlSeconds)).id
    this.#running ??= this.#keepAlive()
  }

  /** Revokes the lease. Idempotent. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
    const lease = this.#lease
    this.#lease = null
    if (lease !== null) await this.repository.store.revokeLease(lease, {timeoutMs: revokeTimeoutMs}).catch(() => {})
  }

  /** Throws SERVICE_UNAVAILABLE while the master has no lease. */
  get leaseId(): LeaseId {
    if (this.#lease === null)
      throw new CodedError(
        'SERVICE_UNAVAILABLE',
        'the master has no connection to the metadata at the moment; try again',
        {retryable: true},
      )
    return this.#lease
  }

  /** Renews the lease, or replaces one that has expired, as after a long pause of etcd or of this process. */
  async renew(options: CallOptions): Promise<void> {
    const {store} = this.repository
    const known = this.leaseId
    if ((await store.renewLease(known, options)) > 0) return
    const {id} = await store.grantLease(this.ttlSeconds, options)
    // If another call has replaced it meanwhile, keys may depend on that lease already.
    if (this.#lease !== known) return
    this.#lease = id
    this.env.log.warn('master.session.renewed', {reason: 'the lease had expired'})
  }

  claim(): Claim {
    const lease = this.leaseId
    const key = `${this.repository.keys.lock('space')}/${lease}-${++this.#claims}`
    this.#held.add(key)
    return {key, lease, release: () => void this.#held.delete(key)}
  }

  /** Whether the claim is from this process, which no longer works on it. */
  hasAbandoned(key: string): boolean {
    return key.startsWith(`${this.repository.keys.lock('space')}/${this.#lease}-`) && !this.#held.has(key)
  }

  async #keepAlive(): Promise<void> {
    const {signal} = this.#stopping
    const periodMs = (this.ttlSeconds * 1_000) / renewalsPerTtl
    for (;;) {
      await this.env.clock.sleep(this.isCutOff ? retryMs : periodMs, signal).catch(() => {})
      if (signal.aborted) return
      try {
        await this.renew({signal})
        this.isCutOff = false
      } catch (thrown) {
        if (signal.aborted) return
        this.env.log.warn('master.session.unreachable', {error: toCodedError(thrown).message})
        this.isCutOff = true
      }
    }
  }
}
