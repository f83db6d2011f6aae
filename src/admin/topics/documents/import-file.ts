/**
 * Imports the rows of a file as documents of a space.
 *
 * Rows are read in pieces, built into documents (`document-builder.ts`), and sent in batches, several at a time (`upsert-calls.ts`,
 * `upsert-window.ts`) but in order where they share an id (`ordered-upserts.ts`). A row that is wrong does not stop the others
 * (`import-ledger.ts`). Every row that was read is counted once: as written, replaced or refused (`import-totals.ts`).
 */

import {setMaxListeners} from 'node:events'
import {resolve} from 'node:path'
import {FieldType} from '../../../entity/field.js'
import {parseJson} from '../../../entity/json.js'
import {joined, sentence} from '../../../entity/sentence.js'
import {CodedError, misuse, toCodedError} from '../../../errors/coded-error.js'
import {passingErrors} from '../../../errors/passing-errors.js'
import type {Row} from '../../../formats/row-source.js'
import type {Session} from '../../session/session.js'
import {cachePath} from '../entities/master-request.js'
import {type BuiltDocument, builderFor, type DocumentBuilder, type RowFault} from './document-builder.js'
import type {DocumentSchema} from './document-schema.js'
import {ImportLedger, type ImportState, type RefusedRow, startingState} from './import-ledger.js'
import type {ImportOptions} from './import-options.js'
import type {ImportedFile, ImportRow} from './import-totals.js'
import type {OpenedFile} from './opened-file.js'
import {OrderedUpserts} from './ordered-upserts.js'
import {routerCalls, takeBase64} from './router-calls.js'
import type {DocumentEmbedding} from './text/document-embedding.js'
import {transferStatePath} from './transfer-state.js'
import {UpsertCalls} from './upsert-calls.js'
import {UpsertWindow} from './upsert-window.js'
import {checkPairing, firstVectors, openVectorFeed, type VectorFeed} from './vector-feed.js'
import {asArray, vectorArray, vectorBase64} from './vector-writer.js'

export interface ImportProgress extends Pick<ImportRow, 'file' | 'rows' | 'refused'> {
  /** Between 0 and 1; null if the size of the input is not known. */
  readonly share: number | null
}

export interface ImportWatcher {
  onProgress(progress: ImportProgress): void
  onRefused(row: RefusedRow, file: string, hasLines: boolean): void
  onDoubt(cell: RowFault, file: string, hasLines: boolean): void
  onWait(reason: string): void
}

const listenersMax = 64
/** A model takes so long that smaller batches show progress, and lose less when they are interrupted. */
const batchLimit = {documents: 500, embedded: 64, characters: 1024 * 1024}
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
  /** Null if no field of the space records a model. */
  readonly embedding: DocumentEmbedding | null
}

/**
 * The file is remembered as done until `importTotals`, so that a command with several files can be resumed in any of them.
 * Errors: USAGE, NOT_FOUND, GUARD_FAILED; SERVICE_UNAVAILABLE and CANCELED, after which the import can be resumed.
 */
export async function importFile(session: Session, job: FileImport): Promise<ImportedFile> {
  const {env, signal} = session
  const {file, schema, options, watcher, routers, isFirst} = job
  const {db, space} = schema
  const {path, isFile} = file
  const startedAtMs = env.clock.nowMs()
  const writeVector = (await takeBase64(session, routers)) ? vectorBase64 : vectorArray
  const build = builderFor(file, schema, options, writeVector, (cell) =>
    watcher.onDoubt(cell, path, file.source.hasLines),
  )
  if (isFile) await checkPairing(env, path, options)

  const statePath = isFile ? await statePathOf(session, job) : null
  const mayBegin = !options.resume || !isFirst || schema.documents === 0
  const models = JSON.stringify(schema.fields.flatMap(({embedding}) => embedding ?? []))
  const start = await startingState(env, {path, statePath, mayBegin, models}, options)
  const ledger = new ImportLedger(env, file, statePath, start)
  if (start.rows === 0) await env.disk.remove(ledger.refusedPath)

  const window = new UpsertWindow()
  // Each request in flight listens to it.
  setMaxListeners(listenersMax, signal)
  const onWait = (reason: string) => watcher.onWait(reason)
  const calls = await UpsertCalls.open(session, {db, space, routers, window, onWait})
  const upserts = new OrderedUpserts({upsert: (round) => job.embedding?.upsert(round, calls) ?? calls.upsert(round)})
  const vectors = options.vectors === null ? null : await openVectorFeed(env, options.vectors)
  // The ids of documents without one must be the same after kill -9.
  await ledger.save()
  try {
    await importRows({...job, ledger, build, vectors, upserts, window}, signal)
    await ledger.save()
  } catch (thrown) {
    await window.settled()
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
    keys: {path: ledger.keysPath, bytes: keyBytes},
    forget: () => ledger.forget(),
    seconds: Math.round(seconds * 10) / 10,
    perSecond: Math.round((rows - start.rows) / Math.max(seconds, 0.001)),
    refusedFile: refused === 0 ? null : ledger.refusedPath,
  }
}

