/**
 * The content of the metadata: the counts of all kinds, or the records of one kind.
 *
 * It is read page by page at one revision. An unreadable record is listed as such beside the others. Passwords are
 * never shown.
 */

import {Buffer} from 'node:buffer'
import {isObject, numberIfExact} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {dataCorrupt, notFound} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {decodeRecord, exactText, textOrBase64} from '../../../meta/repository.js'
import type {KeyValue} from '../../../meta/store.js'
import {noMetadata} from '../../session/absent-cluster.js'
import type {Listing} from '../../session/listing.js'
import {asWritten} from '../../session/records/metadata-reader.js'
import {isJsonKind, kindOf, type MetaKind, prefixOf} from '../../session/records/record-kinds.js'
import {reasonBroken} from '../../session/records/records.js'

export interface KindSummary {
  readonly kind: string
  readonly count: number
  /** The size of the keys and values. */
  readonly bytes: number
  /** The number of records that are not valid. */
  readonly broken: number
  /** The revision of the last change. */
  readonly modRevision: number
}

/** Errors: NOT_FOUND if there is no metadata of the cluster. */
export async function summarizeMeta(meta: MetaReading): Promise<Listing<KindSummary>> {
  const {keys} = meta
  const summaries = new Map<string, KindSummary>()
  for await (const kv of meta.scan(keys.all)) {
    const kind = kindOf(keys.parse(kv.key))
    const {count = 0, bytes = 0, broken = 0, modRevision = 0} = summaries.get(kind) ?? {}
    summaries.set(kind, {
      kind,
      count: count + 1,
      bytes: bytes + kv.key.length + kv.value.length,
      broken: broken + (isJsonKind(kind) && reasonBroken(kv) !== null ? 1 : 0),
      modRevision: Math.max(modRevision, kv.modRevision),
    })
  }
  if (summaries.size === 0) throw noMetadata(meta)
  return {rows: [...summaries.values()], source: sourceOf(meta), warnings: []}
}

export interface MetaRecord extends Omit<KeyValue, 'value'> {
  /** The last part of the key: an id or a name. */
  readonly id: string
  /** The decoded value; null if it cannot be decoded. */
  readonly value: unknown
  readonly broken: string | null
  /** The text, or the bytes in base64, of a value that cannot be decoded. */
  readonly raw: string | null
}

export interface MetaChoice {
  /** The id or name of the wanted record; null for all. */
  readonly selector: string | null
  /** Returns the stored texts instead of decoded values. Users are still decoded, to remove their passwords. */
  readonly isRaw?: boolean
}

/** Lists the records of a kind. Errors: NOT_FOUND. */
export async function listMeta(
  meta: MetaReading,
  kind: MetaKind,
  {selector, isRaw = false}: MetaChoice,
): Promise<Listing<MetaRecord>> {
  const {keys} = meta
  const rows: MetaRecord[] = []
  for await (const kv of meta.scan(prefixOf(kind, keys))) {
    if (kindOf(keys.parse(kv.key)) !== kind) continue
    const record = metaRecord(kv, kind)
    const name = isObject(record.value) ? record.value.name : undefined
    if (selector !== null && record.id !== selector && name !== selector) continue
    rows.push(isRaw && kind !== 'users' ? {...record, value: decodedAs('text', kv), broken: null} : record)
  }
  const source = sourceOf(meta)
  if (selector !== null && rows.length === 0) {
    throw notFound(sentence`${selector} does not exist in ${kind} (${source})`, `vearchctl meta show ${kind}`)
  }
  return {rows, source, warnings: warningsAbout(rows)}
}

function warningsAbout(records: readonly MetaRecord[]): Text[] {
  return records.flatMap(({key, broken}) => (broken === null ? [] : [sentence`${key} cannot be read: ${broken}`]))
}

/** A key without a leading slash is relative to the cluster's prefix. */
export function wholeKey(keys: Keys, asked: string): string {
  return asked.startsWith('/') ? asked : `${keys.all}${asked}`
}

/** Errors: NOT_FOUND, with this hint. */
export async function existingKey(meta: MetaReading, key: string, hint: string): Promise<KeyValue> {
  const kv = await meta.get(key)
  if (kv !== null) return kv
  throw notFound(sentence`key ${key} does not exist (${sourceOf(meta)})`, hint)
}

/** The ways to decode a value. `auto` chooses by the key. */
export const decodings = ['auto', 'json', 'u64le'] as const
export type Decoding = (typeof decodings)[number] | 'text' | 'hex'

/** Returns the record at a key. Errors: NOT_FOUND; DATA_CORRUPT if the value cannot be decoded in the requested way. */
export async function getMeta(meta: MetaReading, asked: string, as: Decoding): Promise<Listing<MetaRecord>> {
  const key = wholeKey(meta.keys, asked)
  const kv = await existingKey(meta, key, 'vearchctl meta tree')
  const source = sourceOf(meta)
  const kind = kindOf(meta.keys.parse(key))
  // A user's record is always decoded, because its raw value may contain a password.
  if (as !== 'auto' && kind !== 'users') {
    const isBinary = as === 'text' && exactText(kv.value) === null
    const warnings = isBinary
      ? [sentence`${key} is not text; its bytes are shown in base64, which meta put does not decode`]
      : []
    return {rows: [{...metaRecord(kv, 'unknown'), value: decodedAs(as, kv)}], source, warnings, exit: 'ok'}
  }
  const rows = [metaRecord(kv, kind)]
  return {rows, source, warnings: warningsAbout(rows)}
}

function decodedAs(as: Exclude<Decoding, 'auto'>, {key, value}: KeyValue): unknown {
  const bytes = Buffer.from(value)
  const isNot = (what: string) =>
    dataCorrupt(`the value of ${key} is not ${what}`, shellCommand`vearchctl meta get ${key} --hex`)
  switch (as) {
    case 'text':
      return textOrBase64(value)
    case 'hex':
      return bytes.toString('hex')
    case 'u64le':
      if (bytes.length !== 8) throw isNot(`an 8-byte number, it has ${bytes.length} bytes`)
      return numberIfExact(bytes.readBigUInt64LE())
    case 'json':
      try {
        return withoutPasswords(decodeRecord(value))
      } catch {
        throw isNot('JSON')
      }
  }
}

function metaRecord(kv: KeyValue, kind: string): MetaRecord {
  const {key, createRevision, modRevision, version, lease} = kv
  const broken = isJsonKind(kind) ? reasonBroken(kv) : null
  const value = broken !== null ? null : isJsonKind(kind) ? decodeRecord(kv.value) : textOrBase64(kv.value)
  // The raw value of a damaged user's record may still contain a password.
  const raw = broken === null || kind === 'users' ? null : textOrBase64(kv.value)
  const id = key.slice(key.lastIndexOf('/') + 1)
  return {key, id, value: withoutPasswords(value), createRevision, modRevision, version, lease, broken, raw}
}

/** The part of a value at `key` that may be shown to the user. */
export function shownValue(keys: Keys, key: string, value: Uint8Array): unknown {
  const record = metaRecord(asWritten(key, value), kindOf(keys.parse(key)))
  return record.broken === null ? record.value : (record.raw ?? '(hidden)')
}

function withoutPasswords(value: unknown): unknown {
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).filter(([name]) => !/password/i.test(name)))
}
