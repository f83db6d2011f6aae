import type {FieldSpec, IndexSpec, SpaceProperty} from './field.js'
import type {DbId, PartitionId, SpaceId} from './ids.js'
import type {Partition} from './partition.js'

export interface PartitionRange {
  readonly name: string
  /** Exclusive upper bound: a date, or seconds since the epoch. */
  readonly value: string
}

export interface PartitionRule {
  /** How often documents have moved because a range was divided. Vearch does not have it. */
  readonly divisions?: number
  readonly type: string
  readonly field?: string
  /** The number of ranges. */
  readonly partitions?: number
  readonly ranges: readonly PartitionRange[]
}

/**
 * `creating`: the new partitions are made. `copying`: they get the documents of those that they replace, which still
 * serve. `sealed`: those take no writes, so that the last changes can be copied. `switching`: the new partitions take
 * over, and nothing can be undone any more. `undoing`: the old ones take writes again.
 */
export type PartitionChangeState = 'creating' | 'copying' | 'sealed' | 'switching' | 'undoing' | 'done' | 'undone'

/**
 * A change that makes new partitions for a space that has data. It is a part of the space's record, so that one write
 * changes both, and the version of the space orders its steps.
 */
export interface PartitionChange {
  /** The version of the space at which the change began. */
  readonly id: number
  /** The record of the last change stays until the next one begins. */
  readonly state: PartitionChangeState
  /** The new partitions. They join those of the space when the change is done. */
  readonly partitions: readonly Partition[]
  /** The partitions whose place they take. Absent if they only add ranges. */
  readonly replaces?: readonly PartitionId[]
  /** What the space gets when the change is done. */
  readonly partition_num: number
  readonly partition_rule?: PartitionRule
  /** Seconds since the epoch. */
  readonly began: number
  readonly ended?: number
  /** Why the change is or was undone. */
  readonly error?: {readonly code: number; readonly msg: string}
}

/** The history of a space's fields, as far as log entries and files that are older than the last change need it. */
export interface FieldChanges {
  /** The number of changes. Writes carry the version for which they were checked. */
  readonly version: number
  /** The version that added each field that is not original. A dropped field of the same name was another one. */
  readonly added: Readonly<Record<string, number>>
  /** The version that dropped each vector field that every new document needed. */
  readonly dropped_vectors: Readonly<Record<string, number>>
}

/** A log entry has 15 bits for it. */
export const fieldsVersionMax = 2 ** 15 - 1

export function fieldsVersionOf({field_changes: changes}: Pick<Space, 'field_changes'>): number {
  return changes?.version ?? 0
}

/** The version of the fields that added this one; 0 if the space was created with it. */
export function fieldSince({field_changes: changes}: Pick<Space, 'field_changes'>, field: string): number {
  return changes !== undefined && Object.hasOwn(changes.added, field) ? (changes.added[field] ?? 0) : 0
}

/**
 * Whether a field may have been dropped and added again since `version`. Drops are not recorded, so this looks for a gap in the
 * versions that added fields: a change of another kind, followed by an addition.
 */
export function mayHaveReusedName({field_changes: changes}: Pick<Space, 'field_changes'>, version: number): boolean {
  const additions = new Set(Object.values(changes?.added ?? {}).filter((since) => since > version))
  return Math.max(version, ...additions) > version + additions.size
}

/** A set of documents with one schema. Stored at `P/space/<dbId>/<spaceId>`. */
export interface Space {
  readonly id: SpaceId
  /** Random, and the same for life. Spaces that Vearch or an earlier version has created have none. */
  readonly uuid?: string
  readonly desc?: string
  readonly name: string
  readonly resource_name: string
  /** 1 while the space is being created, 2 once it is published, and one more with every change. */
  readonly version: number
  readonly db_id: DbId
  /** False until every partition has registered its leader. */
  readonly enabled: boolean | null
  /** In slot order. */
  readonly partitions: readonly Partition[]
  /** Partitions per range, or all partitions if the space has no rule. */
  readonly partition_num: number
  readonly replica_num: number
  /** As the client sent them: order and unknown keys are kept. */
  readonly fields: readonly FieldSpec[]
  readonly indexes?: readonly IndexSpec[]
  readonly partition_rule?: PartitionRule
  /** The change of the partitions that is under way, or the last one. Vearch does not have this key. */
  readonly partition_change?: PartitionChange
  readonly space_properties: Readonly<Record<string, SpaceProperty>>
  /** Absent until a field is added, dropped or widened. Vearch does not have this key. */
  readonly field_changes?: FieldChanges
  /** How often documents were given up without a log entry: a range was dropped, or a partition restored. Not in Vearch. */
  readonly discards?: number
  /** Milliseconds between two rounds of background indexing; a negative value turns them off. */
  readonly refresh_interval?: number
  readonly enable_id_cache?: boolean
  readonly enable_realtime?: boolean
}

/**
 * What tells a space from all others. The id alone does not: after the metadata has gone back in time, a new space can get
 * the id of one that only its servers still know.
 */
export type SpaceIdentity = Pick<Space, 'id' | 'uuid'>

export function identityOf({id, uuid}: SpaceIdentity): SpaceIdentity {
  return uuid ? {id, uuid} : {id}
}

/** An empty `uuid` is the same as none. */
export function isSameSpace(one: SpaceIdentity, other: SpaceIdentity): boolean {
  return one.id === other.id && (one.uuid ?? '') === (other.uuid ?? '')
}

/** Engine settings of a space. Stored at `P/space_config/<dbId>/<spaceId>`. */
export interface SpaceConfig {
  readonly id?: SpaceId
  readonly db_id?: DbId
  readonly engine_cache_size?: number
  readonly path?: string
  readonly slow_search_time?: number
  readonly refresh_interval?: number
  readonly enable_id_cache?: boolean
}

/** Whether the space was never published: its creation is under way, or was interrupted and will be undone. */
export function isBeingCreated({version, enabled}: Pick<Space, 'version' | 'enabled'>): boolean {
  return version <= 1 && enabled !== true
}
