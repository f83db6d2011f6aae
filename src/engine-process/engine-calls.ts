/** What an engine process does for each call, with arguments and results in the form in which they are sent. */
import {
  type BuildOptions,
  currentStatus,
  type FilterQuery,
  type IndexChanges,
  type PageQuery,
  type Projection,
  type TextSearch,
  type VectorEngine,
  type VectorSearch,
} from '../engine/engine.js'
import type {Caller} from '../engine/read-turns.js'
import {SearchNotes} from '../engine/search-notes.js'
import type {Space} from '../entity/space.js'
import {decodeStored, encodeHits, encodeStored} from '../rpc/document-codec.js'

type Sent<Read> = Omit<Read, 'caller' | 'notes'>
type SentSearch = Omit<Sent<VectorSearch>, 'queries'> & {readonly queries: readonly Uint8Array[]}

export const engineCalls = {
  async upsert(engine: VectorEngine, documents: Uint8Array) {
    await engine.prepareWrite?.()
    engine.upsert(decodeStored(documents))
  },
  delete: (engine: VectorEngine, ids: readonly string[]) => engine.delete(ids),
  /** One docid for each id; null if the document does not exist. */
  docids(engine: VectorEngine, ids: readonly string[]) {
    const found = engine.docids(ids)
    return ids.map((id) => found.get(id) ?? null)
  },
  fetch: (engine: VectorEngine, [ids, projection]: readonly [readonly string[], Projection]) =>
    encodeStored([...engine.fetch(ids, projection).values()]),
  query: async (engine: VectorEngine, query: Sent<FilterQuery>, caller: Caller) =>
    encodeStored(await engine.query({caller, ...query})),
  async page(engine: VectorEngine, query: Sent<PageQuery>, caller: Caller) {
    const {documents, next} = await engine.page({caller, ...query})
    return {documents: encodeStored(documents), next}
  },
  async search(engine: VectorEngine, search: SentSearch, caller: Caller) {
    const notes = new SearchNotes()
    // The copy aligns the bytes for floats.
    const queries = search.queries.map((bytes) => new Float32Array(new Uint8Array(bytes).buffer))
    const hits = await engine.search(Object.assign(search, {queries, notes, caller}))
    return {hits: encodeHits(hits), by: notes.by, candidates: notes.candidates}
  },
  async searchText(engine: VectorEngine, search: Sent<TextSearch>, caller: Caller) {
    const notes = new SearchNotes()
    const {hits, statistics} = await engine.searchText({notes, caller, ...search})
    const documents = encodeStored(hits.map(({document}) => document))
    const matches = hits.map(({frequencies, length}) => ({frequencies, length}))
    return {documents, matches, statistics, by: notes.by, candidates: notes.candidates}
  },
  scan: async (engine: VectorEngine, range: Readonly<Parameters<VectorEngine['scan']>>) =>
    encodeStored(await engine.scan(...range)),
  status: (engine: VectorEngine, _: null) => currentStatus(engine),
  buildIndex: (engine: VectorEngine, options: BuildOptions) => engine.buildIndex(options),
  changeIndexes: (engine: VectorEngine, [space, change]: readonly [Space, IndexChanges]) =>
    engine.changeIndexes(space, change),
  checkpoint: (engine: VectorEngine, directory: string) => engine.checkpoint(directory),
  close: (engine: VectorEngine, _: null) => engine.close(),
}

type Calls = typeof engineCalls & {open(engine: never, opened: readonly [directory: string, space: Space]): void}

export type EngineMethod = keyof Calls
export type EngineArgument<M extends EngineMethod> = Parameters<Calls[M]>[1]
export type EngineResult<M extends EngineMethod> = Awaited<ReturnType<Calls[M]>>

/** `isLarge`: the call gives way to small reads. `isContended`: the server has such reads at present. */
export type EngineRequest = readonly [
  method: EngineMethod,
  engine: number,
  argument: unknown,
  isLarge: boolean,
  isContended: boolean,
]
