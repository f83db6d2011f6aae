/**
 * The entities of a cluster that users name, which are dbs, spaces, aliases, users and roles. They are listed from the
 * metadata, so listing also works on a snapshot file, at an old revision and on a real Vearch. They are created and deleted
 * by the masters, because only these know all records that belong to one (`topics/entities/master-request.ts`).
 */

import {isObject} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {dataCorrupt, notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {decodeRecord} from '../../../meta/repository.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Metadata} from './metadata.js'
import {MetadataReader} from './metadata-reader.js'

/** Reads only the records under these prefixes. */
export async function recordsUnder(meta: MetaReading, prefixes: readonly string[]): Promise<Metadata> {
  const reader = new MetadataReader({keys: meta.keys, place: meta.place, revision: 0})
  for (const prefix of prefixes) for await (const kv of meta.scan(prefix)) reader.add(kv)
  return {...reader.metadata, revision: meta.revision}
}

/** For commands that cannot continue without this record. Errors: DATA_CORRUPT if it is not a JSON object. */
export function readableRecord({key, value}: Pick<KeyValue, 'key' | 'value'>): Readonly<Record<string, unknown>> {
  const reason = reasonBroken({value})
  if (reason === null) return decodeRecord(value)
  throw dataCorrupt(sentence`${key} cannot be read: ${reason}`, shellCommand`vearchctl meta get ${key} --raw`)
}

/** Null if the value is a JSON object. */
export function reasonBroken({value}: Pick<KeyValue, 'value'>): string | null {
  try {
    return isObject(decodeRecord(value)) ? null : 'not a JSON object'
  } catch (thrown) {
    return (thrown as Error).message
  }
}

export function brokenWarnings({broken}: Metadata): Text[] {
  return [...broken.values()].map(({key, reason}) => sentence`${key} cannot be read: ${reason}`)
}

/** Returns the row that matches. Errors: NOT_FOUND. */
export function named<Row>(
  rows: readonly Row[],
  isIt: (row: Row) => boolean,
  {what, meta}: {readonly what: string; readonly meta: MetaReading},
): Row {
  const found = rows.find(isIt)
  if (found !== undefined) return found
  const [topic] = what.split(' ')
  throw notFound(sentence`${what} does not exist (${sourceOf(meta)})`, `vearchctl ${topic} list`)
}
