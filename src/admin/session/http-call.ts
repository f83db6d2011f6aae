/**
 * One HTTP request with Node's own client. It loads faster than a larger client, which matters to a command that sends
 * only a few requests.
 */

import type {ClientRequest} from 'node:http'
import {systemClock} from '../../env/clock.js'
import {readToEnd} from '../../env/read-to-end.js'

export interface HttpTls {
  readonly ca: Buffer | null
  readonly certificate: Buffer | null
  readonly key: Buffer | null
  readonly isInsecure: boolean
  /** Whether the certificate must name the address. */
  readonly checksHost: boolean
}

export interface HttpCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | null
  readonly tls: HttpTls | null
  readonly signal: AbortSignal
  /** The call fails if the server is silent for this long. */
  readonly silenceMs?: number
  /** For work of any length: while the reply is outstanding, the server is probed this often, and has as long to answer. */
  readonly probeEveryMs?: number
}

export interface HttpReply {
  readonly status: number
  readonly body: string
  /** The server's clock according to the `Date` header, in milliseconds; null if there is none. */
  readonly clockMs: number | null
}

/** No valid reply of a master is larger. */
const bodyBytesMax = 256 * 1024 * 1024
const tooLarge = () => new Error(`the reply is larger than ${bodyBytesMax} bytes`)

/** Rejects if no complete reply arrives; the error's `code` names the reason. */
export async function httpCall(
  url: string,
  {headers, body, tls, silenceMs, probeEveryMs, ...how}: HttpCall,
): Promise<HttpReply> {
  const {request} = url.startsWith('https:') ? await import('node:https') : await import('../../env/net/node-http.js')
  const secure = tls === null ? {} : tlsOptions(tls)
  // Node announces the body of a DELETE only if its length is given.
  const length = body === null ? {} : {'content-length': String(Buffer.byteLength(body))}
  return new Promise((resolve, reject) => {
    const call = request(url, {...how, headers: {...headers, ...length}, timeout: silenceMs, ...secure}, (reply) => {
      const clockMs = Date.parse(reply.headers.date ?? '') || null
      const answer = (bytes: Buffer) => resolve({status: reply.statusCode ?? 0, body: bytes.toString(), clockMs})
      readToEnd(reply, bodyBytesMax, tooLarge).then(answer, reject)
    })
    call.on('error', (error) => withCertificateFault(error, tls).then(reject, () => reject(error)))
    if (silenceMs !== undefined) call.on('timeout', () => call.destroy())
    if (probeEveryMs !== undefined)
      endIfSilent(call, `${new URL(url).origin}/?probe`, {...how, headers, tls, silenceMs: probeEveryMs})
    call.end(body ?? undefined)
  })
}

/** A server that refuses a client certificate hangs up without a reason. */
async function withCertificateFault(error: NodeJS.ErrnoException, tls: HttpTls | null): Promise<Error> {
  if (error.code !== 'ECONNRESET' || tls?.certificate == null) return error
  const {clientCertificateFault} = await import('../../env/net/certificate.js')
  const fault = clientCertificateFault(tls.certificate, systemClock.wallMs())
  return fault === null ? error : Object.assign(error, {message: `${error.message}; ${fault}`})
}

/** Nothing else ends a call to a frozen server. One that refuses the probe may be finishing its requests before it stops. */
function endIfSilent(call: ClientRequest, url: string, probe: Omit<HttpCall, 'body'> & {silenceMs: number}): void {
  const timer = systemClock.after(probe.silenceMs, async () => {
    const failure = await httpCall(url, {...probe, method: 'GET', body: null}).then(() => null, Object)
    if (failure !== null && failure.code !== 'ECONNREFUSED') call.destroy(new Error('no response, not even to a probe'))
    else if (!call.destroyed) endIfSilent(call, url, probe)
  })
  call.once('close', () => timer.cancel())
}

export function tlsOptions({ca, certificate, key, isInsecure, checksHost}: HttpTls) {
  return {
    ...(ca === null ? {} : {ca}),
    ...(certificate === null ? {} : {cert: certificate}),
    ...(key === null ? {} : {key}),
    rejectUnauthorized: !isInsecure,
    ...(checksHost ? {} : {checkServerIdentity: () => undefined}),
  }
}
