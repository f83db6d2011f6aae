/**
 * The interface between a replica and its engine. `segment-engine.ts` implements it; tests compare that with a model.
 *
 * An engine is derived state: the log and the checkpoints are authoritative. It guarantees no durability beyond
 * `checkpoint`. One replica uses it, which calls writes in log order. Reads may run at any time, and each sees the
 * documents of one instant. All arguments were validated before (finite vectors of the right dimension, values of the
 * field's type), so an engine asserts them instead of checking.
 */
import type {Filter, StoredDocument} from '../entity/document.js'
import type {MetricType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import type {FileSummary} from '../env/files/file-summary.js'
import type {Scalar, ValuePlace} from './filter/json-terms.js'
import type {Caller} from './read-turns.js'
import type {SearchNotes} from './search-notes.js'
import type {Counted, SortKey, SortPosition} from './sort-keys.js'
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
  /** L2: the squared distance; Hamming: the differing bits. Smaller is better. InnerProduct: the dot product, larger is better. */
  readonly score: number
}

/** What searches for vectors and for texts have in common. */
interface FieldSearch {
  readonly field: string
  /** The number of hits for each query. */
  readonly topK: number
  readonly filter: Filter | null
  readonly projection: Projection
  readonly notes?: SearchNotes | undefined
  /** Who waits for the result. The engine stops when nobody does. */
  readonly caller?: Caller | null
}

export interface VectorSearch extends FieldSearch {
  /** One vector for each query, already normalised if the field requires it. */
  readonly queries: readonly Float32Array[]
  /** Inclusive bounds on the score. */
  readonly minScore?: number
  readonly maxScore?: number
  /** Whether to scan exactly instead of using the index. */
  readonly exact: boolean
  /** Vearch's query-time parameters (`efSearch`, `nprobe`, …); unknown ones are ignored. */
  readonly params: Readonly<Record<string, unknown>>
  /** Takes precedence over the metric of the index and of `params`. */
  readonly metric?: MetricType | undefined
}

