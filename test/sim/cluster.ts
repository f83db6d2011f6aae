/**
 * A whole simulated cluster: etcd, masters, routers and partition servers, each on a host of its own, and one host for
 * the clients.
 */

import type {Config} from '../../src/config/config.js'
import {embeddedConfig} from '../../src/config/embedded.js'
import {requireConfig} from '../../src/config/loaded.js'
import {type DeletionRecord, isInGrace} from '../../src/entity/deletion.js'
import {type NodeId, type PartitionId, partitionId} from '../../src/entity/ids.js'
import {isObject, parseJson} from '../../src/entity/json.js'
import type {Removal} from '../../src/entity/removal.js'
import {isUnderWay, type ReplicaChange} from '../../src/entity/replica-change.js'
import type {Space} from '../../src/entity/space.js'
import type {Clock} from '../../src/env/clock.js'
import type {Env} from '../../src/env/env.js'
import type {Failpoints} from '../../src/env/failpoints.js'
import {Keys} from '../../src/meta/keys.js'
import {decodeRecord} from '../../src/meta/repository.js'
import type {WatchEvent} from '../../src/meta/store.js'
import type {PartitionReplica} from '../../src/ps/replica/partition-replica.js'
import {routingOf} from '../../src/router/routing.js'
import type {Reply, SendRequest} from './client.js'
import {HostClock} from './clock.js'
import {HostDisk, mounted} from './disk.js'
import {spaceRequest} from './document.js'
import {keyOf, revisionOf, SimEtcd} from './etcd.js'
import {EtcdHost} from './etcd-host.js'
import {SimHost} from './host.js'
import {HttpClient, type Listener} from './http-client.js'
import type {HttpRequest} from './http-handler.js'
import {IdAllocators} from './id-allocators.js'
import {MetaClient} from './meta-client.js'
import {MetaHistory} from './meta-history.js'
import {SimNetwork} from './network.js'
import {type NetworkLink, NetworkLinks} from './network-links.js'
import type {AdminCall, Observation} from './observation.js'
import type {OperatorParts} from './operator.js'
import type {PlaceName} from './plan.js'
import {observeProcess} from './probe.js'
import {Process} from './process.js'
import {type Caller, RequestTransport} from './request-transport.js'
import {masterRole, type Role, routerRole, serverRole} from './roles.js'
import {placesOf, type RunConfig} from './run-config.js'
import {Supervisor} from './supervisor.js'
import type {WorkloadSpace} from './workload.js'
import type {World} from './world.js'

export const clusterName = 'sim'
const dbName = 'db'
const clientsIp = '10.0.9.1'
const operatorIp = '10.0.9.2'
const idAllocatorCount = 2
export const startWallMs = Date.UTC(2026, 0, 1)
const roles = {master: masterRole, router: routerRole, ps: serverRole} as const
export const ports = {master: 8817, router: 9001}
/** When the network is reliable, a heartbeat interval is at least as long as this many mean delays. */
const delaysPerHeartbeat = 20
/** The creation of a space waits for the elections in its partitions. */
const adminTimeoutMs = 30_000

/** An open replica. */
export interface Member {
  readonly place: PlaceName
  readonly node: NodeId
  readonly partition: PartitionReplica
}

export class Cluster {
  readonly links: NetworkLinks
  readonly network: SimNetwork
  readonly transport: RequestTransport
  readonly etcd: EtcdHost
  readonly supervisors = new Map<PlaceName, Supervisor>()
  readonly spaces: Space[] = []
  readonly clientClock: Clock
  readonly idAllocators: IdAllocators
  /** The storage of backups, which every host has mounted in runs that make them. */
  readonly sharedDisk: HostDisk
  /** Called when a rolling restart asks for the process that runs there. */
  onRestartAsked: (place: PlaceName) => void = () => {}
  readonly #clients: {readonly process: Process; readonly ip: string}
  readonly #http: HttpClient
  readonly #metaHistory = new MetaHistory()
  readonly #byIp = new Map<string, Supervisor>()
  readonly #placeOf = new Map<NodeId, PlaceName>()
  /** The number of administrative requests so far. Each one goes to the next master. */
  #adminRequests = 0

