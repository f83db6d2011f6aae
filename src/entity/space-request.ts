/** Turns the body of `POST /dbs/:db/spaces` into a space that may be created (`docs/schema.md`). */
import {FieldOption, type FieldSpec, FieldType, fieldTypeOf, type IndexSpec, type SpaceProperty} from './field.js'
import {fieldsFault} from './field-rules.js'
import {canBeSearched, indexesFault, inlineIndexes, mergedIndexes, withCosineFormats} from './index-rules.js'
import {isAbsent} from './json.js'
import {limits} from './limits.js'
import {nameFault} from './names.js'
import {partitionRuleFault} from './partition-rule.js'
import type {PartitionRule, Space} from './space.js'

type EngineSetting = 'refresh_interval' | 'enable_id_cache' | 'enable_realtime'
/** The simple values that have a default. */
type SpaceSettings = Pick<Space, 'resource_name' | 'partition_num' | 'replica_num' | EngineSetting>

/**
 * The body with its simple values typed; the other values are checked here. Keys that only the server may set are left
 * out.
 */
export interface SpaceRequest extends Partial<SpaceSettings>, Pick<Space, 'name' | 'desc'> {
  readonly fields: unknown
  readonly indexes?: unknown
  readonly partition_rule?: unknown
}

/** A valid request with every default applied. */
export interface SpacePlan
  extends Required<SpaceSettings & Pick<Space, 'indexes'>>,
    Pick<Space, 'name' | 'desc' | 'fields' | 'partition_rule' | 'space_properties'> {
  /** The range of each partition in slot order; empty names if there is no rule. */
  readonly partitionNames: readonly string[]
}

/** The most partitions of a space, or of each of its ranges. */
export const {max: partitionNumMax} = limits.partitions
const replicaNumDefault = 3
const limitedReplicaNum = 3
export const refreshIntervalMsDefault = 1_000
export const slowSearchMsDefault = 1_000

/** Returns why the request is not allowed, or null, which means that `planSpace` may be called. */
export function spaceFault(request: SpaceRequest, limits: {readonly limitedReplicaNum: boolean}): string | null {
  const partitionNum = atLeastOne(request.partition_num)
  const fault =
    nameFault('space', request.name) ??
    (partitionNum > partitionNumMax ? `partition_num:[${partitionNum}] should not exceed ${partitionNumMax}` : null) ??
    (limits.limitedReplicaNum ? replicasFault(request) : null) ??
    fieldsFault(request.fields)
  if (fault !== null) return fault
  const fields = request.fields as readonly FieldSpec[]
  return (
    indexesFault(fields, request.indexes) ??
    (canBeSearched(fields, mergedIndexes(fields, indexesOf(request)))
      ? null
      : 'space vector field index should not be empty; a space without vector fields needs an index FTS') ??
    (isAbsent(request.partition_rule) ? null : partitionRuleFault(request.partition_rule, fields, partitionNum))
  )
}

function replicasFault(request: SpaceRequest): string | null {
  return replicaNum(request) < limitedReplicaNum
    ? `LimitedReplicaNum is set and in order to ensure high availability replica should not be less than ${limitedReplicaNum}`
    : null
}

/** Must only be called with a request that `spaceFault` allows. */
export function planSpace(request: SpaceRequest): SpacePlan {
  const indexes = mergedIndexes(request.fields as readonly FieldSpec[], indexesOf(request))
  const fields = withCosineFormats(request.fields as readonly FieldSpec[], indexes)
  const rule = (request.partition_rule ?? null) as PartitionRule | null
  const partitionNum = atLeastOne(request.partition_num)
  const names = (rule?.ranges ?? [{name: ''}]).flatMap(({name}) => Array.from({length: partitionNum}, () => name))
  return {
    name: request.name,
    ...(request.desc === undefined || request.desc === '' ? {} : {desc: request.desc}),
    resource_name: request.resource_name || 'default',
    partition_num: partitionNum,
    replica_num: replicaNum(request),
    fields,
    indexes,
    ...(rule === null ? {} : {partition_rule: {...rule, partitions: rule.ranges.length}}),
    space_properties: spaceProperties(fields),
    refresh_interval: request.refresh_interval ?? refreshIntervalMsDefault,
    enable_id_cache: request.enable_id_cache ?? false,
    enable_realtime: request.enable_realtime ?? false,
    partitionNames: names,
  }
}

function indexesOf(request: SpaceRequest): readonly IndexSpec[] {
  return (request.indexes ?? []) as readonly IndexSpec[]
}

function atLeastOne(count: number | undefined): number {
  return Math.max(count ?? 1, 1)
}

function replicaNum({replica_num: replicas}: SpaceRequest): number {
  return replicas === undefined || replicas === 0 ? replicaNumDefault : replicas
}

/** The fields by name with their types resolved, as they are stored beside the client's own `fields`. */
export function spaceProperties(fields: readonly FieldSpec[]): Record<string, SpaceProperty> {
  const indexByField = new Map(inlineIndexes(fields).map((index) => [index.field_name, index]))
  return Object.fromEntries(fields.map((field) => [field.name, propertyOf(field, indexByField.get(field.name))]))
}

const optionByIndexType = new Map<string, FieldOption>([
  ['SCALAR', FieldOption.scalar],
  ['INVERTED', FieldOption.inverted],
  ['BITMAP', FieldOption.bitmap],
])

function propertyOf(field: FieldSpec, index: IndexSpec | undefined): SpaceProperty {
  const fieldType = fieldTypeOf(field)
  const isVector = fieldType === FieldType.vector
  return {
    field_type: fieldType,
    type: field.type,
    ...(index === undefined ? {} : {index, option: optionByIndexType.get(index.type) ?? FieldOption.index}),
    ...(field.format ? {format: field.format} : {}),
    ...(field.nullable === true || fieldType === FieldType.json ? {nullable: true} : {}),
    ...(isVector && field.dimension !== undefined ? {dimension: field.dimension} : {}),
    ...(isVector && field.store_type ? {store_type: field.store_type} : {}),
    ...(isVector && field.store_param ? {store_param: field.store_param} : {}),
  }
}
