/**
 * The open connections to one target: the metadata, the masters and the partition servers.
 *
 * Each is opened when it is first needed, and only once. A process that runs one command closes them at its end; a REPL
 * keeps them from command to command. Every wait takes the abort signal of the command that waits.
 */

import {Buffer} from 'node:buffer'
import {basename} from 'node:path'
import type {Config, TlsConfig} from '../../config/config.js'
import {requireConfig} from '../../config/loaded.js'
import {parseJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import type {NodeRequest} from '../../env/net/node-request.js'
import {CodedError, misuse} from '../../errors/coded-error.js'
import type {Credentials} from '../../http/auth.js'
import type {EtcdReader} from '../../meta/etcd-reader/etcd-reader.js'
import type {EtcdStoreOptions} from '../../meta/etcd-store-calls.js'
import type {EtcdMaintenance} from '../../meta/etcd-store-maintenance.js'
import {Keys} from '../../meta/keys.js'
import type {MetaContent} from '../../meta/reading.js'
import type {MetaStore} from '../../meta/store.js'
import type {RpcClient} from '../../rpc/client.js'
import {readConfig} from './config/read-config.js'
import type {Target} from './contexts/target.js'
import type {HttpTls} from './http-call.js'
import {contentBytes, inUtf8, readBytes, readPassword} from './text-file.js'

export interface Secrets {
  readonly VEARCH_PASSWORD?: string | undefined
  readonly VEARCH_ETCD_PASSWORD?: string | undefined
}

export interface ConnectionsEnv extends Env {
  /** The process's environment variables, of which only those of `Secrets` are read here. */
  readonly secrets: Secrets
  /** Prompts for a password; null if no user is present. */
  readonly askPassword: ((of: string) => Promise<string>) | null
}

type EtcdClient = MetaStore | EtcdReader | EtcdMaintenance

const registeredTimeoutMs = 1_000

/** The retry of a request to a silent server still waits for the connection of the first attempt. */
const connectTimeoutMs = 10_000

export class Connections {
  #config: Promise<Config> | null = null
  readonly #etcdClients = new Map<string, Promise<EtcdClient>>()
  #snapshot: Promise<Uint8Array> | null = null
  /** The content of the revision that was requested last. */
  #content: {readonly revision: number | null; readonly content: MetaContent} | null = null
  #credentials: Promise<Credentials> | null = null
  #nodes: Promise<RpcClient> | null = null

  constructor(
    readonly target: Target,
    readonly env: ConnectionsEnv,
  ) {}

  config(): Promise<Config> {
    this.#config ??= readConfig(this.env, this.target.conf).then(requireConfig)
    return this.#config
  }

  async cluster(): Promise<string> {
    const {cluster, snapshot, conf} = this.target
    if (cluster !== null) return cluster
    if (snapshot === null || conf !== null) return (await this.config()).global.name
    const {onlyCluster} = await import('../../meta/offline/content-file.js')
    return onlyCluster(await this.content(snapshot), snapshot)
  }

  /** `etcd 10.0.0.1:2370,10.0.0.2:2370`, or `snapshot prod.db`. */
  async place(): Promise<string> {
    const {snapshot} = this.target
    if (snapshot !== null) return `snapshot ${basename(snapshot)}`
    return `etcd ${(await this.etcdEndpoints()).join(',')}`
  }

  store(): Promise<MetaStore> {
    return this.#etcdClient('store', async () => (await import('../../meta/etcd-store.js')).EtcdStore)
  }

  /** Supports only reads, and is ready sooner than `store()`. */
  reader(): Promise<EtcdReader> {
    return this.#etcdClient('reader', async () => (await import('../../meta/etcd-reader/etcd-reader.js')).EtcdReader)
  }

  /** For the administration of etcd itself. */
  maintenance(): Promise<EtcdMaintenance> {
    return this.#etcdClient('admin', async () => (await import('../../meta/etcd-store-maintenance.js')).EtcdMaintenance)
  }

  #etcdClient<C extends EtcdClient>(name: string, load: () => Promise<new (at: EtcdStoreOptions, env: Env) => C>) {
    const open = () => Promise.all([this.#etcdAddress(), load()]).then(([at, Client]) => new Client(at, this.env))
    return this.#etcdClients.getOrInsertComputed(name, open) as Promise<C>
  }

  /** The content of the target's snapshot file at a revision, or its latest content if `revision` is null. */
  async content(path: string, revision: number | null = this.target.at): Promise<MetaContent> {
    const {readContent} = await import('../../meta/offline/content-file.js')
    this.#snapshot ??= contentBytes(this.env.disk, path, this.target)
    const bytes = await this.#snapshot
    const known = this.#content
    if (known?.revision === revision) return known.content
    const content = readContent(bytes, {path, revision})
    this.#content = {revision, content}
    return content
  }

  /** URLs without a path, in the order in which the masters are to be asked. */
  async masterUrls(): Promise<readonly string[]> {
    const {masters} = this.target
    const scheme = await this.httpScheme()
    if (masters !== null) return masters.map((endpoint) => endpointUrl('--master', endpoint, 8817, scheme))
    const {authorityOf} = await import('../../node/etcd-spec.js')
    const registered = this.target.conf === null ? await this.#registeredMasters() : []
    const named = registered.length > 0 ? registered : (await this.config()).masters
    return named.map(({address, api_port}) => `${scheme}//${authorityOf(address, api_port)}`)
  }

  /** URLs without a path of routers that are given as `host`, `host:port` or URL. Errors: USAGE. */
  async routerUrls(endpoints: readonly string[]): Promise<readonly string[]> {
    const scheme = await this.httpScheme()
    // Vearch registers a router without its port.
    const port = this.target.routers === null && this.target.conf !== null ? (await this.config()).router.port : 9001
    return endpoints.map((endpoint) => endpointUrl('--router', endpoint, port, scheme))
  }

  /**
   * A master may listen at another port than the default configuration says. Empty if the metadata does not answer in time:
   * then the default is as good as any.
   */
  async #registeredMasters(): Promise<Pick<Config['masters'][number], 'address' | 'api_port'>[]> {
    const {memberPrefix} = new Keys(await this.cluster())
    try {
      const members = []
      const reader = await this.reader()
      for await (const {kvs} of reader.pages(memberPrefix, {timeoutMs: registeredTimeoutMs})) {
        for (const {value} of kvs) {
          const {address, api_port} = Object(parseJson(new TextDecoder().decode(value)))
          if (typeof address === 'string' && typeof api_port === 'number') members.push({address, api_port})
        }
      }
      return members
    } catch {
      return []
    }
  }

  /** For Basic authentication at masters and routers. */
  credentials(): Promise<Credentials> {
    this.#credentials ??= this.#findCredentials()
    return this.#credentials
  }

  /** Of masters and routers whose endpoints name none. */
  async httpScheme(): Promise<'http:' | 'https:'> {
    return (await this.#securedHttp()) === null ? 'http:' : 'https:'
  }

  async #givenTls(): Promise<HttpTls | null> {
    const {tls} = this.target
    if (tls === null) return null
    const read = async (path: string | null) =>
      path === null ? null : Buffer.from(inUtf8(await readBytes(this.env.disk, path), path))
    const [ca, certificate, key] = await Promise.all([read(tls.ca), read(tls.certificate), read(tls.key)])
    return {ca, certificate, key, isInsecure: tls.isInsecure, checksHost: true}
  }

  /** For requests to masters and routers. `[tls]` supplies the CA or the certificate if the flags give none. */
  async httpTls(): Promise<HttpTls | null> {
    const [given, secured] = await Promise.all([this.#givenTls(), this.#securedHttp()])
    if (secured === null) return given
    const {readTlsFile} = await import('../../node/node-tls.js')
    const read = async (key: `${'ca' | 'cert' | 'key'}_file`) =>
      Buffer.from(await readTlsFile(this.env.disk, key, secured[key]))
    const {ca = null, certificate = null, key = null, isInsecure = false} = given ?? {}
    const lacksOwn = certificate === null && (secured.http_mutual || (secured.mutual && given === null))
    const own = lacksOwn ? {certificate: await read('cert_file'), key: await read('key_file')} : {certificate, key}
    if (ca !== null || isInsecure) return {ca, ...own, isInsecure, checksHost: true}
    return {ca: await read('ca_file'), ...own, isInsecure, checksHost: secured.verify_host}
  }

  /** The account and the certificates with which masters and routers are asked. */
  async httpAccess(): Promise<Credentials & {readonly tls: HttpTls | null}> {
    const [{user, password}, tls] = await Promise.all([this.credentials(), this.httpTls()])
    return {user, password, tls}
  }

  /** Sends the requests that nodes send to masters. */
  async nodeRequest(): Promise<NodeRequest> {
    const secured = await this.#securedHttp()
    const {nodeRequest} = await import('../../env/net/node-request.js')
    return nodeRequest(secured === null ? null : await this.#callerTls(secured), connectTimeoutMs)
  }

  async #callerTls(config: TlsConfig) {
    const {callerTls} = await import('../../node/node-tls.js')
    return callerTls(this.env.disk, config)
  }

  /** Null if masters and routers serve HTTP without TLS, as far as the configuration tells. */
  async #securedHttp(): Promise<TlsConfig | null> {
    const {tls} = this.target.conf === null ? {tls: null} : await this.config()
    return tls?.http === true ? tls : null
  }

  /** Connects only to partition servers of this program: both ends prove that they know the signkey. */
  nodes(): Promise<RpcClient> {
    this.#nodes ??= (async () => {
      const [{RpcClient}, {global, tls}] = await Promise.all([import('../../rpc/client.js'), this.config()])
      const options = {cluster: await this.cluster(), authKey: global.signkey, connectTimeoutMs}
      return new RpcClient(this.env, tls === null ? options : {...options, tls: await this.#callerTls(tls)})
    })()
    return this.#nodes
  }

  /** Idempotent. A connection that is requested afterwards is opened again. */
  async close(): Promise<void> {
    const closing = [...this.#etcdClients.values()].map((open) => open.then((client) => client.close()))
    const stopping = this.#nodes?.then((client) => client.stop())
    this.#etcdClients.clear()
    this.#nodes = null
    await Promise.allSettled([...closing, stopping])
  }

  /** As `host:port`. */
  async etcdEndpoints(): Promise<readonly string[]> {
    const {etcd} = this.target
    if (etcd !== null) return etcd
    const {etcdAddress} = await import('../../node/etcd-address.js')
    return etcdAddress(await this.config()).endpoints
  }

  /** That of the flags if they name a CA, or else that of `[tls]`. */
  async etcdTls(): Promise<Pick<EtcdStoreOptions, 'tls'>> {
    if (this.target.tls?.ca || this.target.conf === null) return etcdTls(await this.#givenTls())
    const {etcdAccess} = await import('../../node/etcd-address.js')
    const {tls} = await etcdAccess(this.env.disk, await this.config())
    return tls === undefined ? {} : {tls}
  }

  async #etcdAddress(): Promise<EtcdStoreOptions> {
    const {conf, etcdUser, etcdPasswordFile, etcd} = this.target
    const endpoints = await this.etcdEndpoints()
    const withTls = await this.etcdTls()
    if (etcdUser !== null) {
      const password = await this.#password(etcdPasswordFile, this.env.secrets.VEARCH_ETCD_PASSWORD, 'etcd', etcdUser)
      return {endpoints, user: etcdUser, password, ...withTls}
    }
    // If endpoints are given without a configuration file, no user is needed.
    if (etcd !== null && conf === null) return {endpoints, ...withTls}
    const {etcdAddress} = await import('../../node/etcd-address.js')
    return {...etcdAddress(await this.config()), endpoints, ...withTls}
  }

  async #findCredentials(): Promise<Credentials> {
    const {user, passwordFile} = this.target
    const {VEARCH_PASSWORD: fromEnvironment} = this.env.secrets
    if (user === null && passwordFile === null && fromEnvironment === undefined) {
      return {user: 'root', password: (await this.config()).global.signkey}
    }
    const name = user ?? 'root'
    return {user: name, password: await this.#password(passwordFile, fromEnvironment, 'the masters', name)}
  }

  async #password(file: string | null, variable: string | undefined, where: string, user: string): Promise<string> {
    if (file !== null) return readPassword(this.env.disk, file)
    if (variable !== undefined) return variable
    if (this.env.askPassword !== null) return this.env.askPassword(`${user} at ${where}`)
    throw new CodedError('UNCONFIRMED', sentence`no password for ${user} at ${where}, and no terminal to ask for it`, {
      hint: sentence`pass it with --password-file or --etcd-password-file`,
    })
  }
}

function etcdTls(files: HttpTls | null): Pick<EtcdStoreOptions, 'tls'> {
  if (files?.ca == null) return {}
  const {ca, certificate, key} = files
  const own = certificate === null || key === null ? {} : {certificateChain: certificate, privateKey: key}
  return {tls: {rootCertificate: ca, ...own}}
}

/** Converts `host`, `host:port` or a URL to a URL without a path. Errors: USAGE. */
function endpointUrl(flag: string, endpoint: string, defaultPort: number, schemeDefault: string): string {
  const [, scheme = `${schemeDefault}//`, host, port] =
    /^(https?:\/\/)?(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(endpoint) ?? []
  if (host !== undefined) return `${scheme}${host}:${port ?? defaultPort}`
  const withoutPassword = endpoint.replace(/^(\w+:\/\/)?.*@/, '$1***@')
  throw misuse(`${flag} ${withoutPassword} is not an endpoint`, sentence`write host:port`)
}
