/**
 * The storage that a command names: `/mnt/backups` or `s3://BUCKET/PREFIX`. The credentials come from the environment or
 * from a file, never from the command line, which other users of the machine can see.
 */
import {resolve} from 'node:path'
import type {ObjectStore} from '../../../backup/object-calls.js'
import {openObjectStore} from '../../../backup/object-store.js'
import {isPlainPath, parseEndpoint, storageAddress} from '../../../backup/storage-address.js'
import type {BackupStorage} from '../../../entity/backup.js'
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {CodedError} from '../../../errors/coded-error.js'
import {readText} from '../../session/text-file.js'

/** The flags beside the one that names the storage. */
interface StorageFlags {
  readonly endpoint?: string | undefined
  readonly region?: string | undefined
  /** A file in the format of `~/.aws/credentials`, of which the first profile is read. */
  readonly credentials?: string | undefined
}

/** The variables that the tools of Amazon use too. */
export interface StorageVariables {
  readonly AWS_ACCESS_KEY_ID?: string | undefined
  readonly AWS_SECRET_ACCESS_KEY?: string | undefined
  readonly AWS_ENDPOINT_URL?: string | undefined
  readonly AWS_REGION?: string | undefined
}

export interface NamedStorage {
  /** For a request to a master. */
  readonly body: object
  /** For the journal; it has no credentials. */
  readonly address: string
  /** Whether it is a bucket without a prefix, the only storage that Vearch knows. */
  readonly isPlainBucket: boolean
  /** For reading it from here. */
  readonly store: ObjectStore
}

/** Errors: USAGE, NOT_FOUND. */
export async function namedStorage(
  place: string,
  flags: StorageFlags,
  env: Env,
  variables: StorageVariables,
): Promise<NamedStorage> {
  const storage = await storageAt(place, flags, env, variables)
  const isPlainBucket = storage.kind === 's3' && storage.prefix === ''
  return {
    body: storageBody(storage),
    address: storageAddress(storage),
    isPlainBucket,
    store: openObjectStore(storage, env),
  }
}

async function storageAt(
  place: string,
  {endpoint, region, credentials}: StorageFlags,
  {disk}: Env,
  variables: StorageVariables,
): Promise<BackupStorage> {
  const [, scheme] = /^(\w+):\/\//.exec(place) ?? []
  if (scheme === undefined) return {kind: 'directory', path: resolve(place)}
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)\/?(.*?)\/*$/.exec(place) ?? []
  if (bucket === undefined || !isPlainPath({bucket, prefix})) {
    throw new CodedError('USAGE', sentence`${place} is not a storage`, {
      hint: sentence`examples: /mnt/backups, s3://BUCKET/PREFIX`,
    })
  }
  const url = endpoint ?? (variables.AWS_ENDPOINT_URL || 'https://s3.amazonaws.com')
  const server = parseEndpoint(url)
  if (server === null) throw new CodedError('USAGE', sentence`--endpoint ${url} is not an address`)
  const {accessKey, secretKey} =
    credentials === undefined
      ? {accessKey: variables.AWS_ACCESS_KEY_ID ?? '', secretKey: variables.AWS_SECRET_ACCESS_KEY ?? ''}
      : credentialsIn(await readText(disk, credentials, {isSecret: true}))
  if (accessKey === '' || secretKey === '') {
    throw new CodedError('USAGE', sentence`there are no credentials for ${place}`, {
      hint: sentence`set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file with --credentials`,
    })
  }
  const where = {endpoint: server.host, isSecure: server.scheme === 'https', bucket, prefix}
  return {kind: 's3', ...where, region: region ?? (variables.AWS_REGION || 'us-east-1'), accessKey, secretKey}
}

function credentialsIn(text: string): {accessKey: string; secretKey: string} {
  const settingOf = (name: string) => new RegExp(`^\\s*${name}\\s*=\\s*(\\S+)\\s*$`, 'im').exec(text)?.[1] ?? ''
  return {accessKey: settingOf('aws_access_key_id'), secretKey: settingOf('aws_secret_access_key')}
}

/** The keys of a request to a master that name the storage. */
function storageBody(storage: BackupStorage): object {
  if (storage.kind === 'directory') return {directory: storage.path}
  const {endpoint, isSecure: use_ssl, region, bucket: bucket_name, prefix, accessKey: access_key, secretKey} = storage
  return {s3_param: {endpoint, use_ssl, region, bucket_name, prefix, access_key, secret_key: secretKey}}
}
