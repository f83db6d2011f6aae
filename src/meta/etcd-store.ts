/**
 * The metadata store on an etcd (3.4 to 3.7).
 *
 * Related files: `etcd-store-calls.ts` decides which member is asked, how often and for how long;
 * `etcd-store-failure.ts` interprets failures; `etcd-store-watch.ts` is the watch loop; `etcd-store-wire.ts` translates
 * the messages. Only these files use the `etcd3` client, and only its raw service calls, because its other parts have
 * faults in 1.1.2: calls have no deadline, a lost lease is reported only after twice its time to live, locks do not wait,
 * and transactions give up after three conflicts. The related files name those of its retries and its watcher.
 *
 * - Every call has a deadline: the caller's `timeoutMs`, or 5 s (for a range: for each page).
 * - A transaction that writes is repeated only if it was certainly not executed. Otherwise its failure has the outcome
 *   `unknown`.
 * - Ranges are read in pages at the revision of the first page, so no reply grows with the cluster.
 */

import {EtcdLeaseInvalidError} from 'etcd3'
import {withoutUndefined} from '../entity/json.js'
import {successor} from './embedded/key-range.js'
import {EtcdCalls, type EtcdEnv, type EtcdStoreOptions, type Send} from './etcd-store-calls.js'
import {EtcdMaintenance} from './etcd-store-maintenance.js'
import {EtcdWatch} from './etcd-store-watch.js'
import {keyValueOf, prefixRange, transactionRequest, transactionResult, wireBytes} from './etcd-store-wire.js'
import {
  type CallOptions,
  type EtcdMemberReport,
  type GetOptions,
  type KeyValue,
  type Lease,
  type LeaseId,
  leaseId,
  type MetaStatus,
  type MetaStore,
  type RangeOptions,
  type Snapshot,
  type Transaction,
  type TransactionResult,
  type WatchMessage,
  type WatchOptions,
} from './store.js'

export type {EtcdTls} from './etcd-tls.js'

const pageKeysMax = 1_000

export class EtcdStore implements MetaStore {
  readonly #calls: EtcdCalls
  readonly #closing = new AbortController()
  #maintenance: EtcdMaintenance | null = null

  constructor(options: EtcdStoreOptions, env: EtcdEnv) {
    this.#calls = new EtcdCalls(options, env)
  }

  async get(key: string, options: GetOptions = {}): Promise<KeyValue | null> {
    const request = {key: wireBytes(key), revision: options.revision ?? 0}
    const {kvs} = await this.#calls.repeatable(options, (etcd, limits) => etcd.kv.range(request, limits))
    return kvs[0] === undefined ? null : keyValueOf(kvs[0])
  }

  async range(prefix: string, options?: RangeOptions): Promise<Snapshot> {
    const kvs: KeyValue[] = []
    let revision = 0
    for await (const page of this.pages(prefix, options)) {
      for (const kv of page.kvs) kvs.push(kv)
      revision = page.revision
    }
    return {kvs, revision}
  }

  async *pages(prefix: string, options: RangeOptions = {}): AsyncGenerator<Snapshot, void, void> {
    const {signal, timeoutMs, keysOnly = false} = options
    const endsAtMs = timeoutMs === undefined ? null : this.#calls.env.clock.nowMs() + timeoutMs
    let {revision} = options
    let {key, range_end: end} = prefixRange(prefix)
    for (;;) {
      const request = {key, range_end: end, limit: pageKeysMax, keys_only: keysOnly, revision: revision ?? 0}
      const leftMs = endsAtMs === null ? undefined : endsAtMs - this.#calls.env.clock.nowMs()
      const bounds = withoutUndefined({signal, timeoutMs: leftMs})
      const page = await this.#calls.repeatable(bounds, (etcd, limits) => etcd.kv.range(request, limits))
      revision ??= Number(page.header.revision)
      yield {kvs: page.kvs.map(keyValueOf), revision}
      const last = page.kvs.at(-1)
      if (!page.more || last === undefined) return
      key = successor(last.key)
    }
  }

