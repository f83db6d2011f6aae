/** All keys of the metadata are built and parsed here (`docs/metadata.md`). */

import {type BackupTaskKind, backupTaskKinds} from '../entity/backup.js'
import type {DbId, NodeId, PartitionId, SpaceId} from '../entity/ids.js'
import {dbId, nodeId, partitionId, spaceId} from '../entity/ids.js'
import {isOneOf} from '../entity/maps.js'

export const sequences = ['node', 'space', 'db', 'partition'] as const
export type SequenceName = (typeof sequences)[number]

/** What a key is about, with the ids in it. */
export type ParsedKey =
  | {readonly kind: 'sequence'; readonly sequence: SequenceName}
  | {readonly kind: 'dbName' | 'db'; readonly id: DbId}
  | {readonly kind: 'dbId' | 'user' | 'role' | 'alias' | 'mute' | 'notice' | 'duty'; readonly name: string}
  | {readonly kind: 'space' | 'spaceConfig'; readonly dbId: DbId; readonly id: SpaceId}
  | {readonly kind: 'partition' | 'replicaChange'; readonly id: PartitionId}
  | {readonly kind: 'server' | 'failServer' | 'cordon' | 'startedServer'; readonly id: NodeId}
  | {readonly kind: 'router'; readonly ip: string}
  | {readonly kind: 'requestLimit' | 'memoryLimit' | 'slowSearchIsolation' | 'restart' | 'lastTransfer' | 'unknown'}
  | {readonly kind: 'startedRouter'; readonly address: string}
  | {readonly kind: 'member'; readonly memberId: string}
  | {readonly kind: 'lock'; readonly name: string; readonly leaseId: string}
  | {readonly kind: 'deletion'; readonly id: SpaceId; readonly version: number}
  | {readonly kind: 'removal'; readonly id: SpaceId}
  | {readonly kind: 'backupTask'; readonly task: BackupTaskKind; readonly db: string; readonly space: string}
  | {readonly kind: 'runningPlan' | 'indexChange'; readonly id: string}
  | {readonly kind: 'backupSchedule' | 'scheduledBackups'; readonly db: string; readonly space: string}

/** A base class, because the fields of `Keys` are made from these before its own constructor could run. */
class ClusterRoot {
  /** `/` and the cluster's name. A name that starts with `/` is used as it is. */
  readonly root: string

  constructor(readonly cluster: string) {
    this.root = cluster.startsWith('/') ? cluster : `/${cluster}`
  }
}

/** The keys of one cluster. Names that end in `Prefix` are for ranges and watches; the others are whole keys. */
export class Keys extends ClusterRoot {
  /** The prefix of all keys of this cluster. It does not match a cluster whose name merely begins with this one's. */
  readonly all = `${this.root}/`

  sequence = (name: SequenceName): string => `${this.root}/id/${name}`

  /** Holds the database's name. */
  dbName = (id: DbId): string => `${this.root}/db/id/${id}`
  /** Holds the database's id. */
  dbId = (name: string): string => `${this.root}/db/name/${name}`
  db = (id: DbId): string => `${this.root}/db/body/${id}`
  readonly dbPrefix = `${this.root}/db/body/`

  space = (db: DbId, id: SpaceId): string => `${this.root}/space/${db}/${id}`
  spacesOf = (db: DbId): string => `${this.root}/space/${db}/`
  readonly spacePrefix = `${this.root}/space/`
  spaceConfig = (db: DbId, id: SpaceId): string => `${this.root}/space_config/${db}/${id}`
  readonly spaceConfigPrefix = `${this.root}/space_config/`

  partition = (id: PartitionId): string => `${this.root}/partition/${id}`
  readonly partitionPrefix = `${this.root}/partition/`

  server = (id: NodeId): string => `${this.root}/server/${id}`
  readonly serverPrefix = `${this.root}/server/`
  failServer = (id: NodeId): string => `${this.root}/fail/server/${id}`
  readonly failServerPrefix = `${this.root}/fail/server/`

  /** A router is named by `ip:port`; one of Vearch, or of version 0.2 or older, by its IP alone. */
  router = (name: string): string => `${this.routerPrefix}${name}`
  readonly routerPrefix = `${this.root}/router/${this.cluster}/`
  readonly requestLimit = `${this.root}/router/request_limit_config`
  readonly memoryLimit = `${this.root}/router/memory_limit_config`
  readonly slowSearchIsolation = `${this.root}/router/slow_search_isolation`

