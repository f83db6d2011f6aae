/**
 * A cluster in which nothing changes by itself: real metadata in a real etcd, and real sockets that answer for its
 * servers. So every change comes from the command under test. It has no masters.
 */
import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {writeFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {nodeId} from '../../src/entity/ids.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {RpcServer} from '../../src/rpc/server.js'
import {ClusterFixture, keys} from '../admin/cluster-fixture.js'
import {freePorts, startEtcd, type TestEtcd} from './etcd.js'

const env = systemEnv(silentLog)
const host = '127.0.0.1'
const signkey = 'a secret of our own'

/** How the server at an address behaves. */
export type ServerState = 'well' | 'dead' | 'frozen' | 'of another cluster' | 'of another key'

export class StaticCluster {
  readonly fixture = new ClusterFixture()
  readonly #servers: RpcServer[] = []
  readonly #router = createServer(({url = ''}, response) => {
    // The example of `documents upsert` has one document.
    const written = url.startsWith('/document/upsert') ? {total: 1, document_ids: [{_id: 'P17'}]} : {}
    response.end(JSON.stringify({code: 0, data: {name: keys.cluster, version: '3.5.2', ...written}}))
  })
  readonly #frozen: ChildProcess[] = []

  private constructor(
    readonly etcd: TestEtcd,
    readonly store: EtcdStore,
    /** A configuration whose etcd and master do not exist. */
    readonly unreachableConf: string,
    readonly conf: string,
  ) {}

  static async start(): Promise<StaticCluster> {
    const etcd = await startEtcd()
    const store = new EtcdStore({endpoints: [etcd.endpoint]}, env)
    const [api, peer, client = 0] = await freePorts(3)
    const write = async (name: string, etcdPort: number) => {
      const path = join(etcd.dataDir, name)
      await writeFile(
        path,
        `[global]
name = "vearch"
data = ["${etcd.dataDir}/data"]
signkey = "${signkey}"
[[masters]]
name = "m1"
address = "${host}"
api_port = ${api}
etcd_peer_port = ${peer}
etcd_client_port = ${etcdPort}
`,
      )
      return path
    }
    const conf = await write('config.toml', Number(etcd.endpoint.split(':')[1]))
    return new StaticCluster(etcd, store, await write('nobody.toml', client), conf)
  }

  /**
   * Replaces the metadata with the records of the fixture, and starts a server in the given state at each of its
   * addresses.
   */
  async reset(states: Readonly<Record<number, ServerState>> = {}): Promise<void> {
    await this.#clear()
    for (const node of this.fixture.infos.keys()) {
      const port = await this.#open(node, states[node] ?? 'well')
      this.fixture.edit(keys.server(nodeId(node)), {
        ip: host,
        rpc_port: port,
        raft_heartbeat_port: port,
        raft_replicate_port: port,
      })
    }
    if (!this.#router.listening) await once(this.#router.listen(0, host), 'listening')
    const {port} = this.#router.address() as AddressInfo
    this.fixture.records.set(keys.router('10.0.0.8'), `${host}:${port}`)
    const {id: lease} = await this.store.grantLease(3_600)
    const puts = this.fixture.kvs().map(({key, value, lease: own}) => {
      return {type: 'put', key, value, ...(own === null ? {} : {lease})} as const
    })
    for (let at = 0; at < puts.length; at += putsMax) {
      await this.store.transact({then: puts.slice(at, at + putsMax)})
    }
  }

  async revision(): Promise<number> {
    return (await this.store.status()).revision
  }

  async stop(): Promise<void> {
    this.#router.close()
    this.#router.closeAllConnections()
    await this.#clear()
    await this.store.close()
    await this.etcd.stop()
  }

  async #clear(): Promise<void> {
    for (const child of this.#frozen.splice(0)) child.kill('SIGKILL')
    await Promise.all(this.#servers.splice(0).map((server) => server.stop()))
    await this.store.transact({then: [{type: 'deletePrefix', prefix: '/vearch/'}]})
  }

  async #open(node: number, state: ServerState): Promise<number> {
    if (state === 'dead') return (await freePorts(1))[0] ?? 0
    if (state === 'frozen') return this.#freeze()
    const cluster = state === 'of another cluster' ? 'another' : keys.cluster
    const server = new RpcServer(env, {
      host,
      port: 0,
      authKey: state === 'of another key' ? 'another key' : signkey,
      handlers: {
        ping: async () => ({nodeId: node, cluster}),
        partitionInfo: async () => ({partitions: [...(this.fixture.infos.get(node)?.values() ?? [])]}),
        stats: async () => this.fixture.stats.get(node),
        asideReplicas: async () => ({replicas: []}),
      },
    })
    this.#servers.push(server)
    return server.start()
  }

  /** Starts a process and freezes it, so that its socket accepts connections but never answers. */
  async #freeze(): Promise<number> {
    const listen = `require('node:net').createServer().listen(0, '${host}', function () { console.log(this.address().port) })`
    const child = spawn(process.execPath, ['-e', listen], {stdio: ['ignore', 'pipe', 'ignore']})
    this.#frozen.push(child)
    const [port] = await once(child.stdout, 'data')
    child.kill('SIGSTOP')
    return Number(String(port))
  }
}

/** The most operations that etcd accepts in one transaction. */
const putsMax = 128
