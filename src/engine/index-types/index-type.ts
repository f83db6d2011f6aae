/**
 * Vearch's vector index types are settings of one engine. A type says which structure the large segments get, and how
 * the parameters of a search translate into effort. `registry.ts` lists the types.
 */

/** `links` is Vearch's `nlinks`, the M of HNSW. `lists` is the most that a segment has; a small one has fewer. */
export type Structure =
  | {readonly kind: 'FLAT'}
  | {readonly kind: 'GRAPH'; readonly links: number; readonly efConstruction: number}
  | {readonly kind: 'LISTS'; readonly lists: number; readonly isCompressed: boolean}

/** The least that a search does. It does more where that finds too few hits. */
export interface Effort {
  /** The number of candidates that a walk through a graph keeps. */
  readonly ef?: number
  /** How many lists to probe, if there were `lists` of them. */
  readonly nprobe?: number
  readonly lists?: number
  /** How many of the best rows by their codes are compared by their full vectors. */
  readonly rerank?: number
}

export type Params = Readonly<Record<string, unknown>>

export interface VectorIndexType {
  structure(params: Params): Structure
  /** `request` holds the parameters of one search, which take precedence over those of the index. */
  effort(request: Params, index: Params): Effort
  /** The number of documents from which the index is built automatically; until then searches scan. */
  trainingThreshold(params: Params): number
  /** False if only an explicit request builds the index. */
  readonly automatic: boolean
  /** What the status of the index shows, if the structure is not the one in the type's name. */
  readonly note?: string
}
