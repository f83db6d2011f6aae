/** The requests of Vearch's API that create, change and delete entities. */

import {isObject, parseJson} from '../../../entity/json.js'
import {jsonFault} from '../../../entity/json-fault.js'
import type {Role} from '../../../entity/role.js'
import {sentence} from '../../../entity/sentence.js'
import {misuse, refused} from '../../../errors/coded-error.js'
import {withOtherReplicaCount} from '../../../master/replicas/space-replicas.js'
import type {Keys} from '../../../meta/keys.js'
import {counted} from '../../messages/message.js'
import {dbPath, type MasterRequest, spacePath} from './master-request.js'
import {printedDefinition} from './space-definition.js'
import type {SpaceName, SpaceRow} from './space-row.js'

export function createDb(name: string): MasterRequest {
  return {action: 'db create', step: `create db ${name}`, method: 'POST', path: dbPath(name)}
}

export function deleteDb(name: string): MasterRequest {
  return {action: 'db delete', step: `delete db ${name}`, method: 'DELETE', path: dbPath(name), isDestructive: true}
}

/**
 * `text` is the body that Vearch's API expects for a space, or what was printed of another space. Errors: USAGE if it is neither, or
 * if it is a body that names another space.
 */
export function createSpace({db, space}: SpaceName, text: string): MasterRequest {
  const body = schemaIn(text)
  if (body.name !== undefined && body.name !== space)
    throw misuse(`the schema names space ${String(body.name)}, not ${space}`)
  const {partition_num: partitions = 1, replica_num: replicas = 'the default number of'} = body
  return {
    action: 'space create',
    step: `create space ${db}/${space} with ${counted(String(partitions), 'partition')} of ${counted(String(replicas), 'replica')}`,
    method: 'POST',
    path: `${dbPath(db)}/spaces`,
    body: {...body, name: space},
  }
}

export function deleteSpace({db, name, record, key, dbId, id}: SpaceRow, keys: Keys, isPurge = false): MasterRequest {
  const partitions = record.partitions.map((partition) => partition.id)
  return {
    action: 'space delete',
    step: `delete space ${db}/${name}, its partitions ${partitions.join(', ')} and all their documents${isPurge ? ', without a grace period' : ''}`,
    method: 'DELETE',
    path: `${spacePath(db, name)}${isPurge ? '?purge=true' : ''}`,
    isDestructive: true,
    loses: [key, keys.spaceConfig(dbId, id), ...partitions.map((partition) => keys.partition(partition))],
  }
}

/** One request for each added or removed replica, because a master changes the number by one at a time. */
export function setReplicas({db, name, replicas, key, record}: SpaceRow, wanted: number): MasterRequest[] {
  const by = Math.sign(wanted - replicas)
  const others = by === 0 ? withOtherReplicaCount(record, wanted).join(', ') : ''
  if (others !== '') throw refused(sentence`partitions ${others} do not have ${wanted} replicas`, 'vearchctl doctor')
  return Array.from({length: Math.abs(wanted - replicas)}, (_, at) => ({
    action: 'space replicas set',
    step: `${by > 0 ? 'add a replica to' : 'remove a replica from'} each partition of ${db}/${name}`,
    method: 'POST',
    path: '/schedule/change_replicas',
    body: {db_name: db, space_name: name, method: by > 0 ? 0 : 1},
    needs: by > 0 ? [] : ['chooseSpareReplica'],
    changesStepwise: key,
    before: replicas + at * by,
    after: replicas + (at + 1) * by,
  }))
}

export function setSpaceConfig({db, space}: SpaceName, values: Readonly<Record<string, unknown>>): MasterRequest {
  return {
    action: 'space config set',
    step: `change the engine settings of ${db}/${space}`,
    method: 'POST',
    path: `/config/${encodeURIComponent(db)}/${encodeURIComponent(space)}`,
    body: values,
    after: values,
    isStoredFirst: true,
  }
}

export function createAlias(name: string, {db, space}: SpaceName): MasterRequest {
  const path = `/alias/${encodeURIComponent(name)}${spacePath(db, space)}`
  return {action: 'alias create', step: `create alias ${name} for ${db}/${space}`, method: 'POST', path}
}

const routes = {alias: '/alias', user: '/users', role: '/roles'}

export function deleteNamed(kind: keyof typeof routes, name: string, keys: Keys): MasterRequest {
  const path = `${routes[kind]}/${encodeURIComponent(name)}`
  return {action: `${kind} delete`, step: `delete ${kind} ${name}`, method: 'DELETE', path, loses: [keys[kind](name)]}
}

