/** Reads the bodies and parameters of a master's routes into the types of its services. */

import type {Alias} from '../../entity/alias.js'
import type {MemoryLimit, RequestLimit, SlowSearchIsolation} from '../../entity/cluster-config.js'
import {dbId, type NodeId, nodeId, type PartitionId, partitionId, spaceId} from '../../entity/ids.js'
import {isObject, withoutUndefined} from '../../entity/json.js'
import type {LeaderReport, ReplicaState} from '../../entity/partition.js'
import {roleLimits} from '../../entity/role.js'
import type {SpaceConfig} from '../../entity/space.js'
import type {SpaceRequest} from '../../entity/space-request.js'
import type {RoleChange} from '../../master/accounts/roles.js'
import type {UserChange} from '../../master/accounts/users.js'
import type {WantedChange} from '../../master/replicas/replica-guards.js'
import type {ServerName} from '../../master/replicas/server-recovery.js'
import type {ResourceLimit} from '../../master/settings.js'
import type {DbServersChange} from '../../master/spaces/databases.js'
import type {SpaceUpdate} from '../../master/spaces/spaces.js'
import {bindFault} from '../envelope.js'
import {JsonReader, readWhole, withSpelling} from '../json-reader.js'
import {indexParams} from './index-params.js'

/** Keys of a space that the server sets. Clients may send a space as they have read it. */
const serverKeys = ['id', 'uuid', 'version', 'db_id', 'enabled', 'partitions', 'space_properties', 'field_changes']
/** Keys that have no effect where something else of the space is changed, as in Vearch. */
const spaceKeys = [
  ...serverKeys,
  ...['name', 'desc', 'resource_name', 'partition_num', 'replica_num', 'fields', 'indexes', 'partition_rule'],
  ...['refresh_interval', 'enable_id_cache', 'enable_realtime', 'partition_name', 'operator_type'],
]

export function spaceRequest(body: unknown): SpaceRequest {
  const reader = new JsonReader(body, 'Space')
  // The number of partitions is sometimes sent under this name.
  reader.list('partitions', '[]*entity.Partition, and partition_num is their number')
  const request = {
    name: reader.string('name') ?? '',
    fields: fieldSpecs(reader.any('fields')),
    ...withoutUndefined({
      desc: reader.string('desc'),
      resource_name: reader.string('resource_name'),
      partition_num: reader.integer('partition_num'),
      replica_num: reader.integer('replica_num', 'uint8'),
      indexes: indexSpecs(reader.any('indexes')),
      partition_rule: reader.any('partition_rule'),
      refresh_interval: reader.integer('refresh_interval', 'int32'),
      enable_id_cache: reader.boolean('enable_id_cache'),
      enable_realtime: reader.boolean('enable_realtime'),
    }),
  }
  return reader.wellSpelt(request, serverKeys)
}

const fieldKeys = [
  'name',
  'type',
  'dimension',
  'store_type',
  'store_param',
  'format',
  'nullable',
  'dynamic',
  'index',
  'desc',
]
const indexKeys = ['name', 'type', 'field_name', 'field_names', 'params']

function fieldSpecs(fields: unknown): unknown {
  if (!Array.isArray(fields)) return fields
  return fields.map((field, position) => {
    const place = `fields[${position}]`
    const spelt = withSpelling(field, place, fieldKeys)
    if (!isObject(spelt)) return spelt
    return withoutUndefined({...spelt, index: indexSpec(spelt.index ?? undefined, `${place}.index`)})
  })
}

function indexSpecs(indexes: unknown): unknown {
  if (!Array.isArray(indexes)) return indexes
  return indexes.map((index, position) => indexSpec(index, `indexes[${position}]`))
}

function indexSpec(index: unknown, place: string): unknown {
  const spelt = withSpelling(index, place, indexKeys)
  if (!isObject(spelt)) return spelt
  const targets = {field_name: spelt.field_name ?? undefined, field_names: spelt.field_names ?? undefined}
  return withoutUndefined({...spelt, ...targets, params: indexParams(spelt.params, `${place}.params`)})
}

export function spaceUpdate(body: unknown): SpaceUpdate {
  const reader = new JsonReader(body, 'Space')
  return reader.wellSpelt(
    withoutUndefined({
      name: reader.string('name'),
      enabled: reader.boolean('enabled'),
      partition_num: reader.integer('partition_num'),
      replica_num: reader.integer('replica_num', 'uint8'),
      fields: reader.any('fields'),
      partition_name: reader.string('partition_name'),
      operator_type: reader.string('operator_type'),
      partition_rule: reader.any('partition_rule'),
    }),
    spaceKeys,
  )
}

