/**
 * The kinds of records in the metadata. Everything that the tool knows of a kind is in its descriptor here, except the
 * form of its key (`meta/keys.ts`), the checks of its value (`record-shape.ts`) and `docs/metadata.md`.
 */
import {parseJson} from '../../../entity/json.js'
import type {Keys, ParsedKey} from '../../../meta/keys.js'
import {type Message, texts} from '../../messages/message.js'
import type {Metadata, StoredRecord} from './metadata.js'
import {type Fields, leaves, partitionFields, serverFields, spaceFields} from './record-fields.js'
import {checkedRecord} from './record-shape.js'

/** The place of a record in `Metadata`: in a map by its id, or in a list. */
export type RecordHome =
  | {readonly map: ReadonlyMap<unknown, StoredRecord<unknown>>; readonly id: unknown}
  | {readonly list: readonly StoredRecord<unknown>[]}

const say = texts({
  'why.key.server': 'registration of node {node}, written under its lease; it disappears when the node is down',
  'why.key.failServer': 'failure record of node {node}, written by a master when the lease of the node expired',
  'why.key.partition':
    'record of partition {id}, written by a master when a leader registers; routers find the leader here',
  'why.key.space':
    'record of a space, written by a master when the space is created or changed; it lists the nodes with replicas',
  'why.key.spaceConfig': 'engine settings of a space, written by a master',
  'why.key.db': 'record of a database, written by a master when the database is created',
  'why.key.dbName': 'index: name of database {id}',
  'why.key.dbId': 'index: id of database {name}',
  'why.key.sequence': 'the last {sequence} id that was assigned',
  'why.key.router': 'registration of the router at {ip}, written under its lease',
  'why.key.limits': 'a setting for the whole cluster',
  'why.key.user': 'a user account',
  'why.key.role': 'a role',
  'why.key.alias': 'an alias of a space',
  'why.key.startedRouter': 'the router at {address} was started, and was not stopped',
  'why.key.startedServer': 'where node {node} was started and how; it stays until the node is forgotten',
  'why.key.member': 'registration of a master, written when it starts',
  'why.key.lock': 'lock {name}[, held until lease {leaseId} expires]',
  'why.key.deletion': 'a deleted space or date range that can still be undeleted',
  'why.key.removal': 'what remains to be cleaned up after a space was deleted',
  'why.key.replicaChange': 'progress of a replica change of a partition, or the result of the last one',
  'why.key.backupTask': 'the last {task} of space {db}/{space}',
  'why.key.backupSchedule': 'the schedule of backups of {db}/{space}',
  'why.key.scheduledBackups': 'the state of the scheduled backups of space {db}/{space}, written by a master',
  'why.key.duty': 'which master currently runs a background task that only one master may run',
  'why.key.cordon': 'node {node} is cordoned: it gets no new replicas',
  'why.key.restart': 'the order and the progress of a rolling restart',
  'why.key.runningPlan': 'plan {id} is being applied; written under a lease of its command',
  'why.key.indexChange': 'a change of indexes that is under way, or that the masters are reverting',
  'why.key.lastTransfer': 'when an operator last transferred a leader; masters do not balance for a day after that',
  'why.key.notice': 'what a master has done or cannot do, for doctor and the metrics',
  'why.key.mute': 'a muted finding of the doctor',
  'why.key.unknown': 'no known release writes this key',
})

interface RecordKind<Parsed> {
  /** The name in commands, as in `meta show partitions`. Several kinds may share one. */
  readonly name: string
  /** The narrowest prefix that contains all records of the kind. It may contain other records too. By default `keys.all`. */
  prefix?(keys: Keys): string
  /** By default the list `others`. */
  home?(metadata: Metadata, parsed: Parsed): RecordHome
  /** What the key is for and who writes it. By default the text `why.key.KIND`, which then has no parameters. */
  purpose?(parsed: Parsed): Message
  /** The record describes a process or a task that is running now, so a restore leaves it alone. */
  readonly isTransient?: true
  /** The record has free text of users (`desc`, `reason`) or a place outside the cluster, which redaction hides. */
  readonly hasRemarks?: true
  /** JSON by default. */
  readonly value?: 'text'
  /** The fields that Vearch writes; by default they are not checked. */
  readonly fields?: Fields
  /** Fields that only this program adds. */
  readonly ownFields?: Fields
  /** A key that a real Vearch neither writes nor reads. */
  readonly isOwn?: true
  /** The fields that `meta show` prints as columns; by default the whole value. */
  readonly columns?: string
}