export function createUser(name: string, role: string, password: string): MasterRequest {
  const body = {name, role_name: role, password}
  return {action: 'user create', step: `create user ${name} with role ${role}`, method: 'POST', path: '/users', body}
}

/** `old` is required of all users but root, and of root for itself. */
export function changePassword(name: string, password: string, old: string | null): MasterRequest {
  const body = {name, password, ...(old === null ? {} : {old_password: old})}
  return {action: 'user passwd', step: `change the password of user ${name}`, method: 'PUT', path: '/users', body}
}

export function changeRole(name: string, role: string): MasterRequest {
  const body = {name, role_name: role}
  return {action: 'user set-role', step: `give user ${name} the role ${role}`, method: 'PUT', path: '/users', body}
}

/** The answer has the key. */
export function createKey(name: string, role: string, key: object): MasterRequest {
  const [step, body] = [`create API key ${name} with role ${role}`, {name, role_name: role, api_key: key}]
  return {action: 'user create-key', step, method: 'POST', path: '/users', body, after: key, needs: ['teams']}
}

export type RoleSettings = Pick<Role, 'confined_to' | 'limits'>

export function createRole(
  name: string,
  privileges: Readonly<Record<string, string>>,
  settings: RoleSettings = {},
): MasterRequest {
  const body = {name, privileges, ...settings}
  const after = {...privileges, ...settings}
  const needs = Object.keys(settings).length === 0 ? [] : (['teams'] as const)
  return {action: 'role create', step: `create role ${name}`, method: 'POST', path: '/roles', body, after, needs}
}

export function setRole(name: string, after: RoleSettings): MasterRequest {
  const [step, body] = [`change the bounds of role ${name}`, {name, ...after}]
  return {action: 'role set', step, method: 'PUT', path: '/roles', body, after, needs: ['teams']}
}

export function changePrivileges(
  name: string,
  operator: 'Grant' | 'Revoke',
  privileges: Readonly<Record<string, unknown>>,
): MasterRequest {
  const isGrant = operator === 'Grant'
  const resources = Object.keys(privileges).join(', ')
  return {
    action: isGrant ? 'role grant' : 'role revoke',
    step: isGrant ? `give role ${name} access to ${resources}` : `take access to ${resources} from role ${name}`,
    method: 'PUT',
    path: '/roles',
    body: {name, operator, privileges},
  }
}

/** Parses `KEY=VALUE` words. A value that is valid JSON is parsed as such. Errors: USAGE. */
export function assignments(words: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(
    words.map((word) => {
      const [, key, text = ''] = /^([^=]+)=(.*)$/s.exec(word) ?? []
      if (key === undefined) throw misuse(`${word} has no value`, sentence`write KEY=VALUE`)
      return [key, valueIn(text)]
    }),
  )
}

/** As `assignments`, but refuses two values for one key instead of keeping the last. Errors: USAGE. */
export function singleAssignments(words: readonly string[]): Record<string, unknown> {
  const assigned = assignments(words)
  if (Object.keys(assigned).length === new Set(words).size) return assigned
  throw misuse(sentence`a name has two values in ${words.join(' ')}`)
}

function valueIn(text: string): unknown {
  try {
    return parseJson(text)
  } catch {
    return text
  }
}

const schemaExample = sentence`example: {"fields": [{"name": "vector", "type": "vector", "dimension": 128}], "partition_num": 1, "replica_num": 1}`

function schemaIn(text: string): Readonly<Record<string, unknown>> {
  try {
    const body = parseJson(text)
    const printed = printedDefinition(body)
    if (printed !== null) return {...printed}
    if (isObject(body)) return body
  } catch (cause) {
    if (/^(?:FIELD +TYPE|ID +DB) /.test(text)) {
      throw misuse(sentence`a table does not have the whole schema`, sentence`print it with -o json`)
    }
    const fault = text.trim() === '' ? null : jsonFault(text)
    if (fault !== null) {
      const isFileName = /^[\w./~-]+$/.test(text)
      throw misuse(
        sentence`the schema is not JSON: line ${fault.line}: ${fault.text}`,
        isFileName ? sentence`to read it from a file: @${text}` : (fault.hint ?? schemaExample),
        cause,
      )
    }
  }
  throw misuse(sentence`the schema is not a JSON object`, schemaExample)
}
