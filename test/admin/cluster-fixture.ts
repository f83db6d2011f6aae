/**
 * A small healthy cluster that a test can break. The database `web` has the space `img` with two partitions. Each
 * partition has three replicas on nodes 1 to 3; node 1 leads the first partition and node 2 the second. Node 4 is
 * empty. Every source has answered.
 *
 * Records are stored as texts under their keys, so the values that a test breaks are parsed like those from etcd.
 */

import {metadataOf} from '../../src/admin/session/records/metadata-reader.js'
import {type Answer, answered, type NoAnswer, type Source, unanswered} from '../../src/admin/snapshot/answer.js'
import {type ClusterSnapshot, clusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {withAnswers} from '../../src/admin/snapshot/overtaken-records.js'
import type {DiskReport, MasterReport, NodeReport, RouterReport} from '../../src/admin/snapshot/reports.js'
import {
  type ClusterSettings,
  clusterSettingsDefault,
  type SnapshotFacts,
} from '../../src/admin/snapshot/snapshot-facts.js'
import {loadConfig} from '../../src/config/load.js'
import type {LoadedConfig} from '../../src/config/loaded.js'
import {dbId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import {stringifyJson} from '../../src/entity/json.js'
import type {HeldSpace, PartitionInfo, RaftStatus, ServerStats, UnopenedReplica} from '../../src/entity/report.js'
import type {ServerSymptoms} from '../../src/entity/symptoms.js'
import {Keys} from '../../src/meta/keys.js'
import {type KeyValue, leaseId, type MetaStatus} from '../../src/meta/store.js'

export const keys = new Keys('vearch')
export const nowMs = Date.parse('2026-08-01T12:00:00Z')
const nodes = [1, 2, 3, 4]
const replicas = [1, 2, 3]

type Fields = Record<string, unknown>

export class ClusterFixture {
  /** The records by key. A string is stored as it is, and any other value as JSON. */
  readonly records = new Map<string, unknown>()
  readonly infos = new Map<number, Map<number, PartitionInfo>>()
  readonly stats = new Map<number, ServerStats>()
  readonly failures = new Map<number, Answer<NodeReport>>()
  /** The answers of routers that differ from a healthy one's, by IP. */
  readonly routers = new Map<string, Answer<RouterReport>>()
  /** How far the clocks of nodes are ahead, in milliseconds. */
  readonly clocks = new Map<number, number>()
  /** By node: in how many days its certificate expires. */
  readonly certificates = new Map<number, number>()
  readonly leases = new Map<string, number | null>()
  /** By node: the replicas that it has on its disk and did not open. */
  readonly symptoms = new Map<number, Partial<ServerSymptoms>>()
  readonly unopened = new Map<number, UnopenedReplica[]>()
  readonly otherSpaces = new Map<number, HeldSpace[]>()
  masters: Answer<MasterReport>[] = [fromMaster('http://m1:8817', {})]
  store: Answer<MetaStatus> = answered(
    {backend: 'etcd', version: '3.5.9', dbBytes: 1_000_000, revision: 90, endpoint: 'e1:2379'},
    {from: 'store', question: 'status'},
  )
  disks: Answer<DiskReport>[] = [fromDisk('/data/1', {})]
  config: Answer<LoadedConfig> = answered(configFile(), {from: 'config', path: 'cluster.toml', line: null})
  lastBackup: Answer<number | null> = answered(nowMs - 3_600_000, {from: 'journal', path: 'backups'})
  leasesAnswer: Answer<ReadonlyMap<never, never>> | null = null
  settings: ClusterSettings = clusterSettingsDefault
  /** Whether the reports came through a master, as those of original Vearch servers do. */
  hasOriginalServers = false
  /** Set while etcd does not answer. */
  rememberedAtMs: number | null = null

  constructor() {
    for (const sequence of ['node', 'space', 'db', 'partition'] as const) this.records.set(keys.sequence(sequence), '9')
    this.addDb(1, 'web')
    for (const node of nodes) this.addServer(node)
    this.addSpace(1, 'img', [1, 2])
    const master = {name: 'm1', address: '10.0.0.9', api_port: 8817, etcd_client_port: 2370}
    this.records.set(keys.member('18446744073709551557'), master)
    this.records.set(keys.user('root'), {name: 'root', password: 'hashed', role_name: 'root'})
    this.records.set(keys.router('10.0.0.8'), '10.0.0.8')
    this.leases.set('900', 8)
    this.records.set(keys.alias('pictures'), {name: 'pictures', db_name: 'web', space_name: 'img'})
  }

  addDb(id: number, name: string): void {
    this.records.set(keys.dbName(dbId(id)), name)
    this.records.set(keys.dbId(name), String(id))
    this.records.set(keys.db(dbId(id)), {id, name})
  }

  addServer(node: number, fields: Fields = {}): void {
    const ports = {rpc_port: 8081, raft_heartbeat_port: 8898, raft_replicate_port: 8899}
    const version = {build_version: '3.5.2', build_time: '', commit_id: ''}
    const own = {name: node, resource_name: 'default', ip: `10.0.0.${node}`, private: false, version, p_ids: []}
    this.records.set(keys.server(nodeId(node)), {...own, ...ports, ...fields})
    this.leases.set(String(100 + node), 5)
    this.infos.set(node, new Map())
    this.stats.set(node, statsOf(node, 0.4))
  }

  addSpace(id: number, name: string, partitions: readonly number[], fields: Fields = {}): void {
    const width = Math.floor(4_294_967_295 / partitions.length)
    const listed = partitions.map((pid, at) => ({
      id: pid,
      name: '',
      space_id: id,
      db_id: 1,
      partition_slot: at * width,
      replicas,
      resourceExhausted: false,
    }))
    this.records.set(keys.space(dbId(1), spaceId(id)), {
      id,
      name,
      resource_name: 'default',
      version: 2,
      db_id: 1,
      enabled: true,
      partitions: listed,
      partition_num: partitions.length,
      replica_num: 3,
      fields: [],
      space_properties: {},
      ...fields,
    })
    for (const [at, partition] of listed.entries()) this.addPartition(partition, (at % 3) + 1)
  }

  addPartition(listed: {readonly id: number}, leader: number): void {
    const {id} = listed
    this.records.set(keys.partition(partitionId(id)), {
      ...listed,
      leader_name: leader,
      update_time: BigInt(nowMs - 60_000) * 1_000_000n,
      term: 3,
      status: {1: 1, 2: 1, 3: 1},
    })
    for (const node of replicas) this.putInfo(node, infoOf(id, node, {leader, members: replicas}))
  }

  putInfo(node: number, info: PartitionInfo): void {
    this.infos.get(node)?.set(info.pid, info)
    this.#listReplicas(node)
  }

  #listReplicas(node: number): void {
    const key = keys.server(nodeId(node))
    const server = this.records.get(key) as Fields | undefined
    if (server !== undefined) this.records.set(key, {...server, p_ids: [...(this.infos.get(node)?.keys() ?? [])]})
  }

  /** Changes some fields of the report of a node about a partition. */
  changeInfo(node: number, partition: number, change: Partial<PartitionInfo>): void {
    const info = this.infos.get(node)?.get(partition)
    if (info === undefined) throw new Error(`node ${node} has no partition ${partition}`)
    this.infos.get(node)?.set(partition, {...info, ...change})
  }

  /** Simulates a server whose start found no record that lists the partition, although its disk has it. */
  leaveClosed(node: number, partition: number): void {
    this.infos.get(node)?.delete(partition)
    const directory = `/data/${partition}`
    const reason = `the metadata did not list it on node ${node} when the server started`
    this.unopened.set(node, [{partition_id: partitionId(partition), directory, reason, needs_restart: true}])
  }

  /** Leaves one replica of a partition, whose server led it before. */
  keepOnly(node: number, partition: number): void {
    this.editSpace({replica_num: 1})
    this.editListed(partition, {replicas: [node]})
    this.editPartition(partition, {replicas: [node], leader_name: node, status: {[node]: 1}})
    for (const other of replicas) this.dropReplica(other, partition)
    this.putInfo(node, infoOf(partition, node, {leader: node, members: [node]}))
  }

  /** Takes a replica out of the report and the record of its server. */
  dropReplica(node: number, partition: number): void {
    this.infos.get(node)?.delete(partition)
    this.#listReplicas(node)
  }

  /** Simulates that a new master began with empty metadata, where the servers have registered again. */
  loseMetadata(): void {
    const kept = new Set(['server', 'member', 'router', 'user'])
    for (const key of this.records.keys()) if (!kept.has(keys.parse(key).kind)) this.records.delete(key)
  }

  /** Simulates that a master moves a replica, and that the new one is catching up. */
  beginMove(partition: number, {from, to}: {readonly from: number; readonly to: number}): void {
    const ids = {id: 1, partition_id: partition, space_id: 1, db_id: 1}
    const times = {since: nowMs / 1000 - 5, began: nowMs / 1000 - 6}
    const progress = {reason: 'move_replica', state: 'running', step: 'catch_up', waits_for: '', ...times}
    this.records.set(keys.replicaChange(partitionId(partition)), {...ids, add: to, remove: from, ...progress})
    this.putInfo(to, infoOf(partition, to, {leader: 1, members: []}))
  }

  /** Simulates a change that replaces the partitions of the space by these new ones, which have no leader yet if `areNew`. */
  beginSplit(made: readonly number[], {areNew = false} = {}): void {
    const partitions = made.map((id) => ({id, name: '', space_id: 1, db_id: 1, partition_slot: 0, replicas}))
    const state = areNew ? 'creating' : 'copying'
    const partition_change = {id: 2, state, partitions, replaces: [1, 2], partition_num: made.length, began: 1}
    this.editSpace({partition_change})
    if (!areNew) for (const partition of partitions) this.addPartition(partition, 1)
  }

  /** Simulates that etcd does not answer, and that the records are five minutes or `ageMs` old. */
  silenceStore(ageMs = 300_000): void {
    this.rememberedAtMs = nowMs - ageMs
    this.store = unanswered('unreachable', 'connect ECONNREFUSED', {from: 'store', question: 'status'})
    this.leasesAnswer = unanswered('unreachable', 'connect ECONNREFUSED', {from: 'store', question: 'leases'})
  }

  /** Simulates that somebody deleted the files of a replica, which its server still has open. */
  deleteOpenFiles(node: number, partition: number): void {
    const error =
      'data_corrupt: /data/1 was deleted while the server was running; the documents can be read until it stops'
    this.changeInfo(node, partition, {error, color: 'red', status: 4})
  }

  changeStore(change: Partial<MetaStatus>): void {
    if (this.store.answered) this.store = {...this.store, value: {...this.store.value, ...change}}
  }

  raft(node: number, partition: number, change: Partial<RaftStatus>): void {
    const status = this.infos.get(node)?.get(partition)?.raft_status
    if (status === undefined) throw new Error(`node ${node} has no partition ${partition}`)
    this.changeInfo(node, partition, {raft_status: {...status, ...change}})
  }

  /** The members that do not answer the leader. */
  cutOff(leader: number, partition: number, nodes: readonly number[]): void {
    this.changeInfo(leader, partition, {unreachable: nodes.map(nodeId)})
  }

  /** The router does not reach the node. */
  cutOffRouter(node: number, {late = false} = {}): void {
    const unreached = [{node_id: nodeId(node), error: 'connect ECONNREFUSED', late}]
    this.routers.set('10.0.0.8', routerAnswer('10.0.0.8', {unreached}))
  }

  edit(key: string, change: Fields): void {
    const record = this.records.get(key)
    if (record === undefined) throw new Error(`there is no ${key}`)
    this.records.set(key, {...(record as Fields), ...change})
  }

  editPartition(id: number, change: Fields): void {
    this.edit(keys.partition(partitionId(id)), change)
  }

  editSpace(change: Fields, id = 1): void {
    this.edit(keys.space(dbId(1), spaceId(id)), change)
  }

  /** Changes one partition in the partition list of the space. */
  editListed(id: number, change: Fields): void {
    const space = this.records.get(keys.space(dbId(1), spaceId(1))) as {partitions: readonly Fields[]}
    this.editSpace({partitions: space.partitions.map((listed) => (listed.id === id ? {...listed, ...change} : listed))})
  }

  /** Simulates a node whose lease has ended. If `recorded`, a master noticed it five minutes ago. */
  fail(node: number, {recorded = true, secondsAgo = 300} = {}): void {
    const key = keys.server(nodeId(node))
    const server = this.records.get(key)
    this.records.delete(key)
    this.infos.delete(node)
    if (!recorded) return
    const record = {nodeID: node, time_stamp: nowMs / 1000 - secondsAgo, server}
    this.records.set(keys.failServer(nodeId(node)), record)
  }

  /** The server still answers. */
  loseLease(node: number, secondsAgo: number): void {
    const answer = this.snapshot().nodes.get(nodeId(node))
    this.fail(node, {secondsAgo})
    if (answer !== undefined) this.failures.set(node, answer)
  }

  noAnswer(node: number, reason: 'late' | 'unreachable' | 'impostor' | 'notAsked', detail: string = reason): void {
    this.failures.set(node, unanswered(reason, detail, {from: 'node', node: nodeId(node), question: 'partitionInfo'}))
  }

  /** Simulates a busy or frozen process, whose machine accepts connections for it. */
  stick(node: number, change: Partial<NoAnswer> = {}): void {
    const ports = {[`10.0.0.${node}:8081`]: 'open'} as const
    const noAnswer = {reason: 'late', detail: 'late', ports, wasAskedAgain: true, ...change} as const
    this.failures.set(node, {answered: false, noAnswer, source: {from: 'node', node: nodeId(node), question: 'ping'}})
  }

  /** Simulates a snapshot from a file, where no server can be asked. */
  metadataOnly(): void {
    for (const node of this.infos.keys()) this.noAnswer(node, 'notAsked')
    for (const ip of ['10.0.0.8']) {
      this.routers.set(ip, unanswered('notAsked', 'a file', {from: 'router', router: ip, question: 'GET /'}))
    }
    const source: Source = {from: 'store', question: 'status'}
    this.masters = []
    this.disks = []
    this.store = unanswered('notAsked', 'a file', source)
    this.leasesAnswer = unanswered('notAsked', 'a file', source)
    this.config = unanswered('notAsked', 'no file', source)
    this.lastBackup = unanswered('notAsked', 'no journal', source)
  }

  kvs(): KeyValue[] {
    return [...this.records]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, value], at): KeyValue => {
        const text = typeof value === 'string' ? value : stringifyJson(value)
        const bytes = value instanceof Uint8Array ? value : new TextEncoder().encode(text)
        const parsed = keys.parse(key)
        const lease = parsed.kind === 'server' ? String(100 + parsed.id) : parsed.kind === 'router' ? '900' : null
        const ofLock = parsed.kind === 'lock' && parsed.leaseId !== '0' ? parsed.leaseId : lease
        const held = ofLock === null ? null : leaseId(ofLock)
        return {key, value: bytes, createRevision: at + 1, modRevision: at + 1, version: 1, lease: held}
      })
  }

  snapshot(): ClusterSnapshot {
    const remembered = this.rememberedAtMs === null ? {} : {rememberedAtMs: this.rememberedAtMs}
    const metadata = metadataOf({keys, place: 'etcd e1:2379', revision: 90, ...remembered}, this.kvs())
    const answers = [...metadata.servers.keys()].map((node) => {
      const failure = this.failures.get(node)
      if (failure !== undefined) return [node, failure] as const
      const source: Source = {from: 'node', node, question: 'partitionInfo'}
      const partitions = [...(this.infos.get(node)?.values() ?? [])]
      const identity = this.hasOriginalServers ? null : {node, cluster: keys.cluster}
      const stats = this.stats.get(node) ?? null
      const unopened = this.unopened.get(node) ?? []
      const otherSpaces = this.otherSpaces.get(node) ?? []
      const symptoms = {broken_links: [], repeated: [], ...this.symptoms.get(node)}
      const report = {identity, partitions, stats, aheadMs: this.clocks.get(node) ?? 0, unopened, symptoms, otherSpaces}
      return [node, answered(report, source)] as const
    })
    const leases = new Map([...this.leases].map(([id, ttl]) => [leaseId(id), ttl]))
    const facts: SnapshotFacts = {
      takenAtMs: nowMs,
      metadata,
      store: this.store,
      leases: this.leasesAnswer ?? answered(leases, {from: 'store', question: 'leases'}),
      masters: this.masters,
      nodes: new Map(answers),
      failedNodes: new Map(
        [...this.failures]
          .filter(([node]) => metadata.failServers.has(nodeId(node)))
          .map(([node, answer]) => [nodeId(node), answer]),
      ),
      routers: new Map([...metadata.routers.keys()].map((ip) => [ip, this.routers.get(ip) ?? routerAnswer(ip)])),
      certificates: [...this.certificates].map(([node, days]) => ({
        name: `CN=node${node}`,
        expiresAtMs: nowMs + days * 86_400_000,
        source: {from: 'node', node: nodeId(node), question: 'TLS handshake'},
      })),
      disks: this.disks,
      config: this.config,
      lastBackup: this.lastBackup,
      settings: this.settings,
    }
    return clusterSnapshot(this.rememberedAtMs === null ? facts : withAnswers(facts))
  }
}