type Kind = ParsedKey['kind']
type Parsed<Name extends Kind> = ParsedKey & {readonly kind: Name}

/** A setting for the whole cluster, which has these fields. */
const limit = (fields: string) =>
  ({name: 'limits', purpose: () => say('why.key.limits'), fields: leaves(fields)}) as const

/** In the order in which commands list them. */
const recordKinds = {
  server: {
    name: 'servers',
    prefix: ({serverPrefix}) => serverPrefix,
    home: ({servers}, {id}) => ({map: servers, id}),
    purpose: ({id}) => say('why.key.server', {node: id}),
    isTransient: true,
    fields: serverFields,
    ownFields: leaves('deleted_file'),
    columns: 'ip rpc_port raft_heartbeat_port raft_replicate_port resource_name private p_ids',
  },
  failServer: {
    name: 'failservers',
    prefix: ({failServerPrefix}) => failServerPrefix,
    home: ({failServers}, {id}) => ({map: failServers, id}),
    purpose: ({id}) => say('why.key.failServer', {node: id}),
    fields: {...leaves('nodeID time_stamp'), server: serverFields},
    ownFields: {server: {...serverFields, ...leaves('deleted_file')}},
    columns: 'time_stamp',
  },
  db: {
    name: 'dbs',
    prefix: ({dbPrefix}) => dbPrefix,
    home: ({dbs}, {id}) => ({map: dbs, id}),
    fields: leaves('id name ps'),
    columns: 'name ps',
  },
  space: {
    name: 'spaces',
    prefix: ({spacePrefix}) => spacePrefix,
    home: ({spaces}, {id}) => ({map: spaces, id}),
    hasRemarks: true,
    fields: spaceFields,
    ownFields: leaves('uuid'),
    columns: 'name db_id enabled partition_num replica_num version resource_name',
  },
  spaceConfig: {
    name: 'space-configs',
    prefix: ({spaceConfigPrefix}) => spaceConfigPrefix,
    fields: leaves('id db_id engine_cache_size path slow_search_time refresh_interval enable_id_cache'),
    columns: 'db_id refresh_interval engine_cache_size enable_id_cache',
  },
  partition: {
    name: 'partitions',
    prefix: ({partitionPrefix}) => partitionPrefix,
    home: ({partitions}, {id}) => ({map: partitions, id}),
    purpose: ({id}) => say('why.key.partition', {id}),
    fields: partitionFields,
    ownFields: leaves('term'),
    columns: 'space_id db_id partition_slot leader_name replicas',
  },
  alias: {
    name: 'aliases',
    prefix: ({aliasPrefix}) => aliasPrefix,
    home: ({aliases}, {name}) => ({map: aliases, id: name}),
    fields: leaves('name db_name space_name'),
    columns: 'db_name space_name',
  },
  mute: {
    name: 'mutes',
    prefix: ({mutePrefix}) => mutePrefix,
    home: ({mutes}) => ({list: mutes}),
    hasRemarks: true,
    fields: leaves('code subject reason untilMs'),
    isOwn: true,
    columns: 'code subject reason untilMs',
  },
  cordon: {
    name: 'cordons',
    prefix: ({cordonPrefix}) => cordonPrefix,
    home: ({cordons}, {id}) => ({map: cordons, id}),
    purpose: ({id}) => say('why.key.cordon', {node: id}),
    hasRemarks: true,
    fields: leaves('reason sinceMs address'),
    isOwn: true,
    columns: 'reason sinceMs',
  },
  user: {
    name: 'users',
    prefix: ({userPrefix}) => userPrefix,
    home: ({users}, {name}) => ({map: users, id: name}),
    fields: leaves('name password old_password role_name'),
    ownFields: leaves('secret_hash expires_ms last_used_ms filter'),
    columns: 'role_name',
  },
  role: {
    name: 'roles',
    prefix: ({rolePrefix}) => rolePrefix,
    home: ({roles}, {name}) => ({map: roles, id: name}),
    fields: leaves('name operator privileges'),
    ownFields: leaves('confined_to confined_privileges limits'),
    columns: 'privileges',
  },
  router: {
    name: 'routers',
    prefix: ({routerPrefix}) => routerPrefix,
    home: ({routers}, {ip}) => ({map: routers, id: ip}),
    purpose: ({ip}) => say('why.key.router', {ip}),
    isTransient: true,
    value: 'text',
  },
  startedRouter: {
    name: 'started-routers',
    prefix: ({startedRouterPrefix}) => startedRouterPrefix,
    home: ({startedRouters}, {address}) => ({map: startedRouters, id: address}),
    purpose: ({address}) => say('why.key.startedRouter', {address}),
    isTransient: true,
    fields: leaves('command conf unit pid instance version sinceMs'),
    isOwn: true,
    columns: 'conf sinceMs',
  },
  startedServer: {
    name: 'started-servers',
    prefix: ({startedServerPrefix}) => startedServerPrefix,
    home: ({startedServers}, {id}) => ({map: startedServers, id}),
    purpose: ({id}) => say('why.key.startedServer', {node: id}),
    fields: leaves(
      'ip rpc_port data command conf unit pid instance version runs sinceMs stoppedMs goneMs deleted_file',
    ),
    isOwn: true,
    columns: 'ip rpc_port data conf sinceMs stoppedMs goneMs',
  },
  member: {
    name: 'members',
    prefix: ({memberPrefix}) => memberPrefix,
    home: ({members}, {memberId}) => ({map: members, id: memberId}),
    isTransient: true,
    fields: leaves(
      'name address api_port etcd_port etcd_peer_port etcd_client_port skip_auth pprof_port monitor_port cluster_state command conf unit pid instance version',
    ),
    columns: 'name address api_port etcd_peer_port etcd_client_port',
  },
  requestLimit: limit(
    'request_limit_enabled read_request_limit_count write_request_limit_count user_read_request_limit_count user_write_request_limit_count',
  ),
  memoryLimit: limit('memory_limit_enabled router_memory_limit ps_memory_limit'),
  slowSearchIsolation: limit('slow_search_isolation_enabled'),
  lock: {
    name: 'locks',
    prefix: ({lockPrefix}) => lockPrefix,
    home: ({locks}) => ({list: locks}),
    purpose: ({name, leaseId}) => say('why.key.lock', {name, leaseId}),
    isTransient: true,
    value: 'text',
  },
  deletion: {
    name: 'deletions',
    prefix: ({deletionPrefix}) => deletionPrefix,
    isOwn: true,
  },
  removal: {
    name: 'removals',
    prefix: ({removalPrefix}) => removalPrefix,
    isOwn: true,
  },
  replicaChange: {
    name: 'replica-changes',
    prefix: ({replicaChangePrefix}) => replicaChangePrefix,
    isOwn: true,
    columns: 'id add remove reason state step waits_for',
  },
  backupTask: {
    name: 'backup-tasks',
    prefix: ({backupTaskPrefix}) => backupTaskPrefix,
    purpose: ({task, db, space}) => say('why.key.backupTask', {task, db, space}),
    hasRemarks: true,
    isOwn: true,
    columns: 'version_id status total_tasks completed_tasks place',
  },
  // A restore leaves it out, because the processes that it names are gone.
  restart: {name: 'restarts', isTransient: true, isOwn: true},
  runningPlan: {
    name: 'running-plans',
    purpose: ({id}) => say('why.key.runningPlan', {id}),
    isTransient: true,
    hasRemarks: true,
    isOwn: true,
  },
  indexChange: {name: 'index-changes', isTransient: true, isOwn: true},
  lastTransfer: {name: 'transfers', isOwn: true},
  notice: {name: 'notices', hasRemarks: true, isOwn: true},
  backupSchedule: {
    name: 'backup-schedules',
    prefix: ({backupsPrefix}) => backupsPrefix,
    purpose: ({db, space}) => say('why.key.backupSchedule', {db, space}),
    hasRemarks: true,
    isOwn: true,
  },
  scheduledBackups: {
    name: 'scheduled-backups',
    prefix: ({scheduledBackupsPrefix}) => scheduledBackupsPrefix,
    purpose: ({db, space}) => say('why.key.scheduledBackups', {db, space}),
    hasRemarks: true,
    isOwn: true,
  },
  duty: {
    name: 'duties',
    prefix: ({dutyPrefix}) => dutyPrefix,
    isTransient: true,
    value: 'text',
    isOwn: true,
  },
  sequence: {
    name: 'sequences',
    home: ({sequences}, {sequence}) => ({map: sequences, id: sequence}),
    purpose: ({sequence}) => say('why.key.sequence', {sequence}),
    value: 'text',
  },
  // The two indexes of databases by name and id.
  dbName: {
    name: 'db-names',
    home: ({dbNames}, {id}) => ({map: dbNames, id}),
    purpose: ({id}) => say('why.key.dbName', {id}),
    value: 'text',
  },
  dbId: {
    name: 'db-names',
    home: ({dbIds}, {name}) => ({map: dbIds, id: name}),
    purpose: ({name}) => say('why.key.dbId', {name}),
    value: 'text',
  },
  // A key that no known release writes.
  unknown: {
    name: 'unknown',
    home: ({strays}) => ({list: strays}),
    value: 'text',
  },
} as const satisfies {readonly [Name in Kind]: RecordKind<Parsed<Name>>}

