/** Where the metrics of each role come from. */

import type {Config} from '../config/config.js'
import type {ThreadedRuntime} from '../engine/runtime/threaded-runtime.js'
import {Scope} from '../entity/account.js'
import {backupFaultKinds, scheduleFaults} from '../entity/backup-schedule.js'
import {isInGrace} from '../entity/deletion.js'
import type {DbId, NodeId} from '../entity/ids.js'
import {partitionChangeUnderWay} from '../entity/partition-change.js'
import {isUnderWay} from '../entity/replica-change.js'
import {isCurrent, type RollingRestart} from '../entity/routine.js'
import {isExpiring} from '../entity/user.js'
import type {Clock} from '../env/clock.js'
import type {Tls} from '../env/net/tls.js'
import type {Master} from '../master/master.js'
import type {MetaRepository} from '../meta/repository.js'
import type {MetaStore} from '../meta/store.js'
import type {MetricSample, MetricSource} from '../metrics/metrics.js'
import type {PartitionServer} from '../ps/partition-server.js'
import type {PartitionReplica} from '../ps/replica/partition-replica.js'
import type {MachineStats} from '../ps/server/server-stats.js'
import type {Router} from '../router/router.js'
import {StorageUse} from '../rpc/storage-use.js'

/** Short, because a scrape waits for etcd members that are down. */
const etcdTimeoutMs = 1_000

export function serverMetrics(
  server: PartitionServer,
  machine: MachineStats,
  repository: Pick<MetaRepository, 'db'>,
): MetricSource {
  /** A database keeps its name, so each is read once. */
  const dbNames = new Map<DbId, string>()
  const readName = async (id: DbId) => {
    // Without etcd the metrics are more useful than the name.
    const db = await repository.db(id, {timeoutMs: etcdTimeoutMs}).catch(() => null)
    if (db !== null) dbNames.set(id, db.value.name)
  }
  return async (sample) => {
    const {partitions, nodeId, logStatistics, registrationAgeMs} = server
    if (partitions === null || nodeId === null) return
    const node = String(nodeId)
    const replicas = partitions.opened()
    const unnamed = new Set(replicas.map(({space}) => space.db_id).filter((id) => !dbNames.has(id)))
    await Promise.all([...unnamed].map(readName))
    for (const replica of replicas) {
      if (!replica.stopped) replicaMetrics(replica, dbNames.get(replica.space.db_id) ?? '', nodeId, sample)
    }
    sample('vearch_replicas_not_open', (await partitions.unopened()).length, {node})
    const quarantined = await partitions.maintenance.quarantinedData()
    const bytes = quarantined.reduce((sum, each) => sum + each.bytes, 0)
    sample('vearch_quarantined_bytes', bytes, {node})
    const faults = partitions.maintenance.scrubber.faults()
    for (const kind of ['file', 'rebuilt', 'differs'])
      sample('vearch_scrub_faults', faults.filter((fault) => fault.kind === kind).length, {node, kind})
    const {fs} = await machine.read('')
    sample('vearch_disk_size_bytes', fs.total_in_bytes, {node})
    sample('vearch_disk_free_bytes', fs.free_in_bytes, {node})
    if (registrationAgeMs !== null) {
      sample('vearch_registration_age_seconds', registrationAgeMs / 1_000, {role: 'ps', node})
    }
    if (logStatistics === null) return
    sample('vearch_log_changes_total', logStatistics.changes, {node})
    sample('vearch_log_syncs_total', logStatistics.syncs, {node})
  }
}

export function engineMetrics(runtime: ThreadedRuntime): MetricSource {
  return async (sample) => {
    sample('vearch_engine_crashes_total', runtime.crashes, {})
    sample('vearch_engine_resident_memory_bytes', runtime.allocatedBytes, {})
  }
}

export function tlsMetrics(tls: Tls): MetricSource {
  return (sample) => sample('vearch_tls_certificate_expiry_timestamp_seconds', tls.expiry().expiresAtMs / 1_000, {})
}

function replicaMetrics(replica: PartitionReplica, db: string, nodeId: NodeId, sample: MetricSample): void {
  const {doc_num, index_num, size = 0, catching_up = false, stalled = false} = replica.info(false)
  const {term, leader, commit, members} = replica.report()
  const labels = {node: String(nodeId), partition: String(replica.id), db, space: replica.space.name}
  sample('vearch_partition_documents', doc_num, labels)
  sample('vearch_partition_indexed_documents', index_num, labels)
  sample('vearch_partition_size_bytes', size, labels)
  sample('vearch_partition_is_leader', Number(leader === nodeId), labels)
  sample('vearch_partition_refuses_writes', Number(leader === nodeId && replica.settings.exhausted), labels)
  sample('vearch_partition_has_leader', Number(leader !== null), labels)
  sample('vearch_partition_is_catching_up', Number(catching_up || stalled), labels)
  const {count, engineMs, candidates} = replica.reads.searches
  sample('vearch_searches_total', count, labels)
  sample('vearch_search_engine_seconds_total', engineMs / 1_000, labels)
  sample('vearch_search_candidates_total', candidates, labels)
  sample('vearch_raft_term', term, labels)
  sample('vearch_raft_commit_index', commit, labels)
  sample('vearch_raft_applied_index', replica.appliedIndex, labels)
  for (const {node, match} of members) {
    if (node !== nodeId)
      sample('vearch_raft_member_lag_entries', Math.max(0, commit - match), {...labels, member: String(node)})
  }
}

