/**
 * What an import has done, in the order of the file although batches end in any order. It writes refused rows to their file and
 * the keys of the others to theirs (`written-keys.ts`), and remembers the last row before which everything is done, so that an
 * interrupted import can go on there, even after `kill -9`.
 */

import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {isObject, stringifyJson} from '../../../entity/json.js'
import {joined, sentence, type Text} from '../../../entity/sentence.js'
import type {Disk, DiskFile} from '../../../env/disk.js'
import type {Env} from '../../../env/env.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import {openBytes} from '../../../formats/file-bytes.js'
import type {RowFault} from './document-builder.js'
import type {ImportOptions} from './import-options.js'
import type {OpenedFile} from './opened-file.js'
import {readTransferState, saveTransferState} from './transfer-state.js'
import {fingerprints} from './written-keys.js'

export interface ImportState {
  /** Rows from the beginning of the file that were written or refused. */
  readonly rows: number
  readonly refused: number
  /** The length of the file with refused rows. */
  readonly refusedBytes: number
  /** The length of the file with the keys of written rows. */
  readonly keyBytes: number
  /** The beginning of the ids that the import gave to documents without one. */
  readonly idPrefix: string
  /** The size of the imported file and a hash of its beginning. */
  readonly content: string
  /** A hash of the options that decide which documents the rows become. Earlier versions kept none. */
  readonly mapping?: string
  /** The models that the fields of the space record. Absent, like `modifiedMs`, in the state of earlier versions. */
  readonly models?: string
  /** Of the file, because `content` covers only its size and its beginning. */
  readonly modifiedMs?: number
  /** The file with refused rows, if it cannot be beside the imported one. */
  readonly refusedPath?: string
}

export interface RefusedRow extends RowFault {
  readonly document: unknown
}

interface FinishedBatch {
  /** Of the rows that the cluster took. */
  readonly keys: readonly string[]
  readonly refused: readonly RefusedRow[]
}

const saveEveryMs = 1_000
const doubling = sentence`rows without an id that the space has already would be doubled, so delete them or the space first`

export class ImportLedger {
  readonly keysPath: string
  #state: ImportState
  #nextBatch = 0
  #savedAtMs: number
  readonly #files = new Map<string, DiskFile>()
  /** Finished batches that wait for an earlier one. */
  readonly #finished = new Map<number, FinishedBatch>()
  #work: Promise<void> = Promise.resolve()

  /** `statePath` is null for stdin, which cannot be resumed. */
  constructor(
    private readonly env: Env,
    private readonly file: OpenedFile,
    private readonly statePath: string | null,
    start: ImportState,
  ) {
    this.keysPath = statePath === null ? join(tmpdir(), `vearchctl-${start.idPrefix}keys.tmp`) : keysPathOf(statePath)
    this.#state = start
    this.#savedAtMs = env.clock.nowMs()
  }

  get refusedPath(): string {
    return this.#state.refusedPath ?? `${this.file.path}.rejected.jsonl`
  }

  get state(): ImportState {
    return this.#state
  }

  /** `number` counts from 0 in the order of the file. Resolves when everything that is due is on disk. */
  finish(number: number, batch: FinishedBatch): Promise<void> {
    this.#finished.set(number, batch)
    this.#work = this.#work.then(() => this.#advance())
    return this.#work
  }

  async save(): Promise<void> {
    if (this.statePath === null) return
    for (const file of this.#files.values()) await file.sync()
    await saveTransferState(this.env.disk, this.statePath, this.#state)
  }

  /** After this, the import cannot be resumed. */
  async forget(): Promise<void> {
    if (this.statePath !== null) await this.env.disk.remove(this.statePath)
    await this.env.disk.remove(this.keysPath)
  }

  async close(): Promise<void> {
    await this.#work.catch(() => {})
    for (const file of this.#files.values()) await file.close()
    this.#files.clear()
  }

  async #advance(): Promise<void> {
    const {clock} = this.env
    for (;;) {
      const done = this.#finished.get(this.#nextBatch)
      if (done === undefined) break
      this.#finished.delete(this.#nextBatch++)
      const refusedBytes = await this.#appendRefused(done.refused)
      const before = this.#state
      this.#state = {
        ...before,
        rows: before.rows + done.keys.length + done.refused.length,
        refused: before.refused + done.refused.length,
        refusedBytes,
        keyBytes: await this.#append(this.keysPath, before.keyBytes, fingerprints(done.keys)),
      }
    }
    if (clock.nowMs() - this.#savedAtMs < saveEveryMs) return
    this.#savedAtMs = clock.nowMs()
    await this.save()
  }

  /** Returns the new length of the file. If the input's folder is read-only, the file is created beside the keys. */
  #appendRefused(rows: readonly RefusedRow[]): Promise<number> {
    const append = () => this.#append(this.refusedPath, this.#state.refusedBytes, this.#linesOf(rows))
    return append().catch((thrown: NodeJS.ErrnoException) => {
      if (!['EROFS', 'EACCES', 'EPERM'].includes(thrown.code ?? '') || this.#state.refusedBytes > 0) throw thrown
      this.#state = {...this.#state, refusedPath: `${this.keysPath}.rejected.jsonl`}
      return append()
    })
  }

  #linesOf(rows: readonly RefusedRow[]): Buffer {
    const lines = rows
      .toSorted((a, b) => a.place - b.place)
      .map(({place, ...rest}) => `${stringifyJson({[this.file.source.hasLines ? 'line' : 'row']: place, ...rest})}\n`)
    return Buffer.from(lines.join(''))
  }

  /** Returns the new length of the file. */
  async #append(path: string, length: number, bytes: Buffer): Promise<number> {
    if (bytes.length === 0) return length
    let file = this.#files.get(path)
    if (file === undefined) {
      file = await this.env.disk.open(path, {create: true})
      this.#files.set(path, file)
      // An interrupted import may have written more than it remembers.
      await file.truncate(length)
    }
    await file.write(bytes, length)
    return length + bytes.length
  }
}

