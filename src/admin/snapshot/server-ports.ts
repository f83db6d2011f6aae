import type {Server} from '../../entity/server.js'
import type {PortState} from '../../env/net/port-state.js'
import {authorityOf} from '../../node/etcd-spec.js'
import type {Answer} from './answer.js'

type PortOf = (address: string) => Promise<PortState>

/** The ports for raft are unknown if only the record of its start names the server. */
export type ServerAddress = Pick<Server, 'ip' | 'rpc_port'> & Partial<Server>

/**
 * Whether what listens at the RPC port of a partition server is another program. A server that runs listens at its two ports
 * for raft as well, where the operating system accepts connections however frozen the process is.
 */
export async function isPortTaken(server: ServerAddress, portOf: PortOf): Promise<boolean> {
  return (await raftPorts(server, portOf)).includes('closed')
}

/** Marks the missing answer of a server that opens its partitions: it listens at its ports for raft before the one for RPC. */
export async function withStart<T>(given: Answer<T>, server: ServerAddress, portOf?: PortOf): Promise<Answer<T>> {
  if (given.answered || portOf === undefined || !Object.values(given.noAnswer.ports ?? {}).includes('closed'))
    return given
  const states = await raftPorts(server, portOf)
  const isStarting = states.length > 0 && states.every((state) => state === 'open')
  return isStarting ? {...given, noAnswer: {...given.noAnswer, isStarting}} : given
}

function raftPorts(
  {ip, raft_heartbeat_port: heartbeat = 0, raft_replicate_port: replicate = 0}: ServerAddress,
  portOf: PortOf,
): Promise<PortState[]> {
  return Promise.all([heartbeat, replicate].filter((port) => port !== 0).map((port) => portOf(authorityOf(ip, port))))
}
