/**
 * A small file that only this program reads: JSON with a format version and a checksum of both. The body may change with the
 * format, but this envelope never does, so that damage can be distinguished from a format that is too new.
 *
 *     {"format":1,"crc32":2774158632,"body":{…}}
 *
 * Files of earlier versions contain the body alone.
 */
import {isUtf8} from 'node:buffer'
import {crc32} from 'node:zlib'
import {jsonOrNull, parseJson, stringifyJson} from '../../entity/json.js'
import {type CodedError, dataCorrupt, isError} from '../../errors/coded-error.js'
import {tooNew} from '../../errors/too-new.js'
import {type Disk, writeFileAtomic} from '../disk.js'

/** The highest format that this version reads. It writes checkpoints in this format. */
export const fileFormat = 2
/** The format of all other files. It is unchanged, so an earlier version can still use a directory whose data was not converted. */
export const firstFileFormat = 1
const sealed = /^\{"format":(\d{1,9}),"crc32":(\d{1,10}),"body":(.*)\}$/s
const sealNames = ['format', 'crc32', 'body']

/** Returns null if the file does not exist. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readSealed<T extends object>(disk: Disk, path: string): Promise<T | null> {
  const bytes = await disk.readFile(path)
  if (bytes === null) return null
  if (!isUtf8(bytes)) throw changedFile(path)
  const text = new TextDecoder().decode(bytes)
  const [, found, checksum, body] = sealed.exec(text) ?? []
  if (body === undefined) return parsedBare<T>(text, path)
  if (checksumOf(Number(found), body) !== Number(checksum)) throw changedFile(path)
  if (Number(found) > fileFormat) throw tooNew(path, Number(found), fileFormat)
  return parseJson(body) as T
}

/** Returns the format of a file by its first bytes; 0 for a file of the versions that wrote no format. */
export function fileFormatOf(start: Uint8Array): number {
  const [, found = 0] = /^\{"format":(\d{1,9}),/.exec(new TextDecoder().decode(start)) ?? []
  return Number(found)
}

/** Replaces the file atomically; it is durable on return. */
export function writeSealed(disk: Disk, path: string, value: object, format = firstFileFormat): Promise<void> {
  const body = stringifyJson(value)
  const text = `{"format":${format},"crc32":${checksumOf(format, body)},"body":${body}}`
  return writeFileAtomic(disk, path, new TextEncoder().encode(text))
}

function checksumOf(number: number, body: string): number {
  return crc32(body, crc32(String(number)))
}

export function isDamage(thrown: unknown): boolean {
  return isError(thrown, 'DATA_CORRUPT')
}

function parsedBare<T extends object>(text: string, path: string): T {
  const value = jsonOrNull(text)
  if (typeof value !== 'object' || value === null) throw changedFile(path)
  if (sealNames.some((name) => Object.hasOwn(value, name))) throw changedFile(path)
  return value as T
}

export function changedFile(path: string): CodedError {
  return dataCorrupt(`${path} is damaged: its content has changed since it was written`)
}
