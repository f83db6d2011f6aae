/** What the comparison with other vector databases asks each of them to do. */

/** Documents have the ids 0, 1, 2 …, a vector of length 1, and a number `g` from 0 to 99 by which searches are filtered. */
export interface Document {
  readonly id: number
  readonly g: number
  readonly v: Float32Array
}

export interface Search {
  readonly vector: Float32Array
  /** Only documents whose `g` is below this. */
  readonly below: number | null
  /** How many candidates the index looks at, which decides recall and time. */
  readonly effort: number
}

/** Sends a request that was encoded before, so that the load takes little of the cores that the servers need. */
export type Prepared<Result> = () => Promise<Result>

export interface Peer {
  /** With the version. */
  readonly name: string
  /** The ports at which its processes listen on this machine. */
  readonly ports: readonly number[]
  /** Makes an empty collection, and deletes an earlier one of the same name. */
  create(dimension: number): Promise<void>
  add(documents: readonly Document[]): Prepared<unknown>
  /** Resolves when searches use a complete index. */
  index(documents: number): Promise<void>
  /** Called before searches of another effort. */
  useEffort?(effort: number): Promise<void>
  /** Called before each measured turn. */
  beforeTurn?(): void
  /** The ids of the `topK` documents with the largest inner product. */
  search(search: Search): Prepared<readonly number[]>
  /** Deletes the collection. */
  close(): Promise<void>
}

/** The connections to each peer, each with one request at a time. */
export const clients = Number(process.env.BENCH_CLIENTS ?? 16)
/** The clients that write. Searches are measured with this number too, which does not saturate a fast server. */
export const fewClients = Math.min(4, clients)

/** All peers get an HNSW graph of the same shape. */
export const graph = {links: 16, efConstruction: 100}

/** The name of the collection, table or db in each of them. */
export const collection = 'vearchctl_bench'

/** The vector for JSON, with the digits that a float has. */
export function numbersOf(vector: Float32Array): number[] {
  return Array.from(vector, (x) => Number(x.toPrecision(7)))
}