export function indexes(body: unknown): unknown {
  const reader = new JsonReader(body, 'Space')
  return reader.wellSpelt(indexSpecs(reader.any('indexes')), spaceKeys)
}

export function addedFields(body: unknown): unknown {
  return readWhole(body, 'AddedFields', (reader) => fieldSpecs(reader.any('fields')))
}

export function widerType(body: unknown): string {
  return readWhole(body, 'WiderField', (reader) => reader.string('type') ?? '')
}

/** Reads Vearch's `method`: 0 adds, 1 removes. */
function isRemoval(method: number | undefined): boolean {
  if (method !== undefined && method !== 0 && method !== 1) throw bindFault(`method:[${method}] should be 0 or 1`)
  return method === 1
}

export function changeMember(body: unknown): WantedChange[] {
  const reader = new JsonReader(body, 'ChangeMembers')
  const node = requiredNode(reader, 'node_id')
  const remove = isRemoval(reader.integer('method'))
  return reader.whole(
    partitionIds(reader).map((partition) => ({
      partition,
      ...(remove ? {remove: node} : {add: node}),
      force: reader.boolean('force') ?? false,
    })),
  )
}

export function changeReplicas(body: unknown): {db: string; space: string; by: 1 | -1} {
  const reader = new JsonReader(body, 'DBModify')
  const [db, space] = [reader.string('db_name') ?? '', reader.string('space_name') ?? '']
  if (db === '' || space === '') throw bindFault('db_name and space_name can not be empty')
  return reader.whole({db, space, by: isRemoval(reader.integer('method')) ? -1 : 1})
}

export function moveReplica(body: unknown): {wanted: WantedChange[]; wait: boolean} {
  const reader = new JsonReader(body, 'MoveReplica')
  const [remove, add] = [requiredNode(reader, 'from'), requiredNode(reader, 'to')]
  const force = reader.boolean('force') ?? false
  const bytesPerSecond = reader.integer('bytes_per_second')
  if (bytesPerSecond !== undefined && bytesPerSecond < 1)
    throw bindFault(`bytes_per_second:[${bytesPerSecond}] should be at least 1`)
  const rate = bytesPerSecond === undefined ? {} : {bytesPerSecond}
  const wanted = partitionIds(reader).map((partition) => ({partition, add, remove, force, ...rate}))
  return reader.whole({wanted, wait: reader.boolean('wait') ?? true})
}

export function transferLeader(body: unknown): {partitions: PartitionId[]; to: NodeId | null} {
  const reader = new JsonReader(body, 'TransferLeader')
  const to = reader.integer('node_id', 'uint64')
  return reader.whole({partitions: partitionIds(reader), to: to === undefined ? null : nodeId(to)})
}

export function recoverServer(body: unknown): {failed: ServerName; replacement: ServerName} {
  return readWhole(body, 'RecoverFailServer', (reader) => ({
    failed: serverName(reader, 'fail_node_id', 'fail_node_addr'),
    replacement: serverName(reader, 'new_node_id', 'new_node_addr'),
  }))
}

export function removeServer(body: unknown): ServerName {
  return readWhole(body, 'MetaServer', (reader) => serverName(reader, 'fail_node_id', 'fail_node_addr'))
}

function serverName(reader: JsonReader, idKey: string, addressKey: string): ServerName {
  const id = reader.integer(idKey, 'uint64')
  const address = reader.string(addressKey)
  if (!id && !address) throw bindFault(`${idKey} or ${addressKey} should be given`)
  return id ? {id: nodeId(id)} : {address: address ?? ''}
}

function requiredNode(reader: JsonReader, key: string): NodeId {
  const id = reader.integer(key, 'uint64')
  if (!id) throw bindFault(`${key} should be the id of a node`)
  return nodeId(id)
}

function partitionIds(reader: JsonReader): PartitionId[] {
  const ids = reader.integers('partition_ids', 'uint32') ?? []
  if (ids.length === 0) throw bindFault('partition_ids can not be empty')
  return ids.map(partitionId)
}

export function dbServersChange(body: unknown): DbServersChange {
  return readWhole(body, 'DBModify', (reader) => ({
    db_name: reader.string('db_name') ?? '',
    ip_addr: reader.string('ip_addr') ?? '',
    method: reader.integer('method') ?? 0,
  }))
}

export function partition(body: unknown): LeaderReport {
  const reader = new JsonReader(body, 'Partition')
  const leader = reader.integer('leader_name', 'uint64')
  return {
    id: partitionId(reader.integer('id', 'uint32') ?? 0),
    name: reader.string('name') ?? '',
    space_id: spaceId(reader.integer('space_id') ?? 0),
    db_id: dbId(reader.integer('db_id') ?? 0),
    partition_slot: reader.integer('partition_slot', 'uint32') ?? 0,
    resourceExhausted: reader.boolean('resourceExhausted') ?? false,
    ...withoutUndefined({
      leader_name: leader === undefined ? undefined : nodeId(leader),
      replicas: reader.integers('replicas', 'uint64')?.map(nodeId),
      add_num: reader.integer('add_num'),
      status: replicaStates(reader.any('status')),
      term: reader.integer('term', 'uint64'),
      space_uuid: reader.string('space_uuid'),
    }),
  }
}

