/**
 * Writes a backup into one file. It contains either the cluster's metadata at one revision in this program's format,
 * optionally with the servers' reports, or the whole etcd in etcd's own snapshot format.
 */

import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {buffer} from 'node:stream/consumers'
import type {Env} from '../../../env/env.js'
import {createPrivately} from '../../../env/files/private-file.js'
import {isError, misuse} from '../../../errors/coded-error.js'
import {backupLines} from '../../../meta/offline/meta-backup.js'
import {sealed} from '../../../meta/offline/sealed-file.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {noMetadata} from '../../session/absent-cluster.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {readPassword, requireNewFile} from '../../session/text-file.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'

export interface BackupRow {
  readonly file: string
  readonly cluster: string
  readonly revision: number
  readonly keys: number
  readonly bytes: number
  /** The hash of the file. */
  readonly sha256: string
}

export interface BackupOptions {
  /** Null: a file in the working directory, named after the cluster and the revision. */
  readonly file: string | null
  /** The file with the passphrase that encrypts the backup; null for no encryption. */
  readonly passphraseFile: string | null
}

/** The content to write, and the facts to report about it. */
interface Taken extends Pick<BackupRow, 'cluster' | 'revision' | 'keys'> {
  readonly content: Buffer
  readonly source: string
  /** The extension of the file's name. */
  readonly ending: 'backup.jsonl' | 'db'
}

/** History is compacted about every hour, so one attempt usually suffices. */
const attemptsMax = 3

/** Errors: GUARD_FAILED if the file exists; those of `take`. */
export async function backUp(
  {disk, random}: Env,
  {file, passphraseFile}: BackupOptions,
  take: () => Promise<Taken>,
): Promise<Listing<BackupRow>> {
  const passphrase = passphraseFile === null ? null : await readPassword(disk, passphraseFile)
  const {content, cluster, revision, keys, source, ending} = await take()
  const kept = passphrase === null ? content : sealed(content, passphrase, random)
  const path = file ?? `${encodeURIComponent(cluster)}-${revision}.${ending}${passphrase === null ? '' : '.sealed'}`
  await requireNewFile(disk, path)
  await createPrivately(path, kept)
  const sha256 = createHash('sha256').update(kept).digest('hex')
  return {rows: [{file: path, cluster, revision, keys, bytes: kept.length, sha256}], source, warnings: []}
}

/**
 * Reads the metadata records. If their revision is compacted meanwhile, reading starts again at a later one.
 * `withStats` adds the servers' reports, which commands with `--snapshot` then show. Errors: META_COMPACTED; NOT_FOUND
 * if there is no metadata.
 */
export async function takeRecords(session: Session, {withStats}: {readonly withStats: boolean}): Promise<Taken> {
  const takenAt = new Date(session.env.clock.wallMs()).toISOString()
  for (let attempt = 1; ; attempt++) {
    try {
      if (!withStats) return await recordsOf(await session.readAnew(), takenAt)
      const {bundled} = await import('../../snapshot/bundle/bundled.js')
      const snapshot = await collectSnapshot(session)
      const reading = await session.readingAt(snapshot.metadata.revision)
      return await recordsOf(reading, takenAt, {bundle: bundled(snapshot)})
    } catch (thrown) {
      if (!isError(thrown, 'META_COMPACTED') || attempt === attemptsMax) throw thrown
    }
  }
}

/**
 * Errors: META_REFUSED if the metadata is not in an etcd or the user lacks the permission; DATA_CORRUPT if the snapshot
 * is incomplete.
 */
export async function takeEtcd(session: Session): Promise<Taken> {
  if (!session.isLive) throw misuse('--etcd-snapshot needs a running etcd')
  const [{clustersIn, readContent}, reader, place] = await Promise.all([
    import('../../../meta/offline/content-file.js'),
    session.connections.reader(),
    session.connections.place(),
  ])
  const content = await buffer(reader.snapshot(session.signal))
  // This also checks that the snapshot is complete, because etcd appends its SHA-256.
  const {kvs, revision} = readContent(content, {path: `the snapshot of ${place}`, revision: null})
  const cluster = clustersIn({kvs, revision}).join(',')
  return {content, cluster, revision, keys: kvs.size, source: place, ending: 'db'}
}

async function recordsOf(
  meta: MetaReading,
  takenAt: string,
  more: Readonly<Record<string, unknown>> = {},
): Promise<Taken> {
  const lines = await Array.fromAsync(backupLines(meta, takenAt, more))
  // The first and the last line are not keys.
  const keys = lines.length - 2
  if (keys === 0) throw noMetadata(meta)
  const {cluster} = meta.keys
  const content = Buffer.from(lines.join(''))
  return {content, cluster, revision: meta.revision, keys, source: sourceOf(meta), ending: 'backup.jsonl'}
}
