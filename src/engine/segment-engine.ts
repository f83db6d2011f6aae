/**
 * The engine of a replica: immutable segments on disk, and a short tail in memory.
 *
 *     write        raft's log ─► tail, and a delete mark on the row that it replaces
 *     flush        a full tail ─► a segment, with codes to scan
 *     merge        segments of a similar size ─► one, without their dead rows
 *     build        a merge whose result gets its graph or its lists
 *     checkpoint   links to the files of the segments, and a manifest with their delete marks
 *     read         takes segments, length of the tail and delete marks at one instant
 *
 * - Raft's log is the only log. The engine never syncs, and after a crash its directory is made anew from a checkpoint.
 * - A file never changes, and every block of it is verified before it is used.
 * - Nobody waits for a flush, a merge or a build, except writes when the flushes are behind. A replaced segment is freed
 *   when its last reader has ended.
 *
 * Reading order: `engine.ts` (the interface), this file, `segments/` (parts, snapshots, flushes, merges), `files/` (the
 * container format), then `columns/`, `text/` and `vectors/` with `kernels/` in any order, and `runtime/` (memory and
 * threads). `docs/storage.md` has the drawings and the reasons.
 */
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import type {FileSummary} from '../env/files/file-summary.js'
import {isDamage} from '../env/files/sealed-file.js'
import {assert} from '../errors/assert.js'
import {CodedError} from '../errors/coded-error.js'
import {
  type BuildOptions,
  type CountQuery,
  type Counts,
  type EngineStatus,
  type FilterQuery,
  type Hit,
  type OpenReplicaEngine,
  type Page,
  type PageQuery,
  type Projection,
  type ReplicaEngine,
  type SortedDocument,
  type SortedQuery,
  type TextFindings,
  type TextSearch,
  type VectorSearch,
  writeBatchMax,
} from './engine.js'
import type {EngineRuntime} from './runtime/runtime.js'
import {documentReader} from './segments/document-reader.js'
import {EngineFolder} from './segments/engine-folder.js'
import {EngineSnapshot} from './segments/engine-snapshot.js'
import {engineStatus} from './segments/engine-status.js'
import {Flushes} from './segments/flushes.js'
import {readManifest} from './segments/manifest.js'
import {Merges} from './segments/merges.js'
import {PartList} from './segments/part-list.js'
import {engineSchemaOf} from './segments/schema.js'
import {OpenSegment} from './segments/segment.js'
import {writeCheckpoint} from './segments/write-checkpoint.js'

export function segmentEngines(runtime: EngineRuntime): OpenReplicaEngine {
  return async (directory, space) => {
    const {disk} = runtime.here
    const isNew = (await disk.list(directory)).length === 0
    if (isNew) await disk.makeDirectory(directory)
    const manifest = isNew ? {nextFile: 1, segments: []} : await readManifest(disk, directory)
    const folder = new EngineFolder(runtime, directory, manifest.nextFile)
    const schema = engineSchemaOf(space)
    const segments: OpenSegment[] = []
    try {
      for (const {record, dead} of manifest.segments)
        segments.push(await OpenSegment.open(folder, record, dead, schema))
    } catch (thrown) {
      for (const segment of segments) segment.release()
      await folder.settled()
      throw thrown
    }
    folder.keepsFiles = false
    return new SegmentEngine(folder, new PartList(schema, segments), space)
  }
}

class SegmentEngine implements ReplicaEngine {
  failure: Error | null = null
  readonly #flushes: Flushes
  readonly #merges: Merges
  /** The reads and checkpoints that hold a snapshot, and who waits for the last of them. */
  #readers = 0
  #onLastReader = () => {}
  #closing: Promise<void> | null = null

  constructor(
    private readonly folder: EngineFolder,
    private readonly parts: PartList,
    private space: Space,
  ) {
    this.#merges = new Merges(folder, parts, (thrown) => this.#noteDamage(thrown))
    this.#flushes = new Flushes(folder, parts, () => this.#merges.resume())
  }

  async prepareWrite(): Promise<void> {
    this.#assertOpen()
    await this.#flushes.room()
  }

  upsert(documents: readonly StoredDocument[]): void {
    this.#assertOpen()
    assert(documents.length <= writeBatchMax, `at most ${writeBatchMax} documents at a call`)
    for (const document of documents) this.parts.upsert(document)
    this.#merges.recentRows += documents.length
    if (this.parts.isTailFull) this.#flushes.begin()
  }