export function masterMetrics(
  {dependencies, balancer, backupScheduler, deletions}: Master,
  clock: Clock,
): MetricSource {
  return async (sample) => {
    const {view, repository} = dependencies
    const {servers, failServers, partitions, replicaChanges} = view
    sample('vearch_metadata_revision', view.revision, {role: 'master'})
    const down = [...failServers.keys()].filter((id) => !servers.has(id))
    sample('vearch_servers', servers.size, {state: 'up'})
    sample('vearch_servers', down.length, {state: 'down'})
    for (const id of servers.keys()) sample('vearch_server_up', 1, {node: String(id)})
    for (const id of down) sample('vearch_server_up', 0, {node: String(id)})
    sample('vearch_routers', view.routers.size, {})
    sample('vearch_databases', view.dbs.size, {})
    sample('vearch_spaces', view.spaces.size, {})
    sample('vearch_deletions', deletions.seen().filter(isInGrace).length, {})
    const led = [...partitions.values()].filter(({leader_name}) => servers.has(leader_name as NodeId)).length
    sample('vearch_partitions', led, {leader: 'up'})
    sample('vearch_partitions', partitions.size - led, {leader: 'down'})
    const running = [...replicaChanges.values()].filter(isUnderWay)
    sample('vearch_replica_changes', running.length, {})
    const [oldest] = running.toSorted((a, b) => a.since - b.since)
    const age = oldest === undefined ? 0 : Math.max(0, clock.wallMs() / 1_000 - oldest.since)
    sample('vearch_replica_change_step_age_seconds', age, {partition: String(oldest?.partition_id ?? '')})
    for (const space of view.spaces.values()) {
      const change = partitionChangeUnderWay(space)
      const labels = {db: view.dbs.get(space.db_id)?.name ?? '', space: space.name}
      if (change !== null) sample('vearch_partition_change_age_seconds', clock.wallMs() / 1_000 - change.began, labels)
    }
    const noticed = (name: string) => Number(isCurrent(view.records.get(view.keys.notice(name)), clock.wallMs()))
    sample('vearch_deletion_cut_short', noticed('cut-short'), {})
    sample('vearch_balance_stalled', noticed('balance'), {})
    const restart = view.records.get(view.keys.restart) as RollingRestart | undefined
    sample('vearch_restart_step_age_seconds', restart ? Math.max(0, clock.wallMs() - restart.changedMs) / 1_000 : 0, {})
    for (const [moves, count] of Object.entries(balancer.steps)) sample('vearch_balance_steps_total', count, {moves})
    for (const state of backupScheduler.states.values()) {
      const [now, labels] = [clock.wallMs() / 1_000, {db: state.db_name, space: state.space_name}]
      sample('vearch_backup_age_seconds', now - (state.newest?.began ?? state.since), labels)
      const faults = scheduleFaults(state, now)
      for (const fault of backupFaultKinds)
        sample('vearch_backup_fault', Number(faults.includes(fault)), {fault, ...labels})
    }
    const reports = (await repository.store.memberReports?.({timeoutMs: etcdTimeoutMs})) ?? []
    for (const {endpoint: member, status, errors, quotaBytes, tookMs} of reports) {
      sample('vearch_etcd_up', Number(status !== null), {member})
      if (status === null) continue
      sample('vearch_etcd_response_seconds', (tookMs ?? 0) / 1_000, {member})
      sample('vearch_etcd_alarms', errors.length, {member})
      sample('vearch_etcd_database_size_bytes', status.dbBytes, {member})
      if (quotaBytes !== null) sample('vearch_etcd_quota_bytes', quotaBytes, {member})
    }
  }
}

export function accountMetrics({dependencies}: Master): MetricSource {
  const {view, clock} = dependencies
  const storage = new StorageUse(dependencies)
  return async (sample) => {
    const expiring = [...view.users.values()].filter((user) => isExpiring(user, clock.wallMs()))
    sample('vearch_api_keys_expiring', expiring.length, {})
    const measuring = [...view.roles.values()].map(async ({name: role, confined_to: places = [], limits}) => {
      const limit = limits?.storage_bytes
      if (limit) sample('vearch_role_storage_ratio', (await storage.bytesOf(role, new Scope(places))) / limit, {role})
    })
    await Promise.all(measuring)
  }
}

/** For the etcd that masters run. */
export function protectionMetrics(store: MetaStore, {global, tls}: Config): MetricSource {
  return async (sample) => {
    const found = await store.protection?.({timeoutMs: etcdTimeoutMs}).catch(() => undefined)
    if (found === undefined) return
    sample('vearch_etcd_open', Number(!found.hasLogin && !global.skip_auth), {lacks: 'login'})
    sample('vearch_etcd_open', Number(!found.hasTls && tls !== null), {lacks: 'tls'})
  }
}

export function routerMetrics(router: Router): MetricSource {
  return (sample) => {
    sample('vearch_metadata_revision', router.view.revision, {role: 'router'})
    // From 0, so that the first refusal counts as an increase.
    for (const {name: role, limits} of router.view.roles.values())
      if (limits) sample('vearch_role_refused_requests_total', router.limiter.refused.get(role) ?? 0, {role})
    const {registrationAgeMs: age} = router
    if (age !== null) sample('vearch_registration_age_seconds', age / 1_000, {role: 'router', node: ''})
  }
}
