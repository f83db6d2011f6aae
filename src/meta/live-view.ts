/**
 * The current metadata in memory, kept up to date by one watch on the prefix of the cluster.
 *
 * Reads are immediate and may lag behind the store; `revision` says how far the view is. `whenAtLeast` waits until the
 * view has reached a revision that the caller knows. A snapshot after a compaction replaces everything, so no outdated
 * record is left. The router uses the view for every request, the master to choose and to wait, and the admin tool for
 * its prompt and completion.
 */
import type {Alias} from '../entity/alias.js'
import type {Db} from '../entity/db.js'
import type {DbId, NodeId, PartitionId, SpaceId} from '../entity/ids.js'
import {isObject} from '../entity/json.js'
import type {Partition} from '../entity/partition.js'
import type {ReplicaChange} from '../entity/replica-change.js'
import type {Role} from '../entity/role.js'
import type {FailServer, Server} from '../entity/server.js'
import type {Space} from '../entity/space.js'
import type {User} from '../entity/user.js'
import type {Log} from '../env/log.js'
import {orAborted} from '../env/tasks/or-aborted.js'
import {CodedError} from '../errors/coded-error.js'
import {noIds, noteRecord} from './highest-ids.js'
import type {Keys, ParsedKey} from './keys.js'
import {decodeRecord} from './repository.js'
import type {MetaStore, WatchMessage} from './store.js'

export interface ViewChange {
  readonly key: string
  readonly parsed: ParsedKey
  readonly type: 'put' | 'delete'
}

export class LiveView<Store extends Pick<MetaStore, 'watch'> = MetaStore> {
  readonly dbs = new Map<DbId, Db>()
  readonly spaces = new Map<SpaceId, Space>()
  readonly partitions = new Map<PartitionId, Partition>()
  /** The change under way or the last one, by partition. */
  readonly replicaChanges = new Map<PartitionId, ReplicaChange>()
  readonly servers = new Map<NodeId, Server>()
  readonly failServers = new Map<NodeId, FailServer>()
  /** Servers that get no new replicas. */
  readonly cordoned = new Set<NodeId>()
  readonly users = new Map<string, User>()
  readonly roles = new Map<string, Role>()
  readonly aliases = new Map<string, Alias>()
  /** The names of the live routers, as in their keys. */
  readonly routers = new Set<string>()
  /** Records of other kinds by key: the cluster-wide limits, members, deletions, work that is under way. */
  readonly records = new Map<string, unknown>()
  /** Of all records that the view has ever seen: they do not fall when the store goes back in time. */
  readonly highestIds = noIds()

  #revision = 0
  readonly #dbIdByName = new Map<string, DbId>()
  readonly #spaceIdByName = new Map<string, SpaceId>()
  readonly #listeners = new Set<(changes: readonly ViewChange[]) => void>()
  readonly #stopping = new AbortController()
  #running: Promise<void> | null = null

  constructor(
    readonly store: Store,
    readonly keys: Keys,
    readonly log: Log,
  ) {}

