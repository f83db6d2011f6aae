import type {Config} from '../config/config.js'
import type {Disk} from '../env/disk.js'
import type {EtcdStoreOptions} from '../meta/etcd-store-calls.js'
import {authorityOf} from './etcd-spec.js'
import {metadataLogin} from './metadata-login.js'

/** The address of the cluster's etcd, for nodes and commands. */
export function etcdAddress(config: Config) {
  const {global, etcd, masters} = config
  const endpoints =
    global.self_manage_etcd && etcd !== null
      ? etcd.address.map((address) => authorityOf(address, etcd.etcd_client_port))
      : masters.map(({address, etcd_client_port}) => authorityOf(address, etcd_client_port))
  const login = metadataLogin(config)
  if (login === null) return {endpoints}
  const {user, password, isSignkey, isRequired} = login
  const second = isSignkey && global.second_signkey !== '' ? {secondPassword: global.second_signkey} : {}
  return {endpoints, user, password, ...second, onlyIfAsked: !isRequired}
}

/** The address, and the TLS that `[tls]` gives to the etcd of masters. Errors: CONFIG_ERROR for its `ca_file`. */
export async function etcdAccess(disk: Pick<Disk, 'readFile'>, config: Config): Promise<EtcdStoreOptions> {
  const {tls, global} = config
  if (tls === null || global.self_manage_etcd) return etcdAddress(config)
  const {readTlsFile} = await import('./node-tls.js')
  const rootCertificate = Buffer.from(await readTlsFile(disk, 'ca_file', tls.ca_file))
  return {...etcdAddress(config), tls: {rootCertificate, verifiesHost: tls.verify_host, isOptional: !tls.metadata}}
}