  user = (name: string): string => `${this.root}/user/${name}`
  readonly userPrefix = `${this.root}/user/`
  role = (name: string): string => `${this.root}/role/${name}`
  readonly rolePrefix = `${this.root}/role/`
  alias = (name: string): string => `${this.root}/alias/${name}`
  readonly aliasPrefix = `${this.root}/alias/`

  /** A finding of `doctor` that is muted for a while. Vearch does not have this key. */
  mute = (name: string): string => `${this.mutePrefix}${encodeURIComponent(name)}`
  readonly mutePrefix = `${this.root}/vearchctl/mutes/`

  /** A server that gets no new replicas, with the reason. Vearch does not have this key. */
  cordon = (id: NodeId): string => `${this.cordonPrefix}${id}`
  readonly cordonPrefix = `${this.root}/vearchctl/cordons/`

  /** A router, by `ip:port`, from its start until it is stopped. Vearch does not have this key. */
  startedRouter = (address: string): string => `${this.startedRouterPrefix}${address}`
  readonly startedRouterPrefix = `${this.root}/vearchctl/routers/`

  /** What is known of a partition server that may be stopped. Vearch does not have this key. */
  startedServer = (id: NodeId): string => `${this.startedServerPrefix}${id}`
  readonly startedServerPrefix = `${this.root}/vearchctl/servers/`

  /** The last backup of a space, or the last restore to it. Vearch does not have this key. */
  backupTask = (task: BackupTaskKind, db: string, space: string): string =>
    `${this.backupTaskPrefix}${task}/${db}/${space}`
  readonly backupTaskPrefix = `${this.root}/vearchctl/tasks/`

  /** The rolling restart that is under way. Vearch does not have this key. */
  readonly restart = `${this.root}/vearchctl/restart`
  /** When an operator last transferred a leader. Vearch does not have this key. */
  readonly lastTransfer = `${this.root}/vearchctl/transfer`
  /** What a master has done or cannot do. Vearch does not have this key. */
  notice = (name: string): string => `${this.root}/vearchctl/notices/${name}`
  /** A plan that a command is applying. Vearch does not have this key. */
  runningPlan = (id: string): string => `${this.root}/vearchctl/plans/${id}`
  /** A change of indexes that is under way, or is still to be reverted. Vearch does not have this key. */
  indexChange = (id: string): string => `${this.indexChangePrefix}${id}`
  readonly indexChangePrefix = `${this.root}/vearchctl/indexes/`
  /** A schedule of backups, and what has become of it for a space. Vearch does not have these keys. */
  backupSchedule = (db: string, space: string): string => `${this.backupsPrefix}schedules/${db}/${space}`
  scheduledBackups = (db: string, space: string): string => `${this.scheduledBackupsPrefix}${db}/${space}`
  readonly backupsPrefix = `${this.root}/vearchctl/backups/`
  readonly scheduledBackupsPrefix = `${this.backupsPrefix}spaces/`

  member = (etcdMemberId: string): string => `${this.root}/member/${etcdMemberId}`
  readonly memberPrefix = `${this.root}/member/`
  /** Vearch names its locks by keys that already have the prefix, so the prefix appears twice. */
  lock = (name: string): string => `${this.root}/lock/${this.root}/lock/${name}`
  readonly lockPrefix = `${this.root}/lock/`
  /** Held by a command that stops servers. Vearch does not have this key. */
  readonly stopLock = `${this.lock('node-stop')}/0`

  /** A deleted space or range in its grace period, by the version that the space had. Vearch does not have this key. */
  deletion = (id: SpaceId, version: number): string => `${this.deletionPrefix}${id}/${version}`
  readonly deletionPrefix = `${this.root}/deleted/`

  /** What is left to delete after a space was removed. Vearch does not have this key. */
  removal = (id: SpaceId): string => `${this.removalPrefix}${id}`
  readonly removalPrefix = `${this.root}/removed/space/`

  /** The change of a partition's members that is under way, or the last one. Vearch does not have this key. */
  replicaChange = (id: PartitionId): string => `${this.replicaChangePrefix}${id}`
  readonly replicaChangePrefix = `${this.root}/replica_change/`

  /** The master that holds a leader-elected task. Vearch does not have this key. */
  duty = (name: string): string => `${this.dutyPrefix}${name}`
  readonly dutyPrefix = `${this.root}/duty/`

  /** The key without the cluster's prefix. A key of another cluster stays whole. */
  relative = (key: string): string => (key.startsWith(this.all) ? key.slice(this.all.length) : key)