export function routerAnswer(router: string, more: Partial<RouterReport> = {}): Answer<RouterReport> {
  return answered({cluster: keys.cluster, version: '3.5.2', ...more}, {from: 'router', router, question: 'GET /'})
}

export function fixture(...changes: readonly ((cluster: ClusterFixture) => void)[]): ClusterSnapshot {
  const cluster = new ClusterFixture()
  for (const change of changes) change(cluster)
  return cluster.snapshot()
}

export function infoOf(
  pid: number,
  node: number,
  {leader, members}: {readonly leader: number; readonly members: readonly number[]},
): PartitionInfo {
  const progress = {
    Match: 100,
    Commit: 100,
    Next: 101,
    State: 'ReplicaStateReplicate',
    Snapshoting: false,
    Paused: false,
    Active: true,
    LastActive: 0,
    Inflight: 0,
    IsLearner: false,
  }
  const raft_status: RaftStatus = {
    ID: pid,
    NodeID: node,
    Leader: leader,
    Term: 3,
    Index: 100,
    Commit: 100,
    Applied: 100,
    Vote: leader,
    PendQueue: 0,
    RecvQueue: 0,
    AppQueue: 0,
    Stopped: false,
    RestoringSnapshot: false,
    State: node === leader ? 'StateLeader' : 'StateFollower',
    Replicas: node === leader ? Object.fromEntries(members.map((member) => [String(member), progress])) : {},
  }
  return {
    pid: partitionId(pid),
    name: '',
    doc_num: 50,
    size: 4_096,
    path: `/data/${node}`,
    node_id: nodeId(node),
    raft_status,
    index_status: 2,
    backup_status: 0,
    index_num: 50,
    max_docid: 49,
    index_build_state: {gamma: 'READY'},
  }
}