  /** Resolves when the first snapshot is loaded. */
  async start(signal?: AbortSignal): Promise<void> {
    this.#running ??= this.#follow()
    await this.whenAtLeast(1, signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
  }

  /** The store's revision up to which the view is complete; 0 before the first snapshot. */
  get revision(): number {
    return this.#revision
  }

  dbByName(name: string): Db | undefined {
    const id = this.#dbIdByName.get(name)
    return id === undefined ? undefined : this.dbs.get(id)
  }

  spaceByName(db: DbId, name: string): Space | undefined {
    const id = this.#spaceIdByName.get(`${db}/${name}`)
    return id === undefined ? undefined : this.spaces.get(id)
  }

  /** Calls `listener` after each batch of changes. Returns a function that removes it. */
  onChange(listener: (changes: readonly ViewChange[]) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Rejects with CANCELED if the signal is aborted or the view stops first. */
  async whenAtLeast(revision: number, signal?: AbortSignal): Promise<void> {
    if (this.#revision >= revision) return
    let stopListening = () => {}
    const reached = new Promise<void>((resolve) => {
      stopListening = this.onChange(() => this.#revision >= revision && resolve())
    })
    // The view's signal is the outer one, so that a wait that the caller ends leaves no listener on it.
    await orAborted(orAborted(reached, signal), this.#stopping.signal).catch(() => {})
    stopListening()
    if (this.#revision < revision)
      throw new CodedError('CANCELED', `the metadata of revision ${revision} did not arrive in time`)
  }

  async #follow(): Promise<void> {
    for await (const message of this.store.watch(this.keys.all, {signal: this.#stopping.signal})) this.#take(message)
  }

  #take(message: WatchMessage): void {
    const changes: ViewChange[] = []
    if (message.type === 'snapshot') {
      this.#clear()
      // The revision is lower than before if the store was restored from a backup.
      this.#revision = message.revision
      for (const kv of message.kvs) changes.push(this.#put(kv.key, kv.value))
    } else {
      for (const event of message.events) {
        changes.push(event.type === 'put' ? this.#put(event.kv.key, event.kv.value) : this.#delete(event.key))
      }
    }
    this.#revision = Math.max(this.#revision, message.revision)
    for (const listener of this.#listeners) listener(changes)
  }

  #clear(): void {
    for (const map of [
      this.dbs,
      this.spaces,
      this.partitions,
      this.replicaChanges,
      this.servers,
      this.failServers,
      this.cordoned,
      this.users,
      this.roles,
      this.aliases,
      this.routers,
      this.records,
      this.#dbIdByName,
      this.#spaceIdByName,
    ])
      map.clear()
  }

  #put(key: string, value: Uint8Array): ViewChange {
    const parsed = this.keys.parse(key)
    let decoded: unknown
    const read = () => (decoded ??= decodeRecord(value))
    const record = <T>() => {
      if (!isObject(read())) throw new TypeError('it is not a JSON object')
      return decoded as T
    }
    noteRecord(this.highestIds, parsed, read)
    try {
      this.#store(key, parsed, record)
    } catch (thrown) {
      this.log.warn('meta.record.broken', {key, reason: (thrown as Error).message})
    }
    return {key, parsed, type: 'put'}
  }

  #store(key: string, parsed: ParsedKey, record: <T>() => T): void {
    switch (parsed.kind) {
      case 'db': {
        const db = record<Db>()
        this.#forgetDbName(parsed.id)
        this.dbs.set(parsed.id, db)
        this.#dbIdByName.set(db.name, parsed.id)
        return
      }
      case 'space': {
        const space = record<Space>()
        this.#forgetSpaceName(parsed.dbId, parsed.id)
        this.spaces.set(parsed.id, space)
        this.#spaceIdByName.set(`${parsed.dbId}/${space.name}`, parsed.id)
        return
      }
      case 'cordon':
        this.cordoned.add(parsed.id)
        return
      case 'router':
        this.routers.add(parsed.ip)
        return
      case 'requestLimit':
      case 'memoryLimit':
      case 'slowSearchIsolation':
      case 'deletion':
      case 'member':
      case 'backupTask':
      case 'restart':
      case 'runningPlan':
      case 'indexChange':
      case 'lastTransfer':
      case 'notice':
      case 'backupSchedule':
      case 'scheduledBackups':
        this.records.set(key, record())
        return
    }
    const [map, id] = this.#plainHome(parsed) ?? []
    map?.set(id, record())
  }

  /** For records that are kept as they are: their map, and their key in it. */
  #plainHome(parsed: ParsedKey): readonly [Map<unknown, unknown>, unknown] | null {
    const {kind} = parsed
    if (kind === 'partition') return [this.partitions, parsed.id]
    if (kind === 'replicaChange') return [this.replicaChanges, parsed.id]
    if (kind === 'server') return [this.servers, parsed.id]
    if (kind === 'failServer') return [this.failServers, parsed.id]
    if (kind === 'user') return [this.users, parsed.name]
    if (kind === 'role') return [this.roles, parsed.name]
    return kind === 'alias' ? [this.aliases, parsed.name] : null
  }

  #delete(key: string): ViewChange {
    const parsed = this.keys.parse(key)
    switch (parsed.kind) {
      case 'db':
        this.#forgetDbName(parsed.id)
        this.dbs.delete(parsed.id)
        break
      case 'space':
        this.#forgetSpaceName(parsed.dbId, parsed.id)
        this.spaces.delete(parsed.id)
        break
      case 'cordon':
        this.cordoned.delete(parsed.id)
        break
      case 'router':
        this.routers.delete(parsed.ip)
        break
      default: {
        const [map, id] = this.#plainHome(parsed) ?? [this.records, key]
        map.delete(id)
      }
    }
    return {key, parsed, type: 'delete'}
  }

  /** A db that was renamed must not be found under its old name. */
  #forgetDbName(id: DbId): void {
    const name = this.dbs.get(id)?.name
    if (name !== undefined && this.#dbIdByName.get(name) === id) this.#dbIdByName.delete(name)
  }

  #forgetSpaceName(db: DbId, id: SpaceId): void {
    const name = `${db}/${this.spaces.get(id)?.name}`
    if (this.#spaceIdByName.get(name) === id) this.#spaceIdByName.delete(name)
  }
}
