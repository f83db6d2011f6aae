/**
 * Imports the rows of a file as documents of a space.
 *
 * Rows are read in pieces, built into documents (`file-documents.ts`), and sent in batches, several at a time (`upsert-calls.ts`,
 * `upsert-window.ts`) but in order where they share an id (`ordered-upserts.ts`). A row that is wrong does not stop the others
 * (`import-ledger.ts`). Every row that was read is counted once: as written, replaced or refused (`import-totals.ts`).
 */

import {setMaxListeners} from 'node:events'
import {tmpdir} from 'node:os'
import {join, resolve} from 'node:path'
import {FieldType} from '../../../entity/field.js'
import {parseJson} from '../../../entity/json.js'
import {joined, sentence} from '../../../entity/sentence.js'
import {CodedError, toCodedError} from '../../../errors/coded-error.js'
import type {Row} from '../../../formats/row-source.js'
import type {Session} from '../../session/session.js'
import type {BuiltDocument, DocumentBuilder, RowFault} from './document-builder.js'
import type {DocumentSchema} from './document-schema.js'
import {builderFor, checkLengths, type ImportOptions} from './file-documents.js'
import {ImportLedger, type ImportState, keysPathOf, type RefusedRow} from './import-ledger.js'
import {startingState} from './import-start.js'
import type {ImportedFile} from './import-totals.js'
import type {OpenedFile} from './opened-file.js'
import {OrderedUpserts} from './ordered-upserts.js'
import {takeBase64} from './router-calls.js'
import {transferStatePath} from './transfer-state.js'
import {UpsertCalls} from './upsert-calls.js'
import {UpsertWindow} from './upsert-window.js'
import {VectorFeed} from './vector-feed.js'
import {asArray, vectorArray, vectorBase64} from './vector-writer.js'

export interface ImportProgress {
  readonly file: string
  readonly rows: number
  readonly refused: number
  /** Between 0 and 1; null if the size of the input is not known. */
  readonly share: number | null
}

export interface ImportWatcher {
  onProgress(progress: ImportProgress): void
  onRefused(row: RefusedRow, file: string, hasLines: boolean): void
  onWait(reason: string): void
}

const listenersMax = 64
const batchLimit = {documents: 500, characters: 1024 * 1024}
/** If so many rows are refused before any is taken, the file and the space do not fit together. */
const refusedAtFirstMax = 1_000

export interface FileImport {
  readonly file: OpenedFile
  readonly schema: DocumentSchema
  readonly options: ImportOptions
  readonly watcher: ImportWatcher
  readonly routers: readonly string[]
  /** Whether it is the first file of its command. */
  readonly isFirst: boolean
}

/**
 * The file is remembered as done until `importTotals`, so that a command with several files can be resumed in any of them.
 * Errors: USAGE, NOT_FOUND, GUARD_FAILED; SERVICE_UNAVAILABLE and CANCELED, after which the import can be resumed.
 */