export function statsOf(node: number, share: number): ServerStats {
  const total = 1_000_000_000
  const used = Math.round(total * share)
  const usage = {
    total_in_bytes: total,
    free_in_bytes: total - used,
    used_in_bytes: used,
    used_percent: Math.round(share * 10_000) / 100,
  }
  return {
    status: 200,
    ip: `10.0.0.${node}`,
    labels: [],
    mem: usage,
    swap: usage,
    fs: {...usage, paths: ['/data']},
    cpu: {total_in_bytes: 4, user_percent: 0, sys_percent: 0, io_wait_percent: 0, idle_percent: 100},
    net: {in_pre_second: 0, out_pre_second: 0, connect: 0},
    gc: {calls: 0, routines: 0, count: 0, count_percent: 0, pause_nanoseconds: 0, pause_percent: 0},
  }
}

export function fromMaster(master: string, report: Partial<MasterReport>): Answer<MasterReport> {
  const members = [{id: '18446744073709551557', name: 'm1', clientUrls: ['http://10.0.0.9:2370']}]
  return answered(
    {cluster: 'vearch', version: '3.5.2', members, memberErrors: [], aheadMs: 0, ...report},
    {from: 'master', master, question: 'GET /'},
  )
}

export function fromDisk(path: string, report: Partial<DiskReport>): Answer<DiskReport> {
  const identity = {node: nodeId(1), cluster: 'vearch'}
  return answered({identity, partitions: [], ...report}, {from: 'disk', path})
}

export function configFile(extra = 'signkey = "a secret of our own"'): LoadedConfig {
  const text = `
[global]
name = "vearch"
data = ["/data"]
log = "/log"
${extra}
[[masters]]
name = "m1"
address = "10.0.0.9"
api_port = 8817
etcd_peer_port = 2390
etcd_client_port = 2370
[router]
port = 9001
[ps]
rpc_port = 8081
raft_heartbeat_port = 8898
raft_replicate_port = 8899
`
  return loadConfig(text, 'cluster.toml')
}
