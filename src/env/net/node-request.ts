import {Agent, buildConnector, type Dispatcher, request as undiciRequest} from 'undici'
import type {TlsDialOptions} from './network.js'

type RequestOptions = Omit<NonNullable<Parameters<typeof undiciRequest<null>>[1]>, 'signal'> & {
  readonly signal?: AbortSignal
}

export type NodeRequest = typeof request

/** Rejects as soon as the signal is aborted. undici would first finish connecting, for up to 10 s, which `headersTimeout` does not cover either. */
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
