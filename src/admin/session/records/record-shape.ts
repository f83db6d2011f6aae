/**
 * Checks that a decoded value has the shape that its key requires. Additional fields are accepted. The fields that code
 * relies on are checked, and `null`, which Go programs write for an empty list, becomes one.
 */
import {isDeletion} from '../../../entity/deletion.js'
import {isObject} from '../../../entity/json.js'
import type {ParsedKey} from '../../../meta/keys.js'

type Fields = Readonly<Record<string, unknown>>

/** The values of other kinds are not checked. A check returns the value only if it normalizes it. */
const shapes: Readonly<Partial<Record<ParsedKey['kind'], (fields: Fields) => unknown>>> = {
  partition: partitionShape,
  space: spaceShape,
  deletion: (fields) => demand(isDeletion(fields), 'is not the record of a deletion'),
  server: serverShape,
  failServer: failServerShape,
  db: dbShape,
  alias: aliasShape,
  user: namedShape,
  role: namedShape,
  member: namedShape,
  mute: muteShape,
  scheduledBackups: aliasShape,
  cordon: cordonShape,
  notice: ({atMs, desc}) => demand(isId(atMs) && isText(desc), 'atMs or desc is missing'),
  restart: restartShape,
  startedRouter: ({sinceMs}) => demand(typeof sinceMs === 'number', 'sinceMs is not a number'),
  startedServer: startedServerShape,
}

/** Returns the normalized value, which may be the given one with changes. Throws TypeError with the fault. */
export function checkedRecord(kind: ParsedKey['kind'], value: unknown): unknown {
  return shapes[kind]?.(fieldsOf(value)) ?? value
}

const isText = (value: unknown): value is string => typeof value === 'string'
const isId = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0
const isIds = (value: unknown): value is readonly number[] => Array.isArray(value) && value.every(isId)
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText)

function demand(holds: boolean, what: string): void {
  if (!holds) throw new TypeError(what)
}

function fieldsOf(value: unknown): Fields {
  demand(isObject(value), 'is not an object')
  return value as Fields
}

/** An absent or null field is an empty list. */
function list(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name] ?? []
  demand(Array.isArray(value), `${name} is not a list`)
  return value as readonly unknown[]
}

function partitionShape(fields: Fields): Fields {
  const {id, space_id = 0, db_id = 0, partition_slot = 0, leader_name = 0} = fields
  const {name = '', resourceExhausted = false} = fields
  const [replicas, status] = [list(fields, 'replicas'), fields.status ?? {}]
  demand(isId(id), 'id is not a number')
  demand(isId(space_id) && isId(db_id), 'space_id or db_id is not a number')
  demand(isId(leader_name), 'leader_name is not a node id')
  demand(isId(partition_slot), 'partition_slot is not a number')
  demand(isIds(replicas), 'replicas is not a list of node ids')
  demand(isObject(status), 'status is not an object')
  // No copy is made: a large cluster has tens of thousands of these.
  return Object.assign(fields, {resourceExhausted, space_id, db_id, partition_slot, name, replicas, status})
}

function partitionsIn(fields: Fields): Fields[] {
  return list(fields, 'partitions').map((partition) => partitionShape(fieldsOf(partition)))
}

function spaceShape({partition_rule: rule = null, partition_change: change = null, ...fields}: Fields): Fields {
  const {id, name, partition_num = 0, replica_num = 0, version = 0} = fields
  demand(isId(id), 'id is not a number')
  demand(isText(name), 'name is not a string')
  demand(isId(partition_num) && isId(replica_num), 'partition_num or replica_num is not a number')
  demand(rule === null || isObject(rule), 'partition_rule is not an object')
  const partitions = partitionsIn(fields)
  demand(change === null || isObject(change), 'partition_change is not an object')
  const withRule = isObject(rule) ? {partition_rule: {...rule, ranges: list(rule, 'ranges')}} : {}
  const withChange = isObject(change) ? {partition_change: {...change, partitions: partitionsIn(change)}} : {}
  return {...fields, ...withRule, ...withChange, partition_num, replica_num, version, partitions}
}

function serverShape(fields: Fields): Fields {
  const {name = 0, ip = '', resource_name = '', rpc_port = 0, raft_heartbeat_port = 0, raft_replicate_port = 0} = fields
  demand(isId(name), 'name is not a node id')
  demand(isText(ip), 'ip is not a string')
  const p_ids = list(fields, 'p_ids')
  demand(isIds(p_ids), 'p_ids is not a list of partition ids')
  const ports = {rpc_port, raft_heartbeat_port, raft_replicate_port}
  demand(Object.values(ports).every(isId), 'a port is not a number')
  return {private: false, version: null, ...fields, ...ports, name, ip, resource_name, p_ids}
}

function namedShape({name}: Fields): void {
  demand(isText(name), 'name is not a string')
}

function dbShape(fields: Fields): Fields {
  namedShape(fields)
  demand(isId(fields.id), 'id is not a number')
  demand(fields.ps == null || isTexts(fields.ps), 'ps is not a list of addresses')
  const {ps, ...rest} = fields
  return ps == null ? rest : {...rest, ps}
}

function failServerShape(fields: Fields): Fields {
  const {nodeID = 0, time_stamp = 0} = fields
  demand(isId(nodeID) && isId(time_stamp), 'nodeID or time_stamp is not a number')
  return {...fields, nodeID, time_stamp, server: serverShape(fieldsOf(fields.server ?? {}))}
}

function aliasShape({db_name, space_name}: Fields): void {
  demand(isText(db_name) && isText(space_name), 'db_name or space_name is not a string')
}

function muteShape({code, untilMs, reason, subject = null}: Fields): Fields {
  demand(isText(code) && isText(reason) && typeof untilMs === 'number', 'code, reason or untilMs is missing')
  demand(subject === null || isText(subject), 'subject is not a string')
  return {code, untilMs, reason, subject}
}

function startedServerShape({ip, rpc_port, sinceMs, data}: Fields): void {
  demand(isText(ip) && isId(rpc_port) && typeof sinceMs === 'number', 'ip, rpc_port or sinceMs is missing')
  demand(isTexts(data), 'data is not a list of directories')
}

function restartShape({steps, at, changedMs, forced}: Fields): void {
  demand(Array.isArray(steps) && steps.every((step) => isText(fieldsOf(step).name)), 'steps is not a list of processes')
  demand(Number.isInteger(at) && typeof changedMs === 'number', 'at or changedMs is not a number')
  demand(isTexts(forced ?? []), 'forced is not a list of guards')
}

function cordonShape({reason, sinceMs, address}: Fields): Fields {
  demand(isText(reason) && typeof sinceMs === 'number', 'reason or sinceMs is missing')
  return {reason, sinceMs, ...(isText(address) ? {address} : {})}
}
