/** A record as text for an editor, and the change that results from the edited text. */

import {Buffer} from 'node:buffer'
import {join} from 'node:path'
import {stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {Disk} from '../../../env/disk.js'
import {CodedError, misuse} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {decodeRecord, encodeRecord, exactText} from '../../../meta/repository.js'
import type {KeyValue} from '../../../meta/store.js'
import {isJsonKind, kindOf} from '../../session/records/record-kinds.js'
import type {Session} from '../../session/session.js'
import {ownKey, type PreparedChange, preparedChange, schemaObjections} from './record-change.js'
import {existingKey} from './show-meta.js'
import {hasMarks} from './three-way.js'

export interface EditableRecord {
  readonly keys: Keys
  readonly before: KeyValue
  /** Formatted JSON, or the raw text if the record is not valid JSON. */
  readonly text: string
  /** Whether the text is formatted JSON that must be encoded again. */
  readonly isJson: boolean
  readonly source: string
}

/** Errors: NOT_FOUND; USAGE if the value is not text. */
export async function editable(meta: MetaReading, asked: string): Promise<EditableRecord> {
  const {keys} = meta
  const key = ownKey(keys, asked)
  const before = await existingKey(meta, key, 'vearchctl meta put')
  const source = sourceOf(meta)
  const json = isJsonKind(kindOf(keys.parse(key))) ? formatted(before.value) : null
  if (json !== null) return {keys, before, text: json, isJson: true, source}
  const text = exactText(before.value)
  if (text === null) throw misuse(`the value of ${key} is binary`, 'vearchctl meta put KEY @FILE')
  return {keys, before, text, isJson: false, source}
}

/** The file that holds the text during an edit. Every edit has its own. */
export function draftPath({env, options}: Session, {before}: EditableRecord): string {
  const suffix = Buffer.from(env.random.bytes(4)).toString('hex')
  return join(options.stateDirectory, 'drafts', `${encodeURIComponent(before.key)}-${suffix}.json`)
}

/** Returns null if nothing was changed. Errors: USAGE for invalid JSON, or if conflict markers remain. */
export function prepareEdit({keys, before, text, isJson}: EditableRecord, edited: string): PreparedChange | null {
  const {key} = before
  const kept = edited.replace(/\n$/, '')
  if (kept === text.replace(/\n$/, '')) return null
  if (hasMarks(kept)) {
    throw misuse(
      `the edited text for ${key} still contains a conflict`,
      'keep one of the two values, and delete the lines <<<<<<<, ======= and >>>>>>>',
    )
  }
  const after = Buffer.from(isJson ? compact(key, kept) : kept)
  const change = {key, before, after, ...(before.lease === null ? {} : {lease: before.lease})}
  return preparedChange('meta edit', {keys}, [change], {objections: schemaObjections(keys, key, after)})
}

/** Ensures that the edited text is never lost: if `write` fails, the file at `path` remains, and the error names it. */
export async function keepingText<T>(
  {disk, path}: {readonly disk: Pick<Disk, 'remove'>; readonly path: string},
  write: () => Promise<T>,
): Promise<T> {
  const result = await write().catch((thrown: unknown) => {
    throw thrown instanceof CodedError ? thrown.with({hint: sentence`your text is saved in ${path}`}) : thrown
  })
  await disk.remove(path)
  return result
}

function formatted(value: Uint8Array): string | null {
  try {
    return `${stringifyJson(decodeRecord(value), 2)}\n`
  } catch {
    return null
  }
}

function compact(key: string, text: string): string {
  try {
    return encodeRecord(decodeRecord(Buffer.from(text)))
  } catch (thrown) {
    throw misuse(`the edited text for ${key} is not valid JSON: ${(thrown as Error).message}`, undefined, thrown)
  }
}
