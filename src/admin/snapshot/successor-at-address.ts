import type {NodeId} from '../../entity/ids.js'
import type {Server, StartedServer} from '../../entity/server.js'
import type {Metadata} from '../session/records/metadata.js'
import type {StoredRecord} from '../session/records/record.js'

/**
 * Finds the live server at the address of one that is gone, for example after its disk was replaced by an empty one: then it
 * returns under a new id. Vearch looks servers up by address, so it takes the new server for the old one. A server on the
 * same host with another port does not count.
 */
export function successorAtAddress(
  {servers, failServers, startedServers}: Metadata,
  failed: NodeId,
): readonly [NodeId, StoredRecord<Server>] | null {
  const before = failServers.get(failed)?.value.server ?? startedServers.get(failed)?.value
  if (before === undefined || before.ip === '' || servers.has(failed)) return null
  const isSuccessor = ({ip, rpc_port}: Server) => ip === before.ip && rpc_port === before.rpc_port
  return [...servers].find(([, {value}]) => isSuccessor(value)) ?? null
}

/**
 * Finds the server that started later in the data directory of one that is gone, and found it empty: the disk was not mounted, or the
 * directory was moved or lost.
 */
export function successorInDirectory({startedServers}: Metadata, failed: NodeId): NodeId | null {
  const before = startedServers.get(failed)?.value
  if (before === undefined) return null
  const isSuccessor = ({ip, rpc_port, data, sinceMs}: StartedServer) =>
    ip === before.ip && rpc_port === before.rpc_port && data[0] === before.data[0] && sinceMs > before.sinceMs
  return [...startedServers].find(([, {value}]) => isSuccessor(value))?.[0] ?? null
}
