/**
 * A metadata store that needs no etcd. It has etcd's semantics and runs on LMDB in the master's own process. The other
 * roles, the admin tool and a standard etcdctl reach it over gRPC, as if it were a single-member etcd.
 *
 * - A write is on disk before it is acknowledged, and concurrent writes share one fsync.
 * - A transaction is checked completely before it changes anything.
 * - Revisions, versions, history, leases and errors are those of etcd 3.4. A test compares them reply by reply
 *   (`test/contract/meta-fuzz.test.ts`).
 * - A data directory belongs to one process. There is one member and there are no users; clusters that need more use an
 *   etcd.
 *
 * Reading order: `record.ts` (the format on disk), `image.ts` (the LMDB environment), `view.ts` and `draft.ts` (the
 * state for reads and for writes). A request is checked by itself (`check.ts`), planned against the state (`plan.ts`)
 * and carried out (`execute.ts`, `range.ts`). `commit-queue.ts` writes many requests with one fsync, and
 * `change-feed.ts` serves the watches. `mvcc-store.ts` combines these. The master uses this class, and all other clients
 * use `grpc/`.
 */
import {CodedError} from '../../errors/coded-error.js'
import {
  type CallOptions,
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
} from '../store.js'
import {CompactedFault, EtcdFault} from './faults.js'
import {GrpcServer, type Listen} from './grpc/server.js'
import {keysWithPrefix, singleKey, successor} from './key-range.js'
import {type MvccEnv, type MvccOptions, MvccStore, servedEtcdVersion} from './mvcc-store.js'
import {everythingOf} from './requests.js'
import {storedKeyValue, transactionResultOf, txnOfTransaction, watchEventOf} from './terms.js'

export interface EmbeddedOptions extends Partial<MvccOptions> {
  readonly directory: string
  /** The address on which gRPC is served; if absent, it is not served. */
  readonly listen?: Listen
}

/** The settings that Vearch gives the etcd in its master. */
const defaults = {
  requestBytesMax: 32 * 1_024 * 1_024,
  leaseTtlSecondsMin: 2,
  retentionMs: 3_600_000,
  revisionsMax: 1_000_000,
} as const

const pageKeysMax = 1_000

export class EmbeddedStore implements MetaStore {
  /**
   * Resolves when the disk fails. Acknowledged writes are safe, but no more are accepted, and the process must restart.
   */
  readonly failed: Promise<CodedError>
  readonly #mvcc: MvccStore
  readonly #server: GrpcServer | null

