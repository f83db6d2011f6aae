/**
 * All records of one cluster's metadata at one revision, grouped by kind. Pure.
 *
 * No record is left out: unreadable ones are in `broken`, and those of an unknown kind in `strays`.
 */

import type {MasterConfig} from '../../../config/config.js'
import type {Alias} from '../../../entity/alias.js'
import type {Db} from '../../../entity/db.js'
import type {DbId, NodeId, PartitionId, SpaceId} from '../../../entity/ids.js'
import type {Partition} from '../../../entity/partition.js'
import type {Role} from '../../../entity/role.js'
import type {FailServer, Server, StartedRouter, StartedServer} from '../../../entity/server.js'
import type {Space} from '../../../entity/space.js'
import type {User} from '../../../entity/user.js'
import type {Keys, SequenceName} from '../../../meta/keys.js'
import type {Stored} from '../../../meta/repository.js'

/** A record of the metadata as it was read. */
export interface StoredRecord<T> extends Stored<T> {
  readonly createRevision: number
}

/**
 * A record whose value does not have the shape that its key requires. It is kept, so that it can be inspected and
 * repaired.
 */
export interface UnreadableRecord extends Omit<StoredRecord<Uint8Array>, 'lease'> {
  readonly reason: string
}

type MasterPlace = Pick<MasterConfig, 'address' | 'api_port' | 'etcd_client_port' | 'etcd_peer_port'>

export interface MasterMember extends Pick<StartedServer, 'command' | 'conf' | 'unit' | 'pid'>, Partial<MasterPlace> {
  readonly name: string
}

export interface LockRecord {
  readonly name: string
  readonly leaseId: string
}

/** See `diagnosis/mutes.ts`. */
export interface MuteRecord {
  readonly code: string
  /** In the form of `subjectText`; null if the mute covers all findings of the check. */
  readonly subject: string | null
  readonly reason: string
  /** Wall-clock milliseconds. */
  readonly untilMs: number
}

/** See `topics/nodes/cordon.ts`. */
export interface CordonRecord {
  readonly reason: string
  /** Wall-clock milliseconds. */
  readonly sinceMs: number
  /** Where the server was, for the time when it is stopped and holds nothing: then it has no other record. */
  readonly address?: string
}

export interface Metadata {
  readonly keys: Keys
  /** For example `etcd 10.0.0.1:2370` or `snapshot prod.db`. */
  readonly place: string
  readonly revision: number
  /**
   * Set while etcd does not answer: when the records were read, in wall-clock milliseconds. They may be stale, so they prove
   * no fault alone.
   */
  readonly rememberedAtMs?: number
  /**
   * Only with `rememberedAtMs`: the records whose leader, replicas or address are what servers answered now. Their revisions do not
   * have these values.
   */
  readonly correctedKeys?: ReadonlySet<string>
  /** The size of all keys and values, which is what a store without history would hold. */
  readonly bytes: number
  readonly sequences: ReadonlyMap<SequenceName, StoredRecord<string>>
  readonly dbs: ReadonlyMap<DbId, StoredRecord<Db>>
  /** The names that the keys `db/id/<id>` hold. */
  readonly dbNames: ReadonlyMap<DbId, StoredRecord<string>>
  /** The ids that the keys `db/name/<name>` hold. */
  readonly dbIds: ReadonlyMap<string, StoredRecord<string>>
  readonly spaces: ReadonlyMap<SpaceId, StoredRecord<Space>>
  readonly partitions: ReadonlyMap<PartitionId, StoredRecord<Partition>>
  /** The servers whose leases are alive. */
  readonly servers: ReadonlyMap<NodeId, StoredRecord<Server>>
  readonly failServers: ReadonlyMap<NodeId, StoredRecord<FailServer>>
  /** By name: `ip:port`, or the IP alone (`keys.router`). */
  readonly routers: ReadonlyMap<string, StoredRecord<string>>
  /** By `ip:port`: the routers that were started and not stopped. A crashed one is here after its lease has ended. */
  readonly startedRouters: ReadonlyMap<string, StoredRecord<StartedRouter>>
  /** The servers that were started and not forgotten, whether they run or not. */
  readonly startedServers: ReadonlyMap<NodeId, StoredRecord<StartedServer>>
  /**
   * Not records any more: the last ones of servers that have replicas and have left none. Vearch records no failure of a server whose
   * port still accepts connections, such as a frozen one. Only a live snapshot has them.
   */
  readonly formerServers?: ReadonlyMap<NodeId, Server>
  readonly aliases: ReadonlyMap<string, StoredRecord<Alias>>
  readonly users: ReadonlyMap<string, StoredRecord<User>>
  readonly roles: ReadonlyMap<string, StoredRecord<Role>>
  /** By etcd's member id, a 64-bit number in decimal. */
  readonly members: ReadonlyMap<string, StoredRecord<MasterMember>>
  readonly locks: readonly StoredRecord<LockRecord>[]
  readonly mutes: readonly StoredRecord<MuteRecord>[]
  /** The servers that get no new replicas. */
  readonly cordons: ReadonlyMap<NodeId, StoredRecord<CordonRecord>>
  /** JSON records that no code here interprets: engine settings, limits, removals. */
  readonly others: readonly StoredRecord<unknown>[]
  readonly strays: readonly StoredRecord<Uint8Array>[]
  /** By key. */
  readonly broken: ReadonlyMap<string, UnreadableRecord>
}

export type MetadataOrigin = Pick<Metadata, 'keys' | 'place' | 'revision' | 'rememberedAtMs'>
