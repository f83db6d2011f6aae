import {Agent, buildConnector, type Dispatcher, request as undiciRequest} from 'undici'
import type {TlsDialOptions} from './network.js'

type RequestOptions = Omit<NonNullable<Parameters<typeof undiciRequest<null>>[1]>, 'signal'> & {
  readonly signal?: AbortSignal
}

export type NodeRequest = typeof request

/**
 * undici's `request`, but it rejects as soon as the signal is aborted. While undici connects, which may take 10 s, it
 * ignores both the signal and `headersTimeout`.
 */
export function request(url: string | URL, options: RequestOptions): Promise<Dispatcher.ResponseData> {
  const {signal} = options
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const abandon = () => reject(signal?.reason)
    signal?.addEventListener('abort', abandon)
    undiciRequest(url, options)
      .then(resolve, reject)
      .finally(() => signal?.removeEventListener('abort', abandon))
  })
}

/**
 * HTTP requests between nodes, whose URLs begin with `http:`. With `tls`, they go to the same address by HTTPS. The options are
 * read for each connection, because a certificate may be renewed.
 */
export function nodeRequest(tls: TlsDialOptions | null): NodeRequest {
  if (tls === null) return request
  const dispatcher = new Agent({
    connect: (target, callback) => buildConnector(tls as buildConnector.BuildOptions)(target, callback),
  })
  return (url, options) => request(String(url).replace(/^http:/, 'https:'), {dispatcher, ...options})
}
