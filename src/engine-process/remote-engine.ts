/** An engine in an engine process, as its replica sees it. It keeps a copy of the engine's status. */
import type {
  BuildOptions,
  EngineStatus,
  FilterQuery,
  Hit,
  IndexChanges,
  Page,
  PageQuery,
  Projection,
  ReplicaEngine,
  TextFindings,
  TextSearch,
  VectorSearch,
} from '../engine/engine.js'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import {decodeHits, decodeStored, encodeStored} from '../rpc/document-codec.js'
import type {EngineArgument, EngineMethod, EngineResult} from './engine-calls.js'
import type {EngineProcess} from './engine-process.js'

export class RemoteEngine implements ReplicaEngine {
  /** Counts the beginnings and the ends of the calls that change the engine. */
  #changes = 0
  /** The value of `#changes` at which the status was requested. */
  #statusChanges = 0
  #refresh: {readonly changes: number; readonly done: Promise<void>} | null = null
  #closing: Promise<void> | null = null

  constructor(
    private readonly process: EngineProcess,
    /** The name of the engine in its process. */
    private readonly number: number,
    private lastStatus: EngineStatus,
    private readonly onClosed: () => void,
  ) {}

  get failure(): Error | null {
    return this.process.failure
  }

  get isUnresponsive(): boolean {
    return this.process.isUnresponsive
  }

  get isStatusStale(): boolean {
    return this.#statusChanges !== this.#changes
  }

  upsert(documents: readonly StoredDocument[]): Promise<void> {
    return this.#change('upsert', encodeStored(documents))
  }

  delete(ids: readonly string[]): Promise<number> {
    return this.#change('delete', ids)
  }

  async docids(ids: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const found = new Map<string, number>()
    if (ids.length === 0) return found
    const docids = await this.process.call('docids', this.number, ids)
    for (const [at, id] of ids.entries()) {
      const docid = docids[at]
      if (typeof docid === 'number') found.set(id, docid)
    }
    return found
  }

  async fetch(ids: readonly string[], projection: Projection): Promise<ReadonlyMap<string, StoredDocument>> {
    const documents = decodeStored(await this.process.call('fetch', this.number, [ids, projection]))
    return new Map(documents.map((document) => [document.id, document]))
  }

  async query({filter, offset, limit, projection, caller}: FilterQuery): Promise<StoredDocument[]> {
    return decodeStored(await this.process.call('query', this.number, {filter, offset, limit, projection}, caller))
  }

  async page({caller, ...query}: PageQuery): Promise<Page> {
    const {documents, next} = await this.process.call('page', this.number, query, caller)
    return {documents: decodeStored(documents), next}
  }

  async search({caller, notes, queries, ...others}: VectorSearch): Promise<(readonly Hit[])[]> {
    const bytes = queries.map(({buffer, byteOffset, byteLength}) => new Uint8Array(buffer, byteOffset, byteLength))
    const found = await this.process.call('search', this.number, Object.assign(others, {queries: bytes}), caller)
    notes?.add(found)
    return decodeHits(found.hits)
  }

  async searchText({field, text, topK, filter, projection, caller, notes}: TextSearch): Promise<TextFindings> {
    const found = await this.process.call('searchText', this.number, {field, text, topK, filter, projection}, caller)
    notes?.add(found)
    const documents = decodeStored(found.documents)
    const hits = found.matches.map((match, at) => ({document: documents[at] as StoredDocument, ...match}))
    return {hits, statistics: found.statistics}
  }

  async scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]> {
    return decodeStored(await this.process.call('scan', this.number, [from, to, limit, projection]))
  }

  status(): EngineStatus {
    return this.lastStatus
  }

  refreshStatus(): Promise<void> {
    if (!this.isStatusStale) return Promise.resolve()
    const changes = this.#changes
    if (this.#refresh?.changes !== changes) {
      const done = this.process.call('status', this.number, null).then((status) => {
        if (changes < this.#statusChanges) return
        this.lastStatus = status
        this.#statusChanges = changes
      })
      this.#refresh = {changes, done}
    }
    return this.#refresh.done
  }

  async buildIndex(options: BuildOptions = {}): Promise<void> {
    await this.#change('buildIndex', options)
    await this.refreshStatus()
  }

  changeIndexes(space: Space, {add, remove}: IndexChanges): Promise<void> {
    return this.#change('changeIndexes', [space, {add, remove}])
  }

  checkpoint(directory: string): Promise<void> {
    return this.#change('checkpoint', directory)
  }

  /** An engine whose process has ended is closed already. */
  close(): Promise<void> {
    this.#closing ??= (
      this.failure === null ? this.process.call('close', this.number, null) : Promise.resolve()
    ).finally(this.onClosed)
    return this.#closing
  }

  async #change<M extends EngineMethod>(method: M, argument: EngineArgument<M>): Promise<EngineResult<M>> {
    this.#changes++
    try {
      return await this.process.call(method, this.number, argument)
    } finally {
      this.#changes++
    }
  }
}
