/** Takes a snapshot from within a master or a router, with the connections and the key of that process. */
import type {Config} from '../../config/config.js'
import type {LoadedConfig} from '../../config/loaded.js'
import {basicAuth} from '../../entity/basic-auth.js'
import {isObject, jsonOrNull} from '../../entity/json.js'
import type {NodeRequest} from '../../env/net/node-request.js'
import {CodedError} from '../../errors/coded-error.js'
import {errorNameOf} from '../../errors/codes.js'
import {authorityOf} from '../../node/etcd-spec.js'
import {httpSend} from '../../router/http-send.js'
import type {RouterOptions} from '../../router/router.js'
import {answered} from './answer.js'
import type {ClusterSnapshot} from './cluster-snapshot.js'
import {collect} from './collect.js'
import {metadataSource} from './metadata-source.js'
import {routerReportIn} from './reports.js'

export interface NodeSources extends Pick<RouterOptions, 'env' | 'store' | 'keys' | 'rpc'> {
  readonly config: Config
  /** As the nodes of the cluster call each other. */
  readonly request: NodeRequest
}

const nodeTimeoutMs = 3_000
const metadataTimeoutMs = 2_000

/** `loaded` is the configuration file of this process; null without one. */
export function snapshotInNode(
  parts: NodeSources,
  loaded: LoadedConfig | null,
  signal: AbortSignal = new AbortController().signal,
): Promise<ClusterSnapshot> {
  const {config, env, store, keys, rpc, request} = parts
  const send = httpSend(request)
  // Like the calls between nodes, these have the cluster's own key.
  const authorization = basicAuth('root', config.global.signkey)
  const get = async (url: string, signal: AbortSignal) => {
    const call = {method: 'GET', headers: {authorization}, body: null, timeoutMs: nodeTimeoutMs, signal} as const
    const answer = await send(url, call).catch((thrown: Error) => {
      // With any other code it would count as a process that works and refuses the question.
      throw new CodedError('SERVICE_UNAVAILABLE', thrown.message || thrown.name, {cause: thrown})
    })
    return dataOf(answer)
  }
  const scheme = config.tls?.http === true ? 'https' : 'http'
  return collect(
    {
      metadata: metadataSource(store, keys, 'etcd'),
      metadataTimeoutMs,
      store,
      masters: config.masters.map(({address, api_port}) => {
        const url = `${scheme}://${authorityOf(address, api_port)}`
        return {url, get: async (path, signal) => ({data: await get(`${url}${path}`, signal)})}
      }),
      nodes: rpc,
      router: async (address, signal) => routerReportIn(await get(`${scheme}://${address}/`, signal)),
      ...(loaded === null ? {} : {config: answered(loaded, {from: 'config', path: loaded.path, line: null})}),
      clock: env.clock,
    },
    {signal, nodeTimeoutMs},
  )
}

function dataOf({body, status}: {readonly body: Uint8Array; readonly status: number}): unknown {
  const envelope = jsonOrNull(body)
  if (!isObject(envelope) || typeof envelope.code !== 'number')
    throw new CodedError('SERVICE_UNAVAILABLE', `status ${status}, from another program`)
  if (envelope.code === 0) return envelope.data
  throw new CodedError(errorNameOf(envelope.code), typeof envelope.msg === 'string' ? envelope.msg : `status ${status}`)
}