  constructor(
    private readonly world: World,
    private readonly runConfig: RunConfig,
    private readonly onObservation: (observation: Observation) => void,
  ) {
    this.sharedDisk = new HostDisk(world.random.fork('shared disk'), runConfig.disk.meanMs * 1_000, 0)
    this.links = new NetworkLinks(world, runConfig.network)
    this.network = new SimNetwork(world, this.links)
    this.transport = new RequestTransport(world, this.links, this.network)
    const etcd = new SimEtcd(world, (event) => {
      this.#metaHistory.note(world.nowMs, event)
      this.#report(metaChange(world.nowMs, event))
    })
    this.etcd = new EtcdHost(world, this.transport, etcd, new Process(world, 1, 'etcd'))
    this.network.add({ip: this.etcd.ip, isUp: true})
    this.network.add({ip: clientsIp, isUp: true})
    this.network.add({ip: operatorIp, isUp: true})
    this.#clients = {process: new Process(world, 2, 'clients'), ip: clientsIp}
    this.clientClock = new HostClock(world, 1, startWallMs).of(this.#clients.process)
    const stores = Array.from({length: idAllocatorCount}, () => this.#metaClient(this.#clients, this.clientClock))
    this.idAllocators = new IdAllocators(stores, new Keys(clusterName).sequence('db'))
    this.#http = new HttpClient(this.transport, this.#clients, this.clientClock, (ip) => this.#listenerAt(ip))
    for (const [at, place] of placesOf(runConfig.cluster).entries()) this.#addHost(place, at + 1)
  }

  /** Resolves when every role has started and the spaces exist. */
  async boot(): Promise<void> {
    for (const supervisor of this.supervisors.values()) supervisor.start()
    await this.#until(() => [...this.supervisors.values()].every(({isUp}) => isUp))
    await this.#create(`/dbs/${dbName}`, `/dbs/${dbName}`, '')
    for (const [at, {partitions, replicas}] of this.runConfig.cluster.spaces.entries()) {
      await this.createSpace(`space${at + 1}`, partitions, replicas)
    }
    this.spaces.push(...this.#spaceRecords())
  }

  #spaceRecords(): Space[] {
    return this.#records<Space>(new Keys(clusterName).spacePrefix)
  }

  #records<T>(prefix: string): T[] {
    return this.etcd.etcd.range(prefix).kvs.map(({value}) => decodeRecord<T>(value))
  }

  get clientProcess(): Process {
    return this.#clients.process
  }

  /** Sorted by id. */
  get groups(): readonly PartitionId[] {
    return this.spaces.flatMap(({partitions}) => partitions.map(({id}) => partitionId(id))).sort((a, b) => a - b)
  }

  get workloadSpaces(): readonly WorkloadSpace[] {
    return this.spaces.map((space) => ({
      id: space.id,
      address: {db_name: dbName, space_name: space.name},
      groups: space.partitions.map(({id}) => partitionId(id)),
      group: (document) => routingOf(space).candidatesOf(document)[0] ?? partitionId(0),
    }))
  }

  /** Restores the delays and losses of the run's configuration. */
  restoreConditions(): void {
    this.links.conditions.reliableMeanUs = null
  }

  /** Makes the network and the disks as good as elections require: no message is lost, and all delays are short. */
  makeReliable(): void {
    this.links.conditions.reliableMeanUs = (this.runConfig.cluster.heartbeatMs * 1_000) / delaysPerHeartbeat
    this.network.applyCurrentDelays()
    this.transport.applyCurrentDelays()
    for (const {host} of this.supervisors.values()) host.disk.applyCurrentDelays()
  }

  supervisor(place: PlaceName): Supervisor {
    const supervisor = this.supervisors.get(place)
    if (supervisor === undefined) throw new Error(`there is no ${place}`)
    return supervisor
  }

  /** The addresses of all hosts, including those of etcd, the clients and the operator. */
  get ips(): readonly string[] {
    return [this.etcd.ip, clientsIp, operatorIp, ...this.#byIp.keys()]
  }

  /**
   * Where the group's replicas are now, according to the record of the space. Nodes that have not started yet are left
   * out.
   */
  replicas(group: PartitionId): readonly {readonly place: PlaceName; readonly node: NodeId}[] {
    const record = this.#spaceRecords()
      .flatMap(({partitions}) => partitions)
      .find(({id}) => id === group)
    return (record?.replicas ?? []).flatMap((node) => {
      const place = this.#placeOf.get(node)
      return place === undefined ? [] : [{place, node}]
    })
  }

  /** The way to the port of a channel of raft. */
  raftPort(ip: string, channel: string): NetworkLink {
    const {raft_heartbeat_port, raft_replicate_port} = this.#config().ps
    return this.network.entrance(ip, channel === 'heartbeat' ? raft_heartbeat_port : raft_replicate_port)
  }

  /** The connections of an operator, whose host is beside that of the clients. */
  operatorParts(): OperatorParts {
    const [self, clock] = [{process: this.#clients.process, ip: operatorIp}, this.clientClock]
    const http = new HttpClient(this.transport, self, clock, (ip) => this.#listenerAt(ip))
    const network = this.network.of(self.process, self.ip)
    return {clock, network, http, config: this.#config(), store: new MetaClient(this.etcd, self, clock)}
  }

  /** The id of the partition server that runs there, or null if none does. */
  nodeAt(place: PlaceName): NodeId | null {
    return this.supervisor(place).role?.node ?? null
  }

  /** The open replicas of the group. */
  members(group: PartitionId): Member[] {
    return [...this.supervisors].flatMap(([place, {role}]) => {
      const node = role?.server?.nodeId ?? null
      const partition = role?.server?.partitions?.opened().find(({id}) => id === group)
      return node === null || partition === undefined || partition.stopped ? [] : [{place, node, partition}]
    })
  }

  /** Of the replicas that consider themselves leaders, the one with the newest term. Null if there is none. */
  leader(group: PartitionId): Member | null {
    const leading = this.members(group).filter(({partition}) => partition.isLeader)
    return leading.sort((a, b) => b.partition.leadership.term - a.partition.leadership.term)[0] ?? null
  }

  /**
   * Returns a function that sends requests for this client. It uses the client's own router or, if that one refuses the
   * connection, the next one.
   */
  sender(client: number): SendRequest {
    const routers = [...this.supervisors].filter(([place]) => place.startsWith('router/')).map(([, {host}]) => host)
    return async (verb, body, timeoutMs) => {
      for (let hop = 0; hop < routers.length; hop += 1) {
        const ip = routers[(client + hop) % routers.length]?.ip ?? ''
        const url = `http://${ip}:${ports.router}/document/${verb}?timeout=${timeoutMs}`
        try {
          const options = {method: 'POST', body: JSON.stringify(body), timeoutMs: timeoutMs + 500} as const
          const {status, body: text} = await this.#http.request(url, options)
          return replyOf(verb, status, text)
        } catch (thrown) {
          if ((thrown as NodeJS.ErrnoException).code !== 'ECONNREFUSED') break
          if (hop === routers.length - 1) return {isOk: false, code: 0, outcome: 'rejected'}
        }
      }
      return {isOk: false, code: 0, outcome: 'unknown'}
    }
  }

  /** Asks a master to create or delete a space. Returns the code in the answer. */
  changeSpace(verb: AdminCall['verb'], name: string, isUndelete = false): Promise<number | null> {
    const spaces = `/dbs/${dbName}/spaces`
    this.#adminRequests += 1
    if (isUndelete) return this.#admin('POST', `${spaces}/${name}/undelete`, '', this.#adminRequests)
    return verb === 'create'
      ? this.#admin(
          'POST',
          spaces,
          JSON.stringify(spaceRequest(name, 2, this.runConfig.cluster.spaces[0]?.replicas ?? 1)),
          this.#adminRequests,
        )
      : this.#admin('DELETE', `${spaces}/${name}`, '', this.#adminRequests)
  }

  /** Asks a master to start the move. The metadata shows how the move ends. */
  async moveReplica(group: PartitionId, from: PlaceName, to: PlaceName): Promise<void> {
    const [source, destination] = [this.nodeAt(from), this.nodeAt(to)]
    if (source === null || destination === null) return
    const body = {partition_ids: [group], from: source, to: destination, wait: false}
    this.#adminRequests += 1
    await this.#admin('POST', '/partitions/move_replica', JSON.stringify(body), this.#adminRequests)
  }

  /**
   * Puts the metadata back as it was at that time. Returns false, and does nothing, if that is the same, or while a master is
   * changing it.
   */
  rewindMetadata(toMs: number): boolean {
    const {etcd} = this.etcd
    const operations = this.#metaHistory.undoingSince(toMs)
    if (operations.length === 0 || !this.isMetadataIdle) return false
    this.#report({atMs: this.world.nowMs, kind: 'meta-rewound', revision: etcd.revision + 1})
    etcd.restore(operations)
    return true
  }

  /** Whether no space is being created or deleted and no replica is being moved. */
  get isMetadataIdle(): boolean {
    const {lockPrefix, deletionPrefix, removalPrefix, replicaChangePrefix} = new Keys(clusterName)
    const isThere = (prefix: string) => this.etcd.etcd.range(prefix).kvs.length > 0
    return (
      !isThere(lockPrefix) &&
      !this.#records<DeletionRecord>(deletionPrefix).some(isInGrace) &&
      !isThere(removalPrefix) &&
      !this.#records<ReplicaChange>(replicaChangePrefix).some(isUnderWay) &&
      this.#spaceRecords().every(({enabled}) => enabled === true)
    )
  }

  /**
   * A deleted space waits until all of its servers have removed their data, and a move that an operator began waits for
   * its target. If the disk of a server was wiped or is too damaged to start from, this server never answers, and an
   * operator must say so. This method does that.
   */
  async removeLostServers(damaged: ReadonlySet<PlaceName>): Promise<void> {
    const {removalPrefix, replicaChangePrefix, failServer} = new Keys(clusterName)
    const isLost = (node: NodeId | undefined) => {
      const place = node === undefined ? undefined : this.#placeOf.get(node)
      if (place === undefined) return false
      const successor = this.nodeAt(place)
      return (successor !== null && successor !== node) || (!this.supervisor(place).isUp && damaged.has(place))
    }
    const remove = (path: string) => this.#admin('DELETE', `/schedule/${path}`, '', ++this.#adminRequests)
    const awaited = this.#records<Removal>(removalPrefix).flatMap(({pending}) => pending.flatMap(({nodes}) => nodes))
    for (const node of new Set(awaited)) {
      if (isLost(node) && this.etcd.etcd.get(failServer(node)) !== null) await remove(`fail_server/${node}`)
    }
    for (const {state, reason, step, add, partition_id} of this.#records<ReplicaChange>(replicaChangePrefix)) {
      const waitsForTarget = state === 'running' && reason !== 'auto_recover' && step === 'learn'
      if (waitsForTarget && isLost(add)) await remove(`replica_changes/${partition_id}`)
    }
  }

  #report(observation: Observation): void {
    if (observation.kind === 'started' && observation.node !== null)
      this.#placeOf.set(observation.node, observation.place)
    this.onObservation(observation)
  }

  #addHost(place: PlaceName, number: number): void {
    const {world, runConfig} = this
    const random = world.random.fork(`machine/${place}`)
    const drift = random.between(-runConfig.driftPermille, runConfig.driftPermille)
    const {clockSkewMs = 1_000} = runConfig
    const shape = {
      place,
      ip: `10.0.1.${number}`,
      rate: 1 + drift / 1_000,
      startWallMs: startWallMs + random.between(-clockSkewMs, clockSkewMs),
      diskMeanUs: runConfig.disk.meanMs * 1_000,
      crashFaultShare: runConfig.disk.crashFaultPercent / 100,
    }
    const host = new SimHost(world, this.network, number + 2, shape, (event, {partitionId: group}) => {
      if (event !== 'partition.rescued' && event !== 'partition.rebuilt') return
      this.#report({atMs: world.nowMs, kind: 'checkpoint-fetched', place, group: partitionId(Number(group))})
    })
    const supervisor = new Supervisor(
      world,
      host,
      (...given) => this.#createRole(...given),
      (observation) => this.#report(observation),
    )
    this.supervisors.set(place, supervisor)
    this.#byIp.set(host.ip, supervisor)
  }

  #createRole(host: SimHost, process: Process, env: Env, fail: (error: Error) => void): Role {
    const self = {process, ip: host.ip}
    const store = this.#metaClient(self, env.clock, env.failpoints, host)
    const http = new HttpClient(this.transport, self, env.clock, (ip) => this.#listenerAt(ip))
    const kind = host.place.split('/')[0] as keyof typeof roles
    const {segmentBytes} = this.runConfig.cluster
    const isMounted = this.runConfig.routine === 'backups'
    const startedWith = {command: `node start ${kind}`, unit: `vearch@${kind}`, instance: process.name}
    const restarts = {startedWith, onAsked: () => this.onRestartAsked(host.place)}
    return roles[kind]({
      host,
      env: isMounted ? {...env, disk: mounted(env.disk, this.sharedDisk.of(process))} : env,
      config: this.#config(),
      store,
      keys: new Keys(clusterName),
      http,
      segmentBytes,
      engineMsMax: this.runConfig.engineMsMax ?? 0,
      restarts: this.runConfig.routine === 'restart' ? restarts : null,
      fail,
    })
  }

  /** Creates the etcd client of a process. From then on, the probes report what this process does. */
  #metaClient(self: Caller, clock: Clock, failpoints?: Failpoints, host?: SimHost): MetaClient {
    const store = new MetaClient(this.etcd, self, clock, failpoints)
    observeProcess(clock, store, {
      process: self.process,
      report: (observation) => this.#report(observation),
      nowMs: () => this.world.nowMs,
      slowApplyUs: () => host?.slowApplyUs ?? 0,
    })
    return store
  }

  #config(): Config {
    const {global, ps, masters, router, ...others} = requireConfig(embeddedConfig('/'))
    const [master] = masters
    const {retainLogs, diffCount, heartbeatMs, segmentBytes, recoverAfterSeconds} = this.runConfig.cluster
    const addresses = [...this.supervisors].flatMap(([place, {host}]) => (place.startsWith('master/') ? host.ip : []))
    const balance = {auto_balance: this.runConfig.cluster.balance ?? 'off', auto_balance_time: 1} as const
    const {routine} = this.runConfig
    return {
      ...others,
      global: {
        ...global,
        name: clusterName,
        data: ['/data'],
        resource_limit_rate: 1,
        skip_auth: routine !== 'keys',
        ...balance,
        auto_recover_ps: recoverAfterSeconds !== undefined,
      },
      masters: addresses.flatMap((address, at) =>
        master === undefined ? [] : {...master, name: `m${at + 1}`, address},
      ),
      router,
      ps: {
        ...ps,
        raft_retain_logs: retainLogs,
        raft_truncate_count: 1,
        delete_grace_time: 3,
        replica_auto_recover_time: recoverAfterSeconds ?? ps.replica_auto_recover_time,
        scrub_interval: routine === 'scrub' ? 3 : ps.scrub_interval,
        raft_diff_count: diffCount,
        heartbeat_interval: heartbeatMs,
        flush_time_interval: Math.ceil(segmentBytes / 16_384),
      },
    }
  }

  #listenerAt(ip: string): Listener | null {
    const supervisor = this.#byIp.get(ip)
    const role = supervisor?.role ?? null
    const process = supervisor?.host.process ?? null
    const httpHandler = role?.httpHandler ?? null
    return process === null || httpHandler === null
      ? null
      : {process, serve: (request, callerGone) => httpHandler.serve(request, callerGone)}
  }