/**
 * Where an import begins: at the first row, or where an earlier one was interrupted. `mayBegin` says whether it may begin at the first
 * row if there is no earlier one. Errors: GUARD_FAILED, NOT_FOUND.
 */
export async function startingState(
  {disk, random}: Env,
  {path, statePath, mayBegin, models}: {path: string; statePath: string | null; mayBegin: boolean; models: string},
  options: ImportOptions,
): Promise<ImportState> {
  const {resume, startsAgain} = options
  const mapping = statePath === null ? '' : await mappingOf(disk, options)
  const content = statePath === null ? '' : await contentOf(disk, path)
  const facts = statePath === null ? null : await disk.stat(path)
  const now = {content, mapping, models, modifiedMs: facts?.modifiedMs ?? 0}
  const earlier = statePath === null ? null : await readImportState(disk, statePath)
  const isSame = (...keys: (keyof typeof now)[]) => keys.every((key) => (earlier?.[key] ?? now[key]) === now[key])
  if (earlier !== null) {
    const isSameFile = isSame('content', 'modifiedMs')
    const advice = (how: Text) => (isSame('content', 'mapping') ? how : joined([how, doubling], '; '))
    if (isSame('content') && earlier.rows === 0) return {...earlier, ...now}
    if (isSameFile && resume && isSame('mapping', 'models')) return earlier
    if (resume) {
      const detail = isSameFile
        ? sentence`the interrupted import of ${path} had another sheet, other vectors or other options`
        : sentence`${path} has changed since its import was interrupted`
      throw refused(
        detail,
        advice(sentence`import it from the beginning with --force=unfinished, and without --resume and --create`),
      )
    }
    if (!startsAgain) {
      const detail = sentence`an import of ${path} was interrupted after ${earlier.rows} rows`
      throw refused(detail, advice(sentence`continue it with --resume, or begin again with --force=unfinished`))
    }
  } else if (!mayBegin) {
    const hint = joined([sentence`leave out --resume`, doubling], '; ')
    throw notFound(sentence`no import of ${path} into this space was interrupted`, hint)
  }
  // The same rows get the same ids, so that those without one are not doubled.
  const kept = isSame('content', 'mapping') ? earlier?.idPrefix : undefined
  const idPrefix = kept ?? `${Buffer.from(random.bytes(5)).toString('hex')}-`
  return {rows: 0, refused: 0, refusedBytes: 0, keyBytes: 0, idPrefix, ...now}
}

async function mappingOf(disk: Disk, {reading, map, skip, vectors, decimal, dates, firstRowId}: ImportOptions) {
  const file = vectors && [vectors.field, await contentOf(disk, vectors.path)]
  // The states of earlier versions have `true` for ids from 0, and `false` for none.
  const decisive = [reading, [...map].sort(), skip.toSorted(), file, decimal, dates, firstRowId || firstRowId === 0]
  return createHash('sha256').update(JSON.stringify(decisive)).digest('hex').slice(0, 16)
}

async function contentOf(disk: Disk, path: string): Promise<string> {
  const {head, bytes, close} = await openBytes(disk, path)
  await close()
  return `${bytes.total}-${createHash('sha256').update(head).digest('hex').slice(0, 16)}`
}

function keysPathOf(statePath: string): string {
  return `${statePath}.keys`
}

/** Null if there is none. The keys of the rows so far may be missing: earlier versions kept none. */
async function readImportState(disk: Disk, path: string): Promise<ImportState | null> {
  const value = await readTransferState(disk, path)
  if (!isObject(value) || typeof value.rows !== 'number') return null
  const length = (await disk.stat(keysPathOf(path)).catch(() => null))?.bytes ?? 0
  const keyBytes = typeof value.keyBytes === 'number' && value.keyBytes <= length ? value.keyBytes : 0
  return {...(value as unknown as ImportState), keyBytes}
}
