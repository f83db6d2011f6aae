import {Agent, buildConnector, type Dispatcher, request as undiciRequest} from 'undici'
import {orAborted} from '../tasks/or-aborted.js'
import type {TlsDialOptions} from './network.js'

type RequestOptions = Omit<NonNullable<Parameters<typeof undiciRequest<null>>[1]>, 'signal'> & {
  readonly signal?: AbortSignal
}

export type NodeRequest = typeof request

/**
 * undici's `request`, but it rejects as soon as the signal is aborted. While undici connects, which may take 10 s, it
 * ignores both the signal and `headersTimeout`.
 */
export async function request(url: string | URL, options: RequestOptions): Promise<Dispatcher.ResponseData> {
  options.signal?.throwIfAborted()
  return orAborted(undiciRequest(url, options), options.signal)
}

/**
 * HTTP requests between nodes, whose URLs begin with `http:`. With `tls`, they go to the same address by HTTPS. The options are
 * read for each connection, because a certificate may be renewed. The connect timeout is short, so that a caller still has
 * time to ask the next node when a host is down.
 */
export function nodeRequest(tls: TlsDialOptions | null, connectTimeoutMs = 3_000): NodeRequest {
  const dispatcher = new Agent({
    connect: (target, callback) =>
      buildConnector({...tls, timeout: connectTimeoutMs} as buildConnector.BuildOptions)(target, callback),
  })
  const scheme = tls === null ? 'http:' : 'https:'
  return (url, options) => request(String(url).replace(/^http:/, scheme), {dispatcher, ...options})
}
