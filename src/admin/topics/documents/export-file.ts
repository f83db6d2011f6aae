/**
 * Exports all documents of a space, or those that match a filter, page by page, so that memory does not grow with them.
 *
 * The file has a temporary name until it is complete. After each page, the length of the file and the position in the space are
 * remembered, so an interrupted export continues there, even after `kill -9`.
 */

import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {dirname, resolve} from 'node:path'
import {FieldType} from '../../../entity/field.js'
import {stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {Clock} from '../../../env/clock.js'
import type {Disk, DiskFile} from '../../../env/disk.js'
import {CodedError, misuse, notFound, refused, toCodedError} from '../../../errors/coded-error.js'
import {columnTypes, type EncodedColumn, type FileEncoder} from '../../../formats/encoder.js'
import {closer} from '../../../formats/file-bytes.js'
import {type EncodedFile, fileEncoder, hasFormulaGuard} from '../../../formats/file-encoder.js'
import {VectorEncoder} from '../../../formats/vector-encoder.js'
import type {Session} from '../../session/session.js'
import {requireNewFile} from '../../session/text-file.js'
import {documentPage} from './document-pages.js'
import {type DocumentField, fieldNamed} from './document-schema.js'
import type {OpenSpace} from './open-space.js'
import type {DocumentPage, DocumentRecord, Selection} from './read-documents.js'
import {readTransferState, saveTransferState, transferStatePath} from './transfer-state.js'

export interface ExportOptions extends EncodedFile {
  /** A file of its own for the vectors. */
  readonly vectorsPath: string | null
  readonly filters: unknown
  readonly fields: readonly string[] | null
  /** The maximum number of documents in the file. */
  readonly limit?: number | undefined
  readonly resume: boolean
  readonly startsAgain: boolean
  onProgress(documents: number): void
}

export interface ExportRow {
  readonly file: string
  readonly documents: number
  readonly bytes: number
  readonly seconds: number
}

interface ExportState {
  readonly cursor: string | null
  readonly documents: number
  readonly bytes: number
  readonly vectorBytes: number
  /** Of the encoder, in base64. */
  readonly encoder: string | null
  /** What was exported, which must be the same to continue. */
  readonly selection: string
}

const saveEveryMs = 1_000
const pageDocuments = 2_000
/** The same command would be refused again, so there is nothing to resume. */
const finalErrors = ['USAGE', 'PARAM_ERROR', 'GUARD_FAILED']
/** For these, the advice to resume is better than their own. */
const passingErrors = ['CANCELED', 'SERVICE_UNAVAILABLE', 'TIMEOUT', 'INTERNAL_ERROR']

/** Errors: GUARD_FAILED, USAGE; SERVICE_UNAVAILABLE and CANCELED, after which the export can be resumed. */
export async function exportFile(session: Session, opened: OpenSpace, options: ExportOptions): Promise<ExportRow> {
  const {calls, schema} = opened
  const {env} = session
  const {path, vectorsPath, filters} = options
  if (/^-$|\.(?:bz2|xz|zip)$/i.test(path))
    throw misuse(sentence`an export needs a file, plain or with the ending .gz or .zst, not ${path}`)
  const startedAtMs = env.clock.nowMs()
  const statePath = transferStatePath(session.options.stateDirectory, 'exports', resolve(path))
  if (options.resume) await undoHalfCompletion(env.disk, statePath, options)
  for (const each of [path, vectorsPath]) if (each !== null) await requireNewFile(env.disk, each)
  const fields = options.fields?.flatMap((name) => (name === '_id' ? [] : fieldNamed(schema, name))) ?? schema.fields
  const separate = vectorsPath === null ? null : {path: vectorsPath, field: onlyVectorField(fields)}
  const inFile = fields.filter((each) => each !== separate?.field)
  const columns: EncodedColumn[] = [
    {name: '_id', type: 'string'},
    ...inFile.map(({name, type}) => ({name, type: columnTypes[type]})),
  ]
  const selection: Selection = {filters, fields: ['_id', ...fields.map(({name}) => name)], hasVectors: true}
  const digest = createHash('sha256')
    .update(stringifyJson([schema.db, schema.space, selection, vectorsPath, options.format]))
    .update(hasFormulaGuard(options) ? 'guarded' : '')
    .update(String(options.limit ?? ''))
    .digest('hex')
  const start = await startingState(env.disk, statePath, digest, options)
  const encoderState = start.encoder === null ? null : Buffer.from(start.encoder, 'base64')
  const encoder = await fileEncoder(options, columns, encoderState)
  const matrix = separate && {...separate, encoder: new VectorEncoder(separate.path, separate.field.dimension)}

  const file = await OutputFile.open(env.disk, path, start.bytes)
  const abandon = async (thrown: unknown) => {
    await (start.bytes === 0 ? file.discard() : file.close())
    throw thrown
  }
  const vectors = matrix && {
    ...matrix,
    file: await OutputFile.open(env.disk, matrix.path, start.vectorBytes).catch(abandon),
  }
  const pageAt = (cursor: string | null) => documentPage(calls, schema, selection, {cursor, limit: pageDocuments})
  const save = (state: ExportState) => saveTransferState(env.disk, statePath, state)
  try {
    await save(start)
    const run = {file, encoder, vectors, pageAt, save, clock: env.clock}
    const documents = await writePages(run, start, options)
    await file.complete()
    await vectors?.file.complete()
    await env.disk.remove(statePath)
    const seconds = Math.round((env.clock.nowMs() - startedAtMs) / 100) / 10
    return {file: path, documents, bytes: file.bytes, seconds}
  } catch (thrown) {
    const error = toCodedError(thrown)
    if (finalErrors.includes(error.errorName)) {
      await Promise.all([file.discard(), vectors?.file.discard(), env.disk.remove(statePath)])
      if (!error.detail.includes('begin without a cursor')) throw thrown
      const hint = sentence`the export cannot go on, and its unfinished file is removed: begin again without --resume`
      throw new CodedError(error.errorName, error.detail.replace(/: begin without a cursor/, ''), {cause: thrown, hint})
    }
    if (error.hint !== undefined && !passingErrors.includes(error.errorName)) throw thrown
    // An export changes nothing in the cluster, even if its request has timed out.
    throw error.with({outcome: 'rejected', hint: sentence`to continue, run the same command with --resume`})
  } finally {
    await file.close()
    await vectors?.file.close()
  }
}

interface ExportRun {
  readonly file: OutputFile
  readonly encoder: FileEncoder
  /** The vectors that have a file of their own. */
  readonly vectors: {readonly field: DocumentField; readonly encoder: VectorEncoder; readonly file: OutputFile} | null
  readonly clock: Clock
  pageAt(cursor: string | null): Promise<DocumentPage>
  save(state: ExportState): Promise<void>
}

/** Returns the number of documents in the file. */
async function writePages(run: ExportRun, start: ExportState, options: ExportOptions): Promise<number> {
  const {limit = Number.POSITIVE_INFINITY, onProgress} = options
  const {file, encoder, vectors, clock, pageAt, save} = run
  let {documents} = start
  if (start.bytes === 0) {
    await file.write(await encoder.begin())
    await vectors?.file.write(vectors.encoder.header(0))
  }
  let savedAtMs = clock.nowMs()
  let next: Promise<DocumentPage> | null = pageAt(start.cursor)
  while (next !== null) {
    const page: DocumentPage = await next
    const taken = page.documents.slice(0, limit - documents)
    documents += taken.length
    next = page.cursor === null || documents === limit ? null : pageAt(page.cursor)
    // a failure is thrown when the page is awaited
    next?.catch(() => {})
    await writePage(run, taken)
    onProgress(documents)
    if (next === null || clock.nowMs() - savedAtMs < saveEveryMs) continue
    savedAtMs = clock.nowMs()
    await file.sync()
    await vectors?.file.sync()
    const [bytes, vectorBytes] = [file.bytes, vectors?.file.bytes ?? 0]
    const state = encoder.state?.toString('base64') ?? null
    await save({...start, cursor: page.cursor, documents, bytes, vectorBytes, encoder: state})
  }
  await file.write(await encoder.end())
  await vectors?.file.write(vectors.encoder.header(documents), 0)
  return documents
}

async function writePage({file, encoder, vectors}: ExportRun, documents: readonly DocumentRecord[]): Promise<void> {
  if (vectors === null) return file.write(await encoder.add(documents))
  const {name} = vectors.field
  const lacking = documents.find((document) => document[name] === undefined)
  if (lacking !== undefined) {
    const detail = sentence`document ${String(lacking._id)} has no vector ${name}, and --vectors needs one in every row`
    const hint = `--filter '${name} != null'`
    throw misuse(detail, hint)
  }
  await file.write(await encoder.add(documents.map(({[name]: _, ...rest}) => rest)))
  await vectors.file.write(vectors.encoder.add(documents.map((document) => document[name] as readonly number[])))
}

/** A file that is written as `NAME.part`, and renamed when it is complete. */
class OutputFile {
  private constructor(
    private readonly disk: Disk,
    private readonly path: string,
    private readonly file: DiskFile,
    readonly close: () => Promise<void>,
    public bytes: number,
  ) {}

  static async open(disk: Disk, path: string, bytes: number): Promise<OutputFile> {
    const file = await disk.open(`${path}.part`, {create: true}).catch((thrown: unknown) => {
      throw new CodedError('USAGE', sentence`${path} cannot be written: ${(thrown as Error).message}`, {cause: thrown})
    })
    if ((await file.size()) < bytes) {
      await file.close()
      const detail = sentence`${`${path}.part`} is shorter than when the export was interrupted`
      throw refused(detail, sentence`begin again with --force=unfinished`)
    }
    await file.truncate(bytes)
    return new OutputFile(disk, path, file, closer(file), bytes)
  }

  async write(bytes: Uint8Array, position = this.bytes): Promise<void> {
    await this.file.write(bytes, position)
    this.bytes = Math.max(this.bytes, position + bytes.length)
  }

  sync(): Promise<void> {
    return this.file.sync()
  }

  async complete(): Promise<void> {
    await this.file.sync()
    await this.close()
    await this.disk.rename(`${this.path}.part`, this.path)
    await this.disk.syncDirectory(dirname(resolve(this.path)))
  }

  async discard(): Promise<void> {
    await this.close()
    await this.disk.remove(`${this.path}.part`)
  }
}

/** Errors: USAGE unless there is exactly one vector field. */
function onlyVectorField(fields: readonly DocumentField[]): DocumentField {
  const vectors = fields.filter(({type}) => type === FieldType.vector)
  if (vectors.length === 1 && vectors[0] !== undefined) return vectors[0]
  throw misuse(
    sentence`--vectors takes one vector field, and ${vectors.length} are exported`,
    sentence`choose the fields with --fields`,
  )
}

/** An export may have been killed between the renames of its two files. */
async function undoHalfCompletion(disk: Disk, statePath: string, {path, vectorsPath}: ExportOptions): Promise<void> {
  if (vectorsPath === null || (await disk.exists(`${path}.part`))) return
  const found = await Promise.all([statePath, path, `${vectorsPath}.part`].map((each) => disk.exists(each)))
  if (found.every(Boolean)) await disk.rename(path, `${path}.part`)
}

/** Errors: GUARD_FAILED, NOT_FOUND. */
async function startingState(
  disk: Disk,
  statePath: string,
  selection: string,
  {path, resume, startsAgain}: ExportOptions,
): Promise<ExportState> {
  const earlier = (await readTransferState(disk, statePath)) as ExportState | null
  const fresh = {cursor: null, documents: 0, bytes: 0, vectorBytes: 0, encoder: null, selection}
  if (!(await disk.exists(`${path}.part`))) {
    if (!resume) return fresh
    throw notFound(sentence`no export to ${path} was interrupted`, sentence`leave out --resume`)
  }
  if (startsAgain || earlier === null || earlier.documents === 0) return fresh
  if (!resume) {
    const detail = sentence`an export to ${path} was interrupted after ${earlier.documents} documents`
    throw refused(detail, sentence`continue it with --resume, or begin again with --force=unfinished`)
  }
  if (earlier.selection === selection) return earlier
  const detail = sentence`the export to ${path} that was interrupted had other documents or fields`
  throw refused(detail, sentence`repeat its flags, or begin again with --force=unfinished`)
}
