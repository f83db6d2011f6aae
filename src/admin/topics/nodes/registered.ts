/** The partition servers and routers that are registered in the metadata, and the addresses at which they can be asked. */

import {isoTime} from '../../../entity/date.js'
import {type NodeId, nodeId} from '../../../entity/ids.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import type {Server} from '../../../entity/server.js'
import {CodedError, misuse, notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {startCommand} from '../../diagnosis/remedies/server-commands.js'
import type {NodeAddress} from '../../session/node-calls.js'
import type {Metadata} from '../../session/records/metadata.js'
import {brokenWarnings, readableRecord, recordsUnder} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import {hostPort} from './node-line.js'

/**
 * Returns the servers in `ids` in that order, or all in the order of their ids. `withFailed` adds failed servers with
 * their last address. Each unreadable record is a warning. Errors: PARTITION_SERVER_NOT_EXIST.
 */
export async function registeredServers(
  meta: MetaReading,
  ids: readonly number[],
  {withFailed = false} = {},
): Promise<{readonly servers: readonly Server[]; readonly warnings: readonly Text[]}> {
  const {serverPrefix, failServerPrefix, cordonPrefix, startedServerPrefix} = meta.keys
  const metadata = await recordsUnder(meta, [serverPrefix, failServerPrefix, cordonPrefix, startedServerPrefix])
  const {failServers} = metadata
  const failed = withFailed ? [...failServers].map(([id, {value}]) => [id, {...value.server, name: id}] as const) : []
  const live = [...metadata.servers].map(([id, {value}]) => [id, {...value, name: id}] as const)
  const found = new Map<number, Server>([...failed, ...live])
  const all = [...found.values()].sort((a, b) => a.name - b.name)
  const servers = ids.length === 0 ? all : ids.map((id) => found.get(id) ?? absent(id as NodeId, metadata))
  return {servers, warnings: brokenWarnings(metadata)}
}

/** Errors: PARTITION_SERVER_NOT_EXIST; DATA_CORRUPT if the record cannot be read. */
export async function registeredServer(meta: MetaReading, id: NodeId): Promise<Server> {
  const kv = await meta.get(meta.keys.server(id))
  if (kv !== null) return {...(readableRecord(kv) as unknown as Server), name: id}
  const {keys} = meta
  return absent(id, await recordsUnder(meta, [keys.failServer(id), keys.cordon(id), keys.startedServer(id)]))
}

/**
 * The id of a server that is named by its id, by `HOST` or by `HOST:PORT`; null without a name. At one address, a server that is
 * registered comes before those that have failed. Errors: NOT_FOUND; USAGE if several servers have the address.
 */
export async function nodeNamed(session: Session, name: number | string | undefined): Promise<NodeId | null> {
  if (typeof name !== 'string') return name === undefined ? null : nodeId(name)
  const meta = await session.reading()
  const {servers, failServers} = await recordsUnder(meta, [meta.keys.serverPrefix, meta.keys.failServerPrefix])
  const known = [
    ...[...failServers].map(([id, {value}]) => [id, value.server] as const),
    ...[...servers].map(([id, {value}]) => [id, value] as const),
  ]
  const byAddress = new Map(known.map(([id, {ip, rpc_port}]) => [hostPort(ip, rpc_port), {id, ip}]))
  const found = [...byAddress].filter(([address, {ip}]) => name === address || name === ip)
  const [first, second] = found
  if (first === undefined) throw notFound(sentence`no partition server has the address ${name}`, 'vearchctl node list')
  if (second === undefined) return first[1].id
  throw misuse(
    sentence`several partition servers have the address ${name}`,
    sentence`available: ${found.map(([address]) => address).join(', ')}`,
  )
}

/** Errors: NOT_FOUND if neither a live nor a failed server has this id. */
export async function requireNode(meta: MetaReading, id: NodeId): Promise<void> {
  const {keys} = meta
  const records = await Promise.all([meta.get(keys.server(id)), meta.get(keys.failServer(id))])
  if (records.some((kv) => kv !== null)) return
  throw notFound(sentence`node ${id} does not exist (${sourceOf(meta)})`, 'vearchctl node list')
}

function absent(id: NodeId, metadata: Metadata): never {
  const {failServers, cordons, startedServers} = metadata
  const failed = failServers.get(id)?.value
  const started = startedServers.get(id)?.value
  const address = started === undefined ? cordons.get(id)?.value.address : `${started.ip}:${started.rpc_port}`
  const start = startCommand(id, {metadata})
  const missing = (detail: Text, hint: Text) => new CodedError('PARTITION_SERVER_NOT_EXIST', detail, {hint})
  if (failed === undefined) {
    if (address === undefined) throw missing(sentence`node ${id} is not registered`, `vearchctl why node ${id}`)
    throw missing(
      sentence`node ${id} is not running, and holds nothing; it was at ${address}`,
      start ?? sentence`start it again there, then run vearchctl node uncordon ${id}`,
    )
  }
  const {server, time_stamp: seconds} = failed
  const since = isoTime(seconds)
  throw missing(
    sentence`node ${id} is down since ${since}; it was at ${server.ip}:${server.rpc_port}`,
    `to start it again: ${start ?? `on ${server.ip}`}; to see why it is down: vearchctl why node ${id}`,
  )
}

export function rpcAddress({name: id, ip: host, rpc_port: port}: Server): NodeAddress {
  return {id, host, port}
}

/** The record that the router at `ip:port` has while its lease is alive. Version 0.2 and older wrote it under the IP alone. */
export async function registrationOf(meta: MetaReading, address: string): Promise<KeyValue | null> {
  const {keys} = meta
  const own = await meta.get(keys.router(address))
  if (own !== null) return own
  const ofMachine = await meta.get(keys.router(address.replace(/:\d+$/, '')))
  return ofMachine !== null && new TextDecoder().decode(ofMachine.value) === address ? ofMachine : null
}
