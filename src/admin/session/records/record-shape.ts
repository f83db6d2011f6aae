/**
 * Checks that a decoded value has the shape that its key requires. Additional fields are accepted. The fields that code
 * relies on are checked, and `null`, which Go programs write for an empty list, becomes one.
 */
import {isObject} from '../../../entity/json.js'

type Fields = Readonly<Record<string, unknown>>
/** Returns the normalized value, which may be the given one with changes. Throws TypeError with the fault. */
export type Shape = (value: unknown) => unknown

const isText = (value: unknown): value is string => typeof value === 'string'
const isId = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0
const isIds = (value: unknown): value is readonly number[] => Array.isArray(value) && value.every(isId)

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

export const partitionShape: Shape = (value) => {
  const fields = fieldsOf(value)
  const {
    id,
    space_id = 0,
    db_id = 0,
    partition_slot = 0,
    leader_name = 0,
    name = '',
    resourceExhausted = false,
  } = fields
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

export const spaceShape: Shape = (value) => {
  const fields = fieldsOf(value)
  const {id, name, partition_num = 0, replica_num = 0, version = 0, partition_rule = null} = fields
  demand(isId(id), 'id is not a number')
  demand(isText(name), 'name is not a string')
  demand(isId(partition_num) && isId(replica_num), 'partition_num or replica_num is not a number')
  demand(partition_rule === null || isObject(partition_rule), 'partition_rule is not an object')
  const partitions = list(fields, 'partitions').map(partitionShape)
  const {partition_change: change = null} = fields
  demand(change === null || isObject(change), 'partition_change is not an object')
  const {partition_rule: _, partition_change: __, ...rest} = fields
  const rule = isObject(partition_rule)
    ? {partition_rule: {...partition_rule, ranges: list(partition_rule, 'ranges')}}
    : {}
  const made = isObject(change)
    ? {partition_change: {...change, partitions: list(change, 'partitions').map(partitionShape)}}
    : {}
  return {...rest, ...rule, ...made, partition_num, replica_num, version, partitions}
}

export const serverShape: Shape = (value) => {
  const fields = fieldsOf(value)
  const {name = 0, ip = '', resource_name = '', rpc_port = 0, raft_heartbeat_port = 0, raft_replicate_port = 0} = fields
  demand(isId(name), 'name is not a node id')
  demand(isText(ip), 'ip is not a string')
  const p_ids = list(fields, 'p_ids')
  demand(isIds(p_ids), 'p_ids is not a list of partition ids')
  const ports = {rpc_port, raft_heartbeat_port, raft_replicate_port}
  demand(Object.values(ports).every(isId), 'a port is not a number')
  return {private: false, version: null, ...fields, ...ports, name, ip, resource_name, p_ids}
}

export const namedShape: Shape = (value) => {
  const fields = fieldsOf(value)
  demand(isText(fields.name), 'name is not a string')
  return fields
}

const texts = (value: unknown): boolean => Array.isArray(value) && value.every(isText)

export const dbShape: Shape = (value) => {
  const fields = fieldsOf(namedShape(value))
  demand(isId(fields.id), 'id is not a number')
  demand(fields.ps == null || texts(fields.ps), 'ps is not a list of addresses')
  const {ps, ...rest} = fields
  return ps == null ? rest : {...rest, ps}
}

export const failServerShape: Shape = (value) => {
  const fields = fieldsOf(value)
  const {nodeID = 0, time_stamp = 0} = fields
  demand(isId(nodeID) && isId(time_stamp), 'nodeID or time_stamp is not a number')
  return {...fields, nodeID, time_stamp, server: serverShape(fields.server ?? {})}
}

export const aliasShape: Shape = (value) => {
  const fields = fieldsOf(value)
  demand(isText(fields.db_name) && isText(fields.space_name), 'db_name or space_name is not a string')
  return fields
}

export const muteShape: Shape = (value) => {
  const {code, untilMs, reason, subject = null} = fieldsOf(value)
  demand(isText(code) && isText(reason) && typeof untilMs === 'number', 'code, reason or untilMs is missing')
  demand(subject === null || isText(subject), 'subject is not a string')
  return {code, untilMs, reason, subject}
}

export const startedRouterShape: Shape = (value) => {
  const fields = fieldsOf(value)
  demand(typeof fields.sinceMs === 'number', 'sinceMs is not a number')
  return fields
}

export const startedServerShape: Shape = (value) => {
  const fields = fieldsOf(value)
  const {ip, rpc_port, sinceMs, data} = fields
  demand(isText(ip) && isId(rpc_port) && typeof sinceMs === 'number', 'ip, rpc_port or sinceMs is missing')
  demand(texts(data), 'data is not a list of directories')
  return fields
}

export const cordonShape: Shape = (value) => {
  const {reason, sinceMs, address} = fieldsOf(value)
  demand(isText(reason) && typeof sinceMs === 'number', 'reason or sinceMs is missing')
  return {reason, sinceMs, ...(isText(address) ? {address} : {})}
}