  delete(ids: readonly string[]): number {
    this.#assertOpen()
    const deleted = ids.filter((id) => this.parts.delete(id)).length
    this.#merges.check()
    return deleted
  }

  docids(ids: readonly string[]): ReadonlyMap<string, number> {
    this.#assertOpen()
    const docids = new Map<string, number>()
    for (const id of ids) {
      const found = this.parts.find(id)
      if (found !== null) docids.set(id, found.part.docid(found.row))
    }
    return docids
  }

  fetch(ids: readonly string[], projection: Projection): ReadonlyMap<string, StoredDocument> {
    this.#assertOpen()
    const read = documentReader(this.folder.disk, this.parts.schema, projection)
    const documents = new Map<string, StoredDocument>()
    try {
      for (const id of ids) {
        const found = this.parts.find(id)
        if (found !== null) documents.set(id, read(found.part, found.row))
      }
    } catch (thrown) {
      this.#noteDamage(thrown)
      throw thrown
    }
    return documents
  }

  query(query: FilterQuery): Promise<StoredDocument[]> {
    return this.#read((snapshot) => snapshot.query(query))
  }

  sorted(query: SortedQuery): Promise<readonly SortedDocument[]> {
    return this.#read((snapshot) => snapshot.sorted(query))
  }

  count(query: CountQuery): Promise<Counts> {
    return this.#read((snapshot) => snapshot.count(query))
  }

  page(query: PageQuery): Promise<Page> {
    return this.#read((snapshot) => snapshot.page(query))
  }

  async scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]> {
    return [...(await this.page({filter: null, from, to, limit, projection})).documents]
  }

  search(search: VectorSearch): Promise<(readonly Hit[])[]> {
    this.parts.noteSearch()
    return this.#read((snapshot) => snapshot.search(search))
  }

  searchText(search: TextSearch): Promise<TextFindings> {
    return this.#read((snapshot) => snapshot.searchText(search))
  }

  status(): EngineStatus {
    return engineStatus(this.space, this.parts, this.#merges)
  }

  buildBytes(options: BuildOptions = {}): number | null {
    return this.#merges.buildBytes(options)
  }

  async buildIndex(options: BuildOptions = {}): Promise<void> {
    this.#assertOpen()
    await this.#merges.build(options, () => this.#flushes.all())
  }

  changeIndexes(space: Space): void {
    this.#assertOpen()
    this.space = space
    this.parts.useSchema(engineSchemaOf(space))
  }

  checkpoint(directory: string): Promise<readonly FileSummary[]> {
    const write = ({views}: EngineSnapshot) => {
      this.#flushes.begin()
      return writeCheckpoint(this.folder, this.#flushes, views, directory)
    }
    return this.#read(write, false)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    await this.#merges.stop()
    if (this.#readers > 0) await new Promise<void>((resolve) => (this.#onLastReader = resolve))
    await this.#flushes.settled()
    this.folder.keepsFiles = true
    this.parts.release()
    await this.folder.settled()
  }

  /**
   * The snapshot is taken before the first `await`, so it has exactly the writes that came before the call. It does not freeze the fields: a read of
   * values that a change of them overtakes is made again.
   */
  async #read<T>(read: (snapshot: EngineSnapshot) => Promise<T>, readsValues = true): Promise<T> {
    this.#assertOpen()
    const {fieldsVersion} = this.parts.schema
    const isOvertaken = () => readsValues && this.parts.schema.fieldsVersion !== fieldsVersion
    const snapshot = new EngineSnapshot(this.folder.runtime, this.parts.schema, this.parts.retainViews())
    this.#readers++
    try {
      const result = await read(snapshot)
      if (!isOvertaken()) return result
    } catch (thrown) {
      this.#noteDamage(thrown)
      if (!isOvertaken()) throw thrown
    } finally {
      snapshot.release()
      if (--this.#readers === 0) this.#onLastReader()
    }
    return this.#read(read)
  }

  #noteDamage(thrown: unknown): void {
    if (thrown instanceof Error && isDamage(thrown)) this.failure ??= thrown
  }

  #assertOpen(): void {
    if (this.#closing !== null) throw new CodedError('PARTITION_IS_CLOSED', 'the engine is closed', {retryable: true})
  }
}