type KindName = (typeof recordKinds)[Kind]['name']
export type MetaKind = Exclude<KindName, 'db-names' | 'unknown'>

const descriptors: Readonly<Record<Kind, RecordKind<never>>> = recordKinds
const isMetaKind = (name: KindName): name is MetaKind => name !== 'db-names' && name !== 'unknown'

/** The kinds that commands take as an argument. */
export const metaKinds: readonly MetaKind[] = [
  ...new Set(Object.values(recordKinds).flatMap(({name}) => (isMetaKind(name) ? [name] : []))),
]

const byName = new Map(Object.values(descriptors).map((descriptor) => [descriptor.name, descriptor]))

export function kindOf({kind}: ParsedKey): KindName {
  return recordKinds[kind].name
}

export function isJsonKind(name: string): boolean {
  return byName.get(name)?.value !== 'text'
}

export function prefixOf(kind: MetaKind, keys: Keys): string {
  return byName.get(kind)?.prefix?.(keys) ?? keys.all
}

/** Empty if `meta show` prints the whole value. */
export function shownFields(kind: MetaKind): readonly string[] {
  return byName.get(kind)?.columns?.split(' ') ?? []
}

export function homeOf(metadata: Metadata, parsed: ParsedKey): RecordHome {
  return descriptors[parsed.kind].home?.(metadata, parsed as never) ?? {list: metadata.others}
}

