import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {openBytes} from '../../../formats/file-bytes.js'
import type {Session} from '../../session/session.js'
import type {ImportOptions} from './file-documents.js'
import {type ImportState, readImportState} from './import-ledger.js'

interface ImportStart {
  readonly path: string
  readonly statePath: string
  readonly isFile: boolean
  /** Whether the import begins at the first row if nothing of an earlier one is known. */
  readonly mayBegin: boolean
  readonly options: ImportOptions
}

/** Where an import begins: at the first row, or where an earlier one was interrupted. Errors: GUARD_FAILED, NOT_FOUND. */
export async function startingState(
  {env}: Session,
  {path, statePath, isFile, mayBegin, options}: ImportStart,
): Promise<ImportState> {
  const fresh = async (): Promise<ImportState> => {
    const idPrefix = `${Buffer.from(env.random.bytes(5)).toString('hex')}-`
    return {rows: 0, refused: 0, refusedBytes: 0, keyBytes: 0, idPrefix, content: isFile ? await contentOf() : ''}
  }
  const contentOf = async () => {
    const {head, bytes, close} = await openBytes(env.disk, path)
    await close()
    return `${bytes.total}-${createHash('sha256').update(head).digest('hex').slice(0, 16)}`
  }
  const earlier = isFile ? await readImportState(env.disk, statePath) : null
  if (earlier === null) {
    if (mayBegin) return fresh()
    throw new CodedError('NOT_FOUND', sentence`no import of ${path} into this space was interrupted`, {
      hint: sentence`leave out --resume`,
    })
  }
  if (earlier.rows === 0 && earlier.content === (await contentOf())) return earlier
  if (options.resume) {
    if (earlier.content === (await contentOf())) return earlier
    throw new CodedError('GUARD_FAILED', sentence`${path} has changed since its import was interrupted`, {
      hint: sentence`import it from the beginning with --force=unfinished`,
    })
  }
  if (options.startsAgain) return fresh()
  throw new CodedError('GUARD_FAILED', sentence`an import of ${path} was interrupted after ${earlier.rows} rows`, {
    hint: sentence`continue it with --resume, or begin again with --force=unfinished`,
  })
}
