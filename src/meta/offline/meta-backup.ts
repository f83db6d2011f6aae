/**
 * A backup of metadata as text, with a JSON line for each key. It can be read, compared and kept in version control.
 *
 * The first line has the format, the cluster and the revision. The last line has the number of keys and the SHA-256 of
 * all lines before it, so that a truncated or changed backup is never accepted as a complete one.
 */
import {Buffer} from 'node:buffer'
import {createHash, type Hash} from 'node:crypto'
import {isObject, jsonOrNull, stringifyJson} from '../../entity/json.js'
import {type CodedError, dataCorrupt, notFound} from '../../errors/coded-error.js'
import type {MetaContent, MetaReading} from '../reading.js'
import {type KeyValue, leaseId} from '../store.js'
import {lastSampledState, type Parts, type Sample} from './samples.js'

export const backupFormat = 'vearchctl/meta-backup/v1'

/**
 * The lines of a backup, each with its newline: all keys of the reading's cluster. `more` is added to the first line. A
 * reader that only needs the metadata ignores it.
 */
export async function* backupLines(
  meta: MetaReading,
  takenAt: string,
  more: Readonly<Record<string, unknown>> = {},
): AsyncGenerator<string> {
  const hash = createHash('sha256')
  const kvs = meta.scan(meta.keys.all)[Symbol.asyncIterator]()
  let next = await kvs.next()
  let count = 0
  // The first read determines the revision, which the first line has to contain.
  const {revision, place} = meta
  yield hashed(hash, {format: backupFormat, cluster: meta.keys.cluster, revision, place, takenAt, ...more})
  for (; next.done !== true; next = await kvs.next()) {
    yield hashed(hash, backupRecord(next.value))
    count += 1
  }
  yield `${stringifyJson({end: true, keys: count, sha256: hash.digest('hex')})}\n`
}

/**
 * The keys as of `revision`, or of the backup's own revision if null. A backup that was made from samples has earlier
 * revisions too: the result is then the last sample that is not later than `revision`. Errors: DATA_CORRUPT; NOT_FOUND
 * for a revision that the backup does not have.
 */
export function readMetaBackup(bytes: Uint8Array, revision: number | null = null): MetaContent {
  const text = new TextDecoder().decode(bytes)
  const lines = text.split('\n').filter((line) => line !== '')
  const [first = '', ...records] = lines
  const header = parsed(first)
  const end = parsed(records.pop() ?? '')
  const hash = createHash('sha256')
  for (const line of lines.slice(0, -1)) hash.update(`${line}\n`)
  if (header.format !== backupFormat) throw notWhole(`unknown format ${String(header.format)}`)
  if (end.end !== true || end.keys !== records.length) throw notWhole('it is truncated')
  if (end.sha256 !== hash.digest('hex')) throw notWhole('its SHA-256 does not match')
  const kvs = new Map(records.map((line) => keyValueIn(parsed(line))).map((kv) => [kv.key, kv]))
  const content = {revision: Number(header.revision), kvs}
  if (revision === null || revision === content.revision) return content
  const sampled = lastSampledState(
    samplesIn(header),
    (sample) => sample.revision !== null && sample.revision <= revision,
  )
  if (sampled !== null && revision < content.revision) {
    return {revision: sampled.revision, kvs: keyValuesIn(sampled.parts)}
  }
  throw notFound(`this backup does not contain revision ${revision}, only revision ${content.revision}`)
}

function samplesIn({capture}: Readonly<Record<string, unknown>>): readonly Sample[] {
  return isObject(capture) && Array.isArray(capture.samples) ? capture.samples : []
}

/** In key order. */
export function keyValuesIn(parts: Parts): ReadonlyMap<string, KeyValue> {
  const kvs = [...parts].flatMap(([name, record]) =>
    name.startsWith('/') && isObject(record) ? keyValueIn(record) : [],
  )
  const ordered = kvs.sort((a, b) => Buffer.compare(Buffer.from(a.key), Buffer.from(b.key)))
  return new Map(ordered.map((kv) => [kv.key, kv]))
}

function hashed(hash: Hash, record: unknown): string {
  const line = `${stringifyJson(record)}\n`
  hash.update(line)
  return line
}

/** The JSON record of a key in its line. */
export function backupRecord({key, value, createRevision, modRevision, version, lease}: KeyValue) {
  const bytes = Buffer.from(value)
  const text = bytes.toString('utf8')
  const shown = Buffer.from(text).equals(bytes) ? {text} : {base64: bytes.toString('base64')}
  return {key, createRevision, modRevision, version, lease, ...shown}
}

function keyValueIn(record: Readonly<Record<string, unknown>>): KeyValue {
  const {key, createRevision, modRevision, version, lease, text, base64} = record
  if (typeof key !== 'string') throw notWhole('a record has no key')
  return {
    key,
    value: typeof text === 'string' ? Buffer.from(text) : Buffer.from(String(base64 ?? ''), 'base64'),
    createRevision: Number(createRevision),
    modRevision: Number(modRevision),
    version: Number(version),
    lease: typeof lease === 'string' ? leaseId(lease) : null,
  }
}

function parsed(line: string): Readonly<Record<string, unknown>> {
  const record = jsonOrNull(line)
  if (isObject(record)) return record
  throw notWhole('a line is not a JSON object')
}

function notWhole(reason: string): CodedError {
  return dataCorrupt(`the backup is incomplete or damaged: ${reason}`)
}