export async function importFile(
  session: Session,
  {file, schema, options, watcher, routers, isFirst}: FileImport,
): Promise<ImportedFile> {
  const {env} = session
  const startedAtMs = env.clock.nowMs()
  const {source, path} = file
  const isFile = path !== 'stdin'
  let idPrefix = ''
  const newId = (row: number) => (options.usesRowNumbers ? String(row) : `${idPrefix}${row}`)
  const writeVector = (await takeBase64(session, routers)) ? vectorBase64 : vectorArray
  const builder = builderFor(file, schema, options, newId, writeVector)
  if (options.vectors !== null && isFile) await checkLengths(session, path, options)

  const statePath = statePathOf(session, routers, path, schema)
  const mayBegin = !options.resume || !isFirst || schema.documents === 0
  const start = await startingState(session, {path, statePath, isFile, mayBegin, options})
  idPrefix = start.idPrefix
  const refusedPath = `${path}.rejected.jsonl`
  if (start.rows === 0) await env.disk.remove(refusedPath)
  const {disk, clock} = env
  const keysPath = isFile ? keysPathOf(statePath) : join(tmpdir(), `vearchctl-${idPrefix}keys.tmp`)
  const ledger = new ImportLedger({
    disk,
    clock,
    statePath: isFile ? statePath : null,
    keysPath,
    refusedPath,
    hasLines: source.hasLines,
    start,
  })

  const window = new UpsertWindow()
  // each request under way listens to it
  setMaxListeners(listenersMax, session.signal)
  const [{user, password}, tls] = await Promise.all([session.connections.credentials(), session.connections.httpTls()])
  const {db, space} = schema
  const calls = new UpsertCalls({
    ...{db, space, routers, user, password, tls, window},
    signal: session.signal,
    clock: env.clock,
    onWait: (reason) => watcher.onWait(reason),
  })
  const upserts = new OrderedUpserts(calls)
  const run = new ImportRun({file, schema, ledger, builder, upserts, window, watcher, signal: session.signal})
  const vectors = options.vectors === null ? null : await VectorFeed.open(env, options.vectors.path)
  // The ids of documents without one must be the same after kill -9.
  await ledger.save()
  try {
    await run.all({from: start.rows, to: options.rowsMax ?? Number.POSITIVE_INFINITY}, vectors)
    await ledger.save()
  } catch (thrown) {
    await run.settled()
    const {rows, refused} = ledger.state
    await (!isFile || (rows > 0 && rows === refused) ? ledger.forget() : ledger.save())
    throw interrupted(thrown, ledger.state, isFile)
  } finally {
    await ledger.close()
    await vectors?.close()
  }
  const {rows, refused, keyBytes} = ledger.state
  const seconds = (env.clock.nowMs() - startedAtMs) / 1_000
  return {
    ...{file: path, rows, refused},
    keys: {path: keysPath, bytes: keyBytes},
    forget: () => ledger.forget(),
    seconds: Math.round(seconds * 10) / 10,
    perSecond: Math.round((rows - start.rows) / Math.max(seconds, 0.001)),
    refusedFile: refused === 0 ? null : refusedPath,
  }
}

function statePathOf(session: Session, [router]: readonly string[], path: string, {db, space}: DocumentSchema): string {
  return transferStatePath(session.options.stateDirectory, 'imports', `${resolve(path)}\n${db}/${space} at ${router}`)
}

interface Batch {
  readonly number: number
  rows: number
  characters: number
  readonly documents: BuiltDocument[]
  readonly faults: RefusedRow[]
}

interface RunParts extends Pick<FileImport, 'file' | 'schema' | 'watcher'> {
  readonly ledger: ImportLedger
  readonly builder: DocumentBuilder
  readonly upserts: OrderedUpserts
  readonly window: UpsertWindow
  readonly signal: AbortSignal
}

class ImportRun {
  readonly #underWay = new Set<Promise<void>>()
  #batches = 0
  /** The rows in the part of the file that was read. */
  #rowsRead = 0
  #failure: {readonly thrown: unknown} | null = null

  constructor(private readonly parts: RunParts) {}

