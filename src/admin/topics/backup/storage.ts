/**
 * The storage that a command names: `/mnt/backups` or `s3://BUCKET/PREFIX`. The credentials come from the environment or
 * from a file, never from the command line, which other users of the machine can see. Without them, none are sent, and
 * the command and each server use their own.
 */
import {resolve} from 'node:path'
import type {ObjectStore, StoreEnv} from '../../../backup/object-calls.js'
import {openObjectStore} from '../../../backup/object-store.js'
import {credentialsInText, credentialsInVariables} from '../../../backup/s3-credentials.js'
import {isPlainPath, parseEndpoint, regionOf, storageAddress} from '../../../backup/storage-address.js'
import type {BackupStorage} from '../../../entity/backup.js'
import {sentence} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import type {Env} from '../../../env/env.js'
import {misuse} from '../../../errors/coded-error.js'
import {readText} from '../../session/text-file.js'

/** The flags beside the one that names the storage. */
export interface StorageFlags {
  readonly endpoint?: string | undefined
  readonly region?: string | undefined
  /** A file in the format of `~/.aws/credentials`, of which the first profile is read. */
  readonly credentials?: string | undefined
  readonly 'virtual-hosted'?: boolean | undefined
}

/** The variables that the tools of Amazon use too. */
export type StorageVariables = Readonly<Record<string, string | undefined>>

export interface NamedStorage {
  /** For a request to a master. */
  readonly body: object
  /** For the journal; it has no credentials. */
  readonly address: string
  /** What follows `--from` in a command that names it again. */
  readonly words: string
  /** Whether it is a bucket without a prefix, the only storage that Vearch knows. */
  readonly isPlainBucket: boolean
  /** For reading it from here. */
  readonly store: ObjectStore
}

/** Errors: USAGE, NOT_FOUND. */
export async function namedStorage(
  place: string,
  flags: StorageFlags,
  env: Env & StoreEnv,
  variables: StorageVariables,
): Promise<NamedStorage> {
  const storage = await storageAt(place, flags, env, variables)
  const given = (['endpoint', 'region', 'credentials'] as const).filter((name) => flags[name])
  const words = [place, ...given.map((name) => `--${name}=${flags[name]}`)].map(shellWord).join(' ')
  return {
    body: storageBody(storage),
    address: storageAddress(storage),
    words: flags['virtual-hosted'] ? `${words} --virtual-hosted` : words,
    isPlainBucket: storage.kind === 's3' && storage.prefix === '',
    store: openObjectStore(storage, env),
  }
}

async function storageAt(
  place: string,
  {endpoint, region, credentials, 'virtual-hosted': isVirtualHosted}: StorageFlags,
  {disk}: Env,
  variables: StorageVariables,
): Promise<BackupStorage> {
  if (!/^(\w+:\/\/|s3:)/i.test(place)) {
    if (!(endpoint || region || credentials || isVirtualHosted)) return {kind: 'directory', path: resolve(place)}
    throw misuse(sentence`${place} is a directory, so the flags for S3 do not apply; a bucket is s3://BUCKET/PREFIX`)
  }
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)\/?(.*?)\/*$/.exec(place) ?? []
  if (bucket === undefined || !isPlainPath({bucket, prefix})) {
    throw misuse(sentence`${place} is not a storage`, sentence`examples: /mnt/backups, s3://BUCKET/PREFIX`)
  }
  const url = endpoint ?? (variables.AWS_ENDPOINT_URL_S3 || variables.AWS_ENDPOINT_URL || 'https://s3.amazonaws.com')
  const server = parseEndpoint(url)
  if (server === null) {
    const hint = sentence`write it as http://HOST:PORT or https://HOST, without a path or a password`
    throw misuse(sentence`--endpoint ${url.replace(/^(\w+:\/\/)?.*@/s, '$1…@')} is not an address`, hint)
  }
  const keys =
    credentials === undefined
      ? credentialsInVariables(variables)
      : credentialsInText(await readText(disk, credentials, {isSecret: true}))
  if (keys === null && credentials !== undefined) {
    throw misuse(
      sentence`there are no credentials for ${place}`,
      sentence`set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file with --credentials`,
    )
  }
  return {
    ...{kind: 's3', endpoint: server.host, isSecure: server.scheme !== 'http', bucket, prefix, isVirtualHosted},
    region: region ?? (variables.AWS_REGION || variables.AWS_DEFAULT_REGION || regionOf(server.host)),
    ...(keys ?? {accessKey: '', secretKey: ''}),
  }
}

/** The keys of a request to a master that name the storage. */
function storageBody(storage: BackupStorage): object {
  if (storage.kind === 'directory') return {directory: storage.path}
  const {endpoint, isSecure: use_ssl, region, bucket: bucket_name, prefix, accessKey: access_key, secretKey} = storage
  // Masters of earlier versions refuse keys that they do not know.
  const newer = {session_token: storage.sessionToken, virtual_hosted: storage.isVirtualHosted}
  const given = Object.fromEntries(Object.entries(newer).filter(([, value]) => value))
  return {s3_param: {endpoint, use_ssl, region, bucket_name, prefix, access_key, secret_key: secretKey, ...given}}
}