  async count(prefix: string, options?: CallOptions): Promise<number> {
    const request = {...prefixRange(prefix), count_only: true}
    const {count} = await this.#calls.repeatable(options, (etcd, limits) => etcd.kv.range(request, limits))
    return Number(count)
  }

  async transact(transaction: Transaction, options?: CallOptions): Promise<TransactionResult> {
    const request = transactionRequest(transaction)
    const send: Send<TransactionResult> = async (etcd, limits) =>
      transactionResult(transaction, await etcd.kv.txn(request, limits))
    const {then, otherwise = []} = transaction
    const writes = [...then, ...otherwise].some(({type}) => type !== 'get')
    if (!writes) return this.#calls.repeatable(options, send)
    await this.#calls.env.failpoints.hit('meta.transaction.before')
    const result = await this.#calls.once(options, send)
    await this.#calls.env.failpoints.hit('meta.transaction.after')
    return result
  }

  watch(prefix: string, {signal, fromRevision}: WatchOptions): AsyncIterable<WatchMessage> {
    const either = AbortSignal.any([signal, this.#closing.signal])
    const scan = () => this.range(prefix, {signal: either})
    return new EtcdWatch(this.#calls, scan, prefix, either, fromRevision).messages()
  }

  /** This can be repeated: if a lease is granted twice, one of them has no keys and expires. */
  async grantLease(ttlSeconds: number, options?: CallOptions): Promise<Lease> {
    const {ID, TTL} = await this.#calls.repeatable(options, (etcd, limits) =>
      etcd.leaseClient.leaseGrant({TTL: ttlSeconds}, limits),
    )
    return {id: leaseId(ID), ttlSeconds: Number(TTL)}
  }

  /** Each renewal has its own short stream, so there is no stream to keep alive or to reconnect. */
  renewLease(id: LeaseId, options?: CallOptions): Promise<number> {
    return this.#calls.repeatable(options, async (etcd, limits) => {
      const stream = await etcd.leaseClient.leaseKeepAlive(limits)
      try {
        return await new Promise<number>((resolve, reject) => {
          stream.on('data', ({TTL}) => resolve(Number(TTL)))
          stream.on('error', reject)
          stream.on('end', () => reject(new Error('etcd closed the connection without a response')))
          stream.write({ID: id})
        })
      } finally {
        stream.end()
      }
    })
  }

  async revokeLease(id: LeaseId, options?: CallOptions): Promise<void> {
    await this.#calls.idempotent(options, (etcd, limits) =>
      etcd.leaseClient.leaseRevoke({ID: id}, limits).catch((thrown: unknown) => {
        if (!(thrown instanceof EtcdLeaseInvalidError)) throw thrown
      }),
    )
  }

  async leaseTimeToLive(id: LeaseId, options?: CallOptions): Promise<number | null> {
    const {TTL} = await this.#calls.repeatable(options, (etcd, limits) =>
      etcd.leaseClient.leaseTimeToLive({ID: id}, limits),
    )
    const seconds = Number(TTL)
    return seconds < 0 ? null : seconds
  }

  status(options?: CallOptions): Promise<MetaStatus> {
    return this.#calls.repeatable(options, async (etcd, limits, endpoint) => {
      const {version, dbSize, header, errors} = await etcd.maintenance.status(limits)
      return {backend: 'etcd', version, dbBytes: Number(dbSize), revision: Number(header.revision), endpoint, errors}
    })
  }

  async memberReports(options?: CallOptions): Promise<readonly EtcdMemberReport[]> {
    this.#maintenance ??= new EtcdMaintenance(this.#calls.options, this.#calls.env)
    return this.#maintenance.reports(options)
  }

  async protection(options?: CallOptions): Promise<Pick<MetaStatus, 'hasLogin' | 'hasTls'>> {
    this.#maintenance ??= new EtcdMaintenance(this.#calls.options, this.#calls.env)
    const [hasLogin, members] = await Promise.all([
      this.#maintenance.asksForLogin(options),
      this.#maintenance.members(options),
    ])
    return {hasLogin, hasTls: members.every(({peerUrls: [url = '']}) => url.startsWith('https:'))}
  }

  async close(): Promise<void> {
    this.#closing.abort()
    this.#calls.close()
    this.#maintenance?.close()
  }
}
