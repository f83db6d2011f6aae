/**
 * What an import has done, in the order of the file although batches end in any order. It writes refused rows to their file, and
 * remembers the last row before which everything is done, so that an interrupted import can go on there, even after `kill -9`.
 */
import {Buffer} from 'node:buffer'
import {isObject, stringifyJson} from '../../entity/json.js'
import type {Clock} from '../../env/clock.js'
import type {Disk, DiskFile} from '../../env/disk.js'
import type {RowFault} from './document-builder.js'
import {readTransferState, saveTransferState} from './transfer-state.js'

export interface ImportState {
  /** Rows from the beginning of the file that were written or refused. */
  readonly rows: number
  readonly refused: number
  /** The length of the file with refused rows. */
  readonly refusedBytes: number
  /** The beginning of the ids that the import gave to documents without one. */
  readonly idPrefix: string
  /** The size of the imported file and a hash of its beginning. */
  readonly content: string
}

export interface RefusedRow extends RowFault {
  readonly document: unknown
}

const saveEveryMs = 1_000

export interface LedgerOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly statePath: string
  readonly refusedPath: string
  readonly hasLines: boolean
  readonly start: ImportState
}

export class ImportLedger {
  #state: ImportState
  #nextBatch = 0
  #savedAtMs: number
  #file: DiskFile | null = null
  /** Finished batches that wait for an earlier one. */
  readonly #finished = new Map<number, {readonly rows: number; readonly refused: readonly RefusedRow[]}>()
  #work: Promise<void> = Promise.resolve()

  constructor(private readonly options: LedgerOptions) {
    this.#state = options.start
    this.#savedAtMs = options.clock.nowMs()
  }

  get state(): ImportState {
    return this.#state
  }

  /** `batch` counts from 0 in the order of the file. Resolves when everything that is due is on disk. */
  finish(batch: number, rows: number, refused: readonly RefusedRow[]): Promise<void> {
    this.#finished.set(batch, {rows, refused})
    this.#work = this.#work.then(() => this.#advance())
    return this.#work
  }

  async save(): Promise<void> {
    await saveTransferState(this.options.disk, this.options.statePath, this.#state)
  }

  /** Forgets the state, because the import is complete. */
  async complete(): Promise<void> {
    await this.options.disk.remove(this.options.statePath)
  }

  async close(): Promise<void> {
    await this.#work.catch(() => {})
    await this.#file?.close()
    this.#file = null
  }

  async #advance(): Promise<void> {
    for (;;) {
      const done = this.#finished.get(this.#nextBatch)
      if (done === undefined) break
      this.#finished.delete(this.#nextBatch++)
      const refusedBytes = this.#state.refusedBytes + (await this.#writeRefused(done.refused))
      const refused = this.#state.refused + done.refused.length
      this.#state = {...this.#state, rows: this.#state.rows + done.rows, refused, refusedBytes}
    }
    const {clock} = this.options
    if (clock.nowMs() - this.#savedAtMs < saveEveryMs) return
    this.#savedAtMs = clock.nowMs()
    await this.save()
  }

  async #writeRefused(rows: readonly RefusedRow[]): Promise<number> {
    if (rows.length === 0) return 0
    const {disk, refusedPath, hasLines} = this.options
    if (this.#file === null) {
      this.#file = await disk.open(refusedPath, {create: true})
      // An interrupted import may have written more than it remembers.
      await this.#file.truncate(this.#state.refusedBytes)
    }
    const lines = rows
      .toSorted((a, b) => a.place - b.place)
      .map(({place, ...rest}) => `${stringifyJson({[hasLines ? 'line' : 'row']: place, ...rest})}\n`)
    const bytes = Buffer.from(lines.join(''))
    await this.#file.write(bytes, this.#state.refusedBytes)
    return bytes.length
  }
}

/** Null if there is none. */
export async function readImportState(disk: Disk, path: string): Promise<ImportState | null> {
  const value = await readTransferState(disk, path)
  return isObject(value) && typeof value.rows === 'number' ? (value as unknown as ImportState) : null
}
