/**
 * Reads the backups of Vearch, which only Vearch can restore. They are in the same places as ours (`backup-layout.ts`), with
 * `<version>/<partition>/partition_meta.json` for each partition of the schema. That lists files of RocksDB with their CRC-32, and is written
 * after them.
 */
import {crc32} from 'node:zlib'
import {isObject, jsonOrNull} from '../entity/json.js'
import {type CodedError, dataCorrupt} from '../errors/coded-error.js'
import {type BackupName, schemaKey, versionPrefix} from './backup-layout.js'
import type {ObjectStore} from './object-calls.js'

export interface VearchFile {
  readonly key: string
  readonly bytes: number
  readonly crc32: number
}

export interface VearchPartition {
  readonly id: number
  readonly endedMs: number
  readonly bytes: number
  readonly files: readonly VearchFile[]
  /** Whether it ever had a document. A new partition has one table file, and documents go to others. */
  readonly wasWritten: boolean
}

export interface VearchBackup {
  /** The complete ones, by their ids. */
  readonly partitions: readonly VearchPartition[]
  /** Those that are still being stored, have failed, or were lost. */
  readonly missing: readonly number[]
}

const partBytes = 32 * 1024 * 1024

/** Null if the version has no partition in this format. Errors: DATA_CORRUPT. */
export async function readVearchBackup(store: ObjectStore, name: BackupName): Promise<VearchBackup | null> {
  const prefix = versionPrefix(name)
  if (!(await store.names(prefix)).some((found) => /^\d+$/.test(found))) return null
  const {partitions: listed} = (await readObject(store, schemaKey(name))) ?? {}
  if (!Array.isArray(listed)) throw damaged(store, schemaKey(name))
  const partitions: VearchPartition[] = []
  const missing: number[] = []
  for (const id of listed.map((one) => Number(Object(one).id)).sort((a, b) => a - b)) {
    const key = `${prefix}${id}/partition_meta.json`
    const {files: entries, completed_at: ended} = (await readObject(store, key)) ?? {}
    if (typeof ended !== 'string') {
      missing.push(id)
      continue
    }
    const files = Array.isArray(entries) ? entries.map(fileIn) : []
    const [bytes, endedMs] = [files.reduce((sum, file) => sum + file.bytes, 0), Date.parse(ended)]
    if (files.length === 0 || Number.isNaN(bytes + endedMs)) throw damaged(store, key)
    const tables = files.filter((file) => /\/data\/\d+\.sst$/.test(file.key))
    partitions.push({id, endedMs, bytes, files, wasWritten: tables.length > 1})
  }
  return {partitions, missing}
}

function fileIn(entry: unknown): VearchFile {
  const {s3_path: key, size, crc32: checksum} = Object(entry)
  return {key: String(key), bytes: Number(size), crc32: Number.parseInt(String(checksum), 16)}
}

async function readObject(store: ObjectStore, key: string): Promise<Readonly<Record<string, unknown>> | null> {
  const content = await store.read(key)
  if (content === null) return null
  const value = jsonOrNull(content)
  if (isObject(value)) return value
  throw damaged(store, key)
}

function damaged(store: ObjectStore, key: string): CodedError {
  return dataCorrupt(`${key} in ${store.place} is damaged or missing`)
}

/** Reads the whole file, and returns an error if it is missing or has changed. */
export async function vearchFileFault(
  store: ObjectStore,
  file: VearchFile,
  signal: AbortSignal,
): Promise<CodedError | null> {
  if ((await store.size(file.key, signal)) !== file.bytes) return damaged(store, file.key)
  let checksum = 0
  for (let at = 0; at < file.bytes; at += partBytes) {
    const part = await store.readPart(file.key, at, Math.min(partBytes, file.bytes - at), signal)
    checksum = crc32(part ?? '', checksum)
  }
  return checksum === file.crc32 ? null : damaged(store, file.key)
}
