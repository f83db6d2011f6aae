/** Where the requests for a bucket go, and for which region they are signed. Pure. */
import type {S3Storage} from '../entity/backup.js'
import type {S3Answer} from './s3-answer.js'
import {childText, parseXml} from './s3-xml.js'
import {amazonHost, isRegion, regionOf} from './storage-address.js'

export interface S3Route {
  /** The URL of the bucket, without a slash at its end. */
  readonly base: string
  readonly region: string
}

/** These providers want the name of a bucket as a part of the host's name. All others accept it in the path. */
const provider =
  /(?:^|\.)(amazonaws\.com(?:\.cn)?|aliyuncs\.com|myqcloud\.com|myhuaweicloud\.(?:com|eu)|i?volces\.com|i?bytepluses\.com)(?::\d+)?$/
/** Amazon's global host, and those of its regions. */
const ofAmazon = /^s3(\.[\w-]+)?\.amazonaws\.com(\.cn)?$/

export function s3Route({endpoint, bucket, isSecure, region, isVirtualHosted}: S3Storage): S3Route {
  const scheme = isSecure ? 'https' : 'http'
  const host = endpoint === 's3.amazonaws.com' ? amazonHost('s3', region) : endpoint
  // A certificate for *.host does not cover a name with a dot, and other signs would end the name of the host.
  const isInHost = (isVirtualHosted || provider.test(host)) && (isSecure ? /^[\w-]+$/ : /^[\w.-]+$/).test(bucket)
  return {
    base: isInHost ? `${scheme}://${bucket}.${host}` : `${scheme}://${host}/${encodeURIComponent(bucket)}`,
    region,
  }
}

/**
 * Where an answer sends the request for `path`; null if nowhere else, or to where it must not go. A request stays with
 * the same object, scheme and port, and within the host of the endpoint or the domain of a known provider, so a redirect
 * cannot lead round `backup_endpoints`.
 */
export function redirected(storage: S3Storage, from: S3Route, path: string, answer: S3Answer): S3Route | null {
  const {status, headers, body} = answer
  if (![301, 302, 307, 308, 400].includes(status)) return null
  const error = parseXml(body)
  const named = String(headers['x-amz-bucket-region'] ?? (error && childText(error, 'Region')) ?? '')
  const moved = status === 400 ? null : movedBase(storage, from, path, headers.location)
  const movedHost = moved === null ? '' : new URL(moved).host.replace(`${storage.bucket}.`, '')
  const region = isRegion(named) ? named : regionOf(movedHost, from.region)
  if (region === from.region) return moved === null || moved === from.base ? null : {base: moved, region}
  if (ofAmazon.test(storage.endpoint)) return s3Route({...storage, endpoint: amazonHost('s3', region), region})
  return {base: moved ?? from.base, region}
}

function movedBase({endpoint, bucket}: S3Storage, from: S3Route, path: string, location: unknown): string | null {
  if (typeof location !== 'string' || !URL.canParse(location)) return null
  const [to, before] = [new URL(location), new URL(`${from.base}/${path}`)]
  const domain = provider.exec(endpoint)?.[1] ?? new URL(`http://${endpoint}`).hostname
  if (to.protocol !== before.protocol || to.port !== before.port || !`.${to.hostname}`.endsWith(`.${domain}`))
    return null
  const base = to.hostname.startsWith(`${bucket}.`) ? to.origin : `${to.origin}/${encodeURIComponent(bucket)}`
  return new URL(`${base}/${path}`).pathname === to.pathname ? base : null
}