/** Null if the fields of the kind are not checked. */
export function fieldsOfKind(kind: Kind, {withOwn}: {readonly withOwn: boolean}): Fields | null {
  const {fields = null, ownFields = {}} = descriptors[kind]
  return fields === null || !withOwn ? fields : {...fields, ...ownFields}
}

/** The kinds without a `purpose`. With this type, the compiler checks that each of them has its text. */
type PlainKind = {[Name in Kind]: 'purpose' extends keyof (typeof recordKinds)[Name] ? never : Name}[Kind]

export function purposeOf(parsed: ParsedKey): Message {
  return descriptors[parsed.kind].purpose?.(parsed as never) ?? say(`why.key.${parsed.kind as PlainKind}`)
}

export function isTransient({kind}: ParsedKey): boolean {
  return descriptors[kind].isTransient === true
}

export function hasRemarks({kind}: ParsedKey): boolean {
  return descriptors[kind].hasRemarks === true
}

export function isOwnKind(kind: Kind): boolean {
  return descriptors[kind].isOwn === true
}

const utf8 = new TextDecoder('utf-8', {fatal: true})

/** Decodes the value of a key. Throws with the fault if the value is invalid. */
export function decodedRecord(parsed: ParsedKey, bytes: Uint8Array): unknown {
  if (parsed.kind === 'unknown') return bytes
  if (parsed.kind === 'lock') return {name: parsed.name, leaseId: parsed.leaseId}
  const text = utf8.decode(bytes)
  return descriptors[parsed.kind].value === 'text' ? text : checkedRecord(parsed.kind, parseJson(text))
}
