/** Makes the etcd member of a stopped master the only one, with all the records that it has. */
import {join} from 'node:path'
import {sentence} from '../entity/sentence.js'
import type {Env} from '../env/env.js'
import {addressIn, portState} from '../env/net/port-state.js'
import {notFound, refused} from '../errors/coded-error.js'
import {EtcdStore} from '../meta/etcd-store.js'
import {probePort} from '../ps/server/ports.js'
import {etcdAccess} from './etcd-address.js'
import type {MigratedMetadata, MigrationRequest} from './etcd-migration.js'
import {EtcdSupervisor} from './etcd-supervisor.js'
import {memberSpec} from './managed-etcd.js'

const peerTimeoutMs = 2_000

/** Errors: NOT_FOUND without data, GUARD_FAILED while another member runs, DATA_DIR_LOCKED while the master does. */
export async function recoverEtcd(env: Env, request: MigrationRequest): Promise<MigratedMetadata> {
  const {config, master, environment, signal} = request
  const spec = await memberSpec(env, config, master.name)
  const member = join(spec.dataDir, 'member')
  if (!(await env.disk.exists(member))) {
    throw notFound(
      sentence`there is no data of etcd in ${spec.dataDir}`,
      sentence`run this on the machine of the master, with the configuration file of the master`,
    )
  }
  for (const {name, peerUrl} of spec.initialCluster) {
    if ((await portState(addressIn(peerUrl), peerTimeoutMs)) !== 'open') continue
    throw refused(
      sentence`the etcd of master ${name} is running`,
      sentence`stop all masters first; if a majority of them has its data, start those instead`,
    )
  }
  const before = join(config.global.data[0] ?? '', `etcd-${master.name}.replaced-${env.clock.wallMs()}`)
  await env.disk.makeDirectory(before)
  await env.disk.copyTree(member, join(before, 'member'))
  // No node asks at this port, so nothing is written before the master has started.
  const clientPort = await probePort(env.network, spec.bindHost, 0)
  const initialCluster = spec.initialCluster.filter(({name}) => name === master.name)
  const access = await etcdAccess(env.disk, config)
  const alone = {...spec, clientPort, initialCluster, extraArguments: ['--force-new-cluster']}
  const supervisor = new EtcdSupervisor(alone, env, environment, spec.isEncrypted ? access.tls : undefined)
  const store = new EtcdStore({...access, endpoints: [supervisor.endpoint]}, env)
  try {
    await supervisor.start()
    return {master: master.name, records: await store.count('', {signal}), etcd: spec.dataDir, before}
  } finally {
    await store.close()
    await supervisor.stop()
  }
}
