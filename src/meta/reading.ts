/**
 * Metadata as of one revision, whatever its source is: a running store, an older revision of it, or a snapshot file.
 *
 * The first read determines the revision, and every later read uses the same one, so all results of one reading are
 * consistent. Reads never change anything, so code that is given only a reading cannot write.
 */
import {Keys} from './keys.js'
import type {KeyValue, RangeOptions, Snapshot} from './store.js'

export interface MetaReading {
  readonly keys: Keys
  /** The source, as text for users: `etcd 10.0.0.1:2370`, `snapshot prod.db`. */
  readonly place: string
  /** 0 until the first read, unless a revision was requested. */
  readonly revision: number
  get(key: string): Promise<KeyValue | null>
  /** Everything under `prefix`, in key order, in pages. */
  scan(prefix: string, options?: ScanOptions): AsyncIterable<KeyValue>
}

export interface ScanOptions {
  /** Values are then empty. */
  readonly keysOnly?: boolean
}

/** The source of an answer: `etcd 10.0.0.1:2370, cluster vearch, revision 88`. */
export function sourceOf({place, keys, revision}: Pick<MetaReading, 'place' | 'keys' | 'revision'>): string {
  return `${place}, cluster ${keys.cluster}, revision ${revision}`
}

/** Everything under `prefix` as one list, in key order. */
export async function keyValuesUnder(meta: MetaReading, prefix: string): Promise<KeyValue[]> {
  return Array.fromAsync(meta.scan(prefix))
}

/** Everything of the cluster, by key. */
export async function clusterKeyValues(meta: MetaReading): Promise<Map<string, KeyValue>> {
  return new Map((await keyValuesUnder(meta, meta.keys.all)).map((kv) => [kv.key, kv]))
}

/** Enough to find the clusters without reading all keys of a large one. */
const keysMax = 20_000

/** The names of the clusters in the first `keysMax` keys. Keys of other programs, which may use the same etcd, are skipped. */
export async function clusterNames(kvs: AsyncIterable<KeyValue> | Iterable<KeyValue>): Promise<string[]> {
  const names = new Set<string>()
  let count = 0
  for await (const {key} of kvs) {
    const [, name = ''] = key.split('/')
    if (!names.has(name) && new Keys(name).parse(key).kind !== 'unknown') names.add(name)
    if (++count === keysMax) break
  }
  return [...names]
}

/** The part of a store that a reading needs. Every answer has the revision at which it was read. */
export interface ReadStore {
  /** Reads the current value, or the value as of `revision`. */
  read(key: string, options: RangeOptions): Promise<{readonly kv: KeyValue | null; readonly revision: number}>
  /** Every page has the revision of the first. */
  pages(prefix: string, options: RangeOptions): AsyncIterable<Snapshot>
}

export interface StoreReadingOptions {
  readonly keys: Keys
  readonly place: string
  readonly signal: AbortSignal
  /** The current revision if null. */
  readonly revision: number | null
}

export class StoreReading implements MetaReading {
  readonly keys: Keys
  readonly place: string
  readonly #signal: AbortSignal
  #revision: number

  constructor(
    private readonly store: ReadStore,
    {keys, place, signal, revision}: StoreReadingOptions,
  ) {
    this.keys = keys
    this.place = place
    this.#signal = signal
    this.#revision = revision ?? 0
  }

  get revision(): number {
    return this.#revision
  }

  async get(key: string): Promise<KeyValue | null> {
    const at = this.#at()
    const {kv, revision} = await this.store.read(key, at)
    return this.#adopts(revision, at) ? kv : this.get(key)
  }

  async *scan(prefix: string, {keysOnly = false}: ScanOptions = {}): AsyncGenerator<KeyValue> {
    const at = this.#at()
    for await (const page of this.store.pages(prefix, {...at, keysOnly})) {
      if (!this.#adopts(page.revision, at)) return yield* this.scan(prefix, {keysOnly})
      yield* page.kvs
    }
  }

  /** Of concurrent first reads, the one that answers first determines the revision. Those at another must be repeated. */
  #adopts(revision: number, asked: RangeOptions): boolean {
    this.#revision ||= revision
    return asked.revision !== undefined || revision === this.#revision
  }

  #at(): RangeOptions {
    return {signal: this.#signal, ...(this.#revision === 0 ? {} : {revision: this.#revision})}
  }
}

/** Metadata that was read from a file. All of it is in memory, in key order. */
export class ContentReading implements MetaReading {
  constructor(
    readonly keys: Keys,
    readonly place: string,
    private readonly content: MetaContent,
  ) {}

  get revision(): number {
    return this.content.revision
  }

  async get(key: string): Promise<KeyValue | null> {
    return this.content.kvs.get(key) ?? null
  }

  async *scan(prefix: string): AsyncGenerator<KeyValue> {
    for (const kv of this.content.kvs.values()) if (kv.key.startsWith(prefix)) yield kv
  }
}

/** Every key of a store at one revision. */
export interface MetaContent {
  readonly revision: number
  /** By key, in key order. */
  readonly kvs: ReadonlyMap<string, KeyValue>
}