  constructor(options: EmbeddedOptions, env: MvccEnv) {
    const {promise, resolve: fail} = Promise.withResolvers<CodedError>()
    this.failed = promise
    this.#mvcc = new MvccStore(env, {...defaults, ...options}, (reason) => {
      const detail = `cannot write metadata to ${options.directory}: ${reason instanceof Error ? reason.message : reason}`
      env.log.error('meta.embedded.failed', {detail})
      fail(new CodedError('INTERNAL_ERROR', detail, {outcome: 'unknown', cause: reason}))
    })
    this.#server = options.listen === undefined ? null : new GrpcServer(this.#mvcc, options.listen)
  }

  /** Throws DATA_DIR_LOCKED, DATA_DIR_UNWRITABLE, DATA_CORRUPT or PORT_TAKEN. Nothing is left open then. */
  async start(): Promise<void> {
    try {
      await this.#mvcc.start()
      await this.#server?.start()
    } catch (thrown) {
      await this.stop()
      throw thrown
    }
  }

  /** Ends every watch, writes the accepted requests and releases the directory. Idempotent. */
  async stop(): Promise<void> {
    await this.#server?.stop()
    await this.#mvcc.stop()
  }

  close(): Promise<void> {
    return this.stop()
  }

  /** The port that serves gRPC, after the start. */
  get port(): number | null {
    return this.#server?.port ?? null
  }

  get(key: string, options: GetOptions = {}): Promise<KeyValue | null> {
    return answer(options, () => {
      const request = {...everythingOf(singleKey(key)), revision: options.revision ?? 0}
      const [record] = this.#mvcc.range(request).records
      return record === undefined ? null : storedKeyValue(record)
    })
  }

  range(prefix: string, options: RangeOptions = {}): Promise<Snapshot> {
    return answer(options, () => {
      const {revision, keysOnly = false} = options
      const request = {...everythingOf(keysWithPrefix(prefix)), revision: revision ?? 0, keysOnly}
      const reply = this.#mvcc.range(request)
      return {kvs: reply.records.map(storedKeyValue), revision: revision ?? reply.revision}
    })
  }

  async *pages(prefix: string, options: RangeOptions = {}): AsyncGenerator<Snapshot, void, void> {
    const {keysOnly = false} = options
    let {revision} = options
    let range = keysWithPrefix(prefix)
    for (;;) {
      const request = {...everythingOf(range), revision: revision ?? 0, keysOnly, limit: pageKeysMax}
      const reply = await answer(options, () => this.#mvcc.range(request))
      revision ??= reply.revision
      yield {kvs: reply.records.map(storedKeyValue), revision}
      const last = reply.records.at(-1)
      if (!reply.more || last === undefined) return
      range = {key: successor(last.key), end: range.end}
    }
  }

  count(prefix: string, options?: CallOptions): Promise<number> {
    return answer(options, () => this.#mvcc.range({...everythingOf(keysWithPrefix(prefix)), countOnly: true}).count)
  }

  transact(transaction: Transaction, options?: CallOptions): Promise<TransactionResult> {
    const {failpoints} = this.#mvcc.env
    return answer(options, async () => {
      await failpoints.hit('meta.transaction.before')
      const result = transactionResultOf(await this.#mvcc.txn(txnOfTransaction(transaction)))
      await failpoints.hit('meta.transaction.after')
      return result
    })
  }

  async *watch(prefix: string, {signal, fromRevision}: WatchOptions): AsyncGenerator<WatchMessage, void, void> {
    let from = fromRevision
    while (!signal.aborted) {
      if (from === undefined) {
        const snapshot = await this.range(prefix)
        yield {type: 'snapshot', ...snapshot}
        from = snapshot.revision + 1
      }
      try {
        for await (const {changes} of this.#mvcc.watch(keysWithPrefix(prefix), from, signal)) {
          const last = changes.at(-1)
          if (last === undefined) continue
          yield {type: 'events', events: changes.map(watchEventOf), revision: last.revision}
        }
        return
      } catch (thrown) {
        if (!(thrown instanceof CompactedFault)) throw thrown
        from = undefined
      }
    }
  }

  grantLease(ttlSeconds: number, options?: CallOptions): Promise<Lease> {
    return answer(options, async () => {
      const lease = await this.#mvcc.grantLease(0n, ttlSeconds)
      return {id: leaseId(String(lease.id)), ttlSeconds: lease.ttlSeconds}
    })
  }

  renewLease(id: LeaseId, options?: CallOptions): Promise<number> {
    return answer(options, () => this.#mvcc.renewLease(BigInt(id)))
  }

  revokeLease(id: LeaseId, options?: CallOptions): Promise<void> {
    return answer(options, async () => {
      try {
        await this.#mvcc.revokeLease(BigInt(id))
      } catch (thrown) {
        if (!(thrown instanceof EtcdFault) || thrown.fault !== 'leaseNotFound') throw thrown
      }
    })
  }

  leaseTimeToLive(id: LeaseId, options?: CallOptions): Promise<number | null> {
    return answer(options, () => this.#mvcc.leaseTimeToLive(BigInt(id))?.left ?? null)
  }

  /** Removes the history before `revision` now, instead of after the retention. */
  compact(revision: number): Promise<void> {
    return answer({}, async () => void (await this.#mvcc.compact(revision, {physical: true})))
  }

  status(options?: CallOptions): Promise<MetaStatus> {
    return answer(options, () => ({
      backend: 'embedded',
      version: servedEtcdVersion,
      dbBytes: this.#mvcc.bytesOnDisk,
      revision: this.#mvcc.revision,
      endpoint: this.#server?.address ?? this.#mvcc.options.directory,
    }))
  }
}

/**
 * A call takes no longer than the disk does. So among its options, only a signal that is already aborted has an effect.
 */
async function answer<T>({signal}: CallOptions = {}, call: () => T | Promise<T>): Promise<T> {
  if (signal?.aborted) throw new CodedError('CANCELED', 'the call was aborted before it began', {cause: signal.reason})
  try {
    return await call()
  } catch (thrown) {
    throw thrown instanceof EtcdFault ? codedError(thrown) : thrown
  }
}

function codedError(fault: EtcdFault): CodedError {
  switch (fault.fault) {
    case 'compacted':
      return new CodedError('META_COMPACTED', 'this revision is no longer available: it has been compacted', {
        cause: fault,
      })
    case 'writeFailed':
      return new CodedError('META_UNREACHABLE', fault.message, {outcome: 'unknown', cause: fault})
    case 'stopped':
    case 'diskFailed':
    case 'tooManyRequests':
      return new CodedError('META_UNREACHABLE', fault.message, {retryable: true, cause: fault})
    default:
      return new CodedError('META_REFUSED', fault.message, {cause: fault})
  }
}
