/**
 * What an import has done, in the order of the file although batches end in any order. It writes refused rows to their file and
 * the keys of the others to theirs (`written-keys.ts`), and remembers the last row before which everything is done, so that an
 * interrupted import can go on there, even after `kill -9`.
 */
import {Buffer} from 'node:buffer'
import {isObject, stringifyJson} from '../../../entity/json.js'
import type {Clock} from '../../../env/clock.js'
import type {Disk, DiskFile} from '../../../env/disk.js'
import type {RowFault} from './document-builder.js'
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
}

export interface RefusedRow extends RowFault {
  readonly document: unknown
}

export interface FinishedBatch {
  /** Of the rows that the cluster took. */
  readonly keys: readonly string[]
  readonly refused: readonly RefusedRow[]
}

const saveEveryMs = 1_000

export interface LedgerOptions {
  readonly disk: Disk
  readonly clock: Clock
  /** Null for standard input, which cannot be resumed. */
  readonly statePath: string | null
  readonly keysPath: string
  readonly refusedPath: string
  readonly hasLines: boolean
  readonly start: ImportState
}

export class ImportLedger {
  #state: ImportState
  #nextBatch = 0
  #savedAtMs: number
  readonly #files = new Map<string, DiskFile>()
  /** Finished batches that wait for an earlier one. */
  readonly #finished = new Map<number, FinishedBatch>()
  #work: Promise<void> = Promise.resolve()

  constructor(private readonly options: LedgerOptions) {
    this.#state = options.start
    this.#savedAtMs = options.clock.nowMs()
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
    const {disk, statePath} = this.options
    if (statePath === null) return
    for (const file of this.#files.values()) await file.sync()
    await saveTransferState(disk, statePath, this.#state)
  }

  /** After this, the import cannot be resumed. */
  async forget(): Promise<void> {
    const {disk, statePath, keysPath} = this.options
    if (statePath !== null) await disk.remove(statePath)
    await disk.remove(keysPath)
  }

  async close(): Promise<void> {
    await this.#work.catch(() => {})
    for (const file of this.#files.values()) await file.close()
    this.#files.clear()
  }

  async #advance(): Promise<void> {
    const {clock, refusedPath, keysPath} = this.options
    for (;;) {
      const done = this.#finished.get(this.#nextBatch)
      if (done === undefined) break
      this.#finished.delete(this.#nextBatch++)
      const before = this.#state
      this.#state = {
        ...before,
        rows: before.rows + done.keys.length + done.refused.length,
        refused: before.refused + done.refused.length,
        refusedBytes: await this.#append(refusedPath, before.refusedBytes, this.#linesOf(done.refused)),
        keyBytes: await this.#append(keysPath, before.keyBytes, fingerprints(done.keys)),
      }
    }
    if (clock.nowMs() - this.#savedAtMs < saveEveryMs) return
    this.#savedAtMs = clock.nowMs()
    await this.save()
  }

  #linesOf(rows: readonly RefusedRow[]): Buffer {
    const lines = rows
      .toSorted((a, b) => a.place - b.place)
      .map(({place, ...rest}) => `${stringifyJson({[this.options.hasLines ? 'line' : 'row']: place, ...rest})}\n`)
    return Buffer.from(lines.join(''))
  }

  /** Returns the new length of the file. */
  async #append(path: string, length: number, bytes: Buffer): Promise<number> {
    if (bytes.length === 0) return length
    let file = this.#files.get(path)
    if (file === undefined) {
      file = await this.options.disk.open(path, {create: true})
      this.#files.set(path, file)
      // An interrupted import may have written more than it remembers.
      await file.truncate(length)
    }
    await file.write(bytes, length)
    return length + bytes.length
  }
}

export function keysPathOf(statePath: string): string {
  return `${statePath}.keys`
}

/** Null if there is none. The keys of the rows so far may be missing: earlier versions kept none. */
export async function readImportState(disk: Disk, path: string): Promise<ImportState | null> {
  const value = await readTransferState(disk, path)
  if (!isObject(value) || typeof value.rows !== 'number') return null
  const keys = await disk.open(keysPathOf(path), {readOnly: true}).catch(() => null)
  const length = (await keys?.size()) ?? 0
  await keys?.close()
  const keyBytes = typeof value.keyBytes === 'number' && value.keyBytes <= length ? value.keyBytes : 0
  return {...(value as unknown as ImportState), keyBytes}
}
