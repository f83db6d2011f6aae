/**
 * Tests whether each part of a target can be reached, and what answers there. Each part has its own timeout, so that
 * one without an answer does not hide the results of the others.
 */

import {isObject} from '../../../entity/json.js'
import {withTimeout} from '../../../env/tasks/with-timeout.js'
import {CodedError, networkReason, toCodedError} from '../../../errors/coded-error.js'
import type {HttpReply} from '../http-call.js'
import type {Listing} from '../listing.js'
import {objectOrNull} from '../loose-json.js'
import type {Session} from '../session.js'

export interface TestedPart {
  readonly part: 'metadata' | 'records' | 'master' | 'account'
  readonly address: string
  readonly state: 'ok' | 'unreachable' | 'refused' | 'missing'
  readonly ms: number
  readonly detail: string
}

/** The timeout of each part. */
const partTimeoutMs = 3_000

export async function testTarget(session: Session): Promise<Listing<TestedPart>> {
  const rows = (await Promise.all([metadataParts(session), masterParts(session)])).flat()
  const isOk = rows.every(({state}) => state === 'ok')
  const isDown = rows.every(({state}) => state === 'unreachable')
  return {rows, source: null, warnings: [], exit: isOk ? 'ok' : isDown ? 'unreachable' : 'partial'}
}

async function metadataParts(session: Session): Promise<TestedPart[]> {
  const {connections, target} = session
  const [place, cluster] = await Promise.all([connections.place(), connections.cluster()])
  const options = {signal: session.signal, timeoutMs: partTimeoutMs}
  const parts: TestedPart[] = []
  if (target.snapshot === null) {
    const metadata = await tested(session, 'metadata', place, async () => {
      const {version, revision, dbBytes} = await (await session.observed()).status(options)
      return `version ${version}, revision ${revision}, database size ${dbBytes} bytes`
    })
    parts.push(metadata)
    if (metadata.state !== 'ok') return parts
  }
  const records = await tested(session, 'records', `cluster ${cluster}`, async () => {
    const meta = await session.reading()
    for await (const _ of meta.scan(meta.keys.all, {keysOnly: true})) return `metadata found, revision ${meta.revision}`
    return ''
  })
  const isMissing = records.state === 'ok' && records.detail === ''
  parts.push(isMissing ? {...records, state: 'missing', detail: 'this etcd has no cluster with this name'} : records)
  return parts
}

async function masterParts(session: Session): Promise<TestedPart[]> {
  if (session.target.snapshot !== null) return []
  const [urls, {httpCall}, tls] = await Promise.all([
    session.masterUrls(),
    import('../http-call.js'),
    session.connections.httpTls(),
  ])
  const masters = await Promise.all(
    urls.map((url) =>
      tested(session, 'master', url, () =>
        withTimeout({clock: session.env.clock, signal: session.signal}, partTimeoutMs, async (signal) =>
          describeMaster(await httpCall(`${url}/`, {method: 'GET', headers: {}, body: null, tls, signal})),
        ),
      ),
    ),
  )
  if (masters.every(({state}) => state !== 'ok')) return masters
  const {user} = await session.connections.credentials()
  const account = await tested(session, 'account', user, async () => {
    const {data} = await (await session.masters()).get('/dbs').catch((thrown: unknown) => {
      // The password is checked before the privilege.
      if (toCodedError(thrown).detail.includes("don't have privilege")) return {data: {}}
      throw thrown
    })
    if (Array.isArray(data)) return `logged in, ${data.length} dbs visible`
    return isObject(data) ? 'logged in' : 'logged in, no dbs visible'
  })
  return [...masters, account]
}

/** The name and the version that a master returns for `GET /`. */
function describeMaster({status, body}: HttpReply): string {
  const data = objectOrNull(body)?.data
  const {name, version} = isObject(data) ? data : {}
  if (typeof name !== 'string') return `HTTP status ${status}, not a response of a master`
  const build = isObject(version) ? version.build_version : undefined
  return typeof build === 'string' && build !== '' ? `cluster ${name}, version ${build}` : `cluster ${name}`
}

async function tested(
  {env, signal}: Session,
  part: TestedPart['part'],
  address: string,
  ask: () => Promise<string>,
): Promise<TestedPart> {
  const startedAtMs = env.clock.nowMs()
  const ms = () => Math.round(env.clock.nowMs() - startedAtMs)
  try {
    const detail = await ask()
    return {part, address, state: 'ok', ms: ms(), detail}
  } catch (thrown) {
    signal.throwIfAborted()
    const {errorName} = toCodedError(thrown)
    const detail = thrown instanceof CodedError ? thrown.detail : networkReason(thrown)
    const isRefused = errorName === 'AUTHENTICATION_FAILED' || errorName === 'META_REFUSED'
    return {part, address, state: isRefused ? 'refused' : 'unreachable', ms: ms(), detail}
  }
}