  parse(key: string): ParsedKey {
    if (!key.startsWith(this.all)) return {kind: 'unknown'}
    if (key === this.restart) return {kind: 'restart'}
    if (key === this.lastTransfer) return {kind: 'lastTransfer'}
    if (key.startsWith(this.routerPrefix)) return {kind: 'router', ip: key.slice(this.routerPrefix.length)}
    const [kind = '', ...rest] = this.relative(key).split('/')
    return this.#parseWithin(kind, rest)
  }

  #parseWithin(kind: string, rest: readonly string[]): ParsedKey {
    const [first = '', second = '', third = '', fourth = ''] = rest
    const [id, innerId] = [idIn(first), idIn(second)]
    switch (`${kind}:${rest.length}`) {
      case 'id:1':
        return isOneOf(sequences, first) ? {kind: 'sequence', sequence: first} : {kind: 'unknown'}
      case 'db:2':
        if (first === 'name') return {kind: 'dbId', name: second}
        if (innerId === null) return {kind: 'unknown'}
        if (first === 'id') return {kind: 'dbName', id: dbId(innerId)}
        return first === 'body' ? {kind: 'db', id: dbId(innerId)} : {kind: 'unknown'}
      case 'space:2':
        if (id === null || innerId === null) return {kind: 'unknown'}
        return {kind: 'space', dbId: dbId(id), id: spaceId(innerId)}
      case 'space_config:2':
        if (id === null || innerId === null) return {kind: 'unknown'}
        return {kind: 'spaceConfig', dbId: dbId(id), id: spaceId(innerId)}
      case 'partition:1':
        return id === null ? {kind: 'unknown'} : {kind: 'partition', id: partitionId(id)}
      case 'replica_change:1':
        return id === null ? {kind: 'unknown'} : {kind: 'replicaChange', id: partitionId(id)}
      case 'duty:1':
        return {kind: 'duty', name: first}
      case 'server:1':
        return id === null ? {kind: 'unknown'} : {kind: 'server', id: nodeId(id)}
      case 'fail:2':
        if (first !== 'server' || innerId === null) return {kind: 'unknown'}
        return {kind: 'failServer', id: nodeId(innerId)}
      case 'router:1':
        if (first === 'request_limit_config') return {kind: 'requestLimit'}
        if (first === 'memory_limit_config') return {kind: 'memoryLimit'}
        return first === 'slow_search_isolation' ? {kind: 'slowSearchIsolation'} : {kind: 'unknown'}
      case 'user:1':
        return {kind: 'user', name: first}
      case 'role:1':
        return {kind: 'role', name: first}
      case 'alias:1':
        return {kind: 'alias', name: first}
      case 'vearchctl:2':
        if (first === 'mutes') return {kind: 'mute', name: second}
        if (first === 'notices') return {kind: 'notice', name: second}
        if (first === 'plans') return {kind: 'runningPlan', id: second}
        if (first === 'indexes') return {kind: 'indexChange', id: second}
        if (first === 'routers') return {kind: 'startedRouter', address: second}
        if (innerId === null) return {kind: 'unknown'}
        if (first === 'servers') return {kind: 'startedServer', id: nodeId(innerId)}
        return first === 'cordons' ? {kind: 'cordon', id: nodeId(innerId)} : {kind: 'unknown'}
      case 'vearchctl:4': {
        if (first === 'backups' && second === 'schedules') return {kind: 'backupSchedule', db: third, space: fourth}
        if (first === 'backups' && second === 'spaces') return {kind: 'scheduledBackups', db: third, space: fourth}
        const task = first === 'tasks' ? backupTaskKinds.find((name) => name === second) : undefined
        return task === undefined ? {kind: 'unknown'} : {kind: 'backupTask', task, db: third, space: fourth}
      }
      case 'member:1':
        return {kind: 'member', memberId: first}
      case 'deleted:2':
        return id === null || innerId === null
          ? {kind: 'unknown'}
          : {kind: 'deletion', id: spaceId(id), version: innerId}
      case 'removed:2':
        return first === 'space' && innerId !== null ? {kind: 'removal', id: spaceId(innerId)} : {kind: 'unknown'}
      default:
        if (kind !== 'lock' || rest.length === 0) return {kind: 'unknown'}
        return {kind: 'lock', name: rest.slice(0, -1).join('/'), leaseId: rest[rest.length - 1] ?? ''}
    }
  }
}

/**
 * An id in a key, or null. So an unexpected key does not become a record with the id NaN, nor a second one with the id
 * 7.
 */
function idIn(part: string): number | null {
  return /^(?:0|[1-9]\d{0,14})$/.test(part) ? Number(part) : null
}