/** The documents of the first rows, as they would be sent, and the rows that are wrong. Errors: USAGE. */
export async function previewFile(
  {env}: Session,
  {file, schema, options}: Pick<FileImport, 'file' | 'schema' | 'options'>,
) {
  const build = builderFor(file, schema, options)
  const rows = file.head.slice(0, options.rowsMax ?? undefined)
  const vectors = options.vectors === null ? [] : await firstVectors(env, options.vectors, rows.length)
  const built = rows.map((row, at) => build(row, rowId(options, at) ?? '', vectors[at] ?? null))
  return {
    documents: built.filter((each) => 'json' in each).map(({json}) => parseJson(json)),
    faults: built.filter((each) => 'reason' in each),
  }
}

const rowId = ({firstRowId}: ImportOptions, row: number) => (firstRowId === null ? null : String(firstRowId + row))

interface Batch {
  readonly number: number
  characters: number
  readonly documents: BuiltDocument[]
  readonly faults: RefusedRow[]
}

const newBatch = (number: number): Batch => ({number, characters: 0, documents: [], faults: []})
const rowCount = ({documents, faults}: Batch): number => documents.length + faults.length

interface ImportRun extends FileImport {
  readonly ledger: ImportLedger
  readonly build: DocumentBuilder
  readonly vectors: VectorFeed | null
  readonly upserts: OrderedUpserts
  readonly window: UpsertWindow
}

/** Sends the rows that the ledger does not have yet, and waits for all batches. */
async function importRows(run: ImportRun, signal: AbortSignal): Promise<void> {
  const {file, options, watcher, ledger, build, vectors, window} = run
  const [from, to] = [ledger.state.rows, options.rowsMax ?? Number.POSITIVE_INFINITY]
  const rowsMax = run.embedding === null ? batchLimit.documents : batchLimit.embedded
  /** The rows in the part of the file that was read. */
  let rowsRead = 0
  const dispatch = (batch: Batch) =>
    window.start(async () => {
      const {rows, refused} = await sendBatch(run, batch)
      const {total, read} = file.source.bytes
      const share = total === null ? null : (read / Math.max(1, total)) * (rows / rowsRead)
      watcher.onProgress({file: file.path, rows, refused, share})
    })

  let number = 0
  let batch = newBatch(0)
  for await (const piece of file.pieces) {
    signal.throwIfAborted()
    if (number >= to) break
    rowsRead = Math.max(file.head.length, number + piece.length)
    for (const row of piece.slice(0, to - number)) {
      const vector = vectors === null ? null : await vectors.next()
      if (vectors !== null && vector === null) throw unequalLengths(file.path, vectors.path)
      if (number++ < from) continue
      const built = build(row, rowId(options, number - 1) ?? `${ledger.state.idPrefix}${number - 1}`, vector)
      if ('json' in built) {
        batch.documents.push(built)
        batch.characters += built.json.length
      } else batch.faults.push(refusedRow(built, row, file.source.columns))
      if (rowCount(batch) < rowsMax && batch.characters < batchLimit.characters) continue
      await dispatch(batch)
      batch = newBatch(batch.number + 1)
    }
  }
  if (number < to && vectors !== null && (await vectors.next()) !== null) throw unequalLengths(file.path, vectors.path)
  if (rowCount(batch) > 0) await dispatch(batch)
  await window.settled()
  window.throwIfFailed()
}

