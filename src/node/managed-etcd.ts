/**
 * The etcd member of a master, with its authentication and encryption.
 *
 * - A new cluster asks for a login unless `skip_auth` is set, and uses TLS if there is `[tls]`. An existing one stays as
 *   it is, because nodes of earlier versions could not follow; `vearchctl master etcd secure` changes it.
 * - The member uses TLS if its peer URL in etcd's membership says so. When that changes, the member is restarted. A
 *   file records the state, because the membership cannot be read before the start.
 * - The password of `root` is the signkey. While the signkey changes, clients try both, and each master that starts
 *   makes its own first one the password.
 */
import {dirname, join} from 'node:path'
import type {Config} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import {writeFileAtomic} from '../env/disk.js'
import type {Env} from '../env/env.js'
import {silentLog} from '../env/log.js'
import {allowsClientAuth} from '../env/net/certificate.js'
import {CodedError, configError, toCodedError} from '../errors/coded-error.js'
import {EtcdStore} from '../meta/etcd-store.js'
import {EtcdMaintenance} from '../meta/etcd-store-maintenance.js'
import {Keys} from '../meta/keys.js'
import {etcdAccess} from './etcd-address.js'
import {newcomerTo} from './etcd-newcomer.js'
import {authorityOf, type EtcdSpec, etcdSpecFor, isPeerOf, reachableHost, urlOf, withTls} from './etcd-spec.js'
import {EtcdSupervisor} from './etcd-supervisor.js'
import {etcdAccounts, metadataLogin} from './metadata-login.js'
import type {NodeParts} from './roles.js'

const membershipPollMs = 2_000
const loginTimeoutMs = 30_000
const clusterIdMs = 1_000

/** The settings of a master's member as its data directory has them. Errors: CONFIG_ERROR. */
export async function memberSpec({disk}: Pick<Env, 'disk'>, config: Config, name: string): Promise<EtcdSpec> {
  const data = config.global.data[0] ?? ''
  const spec = etcdSpecFor(config, name, (await disk.exists(join(data, 'member'))) ? data : undefined)
  if (!(await disk.exists(join(spec.dataDir, 'member')))) return withTls(spec, config.tls !== null)
  const isEncrypted = await disk.exists(spec.tlsMarker)
  if (!isEncrypted || config.tls !== null) return withTls(spec, isEncrypted)
  throw configError(
    sentence`the etcd of this master uses TLS, but the file has no [tls]`,
    sentence`put [tls] back; before you remove it, run vearchctl master etcd secure --undo`,
  )
}

export class ManagedEtcd {
  /** For clients: `host:port`. */
  readonly endpoint: string
  #supervisor: EtcdSupervisor | null = null
  readonly #stopping = new AbortController()
  #following: Promise<void> | null = null

  constructor(
    private readonly spec: EtcdSpec,
    private readonly node: Pick<NodeParts, 'config' | 'env' | 'environment' | 'fail'>,
  ) {
    this.endpoint = authorityOf(reachableHost(spec), spec.clientPort)
  }

  /**
   * Errors: those of `EtcdSupervisor.start`; CONFIG_ERROR if `[tls]` does not fit the member; META_REFUSED if etcd does not accept
   * the signkey, or another master has another etcd.
   */
  async start(): Promise<void> {
    const {config, env} = this.node
    const newcomer = await newcomerTo(env, {config, spec: this.spec, signal: this.#stopping.signal})
    const spec = newcomer?.spec ?? this.spec
    const prepare = () => this.#checkTls(spec).then(() => this.#supervise(spec))
    await (newcomer?.start(prepare) ?? prepare().then((supervisor) => supervisor.start()))
    await this.#requireOneCluster()
    await this.#setLogin()
    await this.#advertise(spec).catch((error: unknown) => env.log.warn('etcd.peer_url.outdated', {error}))
    if (config.tls !== null) this.#following = this.#follow(spec.isEncrypted)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#following
    await this.#supervisor?.stop()
  }

  async #supervise(spec: EtcdSpec): Promise<EtcdSupervisor> {
    const {config, env, environment, fail} = this.node
    const {tls} = await etcdAccess(env.disk, config)
    if (spec.isEncrypted) {
      await env.disk.makeDirectory(dirname(spec.tlsMarker))
      await writeFileAtomic(env.disk, spec.tlsMarker, new Uint8Array())
    } else await env.disk.remove(spec.tlsMarker)
    this.#stopping.signal.throwIfAborted()
    this.#supervisor = new EtcdSupervisor(spec, env, environment, spec.isEncrypted ? tls : undefined)
    void this.#supervisor.failed.then(fail)
    return this.#supervisor
  }

  async #checkTls({isEncrypted, tls, initialCluster}: EtcdSpec): Promise<void> {
    if (this.node.config.tls?.metadata && !isEncrypted) {
      const hint = sentence`remove tls.metadata, start the master, run vearchctl master etcd secure, and set it again`
      throw configError(sentence`tls.metadata is set, but the etcd of this master does not use TLS yet`, hint)
    }
    // Members show each other their certificates, as clients too.
    if (!isEncrypted || !tls?.verify_host || initialCluster.length === 1) return
    if (allowsClientAuth((await this.node.env.disk.readFile(tls.cert_file)) ?? new Uint8Array())) return
    throw configError(
      sentence`the other masters would refuse the certificate ${tls.cert_file}`,
      sentence`issue it with the extended key usages serverAuth and clientAuth`,
    )
  }