/** The field must have a full-text index. */
export interface TextSearch extends FieldSearch {
  readonly text: string
  /** The statistics of all partitions, by which the hits are chosen. By default they are those of this engine. */
  readonly statistics?: TextStatistics | undefined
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

export interface SortedQuery extends Omit<FilterQuery, 'offset'> {
  readonly keys: readonly [SortKey, ...SortKey[]]
  /** Where the page before has ended; null for the first one. */
  readonly after: (SortPosition & {readonly isIncluded: boolean}) | null
}

export interface SortedDocument extends SortPosition {
  readonly document: StoredDocument
}

export interface FacetQuery extends ValuePlace {
  /** The number of values; with 0, only the minimum and the maximum are found. */
  readonly limit: number
  /** Counts only these values, which are given as JSON. */
  readonly among?: readonly string[] | undefined
}

export interface Facet {
  /** With their numbers of documents: the most frequent first, and those of equal frequency in ascending order. */
  readonly values: readonly Counted[]
  /** The count of the first value that is left out; 0 if there is none. */
  readonly nextCount: number
  /** Null if no document has a value. */
  readonly min: Scalar | null
  readonly max: Scalar | null
}

export interface CountQuery extends Pick<FilterQuery, 'filter' | 'caller'> {
  readonly facets: readonly FacetQuery[]
}

export interface Counts {
  readonly documents: number
  readonly facets: readonly Facet[]
}

export interface PageQuery extends Omit<FilterQuery, 'offset'> {
  /** Docids of the documents to read, from the first up to the one before `to`. */
  readonly from: number
  readonly to: number
  /** At least 1. */
  readonly limit: number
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
  /** The number of documents that a build has covered. */
  readonly indexed: number
  readonly indexStatus: IndexStatus
  /**
   * The state of each index by name. The note explains a failure, or says which structure serves the type.
   */
  readonly indexes: Readonly<Record<string, {readonly state: 'BUILDING' | 'READY' | 'FAILED'; readonly note?: string}>>
  readonly bytesOnDisk: number
  /** Whether an index was added or changed, and some segments do not have it yet. */
  readonly isOutdated: boolean
}

/** Without options, a build merges the segments into as few as possible and indexes all documents. */
export interface BuildOptions {
  /** Also builds the indexes again that exist. */
  readonly rebuild?: boolean
  /** Only gives segments the indexes that were added or changed. */
  readonly onlyStructure?: boolean
  /** Only does what is worth its cost while documents are being written, or after writing has stopped. */
  readonly automatic?: 'writing' | 'quiet'
}

export interface ReplicaEngine {
  /**
   * Why the engine must be opened again from a checkpoint; null while it works. It is DATA_CORRUPT after a read, a merge
   * or a build has met a damaged file.
   */
  readonly failure: Error | null
  /**
   * Resolves when the engine has room in memory for another write: at once, unless flushes are behind. Errors: that of
   * the flush, such as ENOSPC; the engine stays intact, and the next call tries the flush again.
   */
  prepareWrite(): Promise<void>
  /** Inserts documents or replaces them completely; at most `writeBatchMax` in one call. It does not touch the disk. */
  upsert(documents: readonly StoredDocument[]): void
  /** Returns how many of the ids existed; unknown ones are ignored. */
  delete(ids: readonly string[]): number
  /** Returns the docids of the ids that exist; cheap, for distinguishing inserts from updates. */
  docids(ids: readonly string[]): ReadonlyMap<string, number>
  /** Returns the documents that exist. */
  fetch(ids: readonly string[], projection: Projection): ReadonlyMap<string, StoredDocument>
  /** Returns the documents in docid order. */
  query(query: FilterQuery): Promise<StoredDocument[]>
  /** Returns the first documents in the order of the keys. */
  sorted(query: SortedQuery): Promise<readonly SortedDocument[]>
  count(query: CountQuery): Promise<Counts>
  /** Returns the first documents of a range that match. The cost does not depend on the documents before `from`. */
  page(query: PageQuery): Promise<Page>
  /** Returns the hits of each query, best first, and those of equal score in the order of their ids. */
  search(search: VectorSearch): Promise<(readonly Hit[])[]>
  /** Hits of equal score are in the order of their ids. With a `topK` of 0, it only returns the statistics. */
  searchText(search: TextSearch): Promise<TextFindings>
  /** Returns at most `limit` documents with a docid in [from, to), in docid order. */
  scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]>
  /** Always current, and cheap. */
  status(): EngineStatus
  /** Returns about how many bytes `buildIndex` would write; null if it has nothing to do. */
  buildBytes(options?: BuildOptions): number | null
  /**
   * Merges segments and builds indexes for the documents that exist at the call; resolves when done. Writes, reads and
   * checkpoints continue meanwhile. Errors: CANCELED if the engine is closed meanwhile.
   */
  buildIndex(options?: BuildOptions): Promise<void>
  /** Takes the fields and indexes of the space. Until the next build, vectors are searched without theirs, and texts not at all. */
  changeIndexes(space: Space): void
  /**
   * Makes `directory`, which must not exist, an image of the documents at the instant of the call; writes may go on at
   * once. Files that the engine has already are linked, not copied. Returns all files of the image in the order of their
   * names, without reading them. The caller syncs them.
   */
  checkpoint(directory: string): Promise<readonly FileSummary[]>
  /**
   * Cancels builds, waits for running reads, and frees memory and files. The directory cannot be opened afterwards: a
   * caller that wants to keep the documents takes a checkpoint first. Idempotent.
   */
  close(): Promise<void>
}

/**
 * Opens an engine on the files of a checkpoint, which the caller has linked into `directory`. The engine adds and removes
 * files there, and changes none. Without the directory, the engine is empty. Errors: DATA_CORRUPT, DATA_TOO_NEW.
 */
export type OpenReplicaEngine = (directory: string, space: Space) => Promise<ReplicaEngine>

export const writeBatchMax = 100
/** Limit on the hits of a text search. */
export const textHitsMax = 10_000
