/** Opens the metadata of a node: its own store if it is a master, otherwise that of the masters. */
import {join} from 'node:path'
import type {Config, MasterConfig} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import type {Env} from '../env/env.js'
import {type CodedError, configError} from '../errors/coded-error.js'
import {platformError} from '../errors/platform-error.js'
import {EtcdStore} from '../meta/etcd-store.js'
import {Keys} from '../meta/keys.js'
import {clusterNames} from '../meta/reading.js'
import type {MetaStore} from '../meta/store.js'
import {whenReachable} from '../meta/when-reachable.js'
import {assertPortsFree} from '../ps/server/ports.js'
import {etcdAccess} from './etcd-address.js'
import {findEtcd} from './etcd-binary.js'
import {listenHost} from './listen-host.js'
import {ManagedEtcd, memberSpec} from './managed-etcd.js'
import {chooseMetadata, type MetadataFacts} from './metadata-choice.js'
import {embeddedLogin} from './metadata-login.js'
import {portName} from './node-ports.js'
import type {NodeParts} from './roles.js'
import type {StartStack} from './start-stack.js'

export interface MetadataOptions extends Pick<NodeParts, 'config' | 'env' | 'environment' | 'fail'> {
  readonly hasConfigFile: boolean
  /** This process's own entry; null if it does not run a master. */
  readonly master: MasterConfig | null
}

/** The caller closes the store, and the stack stops the server behind it. Errors: CONFIG_ERROR. */
export async function openMetadata(stack: StartStack, options: MetadataOptions): Promise<MetaStore> {
  const {config, env, environment, hasConfigFile, master} = options
  if (master === null || config.global.self_manage_etcd) return new EtcdStore(await etcdAccess(env.disk, config), env)
  const hasEtcdBinary = (await findEtcd(environment, env.disk)) !== null
  const existing = await existingMetadata(env, config, master)
  const choice = chooseMetadata({config, hasConfigFile, hasEtcdBinary, existing})
  const store = await (choice === 'embedded' ? openEmbedded : openManaged)(stack, options, master)
  const check = () => requireOwnCluster(store, new Keys(config.global.name), stack.signal)
  const onRetry = ({message}: CodedError) => env.log.warn('master.start.retry', {error: message})
  await whenReachable(check, env, onRetry, stack.signal).catch(async (thrown: unknown) => {
    await store.close()
    throw thrown
  })
  return store
}

/**
 * With another name, the master would begin a second, empty cluster in the same store. Only the account `root` shows that a
 * master has run under a name: other nodes write records as soon as the store answers. Errors: CONFIG_ERROR.
 */
export async function requireOwnCluster(store: MetaStore, keys: Keys, signal: AbortSignal): Promise<void> {
  const own = keys.user('root')
  if ((await store.get(own, {signal})) !== null) return
  const {kvs} = await store.range('/', {keysOnly: true, signal})
  // Another master of this cluster may have created the account between the two reads.
  const others = await clusterNames(kvs.filter(({key}) => key !== own && key.endsWith('/user/root')))
  if (others.length === 0) return
  const detail = sentence`the metadata of this master belongs to cluster ${others.join(', ')}, but the configuration is for cluster ${keys.cluster}`
  const hint = sentence`Correct global.name, or set global.data to another directory.`
  throw configError(detail, hint)
}

async function openEmbedded(stack: StartStack, {config, env, fail}: MetadataOptions, master: MasterConfig) {
  const {EmbeddedStore} = await import('../meta/embedded/embedded-store.js').catch((thrown) => {
    throw platformError(thrown) ?? thrown
  })
  const listen = {host: listenHost(config), port: master.etcd_client_port, login: embeddedLogin(config)}
  // The port is checked before the store creates its files.
  await assertPortsFree(env.network, listen.host, [{name: portName(master, 'etcd_client_port'), port: listen.port}])
  const store = new EmbeddedStore({directory: embeddedDirectory(config), listen}, env)
  void store.failed.then(fail)
  await stack.begin('master', 'metadata', {
    start: async () => {
      await store.start()
      return `embedded, listening on ${listen.host}:${listen.port}`
    },
    stop: () => store.stop(),
  })
  return store
}

async function openManaged(stack: StartStack, options: MetadataOptions, master: MasterConfig) {
  const {config, env} = options
  const etcd = new ManagedEtcd(await memberSpec(env, config, master.name), options)
  await stack.begin('master', 'metadata', {
    start: async () => {
      await etcd.start()
      return `etcd member ${master.name} on ${etcd.endpoint}`
    },
    stop: () => etcd.stop(),
  })
  // The member's own endpoint comes first. The others are used when it is unavailable.
  const {endpoints, ...rest} = await etcdAccess(env.disk, config)
  return new EtcdStore(
    {...rest, endpoints: [etcd.endpoint, ...endpoints.filter((each) => each !== etcd.endpoint)]},
    env,
  )
}

export function embeddedDirectory({global}: Config): string {
  return join(global.data[0] ?? '', 'metadata')
}

async function existingMetadata({disk}: Env, config: Config, {name}: MasterConfig): Promise<MetadataFacts['existing']> {
  const data = config.global.data[0] ?? ''
  if (await disk.exists(embeddedDirectory(config))) return 'embedded'
  const members = await disk.list(join(data, 'etcd'))
  if (members.includes(name) || (await disk.exists(join(data, 'member')))) return 'managed'
  for (const later of config.global.data.slice(1))
    if ((await disk.exists(join(later, 'metadata'))) || (await disk.exists(join(later, 'etcd', name))))
      throw configError(`${later} has the metadata, so it must be the first in global.data`)
  // Several masters may share this directory, and `m1.old` is a copy of this one's.
  if (config.masters.length > 1 || members.every((other) => other.startsWith(`${name}.`))) return null
  throw configError(
    `${data} has the metadata of master ${members.join(', ')}, not of ${name}`,
    `give the master its former name; to begin with empty metadata, move ${join(data, 'etcd')} away`,
  )
}
