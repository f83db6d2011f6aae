/** Every metric of this program, from which `docs/metrics.md` is made. Names and units follow Prometheus' conventions. */

export interface MetricFamily {
  readonly type: 'gauge' | 'counter' | 'histogram'
  readonly help: string
  /** Each label has a bounded number of values. */
  readonly labels?: readonly string[]
}

/** A metric that each replica has. */
function ofReplica<Type extends MetricFamily['type']>(type: Type, help: string) {
  return {type, help, labels: ['node', 'partition', 'db', 'space']} as const
}

/** A metric that each partition server has. */
function ofServer<Type extends MetricFamily['type']>(type: Type, help: string) {
  return {type, help, labels: ['node']} as const
}

/** A metric that each member of etcd has. */
function ofEtcdMember<Type extends MetricFamily['type']>(type: Type, help: string) {
  return {type, help, labels: ['member']} as const
}

export const families = {
  vearch_http_request_duration_seconds: {
    type: 'histogram',
    help: 'Duration of HTTP requests, by route and status.',
    labels: ['role', 'method', 'route', 'code'],
  },
  vearch_partition_call_duration_seconds: {
    type: 'histogram',
    help: 'Duration of calls for documents at a partition server, one for each partition of a request.',
    labels: ['node', 'method', 'outcome'],
  },
  vearch_partition_documents: ofReplica('gauge', 'Documents in a replica.'),
  vearch_partition_indexed_documents: ofReplica(
    'gauge',
    'Documents that the least advanced vector index of a replica covers.',
  ),
  vearch_partition_size_bytes: ofReplica('gauge', 'Bytes of the engine of a replica on disk.'),
  vearch_partition_is_leader: ofReplica('gauge', '1 if the replica leads its partition, otherwise 0.'),
  vearch_partition_has_leader: ofReplica('gauge', '1 if the replica knows the leader of its partition, otherwise 0.'),
  vearch_partition_is_catching_up: ofReplica(
    'gauge',
    '1 while the replica answers no reads because it may lack acknowledged writes, otherwise 0.',
  ),
  vearch_partition_refuses_writes: ofReplica(
    'gauge',
    '1 if a leader refuses writes, because disk or memory is full or an operator closed the partition, otherwise 0.',
  ),
  vearch_searches_total: ofReplica('counter', 'Searches that a replica has answered.'),
  vearch_search_engine_seconds_total: ofReplica(
    'counter',
    'Time that the engine took for the searches of a replica, with their wait for it.',
  ),
  vearch_search_candidates_total: ofReplica(
    'counter',
    'Documents among which the index chose the hits of searches; none for a full scan. More for each search mean a better recall.',
  ),
  vearch_raft_term: ofReplica('gauge', 'Raft term of a replica.'),
  vearch_raft_commit_index: ofReplica('gauge', 'Last log entry that a replica knows to be committed.'),
  vearch_raft_applied_index: ofReplica('gauge', 'Last log entry that a replica has applied.'),
  vearch_raft_member_lag_entries: {
    type: 'gauge',
    help: 'Log entries that another member lacks; reported by the leader.',
    labels: ['node', 'partition', 'db', 'space', 'member'],
  },
  vearch_replicas_not_open: ofServer('gauge', 'Replicas on the disks of a server that it has not opened.'),
  vearch_engine_crashes_total: {
    type: 'counter',
    help: 'Threads of the engine that have crashed or hung.',
  },
  vearch_engine_resident_memory_bytes: {
    type: 'gauge',
    help: 'Memory of the vector and text indexes, and of the builds of vector indexes. It is part of the memory of the process.',
  },
  vearch_quarantined_bytes: ofServer('gauge', 'Bytes in quarantine at a partition server.'),
  vearch_scrub_faults: {
    type: 'gauge',
    help: 'Partitions in which the last scrub found a damaged file (file), had a replica rebuilt (rebuilt), or left replicas different (differs).',
    labels: ['node', 'kind'],
  },
  vearch_disk_size_bytes: ofServer('gauge', 'Size of the file systems with the data of a partition server.'),
  vearch_disk_free_bytes: ofServer('gauge', 'Free bytes in the file systems with the data of a partition server.'),
  vearch_log_changes_total: ofServer('counter', 'Changes written to the shared log of a partition server.'),
  vearch_log_syncs_total: ofServer('counter', 'Disk syncs of the shared log; each covers one or more changes.'),
  vearch_registration_age_seconds: {
    type: 'gauge',
    help: 'Time since a partition server or router last renewed the lease of its registration.',
    labels: ['role', 'node'],
  },
  vearch_metadata_revision: {
    type: 'gauge',
    help: 'Revision of the metadata that a master or router has.',
    labels: ['role'],
  },
  vearch_servers: {
    type: 'gauge',
    help: 'Partition servers by state; seen by each master.',
    labels: ['state'],
  },
  vearch_server_up: ofServer('gauge', '1 if a partition server is registered, 0 if it is down; seen by each master.'),
  vearch_routers: {type: 'gauge', help: 'Registered routers; seen by each master.'},
  vearch_databases: {type: 'gauge', help: 'Databases.'},
  vearch_deletions: {type: 'gauge', help: 'Deleted spaces and date ranges that can be undeleted.'},
  vearch_deletion_cut_short: {
    type: 'gauge',
    help: '1 if a full disk has ended a grace period that would still last, otherwise 0.',
  },
  vearch_spaces: {type: 'gauge', help: 'Spaces.'},
  vearch_partitions: {
    type: 'gauge',
    help: 'Partitions by whether the server of the recorded leader is registered; seen by each master.',
    labels: ['leader'],
  },
  vearch_replica_changes: {type: 'gauge', help: 'Replica changes under way.'},
  vearch_backup_age_seconds: {
    type: 'gauge',
    help: 'Time since the newest verified backup of a scheduled space began, or since it was scheduled if there is none.',
    labels: ['db', 'space'],
  },
  vearch_backup_fault: {
    type: 'gauge',
    help: '1 if the scheduled backups of a space have the fault, otherwise 0: damaged, failed, old, lost, or log if that is not shipped.',
    labels: ['db', 'space', 'fault'],
  },
  vearch_replica_change_step_age_seconds: {
    type: 'gauge',
    help: 'How long the replica change that waits longest has been in its current step; 0 without one.',
    labels: ['partition'],
  },
  vearch_partition_change_age_seconds: {
    type: 'gauge',
    help: 'Time since a change of the partitions of a space began.',
    labels: ['db', 'space'],
  },
  vearch_restart_step_age_seconds: {
    type: 'gauge',
    help: 'How long a rolling restart has been in its current step; 0 without one.',
  },
  vearch_balance_steps_total: {
    type: 'counter',
    help: 'Leaders and replicas that a master has moved to even out the load.',
    labels: ['moves'],
  },
  vearch_balance_stalled: {type: 'gauge', help: '1 if the load is uneven and balancing cannot go on, otherwise 0.'},
  vearch_api_keys_expiring: {type: 'gauge', help: 'API keys in use that expire within a week, or have expired.'},
  vearch_role_storage_ratio: {type: 'gauge', help: 'Share of its storage limit that a role uses.', labels: ['role']},
  vearch_role_refused_requests_total: {
    type: 'counter',
    help: 'Requests that a router has refused for the rate limits of a role.',
    labels: ['role'],
  },
  vearch_etcd_open: {
    type: 'gauge',
    help: '1 if the etcd of the masters lacks the login or the tls that the cluster has, otherwise 0.',
    labels: ['lacks'],
  },
  vearch_etcd_up: ofEtcdMember('gauge', '1 if a member of etcd answers a master, otherwise 0.'),
  vearch_etcd_response_seconds: ofEtcdMember('gauge', 'Time that an etcd member takes to answer a master.'),
  vearch_etcd_database_size_bytes: ofEtcdMember('gauge', 'Size of the database of an etcd member.'),
  vearch_etcd_quota_bytes: ofEtcdMember('gauge', 'Size at which an etcd member refuses all writes.'),
  vearch_etcd_alarms: ofEtcdMember('gauge', 'Alarms and faults that an etcd member reports.'),
  vearch_tls_certificate_expiry_timestamp_seconds: {
    type: 'gauge',
    help: 'When the certificate of a process with `[tls]` expires, in seconds since the epoch.',
  },
} as const satisfies Readonly<Record<string, MetricFamily>>

export type FamilyName = keyof typeof families
type NameOf<Type extends MetricFamily['type']> = {
  [Name in FamilyName]: (typeof families)[Name]['type'] extends Type ? Name : never
}[FamilyName]
/** Metrics that count each event as it happens. The others are read when someone asks. */
export type HistogramName = NameOf<'histogram'>
export type SampledName = Exclude<FamilyName, HistogramName>
export type LabelsOf<Name extends FamilyName> = (typeof families)[Name] extends {labels: readonly (infer Label)[]}
  ? Readonly<Record<Label & string, string>>
  : Readonly<Record<never, never>>