  /** New masters that find no running etcd begin their own. Clients would then read either one, depending on who answers. */
  async #requireOneCluster(): Promise<void> {
    const {config, env} = this.node
    if (config.masters.length === 1) return
    const etcd = new EtcdMaintenance(await etcdAccess(env.disk, config), {...env, log: silentLog})
    const idOf = async (at: string) => (await etcd.statusOf(at, {timeoutMs: clusterIdMs}).catch(() => null))?.cluster
    const [own, ...ids] = await Promise.all([this.endpoint, ...etcd.endpoints].map(idOf))
    etcd.close()
    const foreign = etcd.endpoints.filter((_, at) => own && ids[at] && ids[at] !== own)
    if (foreign.length === 0) return
    throw new CodedError(
      'META_REFUSED',
      sentence`the etcd at ${foreign.join(', ')} is another cluster than this master's`,
      {
        hint: sentence`masters that were added while no other one ran have begun an empty etcd. Stop them, move their etcd data away, and start them while a master with the metadata runs`,
      },
    )
  }

  /** Etcd reads the peer URL only at a member's first start. With an outdated one, the others cannot connect to it. */
  async #advertise(spec: EtcdSpec): Promise<void> {
    const {config, env} = this.node
    const etcd = new EtcdMaintenance({...(await etcdAccess(env.disk, config)), endpoints: [this.endpoint]}, env)
    const call = {signal: this.#stopping.signal}
    try {
      const own = (await etcd.members(call)).find(({name}) => name === spec.name)
      if (own === undefined || own.peerUrls.some((url) => isPeerOf(spec, url))) return
      await etcd.updateMember(own.id, [urlOf(spec.host, spec.peerPort, spec.isEncrypted)], call)
    } finally {
      etcd.close()
    }
  }

  async #setLogin(): Promise<void> {
    const {config, env} = this.node
    const login = metadataLogin(config)
    const {skip_auth: isOpen, second_signkey: second} = config.global
    if (login === null || (isOpen && !login.isRequired && second === '')) return
    const access = {...(await etcdAccess(env.disk, config)), endpoints: [this.endpoint], onlyIfAsked: true}
    const [store, etcd] = [new EtcdStore(access, env), new EtcdMaintenance(access, env)]
    const call = {signal: this.#stopping.signal, timeoutMs: loginTimeoutMs}
    try {
      // Each master writes its record later in its start.
      const isNew = (await store.count(new Keys(config.global.name).memberPrefix, call)) === 0
      if (await etcd.asksForLogin(call)) {
        if (login.isSignkey && second !== '') await etcd.setPassword('root', login.password, call)
      } else if (login.isRequired || (isNew && !isOpen)) {
        await etcd.requireLogin(etcdAccounts(config), call)
        env.log.info('etcd.login.required', {name: this.spec.name})
      }
    } finally {
      etcd.close()
      await store.close()
    }
  }

  async #follow(isEncryptedAtStart: boolean): Promise<void> {
    const {config, env, fail} = this.node
    const {signal} = this.#stopping
    // The other members are asked too, so that this one can be taken back if it does not get ready.
    const etcd = new EtcdMaintenance(await etcdAccess(env.disk, config), {...env, log: silentLog})
    let isEncrypted = isEncryptedAtStart
    while (!signal.aborted) {
      try {
        await env.clock.sleep(membershipPollMs, signal)
        const members = await etcd.currentMembers({signal}).catch(() => [])
        const url = members.flatMap(({peerUrls}) => peerUrls).find((url) => isPeerOf(this.spec, url))
        if (url === undefined || url.startsWith('https:') === isEncrypted) continue
        const spec = withTls(this.spec, !isEncrypted)
        await this.#checkTls(spec)
        env.log.info('etcd.restarting', {name: spec.name, tls: spec.isEncrypted})
        await this.#supervisor?.stop()
        const supervisor = await this.#supervise(spec)
        isEncrypted = spec.isEncrypted
        supervisor.start().catch((thrown) => supervisor.wasStopped || fail(toCodedError(thrown)))
      } catch (thrown) {
        if (!signal.aborted) env.log.error('etcd.restart.failed', {reason: toCodedError(thrown).detail})
      }
    }
    etcd.close()
  }
}
