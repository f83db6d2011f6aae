/**
 * Maps Vearch's vector index types to the engine's structures. Each type is a pure description in its own file, listed
 * in `registry.ts`.
 *
 * A plan names the structure that serves the type. If that is not what the type's name promises, the plan has a note,
 * which the status of the index shows.
 */

export type Structure =
  | {readonly kind: 'FLAT'}
  | {readonly kind: 'HNSW'; readonly m: number; readonly efConstruction: number}
  | {readonly kind: 'IVF'; readonly nList: number}
  | {readonly kind: 'IVF_RABITQ'; readonly nList: number}

/** The effort of a search: `ef` of a graph, or the number of lists to probe. */
export interface Effort {
  readonly ef?: number
  readonly nprobe?: number
  /** How many of the best documents by their codes are compared by their full vectors. */
  readonly rerank?: number
}

export interface IndexPlan {
  readonly structure: Structure
  /**
   * What earlier versions, and machines that cannot compress, build instead. A collection keeps it until the index is rebuilt, so
   * that an upgrade rewrites nothing.
   */
  readonly uncompressed?: Structure
  readonly note?: string
}

export type Params = Readonly<Record<string, unknown>>

export interface IndexedField {
  readonly params: Params
  readonly dimension: number
}

export interface VectorIndexType {
  plan(field: IndexedField): IndexPlan
  /** `request` holds the parameters of one search, which take precedence over those of the index. */
  effort(request: Params, index: Params): Effort
  /** The number of documents from which the index is built automatically; until then searches scan. */
  trainingThreshold(params: Params): number
  /** False if only an explicit request builds the index. */
  readonly automatic: boolean
}

/** Returns a positive integer parameter, or the default. Clients may send numbers as strings. */
export function positive(params: Params, name: string, otherwise: number): number {
  const value = Number(params[name])
  return Number.isInteger(value) && value > 0 ? value : otherwise
}
