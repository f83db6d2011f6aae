/**
 * The interface between a replica and its vector engine. The implementation is zvec (`zvec-engine.ts`), which a server
 * reaches in another process (`../engine-process`); the simulator uses a model engine behind the same interface.
 *
 * An engine is derived state: the log and the checkpoints are authoritative. It guarantees no durability beyond
 * `checkpoint`. One replica uses it, which calls writes in log order; they and `docids` take effect in the order of the
 * calls. Reads may run at any time; for a document that is written meanwhile they return one of its versions. All
 * arguments were validated before (finite vectors of the right dimension, values of the field's type), so an engine asserts
 * them instead of checking.
 */
import type {Filter, StoredDocument} from '../entity/document.js'
import type {IndexSpec} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import type {Caller} from './read-turns.js'
import type {SearchNotes} from './search-notes.js'
import type {TextMatch, TextStatistics} from './text/text-score.js'

/** The parts of a document that a read returns; ids and docids are always included. */
export interface Projection {
  /** Scalar fields by name, or all of them. */
  readonly fields: readonly string[] | 'all'
  /** Vector fields by name; reading vectors is expensive. */
  readonly vectors: readonly string[]
}

export interface Hit {
  readonly document: StoredDocument
  /** L2: the squared distance, smaller is better. InnerProduct: the dot product, larger is better. */
  readonly score: number
}

export interface VectorSearch {
  readonly field: string
  /** One vector for each query, already normalised if the field requires it. */
  readonly queries: readonly Float32Array[]
  /** The number of hits for each query. */
  readonly topK: number
  readonly filter: Filter | null
  /** Inclusive bounds on the score. */
  readonly minScore?: number
  readonly maxScore?: number
  /** Whether to scan exactly instead of using the index. */
  readonly exact: boolean
  /** Vearch's query-time parameters (`efSearch`, `nprobe`, …); unknown ones are ignored. */
  readonly params: Readonly<Record<string, unknown>>
  readonly projection: Projection
  /** Whether the caller needs no more than ids and scores. The hits may then have -1 for their docid. */
  readonly onlyIds?: boolean
  readonly notes?: SearchNotes | undefined
  /** Who waits for the result. The engine stops when nobody does. */
  readonly caller?: Caller | null
}

export interface TextSearch {
  /** A field with a full-text index. */
  readonly field: string
  readonly text: string
  readonly topK: number
  readonly filter: Filter | null
  readonly projection: Projection
  readonly notes?: SearchNotes | undefined
  readonly caller?: Caller | null
}

export interface TextHit extends TextMatch {
  readonly document: StoredDocument
}

/** Hits that contain at least one word of the text, best first, and what their scores are computed from. */
export interface TextFindings {
  readonly hits: readonly TextHit[]
  readonly statistics: TextStatistics
}

export interface FilterQuery {
  /** Null selects every document. */
  readonly filter: Filter | null
  readonly offset: number
  readonly limit: number
  readonly projection: Projection
  readonly caller?: Caller | null
}

export interface PageQuery {
  /** Null selects every document. */
  readonly filter: Filter | null
  /** Docids of the documents to read, from the first up to the one before `to`. */
  readonly from: number
  readonly to: number
  /** At least 1. */
  readonly limit: number
  readonly projection: Projection
  readonly caller?: Caller | null
}

export interface Page {
  /** In docid order. There may be fewer than `limit`, or none, although more follow. */
  readonly documents: readonly StoredDocument[]
  /**
   * The docid at which the next page begins, or null after the last page. Every document before it that matched during
   * the whole read is in this page.
   */
  readonly next: number | null
}

/** Vearch's `index_status`: 0 for nothing indexed, 1 for indexing, 2 for indexed. */
export type IndexStatus = 0 | 1 | 2

export interface EngineStatus {
  readonly documents: number
  /** The number of documents that the least advanced vector index covers. */
  readonly indexed: number
  readonly indexStatus: IndexStatus
  /**
   * The state of each index by name. The note explains a failure or a substitution (for instance IVFPQ served by IVF).
   */
  readonly indexes: Readonly<Record<string, {readonly state: 'BUILDING' | 'READY' | 'FAILED'; readonly note?: string}>>
  readonly bytesOnDisk: number
  /** Rows of deleted and replaced documents, which take space until the next build; only those since the engine opened. */
  readonly obsolete: number
  /** Whether a vector index was changed, and the engine has still the structure of the former one. */
  readonly isOutdated: boolean
}