  /** The rows with the numbers `from` (inclusive) to `to` (exclusive). */
  async all({from, to}: {readonly from: number; readonly to: number}, vectors: VectorFeed | null): Promise<void> {
    const {file, builder, signal} = this.parts
    let number = 0
    let batch = this.#newBatch()
    for await (const piece of file.pieces) {
      signal.throwIfAborted()
      if (number >= to) break
      this.#rowsRead = Math.max(file.head.length, number + piece.length)
      for (const row of piece.slice(0, to - number)) {
        const vector = vectors === null ? null : await vectors.next()
        if (vectors !== null && vector === null) throw unequalLengths(file.path, vectors.path)
        if (number++ < from) continue
        const built = builder.build(row, number - 1, vector)
        batch.rows++
        if ('json' in built) {
          batch.documents.push(built)
          batch.characters += built.json.length
        } else batch.faults.push(this.#refused(built, row))
        if (batch.rows < batchLimit.documents && batch.characters < batchLimit.characters) continue
        await this.#dispatch(batch)
        batch = this.#newBatch()
      }
    }
    if (number < to && vectors !== null && (await vectors.next()) !== null)
      throw unequalLengths(file.path, vectors.path)
    if (batch.rows > 0) await this.#dispatch(batch)
    await this.settled()
    this.#throwFailure()
  }

  /** Resolves when no batch is under way. */
  async settled(): Promise<void> {
    await Promise.all(this.#underWay)
  }

  #newBatch(): Batch {
    return {number: this.#batches++, rows: 0, characters: 0, documents: [], faults: []}
  }

  async #dispatch(batch: Batch): Promise<void> {
    const {window} = this.parts
    await window.enter()
    this.#throwFailure()
    const work = this.#send(batch)
      .catch((thrown: unknown) => {
        this.#failure ??= {thrown}
      })
      .finally(() => {
        window.leave()
        this.#underWay.delete(work)
      })
    this.#underWay.add(work)
  }

  #throwFailure(): void {
    if (this.#failure !== null) throw this.#failure.thrown
  }

  async #send(batch: Batch): Promise<void> {
    const {upserts, ledger, file, watcher, schema} = this.parts
    const {source, path} = file
    const answered = await upserts.upsert(batch.documents)
    const refused = [
      ...batch.faults,
      ...answered.map(({document: {place, json}, reason}): RefusedRow => {
        return {place, field: null, value: null, reason, document: readable(json, schema)}
      }),
    ]
    const untaken = new Set(answered.map(({document}) => document))
    const keys = batch.documents.filter((document) => !untaken.has(document)).map(({key}) => key)
    await ledger.finish(batch.number, {keys, refused})
    for (const row of refused) watcher.onRefused(row, path, source.hasLines)
    const {rows, refused: refusedRows} = ledger.state
    if (refusedRows === rows && rows >= refusedAtFirstMax) {
      throw new CodedError(
        'USAGE',
        sentence`all of the first ${rows} rows of ${path} were refused, the last one because ${refused.at(-1)?.reason ?? ''}`,
      )
    }
    const {total, read} = source.bytes
    watcher.onProgress({
      file: path,
      rows,
      refused: refusedRows,
      share: total === null ? null : (read / Math.max(1, total)) * (rows / this.#rowsRead),
    })
  }

  #refused({place, field, value, reason}: RowFault, row: Row): RefusedRow {
    const {columns} = this.parts.file.source
    const cells = row.cells.flatMap((cell, at) =>
      cell === undefined ? [] : [[columns[at] ?? `${at + 1}`, cell] as const],
    )
    return {place, field, value, reason, document: Object.fromEntries(cells)}
  }
}

/** The document as people write it. */
function readable(json: string, {fields}: DocumentSchema): unknown {
  const vectors = fields.filter(({type}) => type === FieldType.vector).map(({name}) => name)
  const document = Object.entries(parseJson(json) as object)
  return Object.fromEntries(document.map(([name, value]) => [name, vectors.includes(name) ? asArray(value) : value]))
}

/** Only for standard input: the rows of a file are counted before the start. */
function unequalLengths(path: string, vectorsPath: string): CodedError {
  return new CodedError('USAGE', sentence`${path} and ${vectorsPath} do not have the same number of rows`, {
    hint: sentence`each vector belongs to the row of the same number`,
  })
}

/** The error, with what the import has changed before it. */
function interrupted(thrown: unknown, {rows, refused}: ImportState, isFile: boolean): unknown {
  if (rows === refused) return thrown
  const {errorName, said} = toCodedError(thrown)
  const done = sentence`of the first ${rows} rows, ${rows - refused} were imported and ${refused} refused`
  const hint =
    isFile && ['CANCELED', 'SERVICE_UNAVAILABLE', 'TIMEOUT'].includes(errorName)
      ? sentence`${rows} rows are done; to continue, run the same command with --resume`
      : joined([done, ...(said.hint === undefined ? [] : [said.hint])], '; ')
  return new CodedError(errorName, said.detail, {cause: thrown, hint})
}
