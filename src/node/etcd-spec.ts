/**
 * The settings of a managed etcd member, derived from the configuration, and the command line that starts it. Pure.
 *
 * Most settings are those of Vearch's master (`docs/metadata.md`): the name and the addresses come from the
 * `[[masters]]` entry, the initial cluster from all entries, and the token is the cluster's name. Compaction is hourly,
 * requests have up to 32 MiB, and the quota is 8 GiB. There are two differences, so that several members can share a
 * host: the initial cluster has each master's own peer port, and each member has its own directory.
 */

import {isIP} from 'node:net'
import {join} from 'node:path'
import type {Config, TlsConfig} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import {CodedError, configError} from '../errors/coded-error.js'
import {metadataLogin} from './metadata-login.js'

export interface EtcdSpec {
  readonly name: string
  /** Holds etcd's `member` directory. */
  readonly dataDir: string
  /** The file that records which process uses `dataDir`. */
  readonly pidFile: string
  /** This file exists once the member has been healthy. From then on, the member joins an existing cluster. */
  readonly restartMarker: string
  /** This file exists while the member uses TLS. */
  readonly tlsMarker: string
  /** With these, a member without TLS of its own still reaches those that have it. */
  readonly tls: TlsConfig | null
  readonly isEncrypted: boolean
  /** The address at which others reach the member. */
  readonly host: string
  /** The address that the member listens on: `host` if that is a literal IP, otherwise every interface. */
  readonly bindHost: string
  readonly clientPort: number
  readonly peerPort: number
  readonly initialCluster: readonly {readonly name: string; readonly peerUrl: string}[]
  readonly token: string
  readonly clusterState: 'new' | 'existing'
  readonly user?: string
  readonly password?: string
  /** Further arguments. */
  readonly extraArguments?: readonly string[]
}

export interface EtcdVersion {
  readonly major: number
  readonly minor: number
}

const compactionRetention = '1h'
const requestBytesMax = 32 * 1024 * 1024
const backendBytesMax = 8 * 1024 * 1024 * 1024
/**
 * Heartbeat and election timeout in milliseconds. A single member has no other to wait for, so short ones make it start
 * sooner.
 */
const timingOfOne = {heartbeatMs: 50, electionMs: 500}
const timingOfSeveral = {heartbeatMs: 100, electionMs: 1_000}

/**
 * `dataDir` defaults to a directory for this master below `data[0]`. If a Vearch master left its etcd data, pass
 * `data[0]` itself. Throws CONFIG_ERROR if no master has that name.
 */
export function etcdSpecFor(config: Config, masterName: string, dataDir?: string): EtcdSpec {
  const master = config.masters.find(({name}) => name === masterName)
  const [data] = config.global.data
  if (master === undefined || data === undefined)
    throw configError(sentence`no [[masters]] entry has the name ${JSON.stringify(masterName)}`)
  const login = config.global.support_etcd_auth ? metadataLogin(config) : null
  return {
    name: master.name,
    dataDir: dataDir ?? join(data, 'etcd', master.name),
    pidFile: join(data, `etcd-${master.name}.pid`),
    restartMarker: join(data, `${config.global.name}_${master.name}_restart.txt`),
    tlsMarker: join(data, `etcd-${master.name}.tls`),
    tls: config.tls,
    isEncrypted: false,
    host: master.address,
    bindHost: isIP(master.address) === 0 ? '0.0.0.0' : master.address,
    clientPort: master.etcd_client_port,
    peerPort: master.etcd_peer_port,
    initialCluster: config.masters.map((each) => ({
      name: each.name,
      peerUrl: urlOf(each.address, each.etcd_peer_port),
    })),
    token: config.global.name,
    clusterState: master.cluster_state,
    ...(login === null || login.isSignkey ? {} : {user: login.user, password: login.password}),
  }
}

export function withTls(spec: EtcdSpec, isEncrypted: boolean): EtcdSpec {
  const scheme = isEncrypted ? 'https:' : 'http:'
  const initialCluster = spec.initialCluster.map((one) => ({...one, peerUrl: one.peerUrl.replace(/^https?:/, scheme)}))
  return {...spec, isEncrypted, initialCluster}
}

export function isPeerOf({host, peerPort}: EtcdSpec, url: string): boolean {
  return url.endsWith(`//${authorityOf(host, peerPort)}`)
}