/** Returns the state of the ledger afterwards. */
async function sendBatch(run: ImportRun, batch: Batch): Promise<ImportState> {
  const {upserts, ledger, file, watcher, schema} = run
  const {source, path} = file
  const answered = await upserts.upsert(batch.documents)
  const refused = [
    ...batch.faults,
    ...answered.map(({document: {place, json}, reason}): RefusedRow => {
      return {place, field: null, value: null, reason, document: readable(json, schema)}
    }),
  ]
  const unwritten = new Set(answered.map(({document}) => document))
  const keys = batch.documents.filter((document) => !unwritten.has(document)).map(({key}) => key)
  await ledger.finish(batch.number, {keys, refused})
  for (const row of refused) watcher.onRefused(row, path, source.hasLines)
  const {state} = ledger
  if (state.refused < state.rows || state.rows < refusedAtFirstMax) return state
  throw misuse(
    sentence`all of the first ${state.rows} rows of ${path} were refused, the last one because ${refused.at(-1)?.reason ?? ''}`,
  )
}

function refusedRow(fault: RowFault, {cells}: Row, columns: readonly string[]): RefusedRow {
  const entries = cells.flatMap((cell, at) => (cell === undefined ? [] : [[columns[at] ?? `${at + 1}`, cell] as const]))
  return {...fault, document: Object.fromEntries(entries)}
}

/** The document as people write it. */
function readable(json: string, {fields}: DocumentSchema): unknown {
  const vectors = fields.filter(({type}) => type === FieldType.vector).map(({name}) => name)
  const document = Object.entries(parseJson(json) as object)
  return Object.fromEntries(document.map(([name, value]) => [name, vectors.includes(name) ? asArray(value) : value]))
}

/** Only for stdin: the rows of a file are counted before the start. */
function unequalLengths(path: string, vectorsPath: string): CodedError {
  return misuse(
    sentence`${path} and ${vectorsPath} do not have the same number of rows`,
    sentence`each vector belongs to the row of the same number`,
  )
}

/** The error, with what the import has changed before it. */
function interrupted(thrown: unknown, {rows, refused}: ImportState, isFile: boolean): unknown {
  if (rows === refused) return thrown
  const {errorName, said} = toCodedError(thrown)
  const done = sentence`of the first ${rows} rows, ${rows - refused} were imported and ${refused} refused`
  const resume = sentence`${rows} rows are done; to continue, run the same command with --resume`
  const own = said.hint === undefined || (isFile && passingErrors.has(errorName)) ? [] : [said.hint]
  const cutOff = isFile ? [...own, resume] : [done, sentence`some later rows may have been written too`, ...own]
  const hint = joined(['USAGE', 'NOT_FOUND'].includes(errorName) ? [done, ...own] : cutOff, '; ')
  return new CodedError(errorName, said.detail, {cause: thrown, hint})
}

/**
 * The state is named after the uuid of the space, because a lost router may be what has interrupted the import. It is named
 * after a router if the routers do not tell a uuid, and by earlier versions.
 */
export async function statePathOf(session: Session, job: Pick<FileImport, 'file' | 'schema' | 'routers' | 'options'>) {
  const {file, schema, routers, options} = job
  const {db, space} = schema
  const calls = await routerCalls(session, routers)
  const {data} = await calls.get(cachePath(db, space)).catch((thrown: unknown) => {
    // Otherwise the state would seem not to exist, and the hint would lead to a second import.
    if (options.resume && passingErrors.has(toCodedError(thrown).errorName)) throw thrown
    return {data: null}
  })
  const paths = [Object(data).uuid || [], routers].flat().map((at) => {
    const subject = `${resolve(file.path)}\n${db}/${space} at ${at}`
    return transferStatePath(session.options.stateDirectory, 'imports', subject)
  })
  for (const path of paths) if (await session.env.disk.exists(path)) return path
  return paths[0] ?? ''
}
