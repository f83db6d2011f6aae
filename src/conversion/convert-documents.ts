/**
 * Writes old documents to a new engine, and proves that its files have them all.
 *
 *     old documents ──write──▶ written/ ──checkpoint──▶ image/ ──link──▶ reopened/ ◀──compare── old documents, read again
 *
 * Nothing here is durable, and nothing outside the scratch directory is changed.
 */
import {join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import type {OpenReplicaEngine, Projection, ReplicaEngine} from '../engine/engine.js'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import type {Disk} from '../env/disk.js'
import type {FileSummary} from '../env/files/file-summary.js'
import {CodedError, dataCorrupt, isError} from '../errors/coded-error.js'
import type {OldDocuments} from './old-engine.js'

export interface DocumentConversion {
  readonly disk: Disk
  readonly openEngine: OpenReplicaEngine
  readonly old: Pick<OldDocuments, 'batches'>
  /** What the old version recorded beside its files. */
  readonly image: {readonly space: Space; readonly documents: number; readonly nextDocid: number}
  /** A directory that exists. */
  readonly scratch: string
  readonly signal: AbortSignal
  /** Called with the number of documents that the step has done. */
  readonly onProgress: (step: 'writing' | 'comparing', documents: number) => void
}

export interface ConvertedFiles {
  readonly directory: string
  readonly files: readonly FileSummary[]
}

/** Errors: DATA_CORRUPT only if the old documents are damaged; INTERNAL_ERROR if the new ones differ; those of the disk. */
export async function convertDocuments(conversion: DocumentConversion): Promise<ConvertedFiles> {
  const {disk, scratch} = conversion
  const [written, directory, reopened] = [join(scratch, 'written'), join(scratch, 'image'), join(scratch, 'reopened')]
  const files = await withEngine(conversion, written, async (engine) => {
    await write(conversion, engine)
    return ofNewFiles(() => engine.checkpoint(directory))
  })
  await disk.makeDirectory(reopened)
  for (const {path} of files) await disk.link(join(directory, path), join(reopened, path))
  await withEngine(conversion, reopened, (engine) => compare(conversion, engine))
  return {directory, files}
}

async function withEngine<T>(
  {openEngine, image}: DocumentConversion,
  directory: string,
  use: (engine: ReplicaEngine) => Promise<T>,
): Promise<T> {
  const engine = await ofNewFiles(() => openEngine(directory, image.space))
  try {
    return await use(engine)
  } finally {
    await engine.close()
  }
}

async function write({old, image, signal, onProgress}: DocumentConversion, engine: ReplicaEngine): Promise<void> {
  const docids = new SeenDocids(image.nextDocid)
  for await (const documents of old.batches()) {
    signal.throwIfAborted()
    const misfit = documents.find(({docid}) => !docids.add(docid))
    if (misfit !== undefined) throw dataCorrupt(`document ${misfit.id} cannot have the docid ${misfit.docid}`)
    await ofNewFiles(() => engine.prepareWrite())
    engine.upsert(documents)
    onProgress('writing', docids.count)
  }
  // The second count is lower if an id occurs twice.
  for (const count of [docids.count, engine.status().documents])
    if (count !== image.documents) throw dataCorrupt(`it contains ${count} documents instead of ${image.documents}`)
}

async function compare({old, image, signal, onProgress}: DocumentConversion, engine: ReplicaEngine): Promise<void> {
  const docids = new SeenDocids(image.nextDocid)
  for await (const documents of old.batches()) {
    signal.throwIfAborted()
    const everything: Projection = {fields: 'all', vectors: Object.keys(documents[0]?.vectors ?? {})}
    const ids = documents.map(({id}) => id)
    const converted = await ofNewFiles(() => engine.fetch(ids, everything))
    const changed = documents.find((one) => !isSameDocument(one, converted.get(one.id)) || !docids.add(one.docid))
    if (changed !== undefined) throw different(`document ${changed.id} differs`)
    onProgress('comparing', docids.count)
  }
  for (const count of [docids.count, engine.status().documents])
    if (count !== image.documents) throw different(`${count} documents were found instead of ${image.documents}`)
}

function isSameDocument(old: StoredDocument, converted: StoredDocument | undefined): boolean {
  return (
    old.docid === converted?.docid &&
    Object.entries(old.fields).every(([name, value]) => isDeepStrictEqual(value, converted.fields[name])) &&
    Object.entries(old.vectors).every(([name, vector]) => isDeepStrictEqual(vector, converted.vectors[name]))
  )
}

class SeenDocids {
  count = 0
  readonly #bits: Uint8Array

  constructor(private readonly nextDocid: number) {
    this.#bits = new Uint8Array(Math.ceil(nextDocid / 8))
  }

  /** Returns false if the docid was seen before, or was never given out. */
  add(docid: number): boolean {
    if (!Number.isInteger(docid) || docid < 0 || docid >= this.nextDocid) return false
    const [at, bit] = [Math.floor(docid / 8), 1 << (docid % 8)]
    const byte = this.#bits[at] ?? 0
    if ((byte & bit) !== 0) return false
    this.#bits[at] = byte | bit
    this.count++
    return true
  }
}

/** Damage of the new files must not be taken for damage of the old ones, which would then be given up. */
async function ofNewFiles<T>(use: () => T | Promise<T>): Promise<T> {
  try {
    return await use()
  } catch (thrown) {
    throw isError(thrown, 'DATA_CORRUPT') ? different(thrown.detail) : thrown
  }
}

function different(fault: string): CodedError {
  return new CodedError('INTERNAL_ERROR', `the converted data is not the same as the old, which is kept: ${fault}`)
}
