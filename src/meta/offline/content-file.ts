/** Reads a file of metadata: an etcd database or a backup of vearchctl. Its first bytes show which one it is. */
import {Buffer} from 'node:buffer'
import {CodedError, misuse, notFound} from '../../errors/coded-error.js'
import type {MetaContent} from '../reading.js'
import {readEtcdSnapshot} from './etcd-snapshot.js'
import {backupFormat, readMetaBackup} from './meta-backup.js'

export interface ContentFileOptions {
  readonly path: string
  /** The last revision if null. */
  readonly revision: number | null
}

/** Errors: DATA_CORRUPT, META_COMPACTED, NOT_FOUND; each names the file. */
export function readContent(bytes: Uint8Array, {path, revision}: ContentFileOptions): MetaContent {
  try {
    return formatOf(bytes) === 'etcd snapshot' ? readEtcdSnapshot(bytes, revision) : readMetaBackup(bytes, revision)
  } catch (thrown) {
    if (!(thrown instanceof CodedError)) throw thrown
    const {errorName, detail, hint} = thrown
    throw new CodedError(errorName, `${path}: ${detail}`, {cause: thrown, hint})
  }
}

export function formatOf(bytes: Uint8Array): 'etcd snapshot' | 'backup' {
  const opening = `{"format":"${backupFormat}"`
  const isBackup = Buffer.from(bytes.subarray(0, opening.length)).toString('latin1') === opening
  return isBackup ? 'backup' : 'etcd snapshot'
}

/** The names of the clusters that have keys in the file. */
export function clustersIn({kvs}: MetaContent): string[] {
  return [...new Set([...kvs.keys()].flatMap((key) => /^\/([^/]+)\//.exec(key)?.[1] ?? []))]
}

/** The only cluster that has keys in the file. Throws USAGE if there are several, and NOT_FOUND if there is none. */
export function onlyCluster(content: MetaContent, path: string): string {
  const clusters = clustersIn(content)
  const [name, ...others] = clusters
  if (name === undefined) throw notFound(`${path} contains no metadata of a cluster`)
  if (others.length === 0) return name
  throw misuse(`${path} contains the metadata of several clusters`, `choose one with --cluster: ${clusters.join(', ')}`)
}
