import type {Server} from '../../entity/server.js'
import type {PortState} from '../../env/net/port-state.js'
import {authorityOf} from '../../node/etcd-spec.js'

/** The ports for raft are unknown if only the record of its start names the server. */
export type ServerAddress = Pick<Server, 'ip' | 'rpc_port'> & Partial<Server>

/**
 * Whether what listens at the RPC port of a partition server is another program. A server that runs listens at its two ports
 * for raft as well, where the operating system accepts connections however frozen the process is.
 */
export async function isPortTaken(
  {ip, raft_heartbeat_port: heartbeat = 0, raft_replicate_port: replicate = 0}: ServerAddress,
  portOf: (address: string) => Promise<PortState>,
): Promise<boolean> {
  const known = [heartbeat, replicate].filter((port) => port !== 0)
  const states = await Promise.all(known.map((port) => portOf(authorityOf(ip, port))))
  return states.includes('closed')
}
