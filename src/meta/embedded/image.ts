/**
 * The LMDB environment: its databases (`databases.ts`), the lock on its directory, and the two ways to use it.
 *
 * - `view` is the state after the last acknowledged transaction. Readers never see a commit that is not on disk yet.
 * - `transact` runs a batch of work in one transaction, all or nothing, and resolves after the fsync.
 *
 * LMDB would let several processes use the directory; the lock prevents that.
 */
import {join} from 'node:path'
import {open, type RootDatabase, type Transaction} from 'lmdb'
import type {Disk} from '../../env/disk.js'
import {type DirectoryLock, lockDirectory} from '../../env/process/directory-lock.js'
import {assert} from '../../errors/assert.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import {databasesMax, type LmdbDatabases, openDatabases} from './databases.js'
import {Draft} from './draft.js'
import {EtcdFault} from './faults.js'
import {checkLmdbFile} from './lmdb-file.js'
import {StoreView} from './view.js'

interface Opened {
  readonly lock: DirectoryLock
  readonly env: RootDatabase<Buffer, string>
  readonly databases: LmdbDatabases
  reading: Transaction
  view: StoreView
}

export class StoreImage {
  #opened: Opened | null = null

  constructor(
    readonly directory: string,
    readonly disk: Disk,
  ) {}

  /** Throws DATA_DIR_LOCKED, DATA_DIR_UNWRITABLE or DATA_CORRUPT. */
  async open(): Promise<void> {
    assert(this.#opened === null, 'an image is opened once')
    const lock = await lockDirectory(this.directory)
    try {
      await checkLmdbFile(this.disk, join(this.directory, 'data.mdb'))
      this.#opened = {lock, ...openEnvironment(this.directory)}
    } catch (thrown) {
      await lock.release()
      if (thrown instanceof CodedError) throw thrown
      throw new CodedError('DATA_CORRUPT', `${this.directory}: ${toCodedError(thrown).detail}`, {cause: thrown})
    }
  }

  get view(): StoreView {
    return this.#use().view
  }

  get bytes(): number {
    const {pageSize, lastPageNumber} = this.#use().env.getStats() as {pageSize: number; lastPageNumber: number}
    return pageSize * (lastPageNumber + 1)
  }

  /** If `work` throws, all its changes are undone. */
  async transact<T>(work: (draft: Draft) => T): Promise<T> {
    const opened = this.#use()
    // LMDB undoes only a child transaction when its callback throws.
    const result = await opened.env.childTransaction(() => work(new Draft(opened.databases))).catch(rethrowCause)
    opened.reading.done()
    opened.env.resetReadTxn()
    opened.reading = opened.env.useReadTransaction()
    opened.view = new StoreView(opened.databases, opened.reading)
    return result
  }

  async close(): Promise<void> {
    const opened = this.#opened
    if (opened === null) return
    this.#opened = null
    opened.reading.done()
    await opened.env.close()
    await opened.lock.release()
  }

  #use(): Opened {
    if (this.#opened === null) throw new EtcdFault('stopped')
    return this.#opened
  }
}

/** LMDB gives the reason for a failed commit in a second promise. */
async function rethrowCause(thrown: Error & {commitError?: Promise<never>}): Promise<never> {
  await thrown.commitError
  throw thrown
}

function openEnvironment(path: string): Omit<Opened, 'lock'> {
  const env = open<Buffer, string>({
    path,
    noSubdir: false,
    maxDbs: databasesMax,
    encoding: 'binary',
    // With this setting, the promise of a transaction resolves when it is on disk.
    overlappingSync: false,
    // The commit queue makes the batches. LMDB's own batches would leave a rejected promise unhandled when the disk
    // fails.
    eventTurnBatching: false,
  })
  const databases = openDatabases(env)
  const reading = env.useReadTransaction()
  return {env, databases, reading, view: new StoreView(databases, reading)}
}