  /**
   * Repeats the request until the space serves requests. If a new space does not serve in time, the masters remove it
   * again, although its record may have been visible before.
   */
  async createSpace(name: string, partitions: number, replicas: number): Promise<Space> {
    const body = JSON.stringify(spaceRequest(name, partitions, replicas))
    const record = () => this.#spaceRecords().find((space) => space.name === name)
    for (let attempt = 0; ; attempt += 1) {
      const created = record()
      if (created !== undefined) return created
      await this.#admin('POST', `/dbs/${dbName}/spaces`, body, attempt)
      await this.#until(() => record()?.enabled !== false)
      await this.clientClock.sleep(500)
    }
  }

  /**
   * Repeats the request until the object exists, because an answer may be lost. Each attempt goes to the next master.
   */
  async #create(parent: string, path: string, body: string): Promise<void> {
    for (let attempt = 0; ; attempt += 1) {
      if ((await this.#admin('POST', parent, body, attempt)) === 0) return
      if ((await this.#admin('GET', path, '', attempt)) === 0) return
      await this.clientClock.sleep(500)
    }
  }

  /** Returns the code in a master's answer, or null if there was no answer. */
  async #admin(method: HttpRequest['method'], path: string, body: string, attempt: number): Promise<number | null> {
    const {masters} = this.#config()
    const {address, api_port} = masters[attempt % masters.length] ?? {address: '', api_port: 0}
    const url = `http://${address}:${api_port}${path}?timeout=${adminTimeoutMs}`
    const {trace, nowMs} = this.world
    try {
      const reply = await this.#http.request(url, {method, body, timeoutMs: adminTimeoutMs + 1_000})
      const answer = parseJson(reply.body)
      const {code, msg} = isObject(answer) ? answer : {code: null, msg: reply.body}
      trace.log(nowMs, 'admin', method, {path, code, msg})
      return code === null ? null : Number(code)
    } catch (thrown) {
      trace.log(nowMs, 'admin', method, {path, error: thrown})
      return null
    }
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.clientClock.sleep(20)
  }
}

function metaChange(atMs: number, event: WatchEvent): Observation {
  const revision = revisionOf(event)
  const value = event.type === 'put' ? new TextDecoder().decode(event.kv.value) : null
  return {atMs, kind: 'meta', revision, key: keyOf(event), value}
}

/**
 * If a write fails as a whole, Vearch's envelope does not say whether it may have happened. An upsert was then refused
 * before any document was sent, unless its time was up. The outcome of a failed delete is always unknown.
 */
function replyOf(verb: string, status: number, text: string): Reply {
  const answer = parseJson(text)
  if (!isObject(answer)) return {isOk: false, code: 0, outcome: 'unknown'}
  if (answer.code === 0) return {isOk: true, data: answer.data}
  const isUnknown = status === 504 || verb === 'delete'
  return {isOk: false, code: Number(answer.code), outcome: isUnknown ? 'unknown' : 'rejected'}
}