export interface BuildOptions {
  readonly rebuild?: boolean
  /** Only gives changed vector indexes their new structure, and indexes no documents. */
  readonly onlyStructure?: boolean
}

export interface IndexChanges {
  readonly add: readonly IndexSpec[]
  readonly remove: readonly string[]
}

type Awaitable<T> = T | Promise<T>

/** An engine as its replica uses it, in this process or in another one. */
export interface ReplicaEngine {
  /** Why the engine is lost and must be opened again from a checkpoint; null or absent while it works. */
  readonly failure?: Error | null
  /** Whether calls have been waiting for seconds without any answer. */
  readonly isUnresponsive?: boolean
  /** Whether `status` may lack changes. */
  readonly isStatusStale?: boolean
  /** Inserts documents or replaces them completely; at most `writeBatchMax` in one call. */
  upsert(documents: readonly StoredDocument[]): Awaitable<void>
  /** Returns how many of the ids existed; unknown ones are ignored. */
  delete(ids: readonly string[]): Awaitable<number>
  /** Returns the docids of the ids that exist; cheap, for distinguishing inserts from updates. */
  docids(ids: readonly string[]): Awaitable<ReadonlyMap<string, number>>
  /** Returns the documents that exist. */
  fetch(ids: readonly string[], projection: Projection): Awaitable<ReadonlyMap<string, StoredDocument>>
  /** Returns the documents in docid order. */
  query(query: FilterQuery): Promise<StoredDocument[]>
  /** Returns the first documents of a range that match. The cost does not depend on the documents before `from`. */
  page(query: PageQuery): Promise<Page>
  /** Returns the hits of each query, best first. */
  search(search: VectorSearch): Promise<(readonly Hit[])[]>
  searchText(search: TextSearch): Promise<TextFindings>
  /** Returns at most `limit` documents with a docid in [from, to), in docid order. */
  scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]>
  status(): EngineStatus
  /** Resolves when `status` includes all changes that were made before the call. Absent if it always does. */
  refreshStatus?(): Promise<void>
  /** Indexes the documents that are not indexed yet; resolves when done. Writes and reads continue meanwhile. */
  buildIndex(options?: BuildOptions): Promise<void>
  /**
   * Adds or drops indexes. During the change of a scalar index, filters on its field scan; a changed vector index takes
   * effect with the next build.
   */
  changeIndexes(space: Space, changes: IndexChanges): Promise<void>
  /**
   * Copies a consistent image into `directory`, which must not exist. The caller must prevent writes meanwhile, and
   * sync the copy. Waits for a running index build, so it should be called before one.
   */
  checkpoint(directory: string): Promise<void>
  /** Waits for running reads first. Idempotent. */
  close(): Promise<void>
}

/** An engine in this process, which writes and fetches on the calling thread. */
export interface VectorEngine extends ReplicaEngine {
  /** Resolves when `upsert` does not have to wait for running reads. Absent if it never has to. */
  prepareWrite?(): Promise<void>
  upsert(documents: readonly StoredDocument[]): void
  delete(ids: readonly string[]): number
  docids(ids: readonly string[]): ReadonlyMap<string, number>
  fetch(ids: readonly string[], projection: Projection): ReadonlyMap<string, StoredDocument>
}

/** Returns a status that includes all changes that were made before the call. */
export async function currentStatus(engine: ReplicaEngine): Promise<EngineStatus> {
  await engine.refreshStatus?.()
  return engine.status()
}

/** Opens the engine in a directory, or creates it there. Throws DATA_CORRUPT if the existing files do not open. */
export type OpenReplicaEngine = (directory: string, space: Space) => Promise<ReplicaEngine>
export type OpenEngine = (directory: string, space: Space) => Promise<VectorEngine>

export const writeBatchMax = 100
/** Limit on the hits of a text search. */
export const textHitsMax = 10_000