function replicaStates(value: unknown): Readonly<Record<string, ReplicaState>> | undefined {
  if (value === undefined) return undefined
  const isState = (state: unknown): state is ReplicaState => state === 1 || state === 2
  if (!isObject(value) || !Object.values(value).every(isState))
    throw bindFault('json: cannot unmarshal Partition.status: should map node ids to 1 or 2')
  return value as Readonly<Record<string, ReplicaState>>
}

export function alias(params: Readonly<Record<string, string>>): Alias {
  return {name: params.alias_name ?? '', db_name: params.db_name ?? '', space_name: params.space_name ?? ''}
}

export function spaceConfig(body: unknown): SpaceConfig {
  const reader = new JsonReader(body, 'SpaceConfig')
  return reader.whole(
    withoutUndefined({
      engine_cache_size: reader.integer('engine_cache_size'),
      path: reader.string('path'),
      slow_search_time: reader.integer('slow_search_time'),
      refresh_interval: reader.integer('refresh_interval', 'int32'),
      enable_id_cache: reader.boolean('enable_id_cache'),
    }),
    ['id', 'db_id'],
  )
}

export function requestLimit(body: unknown): RequestLimit {
  return readWhole(body, 'RequestLimitCfg', (reader) => ({
    request_limit_enabled: reader.boolean('request_limit_enabled') ?? false,
    ...withoutUndefined({
      read_request_limit_count: reader.number('read_request_limit_count'),
      write_request_limit_count: reader.number('write_request_limit_count'),
      user_read_request_limit_count: reader.number('user_read_request_limit_count'),
      user_write_request_limit_count: reader.number('user_write_request_limit_count'),
    }),
  }))
}

export function memoryLimit(body: unknown): MemoryLimit {
  return readWhole(body, 'MemoryLimitCfg', (reader) => ({
    memory_limit_enabled: reader.boolean('memory_limit_enabled') ?? false,
    router_memory_limit: reader.integer('router_memory_limit') ?? 0,
    ps_memory_limit: reader.integer('ps_memory_limit') ?? 0,
  }))
}

export function slowSearchIsolation(body: unknown): SlowSearchIsolation {
  return readWhole(body, 'SlowSearchIsolationCfg', (reader) => ({
    slow_search_isolation_enabled: reader.boolean('slow_search_isolation_enabled') ?? false,
  }))
}

export function resourceLimit(body: unknown): ResourceLimit {
  return readWhole(body, 'ResourceLimit', (reader) =>
    withoutUndefined({
      rate: reader.number('rate'),
      resource_exhausted: reader.boolean('resource_exhausted'),
      db_name: reader.string('db_name'),
      space_name: reader.string('space_name'),
    }),
  )
}

export function userChange(body: unknown): UserChange {
  const reader = new JsonReader(body, 'User')
  const key = reader.any('api_key')
  const readKey = (key: JsonReader) =>
    withoutUndefined({expires_in_seconds: key.integer('expires_in_seconds'), filter: key.any('filter')})
  return reader.whole(
    {
      name: reader.string('name') ?? '',
      ...withoutUndefined({
        password: reader.string('password'),
        old_password: reader.string('old_password'),
        role_name: reader.string('role_name'),
        api_key: key === undefined ? undefined : readWhole(key, 'ApiKey', readKey),
      }),
    },
    ['id', 'role'],
  )
}

export function roleChange(body: unknown): RoleChange {
  const reader = new JsonReader(body, 'Role')
  const limits = reader.any('limits')
  const readLimits = (limits: JsonReader) =>
    withoutUndefined(Object.fromEntries(roleLimits.map((name) => [name, limits.integer(name, 'uint64')])))
  return reader.whole(
    {
      name: reader.string('name') ?? '',
      operator: reader.string('operator') ?? '',
      privileges: reader.strings('privileges') ?? {},
      ...withoutUndefined({
        confined_to: reader.texts('confined_to'),
        limits: limits === undefined ? undefined : readWhole(limits, 'RoleLimits', readLimits),
      }),
    },
    ['id'],
  )
}

/** Reads `1,2` as numbers. Text that is not a number matches no id. */
export function ids(text: string | undefined): readonly number[] {
  return names(text).map(Number)
}

export function names(text: string | undefined): readonly string[] {
  return (text ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '')
}
