/** Where a storage is, in one spelling: for the audit log, and to compare it with those that the operator allows. */
import {resolve} from 'node:path'
import type {BackupStorage, S3Storage} from '../entity/backup.js'
import {paramError} from '../errors/coded-error.js'

/** The parts of `[http[s]://]HOST[:PORT]`; null for anything else, such as a password or a path in it. */
export function parseEndpoint(text: string): {readonly scheme: string | undefined; readonly host: string} | null {
  const [, scheme, host] = /^(?:(https?):\/\/)?([^/\\\s@?#]+)\/?$/.exec(text) ?? []
  return host !== undefined && URL.canParse(`http://${host}`) ? {scheme, host} : null
}

/** Whether the bucket is a mere name, and requests stay below the prefix: a URL resolves `.` and `..` in its path. */
export function isPlainPath({bucket, prefix}: Pick<S3Storage, 'bucket' | 'prefix'>): boolean {
  return !/[/\\@]/.test(bucket) && [bucket, ...prefix.split('/')].every((part) => part !== '.' && part !== '..')
}

/** `https://HOST:PORT/BUCKET/PREFIX`, or the path of a directory. It has no credentials. */
export function storageAddress(storage: BackupStorage): string {
  if (storage.kind === 'directory') return resolve(storage.path)
  const {endpoint, isSecure, bucket, prefix} = storage
  return joined(`${isSecure ? 'https' : 'http'}://${endpoint}`, [bucket, prefix])
}

/**
 * Whether the storage is one of `allowed`, or below one. An empty list allows all. An entry without a scheme stands for
 * both, and one that is no address allows nothing.
 */
export function isAllowed(storage: BackupStorage, allowed: readonly string[]): boolean {
  const address = `${storageAddress(storage)}/`
  const isBelow = (place: string) => address.startsWith(place.endsWith('/') ? place : `${place}/`)
  return allowed.length === 0 || allowed.flatMap(addressesIn).some(isBelow)
}

function addressesIn(entry: string): string[] {
  if (entry.startsWith('/')) return [resolve(entry)]
  const [, endpoint = '', path = ''] = /^((?:https?:\/\/)?[^/]*)\/?(.*)$/s.exec(entry) ?? []
  const parsed = parseEndpoint(endpoint)
  if (parsed === null) return []
  const schemes = parsed.scheme === undefined ? ['http', 'https'] : [parsed.scheme]
  return schemes.map((scheme) => joined(`${scheme}://${parsed.host}`, [path]))
}

function joined(url: string, parts: readonly string[]): string {
  return [new URL(url).origin, ...parts.filter((part) => part !== '')].join('/')
}

/** A region becomes a part of the name of a host. */
export function isRegion(text: string): boolean {
  return /^[\w-]{1,40}$/.test(text)
}

export function amazonHost(service: 's3' | 'sts', region: string): string {
  if (!isRegion(region)) throw paramError(`${region.slice(0, 100)} is not the name of a region`)
  return `${service}.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
}

/** The region that the host of Amazon, Huawei OBS or Volcengine TOS names, or else `fallback`. */
export function regionOf(host: string, fallback = 'us-east-1'): string {
  const regional =
    /^(?:s3\.(?:dualstack\.)?|obs\.|tos-s3-)([\w-]+)\.(?:amazonaws|myhuaweicloud|i?volces|i?bytepluses)\./
  return regional.exec(host)?.[1] ?? fallback
}
