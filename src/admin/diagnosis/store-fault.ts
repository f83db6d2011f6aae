/** What is wrong with an etcd that does not answer, and the command that brings it back. Pure. */

import type {LoadedConfig} from '../../config/loaded.js'
import {addressIn, type PortState} from '../../env/net/port-state.js'
import {noTlsGreeting, speaksNoTls} from '../../meta/etcd-tls.js'
import {authorityOf} from '../../node/etcd-spec.js'
import {type Message, texts} from '../messages/message.js'
import {isVearch} from '../session/product/product.js'
import {isThere, isTlsMismatch} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {registeredMaster} from '../snapshot/states/registered-master.js'
import {endAndStartAgain, type Started, startAgain, usualStart} from './remedies/start-commands.js'

const say = texts({
  'store.fault': 'etcd[ at {endpoints}][, which master {master} runs,] does not respond[; to see why: {next}]',
  'store.fault.open':
    'etcd at {endpoints}[, which master {master} runs,] accepts connections but does not respond: it is busy or frozen[, or {origin} is wrong][, or {tlsKey} is set although etcd does not use TLS yet]; if this lasts, restart it[: {next}]',
  'store.fault.closed':
    'nothing listens at {endpoints}: etcd[, which master {master} runs,] is not running[, or {origin} is wrong]; start it[: {next}]',
  'store.fault.silent':
    'no connection to etcd at {endpoints}[, which master {master} runs]: its machine is down, or the network to it is cut[, or {origin} is wrong][; to check: {next}]',
  'store.fault.tls':
    'the TLS handshake with etcd fails: check that cert_file, key_file and ca_file fit together, here and on its machine',
  'store.fault.plain':
    'etcd does not take part in a TLS handshake: if it is not encrypted, leave out --cacert and tls.metadata',
  'store.fault.unnamed':
    'no cluster was named, and none runs at {endpoints}, where it would be without a name; name it with --conf FILE or the variable VEARCH_CONF, with --etcd HOST:PORT --cluster NAME, or save it as a context: vearchctl context create NAME --conf FILE',
})

/** For a command without any word about the cluster, which looks at the usual address on this machine. */
export function unnamedCluster(endpoints: readonly string[]): Message {
  return say('store.fault.unnamed', {endpoints})
}

export interface StoreFault {
  readonly message: Message
  /** The same with the command, for places that do not show that beside it. */
  readonly advice: Message
  readonly next: string
}

/** Null unless the error of a call is one of TLS. A restart does not cure that, and the next start may fail. */
export function handshakeFault(detail: string): StoreFault | null {
  const isPlain = noTlsGreeting.test(detail)
  if (!isPlain && (!/SSL routines|certificate/.test(detail) || speaksNoTls(detail))) return null
  const message = say(isPlain ? 'store.fault.plain' : 'store.fault.tls')
  return {message, advice: message, next: 'vearchctl master etcd status'}
}

/** A master that runs a member of etcd. */
type Host = Started & {readonly name: string}

/** An etcd that lacks a majority accepts connections at the others, so members that are down come first. */
const worstFirst: readonly PortState[] = ['closed', 'silent', 'open']

/**
 * `hostOf` finds the master that runs the etcd at an endpoint; null if etcd runs on its own. `config` is the file that names the
 * endpoints.
 */
export function storeFault(
  ports: Readonly<Record<string, PortState>>,
  hostOf: (endpoint: string) => Host | null,
  config: LoadedConfig | null = null,
  ofVearch = false,
): StoreFault {
  const state = worstFirst.find((one) => Object.values(ports).includes(one)) ?? null
  const endpoints = Object.keys(ports).filter((endpoint) => ports[endpoint] === state)
  const [first] = endpoints
  const host = first === undefined ? null : hostOf(first)
  const next =
    first === undefined || state === null ? 'vearchctl master etcd status' : remedy(first, state, host, ofVearch)
  const id = state === null ? 'store.fault' : (`store.fault.${state}` as const)
  const origin = first === undefined || config === null ? null : originOf(first, config)
  const tlsKey = config?.config?.tls?.metadata ? 'tls.metadata' : null
  const parameters = {endpoints, master: host?.name ?? null, origin, tlsKey}
  return {message: say(id, {...parameters, next: null}), advice: say(id, {...parameters, next}), next}
}

/** The key of the port in the file, for example `masters[0].etcd_client_port (cluster.toml, line 12)`. */
function originOf(endpoint: string, {path, config, values}: LoadedConfig): string | null {
  const {port} = addressIn(endpoint)
  const at = config?.masters.findIndex(
    ({address, etcd_client_port}) => authorityOf(address, etcd_client_port) === endpoint,
  )
  const keys = [`masters[${at}].etcd_client_port`, 'etcd.etcd_client_port']
  const found = values.find(({key, value}) => keys.includes(key) && value === port)
  if (found === undefined) return null
  const line = found.origin.from === 'file' && found.origin.line !== null ? `, line ${found.origin.line}` : ''
  return `${found.key} (${path}${line})`
}

function remedy(endpoint: string, state: PortState, host: Host | null, ofVearch: boolean): string {
  const {host: machine, port} = addressIn(endpoint)
  if (state === 'silent') return `ping -c 3 ${machine}`
  const started = host ?? {unit: 'etcd'}
  const place = {usual: usualStart('master', {isVearch: ofVearch}), machine, port: ofVearch ? port : undefined}
  return state === 'open' ? endAndStartAgain(started, place) : startAgain(started, place)
}

/** Whether etcd is known to run on its own, and not under the masters. */
export function hasExternalStore({config}: Pick<ClusterSnapshot, 'config'>): boolean {
  return config.answered && config.value.config?.global.self_manage_etcd === true
}

/** Null if etcd answers, or was not asked. */
export function observedStoreFault(snapshot: ClusterSnapshot): StoreFault | null {
  const {store, metadata, config, certificates = [], takenAtMs} = snapshot
  if (store.answered || store.noAnswer.reason === 'notAsked') return null
  const isExternal = hasExternalStore({config})
  const hostOf = (endpoint: string) => (isExternal ? null : registeredMaster(endpoint, 'etcd_client_port', metadata))
  // Calls with an expired certificate or without TLS may end as a timeout, so an open port does not show that etcd is frozen.
  const isMismatch = [...snapshot.masters, ...snapshot.nodes.values()].some(
    (one) => !one.answered && isTlsMismatch(one.noAnswer),
  )
  const mayBeTls = isMismatch || certificates.some(({expiresAtMs}) => expiresAtMs <= takenAtMs)
  const ports = mayBeTls && isThere(store.noAnswer) ? {} : (store.noAnswer.ports ?? {})
  const loaded = config.answered ? config.value : null
  return handshakeFault(store.noAnswer.detail) ?? storeFault(ports, hostOf, loaded, isVearch(metadata))
}
