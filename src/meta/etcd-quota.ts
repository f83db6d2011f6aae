/** What an etcd tells over HTTP. */

import {get as getSecurely} from 'node:https'
import {text} from 'node:stream/consumers'
import {withoutScheme} from '../entity/server.js'
import type {Clock} from '../env/clock.js'
import {get} from '../env/net/node-http.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {type EtcdTls, etcdTlsOptions, speaksNoTls} from './etcd-tls.js'

const timeoutMsMax = 1_000

interface PageOptions {
  readonly signal?: AbortSignal | undefined
  readonly timeoutMs?: number | undefined
  readonly tls?: EtcdTls | undefined
}

/**
 * The largest size that the database of an etcd may reach; null if it is unlimited, or if etcd does not say. Only the
 * metrics have it.
 */
export async function etcdQuota(endpoint: string, clock: Pick<Clock, 'after'>, options: PageOptions = {}) {
  // `metrics` is in the text format of Prometheus.
  const metrics = (await etcdPage(endpoint, '/metrics', clock, options)) ?? ''
  const [, bytes = '0'] = /^etcd_server_quota_backend_bytes (\S+)$/m.exec(metrics) ?? []
  return Number(bytes) > 0 ? Number(bytes) : null
}

/** The body, whatever the status is; null if there is no answer within a second. */
export async function etcdPage(
  endpoint: string,
  path: string,
  clock: Pick<Clock, 'after'>,
  {signal: given, timeoutMs = timeoutMsMax, tls}: PageOptions,
): Promise<string | null> {
  const ask = (isSecure: boolean, signal: AbortSignal) =>
    new Promise<string>((resolve, reject) => {
      const url = `${isSecure ? 'https' : 'http'}://${withoutScheme(endpoint)}${path}`
      const options = {signal, agent: false, ...etcdTlsOptions(endpoint, tls)}
      ;(isSecure ? getSecurely : get)(url, options, (answer) => resolve(text(answer))).on('error', reject)
    })
  const isSecure = tls !== undefined || endpoint.startsWith('https:')
  return withTimeout({clock, signal: given}, Math.min(timeoutMs, timeoutMsMax), (signal) =>
    ask(isSecure, signal).catch((thrown) => (tls?.isOptional && speaksNoTls(thrown) ? ask(false, signal) : null)),
  ).catch(() => null)
}