/** The address at which a master reaches its own member. It cannot connect to one that stands for every interface. */
export function reachableHost({host}: EtcdSpec): string {
  return host === '0.0.0.0' ? '127.0.0.1' : host
}

export function urlOf(host: string, port: number, isEncrypted = false): string {
  return `${isEncrypted ? 'https' : 'http'}://${authorityOf(host, port)}`
}

export function authorityOf(host: string, port: number): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`
}

/** The version in the output of `etcd --version`, or null. */
export function parseEtcdVersion(output: string): EtcdVersion | null {
  const [, major, minor] = /etcd Version: (\d+)\.(\d+)/.exec(output) ?? []
  return major === undefined || minor === undefined ? null : {major: Number(major), minor: Number(minor)}
}

/** Uses only flags that all versions from 3.4 on support. Throws ETCD_MISSING for an older version. */
export function etcdArguments(spec: EtcdSpec, {major, minor}: EtcdVersion): string[] {
  if (major < 3 || (major === 3 && minor < 4))
    throw new CodedError('ETCD_MISSING', `etcd ${major}.${minor} is too old`, {hint: 'install etcd 3.4 or later'})
  const {heartbeatMs, electionMs} = spec.initialCluster.length === 1 ? timingOfOne : timingOfSeveral
  const flags: Record<string, string> = {
    name: spec.name,
    'data-dir': spec.dataDir,
    'listen-client-urls': urlOf(spec.bindHost, spec.clientPort, spec.isEncrypted),
    'advertise-client-urls': urlOf(spec.host, spec.clientPort, spec.isEncrypted),
    'listen-peer-urls': urlOf(spec.bindHost, spec.peerPort, spec.isEncrypted),
    'initial-advertise-peer-urls': urlOf(spec.host, spec.peerPort, spec.isEncrypted),
    'initial-cluster': spec.initialCluster.map(({name, peerUrl}) => `${name}=${peerUrl}`).join(','),
    'initial-cluster-token': spec.token,
    'initial-cluster-state': spec.clusterState,
    'heartbeat-interval': String(heartbeatMs),
    'election-timeout': String(electionMs),
    'auto-compaction-mode': 'periodic',
    'auto-compaction-retention': compactionRetention,
    'max-request-bytes': String(requestBytesMax),
    'quota-backend-bytes': String(backendBytesMax),
    cors: urlOf(spec.host, spec.clientPort),
    logger: 'zap',
    'log-level': 'warn',
    'log-outputs': 'stderr',
  }
  // This is the default from 3.5 on. A member that was cut off then does not depose the leader when it returns.
  const preVote = major === 3 && minor === 4 ? ['--pre-vote'] : []
  // Any web page can post to the JSON gateway, whatever --cors says. Nodes and etcdctl use gRPC.
  const closedToPages = spec.user === undefined ? ['--enable-grpc-gateway=false'] : []
  return [
    ...Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]),
    ...preVote,
    ...tlsArguments(spec, major === 3 && minor < 6 ? 'experimental-' : ''),
    ...closedToPages,
    ...(spec.extraArguments ?? []),
  ]
}

/** Clients prove themselves by their login, and members by their certificates. */
function tlsArguments({tls, isEncrypted}: EtcdSpec, prefixOfNewFlags: string): string[] {
  if (tls === null) return []
  const own = (of: string) => [`--${of}cert-file=${tls.cert_file}`, `--${of}key-file=${tls.key_file}`]
  // Etcd always checks the host in the certificate of a member, unless the members make their own.
  const ofPeers = tls.verify_host
    ? [
        ...[...own('peer-'), `--peer-trusted-ca-file=${tls.ca_file}`, '--peer-client-cert-auth'],
        // A master may connect from another address than the one in its certificate.
        `--${prefixOfNewFlags}peer-skip-client-san-verification`,
      ]
    : ['--peer-auto-tls']
  return isEncrypted ? [...own(''), ...ofPeers] : ofPeers
}

/** The one variable that is no setting: on some processors, etcd starts only with it. */
const permission = 'ETCD_UNSUPPORTED_ARCH'

/** Removes the variables from which etcd would read settings, for example those of another etcd on this machine. */
export function withoutEtcdSettings(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(environment).filter(([name]) => !name.startsWith('ETCD_') || name === permission),
  )
}
