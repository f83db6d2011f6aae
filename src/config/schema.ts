/**
 * The configuration file, key by key: what each may hold, what it is when absent, what it changes, and which role reads it.
 *
 * A default is Vearch's, and where that has none, that of the file it is shipped with. The tables of `docs/configuration-keys.md` are
 * made from these rows (`npm run docs`). So are the types of `config.ts`.
 */
import {
  addressKey,
  choiceKey,
  flagKey,
  integerKey,
  lenientChoiceKey,
  numberKey,
  optionalPortKey,
  patternsKey,
  portKey,
  positiveKey,
  ratioKey,
  secretKey,
  textKey,
  textsKey,
} from './key.js'

const upperCase = (value: unknown) => (typeof value === 'string' ? value.toUpperCase() : value)

const globalRows = {
  name: textKey(
    {
      fallback: undefined,
      note: 'the cluster’s name, which is also the prefix of its metadata keys; a node with another name cannot join',
    },
    {pattern: /^\/?(?=.*\S)[^/\p{Cc}]+$/u, expects: 'a name without control characters or slashes inside'},
  ),
  resource_name: textKey({
    fallback: 'default',
    note: 'resource pool of this partition server; it only gets spaces with the same resource_name',
    usedBy: ['ps'],
  }),
  data: textsKey(
    {
      fallback: undefined,
      note: 'data directories, over which partitions are distributed; the first one also holds the node id, the raft log and, on a master, the metadata',
    },
    {countMin: 1},
  ),
  log: textKey({
    fallback: '',
    note: 'directory of the log files; if empty, the subdirectory logs of the first data directory',
  }),
  level: choiceKey(
    {
      fallback: 'INFO',
      note: 'lowest severity that is logged; INFO logs changes of state, but not single requests',
    },
    ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'PANIC', 'FATAL'],
    upperCase,
  ),
  log_file_num: positiveKey({fallback: 5, note: 'number of rotated log files to keep, besides the current one'}),
  log_file_size: positiveKey({fallback: 1024, note: 'size in MiB at which the log file is rotated'}),
  signkey: secretKey({
    fallback: '',
    note: 'secret with which nodes authenticate to each other, and the initial password of the user root; required unless skip_auth = true',
  }),
  second_signkey: secretKey({
    fallback: '',
    note: 'another signkey that this node accepts from the others, with which the signkey can be changed while the cluster runs',
  }),
  skip_auth: flagKey({
    fallback: false,
    note: 'true: masters and routers accept all requests without a password, so anyone who can connect has full access',
  }),
  /** Vearch has no such key. */
  allow_hosts: patternsKey(
    {
      fallback: [],
      note: 'with skip_auth = true, further DNS names under which clients may reach the HTTP ports; *.example.com allows a domain, and * every name',
    },
    {pattern: /^(\*|(\*\.)?[\w.-]+(:\d{1,5})?)$/, expects: 'a list of host names, without http://'},
  ),
  self_manage_etcd: flagKey({
    fallback: false,
    note: 'true: the metadata is in the external etcd that is set in [etcd], and masters do not start their own',
  }),
  support_etcd_auth: flagKey({
    fallback: false,
    note: 'true: nodes log in to the metadata, with user_name and password from [etcd]; without these, as root with the signkey. false: only if the metadata of the masters asks for it',
  }),
  auto_recover_ps: flagKey({
    fallback: false,
    note: 'true: when a partition server has been down for replica_auto_recover_time, masters rebuild its replicas on other servers',
    usedBy: ['master'],
  }),
  /** Vearch has no such key. */
  auto_balance: choiceKey(
    {
      fallback: 'leaders',
      note: 'what masters even out by themselves: off; leaders; replicas, which is leaders and the numbers of replicas; or disk, which is leaders and the shares of the disks that replicas take',
      usedBy: ['master'],
    },
    ['off', 'leaders', 'replicas', 'disk'],
  ),
  /** Vearch has no such key. */
  auto_balance_time: integerKey(
    {
      fallback: 300,
      note: 'seconds without a fault or a change before masters balance; a tenth of it passes between two transfers of leaders',
      usedBy: ['master'],
    },
    {min: 1, max: 86_400},
  ),
  raft_consistent: flagKey({
    fallback: false,
    note: 'true: a read through a router includes all data that this router has returned or acknowledged before; replicas that lag behind are not used',
    usedBy: ['ps', 'router'],
  }),
  limited_db_num: flagKey({
    fallback: false,
    note: 'true: the cluster can have only one database',
    usedBy: ['master'],
  }),
  limited_replica_num: flagKey({
    fallback: false,
    note: 'true: a space must have at least 3 replicas',
    usedBy: ['master'],
  }),
  resource_limit_rate: ratioKey({
    fallback: 0.9,
    note: 'maximum share of disk space and memory that may be in use; above it, partitions refuse new documents',
    usedBy: ['ps'],
  }),
  /** Vearch has no such key. */
  backup_endpoints: patternsKey(
    {
      fallback: [],
      note: 'the only storages that backups, restores and deletions of backups may use, each as https://HOST[:PORT][/BUCKET[/PREFIX]], the same with http, or an absolute directory; if empty, any storage',
      usedBy: ['master'],
    },
    {
      pattern: /^(\/.*|(https?:\/\/)?([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?(\/\S*)?)$/i,
      expects: 'a list of addresses such as https://HOST:PORT/BUCKET, and absolute directories',
    },
  ),
}

const etcdRows = {
  address: textsKey({fallback: [], note: 'host names or IP addresses of the external etcd'}),
  etcd_client_port: portKey({fallback: 2379, note: 'client port of the external etcd, the same on every host'}),
  user_name: textKey({fallback: '', note: 'etcd user, for support_etcd_auth = true'}),
  password: secretKey({fallback: '', note: 'password of the etcd user'}),
}

const auxiliaryPorts = (role: 'master' | 'router') => ({
  pprof_port: optionalPortKey({note: 'accepted but ignored: there is no profiling port', usedBy: [role]}),
  monitor_port: optionalPortKey({note: 'port for Prometheus (/metrics) and probes (/live, /ready)', usedBy: [role]}),
})

const masterRows = {
  name: textKey({
    fallback: '',
    note: 'name of this master and of its etcd member, unique in the file; if empty, m1, m2 and so on, in the order of the file',
  }),
  address: textKey(
    {fallback: undefined, note: 'IP address or host name at which all nodes can reach this master'},
    {pattern: /^[^\s/]+$/, expects: 'an IP address or a host name, without http://'},
  ),
  api_port: portKey({fallback: 8817, note: 'port of the master’s HTTP API'}),
  etcd_peer_port: portKey({
    fallback: 2390,
    note: 'port for the traffic between the etcd members of the masters',
    usedBy: ['master'],
  }),
  etcd_client_port: portKey({
    fallback: 2370,
    note: 'port on which this master serves the metadata to all nodes, from its etcd or its embedded store',
  }),
  cluster_state: lenientChoiceKey(
    {
      fallback: 'new',
      note: 'what the etcd member of this master does at its first start: new creates a cluster with the other masters, or joins the one that they run; existing only joins',
      usedBy: ['master'],
    },
    ['new', 'existing'],
    (value) => (typeof value === 'string' ? value.toLowerCase() || 'new' : value),
  ),
  ...auxiliaryPorts('master'),
}

const routerRows = {
  port: portKey({fallback: 9001, note: 'port of the router’s HTTP API, for clients', usedBy: ['router']}),
  rpc_port: optionalPortKey({note: 'accepted but ignored: routers have no RPC service', usedBy: ['router']}),
  ...auxiliaryPorts('router'),
  concurrent_num: positiveKey({
    fallback: 2000,
    note: 'maximum number of simultaneous calls from one process over the network to one partition server; masters make one for each partition that they create',
  }),
  rpc_timeout: positiveKey({
    fallback: 10_000,
    note: 'time limit of a request that names no timeout, in milliseconds',
    usedBy: ['router'],
  }),
  allow_origins: textsKey({
    fallback: [],
    note: 'origins whose web pages may call the HTTP ports of all roles from a browser (CORS), such as http://localhost:3000; * allows every origin',
  }),
  /** Vearch has no such key. */
  ui: flagKey({
    fallback: true,
    note: 'true: the router serves a web page for operators and newcomers at /ui',
    usedBy: ['router'],
  }),
}

const psRows = {
  rpc_port: portKey({
    fallback: 8081,
    note: 'port for calls from routers, masters, other partition servers and vearchctl',
    usedBy: ['ps'],
  }),
  ps_heartbeat_timeout: positiveKey({
    fallback: 5,
    note: 'seconds without a heartbeat after which the server counts as down (time to live of its lease in the metadata)',
    usedBy: ['ps'],
  }),
  raft_heartbeat_port: portKey({fallback: 8898, note: 'port for raft heartbeats and votes', usedBy: ['ps']}),
  raft_replicate_port: portKey({fallback: 8899, note: 'port for raft log entries', usedBy: ['ps']}),
  heartbeat_interval: integerKey(
    {
      fallback: 500,
      note: 'milliseconds between two heartbeats of a partition leader; with a higher value, it takes longer to replace a failed leader',
      usedBy: ['ps'],
    },
    {min: 10, max: 60_000, zeroIsDefault: true, takesNearest: true},
  ),
  raft_retain_logs: positiveKey({
    fallback: 20_000,
    note: 'number of raft log entries kept for replicas that lag behind; a replica that needs older entries gets a checkpoint instead',
    usedBy: ['ps'],
    isWide: true,
  }),
  raft_replica_concurrency: positiveKey({
    fallback: 5,
    note: 'maximum number of simultaneous reads of the raft log for replicas that lag behind',
    usedBy: ['ps'],
  }),
  raft_snap_concurrency: positiveKey({
    fallback: 10,
    note: 'maximum number of checkpoints that are sent to or fetched from other servers at the same time',
    usedBy: ['ps'],
  }),
  raft_truncate_count: positiveKey({
    fallback: 100_000,
    note: 'minimum number of entries that are deleted from the raft log at a time',
    usedBy: ['ps'],
    isWide: true,
  }),
  raft_diff_count: positiveKey({
    fallback: 10_000,
    note: 'maximum number of entries that a replica may lag behind its leader and still serve reads; a new replica becomes a member once it lags by less',
    usedBy: ['ps'],
    isWide: true,
  }),
  replica_auto_recover_time: positiveKey({
    fallback: 1800,
    note: 'seconds that a server must be down before its replicas are rebuilt on other servers, if auto_recover_ps = true',
    usedBy: ['master'],
    isWide: true,
  }),
  replica_anti_affinity_strategy: lenientChoiceKey(
    {
      fallback: 0,
      note: 'what the replicas of a partition must not share: 0 a server, 1 a host, 2 a rack, 3 a zone; VEARCH_HOST_IP, VEARCH_HOST_RACK and VEARCH_HOST_ZONE set the last three',
      usedBy: ['master'],
    },
    [0, 1, 2, 3],
  ),
  pprof_port: optionalPortKey({note: 'accepted but ignored: there is no profiling port', usedBy: ['ps']}),
  monitor_port: {
    ...integerKey(
      {
        fallback: 8818,
        note: 'port for Prometheus (/metrics) and probes (/live, /ready); a port that is taken is no error',
        usedBy: ['ps'],
      },
      {min: 1, max: 65_535, zeroIsDefault: true},
    ),
    isPort: true,
  },
  private: flagKey({
    fallback: false,
    note: 'true: the server only gets spaces of databases that list its address',
    usedBy: ['ps'],
  }),
  flush_time_interval: positiveKey({
    fallback: 600,
    note: 'seconds after which a changed partition writes a checkpoint; if its log has grown a lot, it writes one earlier',
    usedBy: ['ps'],
  }),
  flush_count_threshold: positiveKey({
    fallback: 200_000,
    note: 'accepted but ignored: checkpoints depend on time and on the size of the log',
    usedBy: ['ps'],
  }),
  /** Vearch has no such key. */
  delete_grace_time: integerKey(
    {
      fallback: 86_400,
      note: 'seconds for which a deleted space or date range can be undeleted; 0 deletes its documents at once',
      usedBy: ['master'],
    },
    {min: 0},
  ),
  /** Vearch has no such key. */
  scrub_interval: integerKey(
    {
      fallback: 86_400,
      note: 'seconds between two scrubs, in which a server verifies its files and replicas are compared; 0 turns them off',
      usedBy: ['ps'],
    },
    {min: 0},
  ),
  /** Vearch has no such key. */
  quarantine_days: integerKey(
    {
      fallback: 7,
      note: 'days after which data in quarantine is deleted, except the newest copy of each partition; 0 keeps all of it',
      usedBy: ['ps'],
    },
    {min: 0},
  ),
  concurrent_num: positiveKey({
    fallback: 256,
    note: 'maximum number of simultaneous reads, and of simultaneous writes; slow searches may use a quarter of it',
    usedBy: ['ps'],
  }),
  rpc_timeout: positiveKey({
    fallback: 10,
    note: 'accepted but ignored, because callers set the timeout; in seconds, unlike rpc_timeout in [router], which is in milliseconds',
    usedBy: ['ps'],
  }),
}

const tracerRows = {
  host: addressKey({
    fallback: '',
    note: 'collector that gets traces by OTLP over HTTP: host, host:port or a whole address; if empty, nothing is traced. The port is 4318 if absent, and in place of those of Jaeger’s former agent (5775, 6831, 6832)',
  }),
  sample_type: lenientChoiceKey(
    {
      fallback: 'const',
      note: 'which requests are traced: const all or none, probabilistic a share, ratelimiting a number per second; remote is used as probabilistic. A request that belongs to a trace already goes on with it',
    },
    ['const', 'probabilistic', 'ratelimiting', 'remote'],
    (value) => (typeof value === 'string' ? value.toLowerCase() || 'const' : value),
  ),
  sample_param: numberKey({
    fallback: 1,
    note: 'for sample_type: 0 or 1, a share from 0 to 1, or the traces per second',
  }),
  /** Vearch has no such key. */
  headers: {
    ...patternsKey(
      {fallback: [], note: 'HTTP headers that are sent with the traces, such as the key of a service'},
      {pattern: /^[\w-]+:[ -~]+$/, expects: 'a list of headers such as "Authorization: Bearer TOKEN"'},
    ),
    isSecret: true,
  },
}

const pem = {pattern: /./, expects: 'the path of a PEM file'}
const tlsRows = {
  cert_file: textKey({fallback: undefined, note: 'PEM file with the certificate of this node'}, pem),
  key_file: textKey({fallback: undefined, note: 'PEM file with the private key of that certificate'}, pem),
  ca_file: textKey(
    {fallback: undefined, note: 'PEM file with the CA certificate that signed the certificates of all nodes'},
    pem,
  ),
  mutual: flagKey({fallback: false, note: 'true: the node that opens a connection must present its certificate, too'}),
  verify_host: flagKey({
    fallback: true,
    note: 'true: a certificate must contain the address of the node it belongs to; false: any certificate signed by ca_file is accepted',
  }),
  http: flagKey({
    fallback: false,
    note: 'true: masters and routers serve HTTPS instead of HTTP; the same in the files of all nodes',
  }),
  http_mutual: flagKey({
    fallback: false,
    note: 'with http = true, true: every client of masters and routers must present a certificate signed by ca_file',
  }),
  metadata: flagKey({
    fallback: false,
    note: 'true: nodes and commands refuse an etcd of masters that does not use TLS; false: they use TLS if it does',
  }),
}

export const schema = {
  global: globalRows,
  etcd: etcdRows,
  masters: masterRows,
  router: routerRows,
  ps: psRows,
  tracer: tracerRows,
  tls: tlsRows,
}
export type SectionName = keyof typeof schema

/** Every key as `table.key`. */
export const allKeys = Object.entries(schema).flatMap(([of, rows]) => Object.keys(rows).map((key) => `${of}.${key}`))

/** Keys in existing files that have no effect in Vearch or here, with the reason. */
export const deadKeys: Readonly<Partial<Record<SectionName, Readonly<Record<string, string>>>>> = {
  global: {path: 'ignored, as in Vearch, which replaces it with the path of the file'},
  masters: {
    etcd_port: 'ignored, as in Vearch; use etcd_client_port and etcd_peer_port',
    self: 'ignored; Vearch adds it when it writes the file anew',
  },
  router: {
    plugin_path: 'ignored, as in Vearch, although the sample file of Vearch has it',
    conn_limit: 'ignored, as in Vearch',
    close_timeout: 'ignored, as in Vearch',
    router_ips: 'ignored, as in Vearch',
  },
  ps: {
    'heartbeat-interval': 'ignored, as in Vearch, although its sample file has it; heartbeat_interval counts',
    engine_dwpt_num: 'ignored; only the first releases of Vearch used it',
    max_size: 'ignored; only the first releases of Vearch used it',
  },
}

/** These keys have no effect in any table. */
export const deadAnywhere: Readonly<Record<string, string>> = {
  merge_router: 'ignored; no release of Vearch has used it',
}
