/** Names and ids of the cluster as candidates. They come from a view that a watch keeps current, so completion makes no calls. */

import {counted} from '../../admin/messages/message.js'
import {type NodeId, partitionId} from '../../entity/ids.js'
import {tally} from '../../entity/maps.js'
import type {LiveView} from '../../meta/live-view.js'
import {type Candidate, candidatesMax, hasSubsequence, type ValuesOf} from './completer.js'
import type {ValueKind} from './value-kinds.js'

/** The parts of a live view that contain names. */
export type KnownCluster = Pick<
  LiveView,
  'keys' | 'dbs' | 'spaces' | 'partitions' | 'servers' | 'failServers' | 'users' | 'roles' | 'aliases' | 'records'
>

type Entry = readonly [value: string | number, describe: () => string]

export function liveValues(view: KnownCluster, isStale: boolean): ValuesOf {
  const mark = isStale ? '~ ' : ''
  const collect = (kind: ValueKind, among: readonly string[], isWanted: (value: string) => boolean) => {
    const found: Candidate[] = []
    for (const [value, describe] of entries(view, kind, among)) {
      const text = String(value)
      if (isWanted(text)) found.push({value: text, description: mark + describe()})
      if (found.length === candidatesMax) break
    }
    return found
  }
  return (kind, typed, among) => {
    // a list of names, of which the last is being typed
    const from = kind === 'field' ? typed.lastIndexOf(',') + 1 : 0
    if (from > 0) {
      const found = collect(kind, among, (value) => value.startsWith(typed.slice(from)))
      return found.map((each) => ({...each, value: typed.slice(0, from) + each.value}))
    }
    const beginning = collect(kind, among, (value) => value.startsWith(typed))
    if (beginning.length > 0 || typed.length < 2) return beginning
    const letters = typed.toLowerCase()
    return collect(kind, among, (value) => hasSubsequence(value.toLowerCase(), letters))
  }
}

function* entries(view: KnownCluster, kind: ValueKind, [first]: readonly string[]): Generator<Entry> {
  const {partitions, dbs, spaces, aliases, users} = view
  switch (kind) {
    case 'node':
      yield* nodes(view, () => true)
      return
    case 'replica': {
      const replicas = partitions.get(partitionId(Number(first)))?.replicas ?? null
      yield* nodes(view, (id) => replicas === null || replicas.includes(id))
      return
    }
    case 'partition':
      for (const [id, {replicas}] of partitions) yield [id, () => `on ${(replicas ?? []).join(', ')}`]
      return
    case 'db':
      for (const {name, id} of dbs.values()) yield [name, () => `id ${id}`]
      return
    case 'space':
      for (const {name, db_id, partitions} of spaces.values()) {
        yield [`${dbs.get(db_id)?.name ?? db_id}/${name}`, () => counted(partitions.length, 'partition')]
      }
      return
    case 'field':
      yield* fields(view, first)
      return
    case 'alias':
      for (const [name, {db_name, space_name}] of aliases) yield [name, () => `${db_name}/${space_name}`]
      return
    case 'user':
      for (const name of users.keys()) yield [name, () => '']
      return
    case 'role':
      for (const name of view.roles.keys()) yield [name, () => '']
      return
    case 'key':
      for (const key of ownKeys(view)) yield [key, () => '']
  }
}

/** Fields of the space that the line names. */
function* fields({dbs, spaces}: KnownCluster, space: string | undefined): Generator<Entry> {
  for (const {name, db_id, space_properties} of spaces.values()) {
    if (`${dbs.get(db_id)?.name}/${name}` !== space) continue
    // a record that is being written may lack them
    for (const [field, {type}] of Object.entries(space_properties ?? {})) yield [field, () => type]
  }
}

function* nodes(view: KnownCluster, isWanted: (id: NodeId) => boolean): Generator<Entry> {
  const {servers, failServers} = view
  const counts = tally([...view.partitions.values()].flatMap(({replicas}) => replicas ?? []))
  for (const id of [...new Set([...servers.keys(), ...failServers.keys(), ...counts.keys()])].sort((a, b) => a - b)) {
    const server = servers.get(id)
    const state = server !== undefined ? `${server.ip} up` : failServers.has(id) ? 'failed' : 'ghost'
    if (isWanted(id)) yield [id, () => `${state}, ${counted(counts.get(id) ?? 0, 'partition')}`]
  }
}

/** Keys relative to the cluster, as `meta get` accepts them. */
function* ownKeys(view: KnownCluster): Generator<string> {
  const {keys, servers, partitions, dbs, spaces, users, roles, aliases, records} = view
  for (const id of servers.keys()) yield keys.relative(keys.server(id))
  for (const id of dbs.keys()) yield keys.relative(keys.db(id))
  for (const [id, {db_id}] of spaces) yield keys.relative(keys.space(db_id, id))
  for (const name of users.keys()) yield keys.relative(keys.user(name))
  for (const name of roles.keys()) yield keys.relative(keys.role(name))
  for (const name of aliases.keys()) yield keys.relative(keys.alias(name))
  for (const key of records.keys()) yield keys.relative(key)
  for (const id of partitions.keys()) yield keys.relative(keys.partition(id))
}
