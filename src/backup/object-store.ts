/**
 * What backups need of a storage: whole objects by key. A key is a path with `/`.
 *
 * Reading order of `src/backup`: this file and its implementations (`directory-store.ts`, `s3-store.ts`), `block-store.ts`
 * and `stored-files.ts` (files in pieces, each of which is stored once), `backup-layout.ts` (which keys there are),
 * `backup-catalogue.ts` (the backups that exist, and whether they are whole),
 * `backup-removal.ts`, and `log/` (the log that leads from a backup to a later second).
 *
 * Invariants
 * - An object is written completely or not at all.
 * - A block is named by the SHA-256 of its content, so a second backup stores only what is new, and a changed or missing
 *   block is always noticed.
 * - A backup exists when its record exists. The record is written last, when every block was found, and removed first.
 * - An answer of the storage that is not understood is an error, never an empty listing or a missing object.
 */
import type {BackupStorage} from '../entity/backup.js'
import {DirectoryStore} from './directory-store.js'
import type {ObjectStore, StoreEnv} from './object-calls.js'
import {S3Store} from './s3-store.js'

export function openObjectStore(storage: BackupStorage, env: StoreEnv): ObjectStore {
  return storage.kind === 'directory' ? new DirectoryStore(storage, env) : new S3Store(storage, env)
}
