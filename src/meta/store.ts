/**
 * The metadata store: etcd's model, reduced to what the cluster uses.
 *
 * - Reads are linearizable unless they name a revision.
 * - The value of a key is bytes; nearly all values are UTF-8 text.
 * - A write is a transaction that can compare what was read before. No write is guarded by a lock alone.
 * - A watch starts from a revision, never from "now", so no change is lost between a scan and its watch.
 *
 * There are two implementations, which pass the same contract tests: `etcd-store.ts` (an etcd) and `embedded/` (LMDB, in
 * this process). Errors: META_UNREACHABLE (outcome `unknown` for a write that may have been executed), META_COMPACTED,
 * META_REFUSED.
 */
declare const leaseBrand: unique symbol
/** etcd's 64-bit lease id in decimal. It can exceed 2^53, so it is never a number. */
export type LeaseId = string & {readonly [leaseBrand]: 'LeaseId'}
export const leaseId = (decimal: string): LeaseId => decimal as LeaseId

export interface KeyValue {
  readonly key: string
  readonly value: Uint8Array
  readonly createRevision: number
  readonly modRevision: number
  /** 1 at creation, and one more with every change. */
  readonly version: number
  readonly lease: LeaseId | null
}

export interface Snapshot {
  /** In key order. */
  readonly kvs: readonly KeyValue[]
  /** The revision at which all of them were read. */
  readonly revision: number
}

export interface CallOptions {
  readonly signal?: AbortSignal
  /** Milliseconds for the whole call, retries included. */
  readonly timeoutMs?: number
}

export interface GetOptions extends CallOptions {
  /** Reads as of this revision; the current one if absent. */
  readonly revision?: number
}

export interface RangeOptions extends GetOptions {
  readonly keysOnly?: boolean
}

/** `version` 0 means that the key does not exist. */
export type Compare =
  | {readonly key: string; readonly target: 'modRevision' | 'createRevision' | 'version'; readonly equals: number}
  | {readonly key: string; readonly target: 'value'; readonly equals: string | Uint8Array}

export type Operation =
  | {readonly type: 'put'; readonly key: string; readonly value: string | Uint8Array; readonly lease?: LeaseId}
  | {readonly type: 'delete'; readonly key: string}
  | {readonly type: 'deletePrefix'; readonly prefix: string}
  | {readonly type: 'get'; readonly key: string}

export type OperationResult =
  | {readonly type: 'put'}
  | {readonly type: 'delete'; readonly deleted: number}
  | {readonly type: 'get'; readonly kv: KeyValue | null}

/** A branch has at most 128 operations, which is etcd's limit. The transaction succeeds if every compare holds. */
export interface Transaction {
  readonly compare?: readonly Compare[]
  readonly then: readonly Operation[]
  readonly otherwise?: readonly Operation[]
}

export interface TransactionResult {
  /** Whether every compare held. */
  readonly succeeded: boolean
  readonly revision: number
  /** One for each operation of the branch that ran. */
  readonly results: readonly OperationResult[]
}

export type WatchEvent =
  | {readonly type: 'put'; readonly kv: KeyValue}
  | {readonly type: 'delete'; readonly key: string; readonly modRevision: number}

/**
 * The messages of a watch. `snapshot` has everything under the prefix as of `revision`, and replaces all earlier state.
 * `events` has all changes of one or more revisions, in order, up to and including `revision`.
 */
export type WatchMessage =
  | {readonly type: 'snapshot'; readonly kvs: readonly KeyValue[]; readonly revision: number}
  | {readonly type: 'events'; readonly events: readonly WatchEvent[]; readonly revision: number}

export interface WatchOptions {
  readonly signal: AbortSignal
  /** The first revision to deliver. If absent, the watch begins with a snapshot and continues after it. */
  readonly fromRevision?: number
}

export interface Lease {
  readonly id: LeaseId
  /** The time that the store granted, which may be longer than requested. */
  readonly ttlSeconds: number
}

export interface MetaStatus {
  readonly backend: 'etcd' | 'embedded'
  readonly version: string
  readonly dbBytes: number
  readonly revision: number
  readonly endpoint: string
  /** Alarms and faults that the answering member reports, such as a database that has reached its quota. */
  readonly errors?: readonly string[]
  /** The size at which etcd refuses every change, if it is known. */
  readonly quotaBytes?: number
  /** Whether etcd asks for a login, and whether all its members use TLS; absent if that is not known. */
  readonly hasLogin?: boolean
  readonly hasTls?: boolean
}

/** What one member of an etcd reports about itself. */
export interface EtcdMemberReport {
  readonly endpoint: string
  /** A 64-bit number in decimal; null if the member does not answer and its address is not that of a known member. */
  readonly member: string | null
  /** Null if the member does not answer. */
  readonly status: EtcdEndpointStatus | null
  /** The alarms of the etcd, and what the member lacks: a leader, or a connection to this process. */
  readonly errors: readonly string[]
  /** The size at which etcd refuses all writes; null if it is unknown or unlimited. */
  readonly quotaBytes: number | null
  /** How long the member took to answer; null if it did not. */
  readonly tookMs: number | null
}

export interface EtcdEndpointStatus extends Pick<MetaStatus, 'version' | 'dbBytes' | 'revision'> {
  readonly cluster: string
  readonly member: string
  /** `0` if the member knows no leader. */
  readonly leader: string
  /** The bytes of the database that are in use. A defragmentation frees the others. */
  readonly usedBytes: number
  readonly term: number
  readonly index: number
  readonly appliedIndex: number
  readonly isLearner: boolean
  readonly errors: readonly string[]
}

export interface MetaStore {
  get(key: string, options?: GetOptions): Promise<KeyValue | null>
  /** All keys under `prefix` at one revision, read in pages. */
  range(prefix: string, options?: RangeOptions): Promise<Snapshot>
  /** Like `range`, but page by page, for large results. Every page has the revision of the first. */
  pages(prefix: string, options?: RangeOptions): AsyncIterable<Snapshot>
  count(prefix: string, options?: CallOptions): Promise<number>
  transact(transaction: Transaction, options?: CallOptions): Promise<TransactionResult>
  /**
   * Delivers changes under `prefix` until the signal is aborted. After dropped connections and restarts, no event is
   * lost or repeated. If the history that the watch needs was compacted, it scans again and delivers a `snapshot`.
   */
  watch(prefix: string, options: WatchOptions): AsyncIterable<WatchMessage>
  grantLease(ttlSeconds: number, options?: CallOptions): Promise<Lease>
  /** Renews once. Returns the seconds left, or 0 if the lease is gone. */
  renewLease(id: LeaseId, options?: CallOptions): Promise<number>
  /** Ends the lease and deletes its keys. It is no error if the lease is already gone. */
  revokeLease(id: LeaseId, options?: CallOptions): Promise<void>
  /** The seconds that a lease has left, or null if it is gone. */
  leaseTimeToLive(id: LeaseId, options?: CallOptions): Promise<number | null>
  status(options?: CallOptions): Promise<MetaStatus>
  /** One report for each endpoint. The embedded store has no members, and lacks this. */
  memberReports?(options?: CallOptions): Promise<readonly EtcdMemberReport[]>
  /** Whether etcd asks for a login, and whether all members use TLS. */
  protection?(options?: CallOptions): Promise<Pick<MetaStatus, 'hasLogin' | 'hasTls'>>
  /** Ends every watch and closes connections. Idempotent. */
  close(): Promise<void>
}
