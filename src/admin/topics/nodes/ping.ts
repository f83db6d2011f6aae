/**
 * `node ping` tests each port of a server separately. A server that answers on one port but not on another often
 * explains a lost leader.
 */

import type {NodeId} from '../../../entity/ids.js'
import type {Text} from '../../../entity/sentence.js'
import type {Server} from '../../../entity/server.js'
import {type NodePlace, strangerIn} from '../../../env/net/introduction.js'
import {type CodedError, toCodedError} from '../../../errors/coded-error.js'
import type {Session} from '../../session/session.js'
import {registeredServers, rpcAddress} from './registered.js'

export interface PortAnswer {
  /** `stranger`: another node answers at this address. */
  readonly word: 'ok' | 'silent' | 'refused' | 'stranger'
  readonly ms: number | null
  readonly detail: string | null
}

export interface PingLine {
  readonly node: NodeId
  readonly host: string
  readonly rpc: PortAnswer
  readonly heartbeat: PortAnswer
  readonly replicate: PortAnswer
  /** The response times of the rpc port in milliseconds; null if it never answered. */
  readonly rtt: {readonly least: number; readonly mean: number; readonly most: number} | null
  /** The number of rounds in which every port answered. */
  readonly answered: number
  readonly asked: number
}

type Ping = Pick<PingLine, 'node' | 'host' | 'rpc' | 'heartbeat' | 'replicate'>

/** The pause between two rounds. */
const pauseMs = 200

/**
 * Pings the servers in `ids`, also failed ones, or all registered servers, `count` times. A server with an unreadable record is a
 * warning. A port that failed in any round is shown with its first failure. Errors: PARTITION_SERVER_NOT_EXIST.
 */
export async function pingNodes(
  session: Session,
  ids: readonly number[],
  count: number,
): Promise<{readonly rows: readonly PingLine[]; readonly warnings: readonly Text[]}> {
  const {servers, warnings} = await registeredServers(await session.readAnew(), ids, {withFailed: ids.length > 0})
  await session.require('serverCalls')
  return {rows: await Promise.all(servers.map((server) => pingOften(session, server, count))), warnings}
}

async function pingOften(session: Session, server: Server, count: number): Promise<PingLine> {
  const {clock} = session.env
  const first = await pingNode(session, server)
  const pings = [first]
  while (pings.length < count) {
    await clock.sleep(pauseMs, session.signal)
    pings.push(await pingNode(session, server))
  }
  const worst = (port: 'rpc' | 'heartbeat' | 'replicate') =>
    pings.map((ping) => ping[port]).find(({word}) => word !== 'ok') ?? first[port]
  const times = pings.flatMap(({rpc: {ms}}) => ms ?? [])
  const mean = Math.round(times.reduce((sum, ms) => sum + ms, 0) / times.length)
  return {
    ...first,
    rpc: worst('rpc'),
    heartbeat: worst('heartbeat'),
    replicate: worst('replicate'),
    rtt: times.length === 0 ? null : {least: Math.min(...times), mean, most: Math.max(...times)},
    answered: pings.filter(isWell).length,
    asked: pings.length,
  }
}

export function isWell({rpc, heartbeat, replicate}: Ping): boolean {
  return [rpc, heartbeat, replicate].every(({word}) => word === 'ok')
}

async function pingNode(session: Session, server: Server): Promise<Ping> {
  const {name: node, ip: host, rpc_port, raft_heartbeat_port, raft_replicate_port} = server
  const [rpc, heartbeat, replicate] = await Promise.all([
    pingRpc(session, server),
    pingRaft(session, {node, host, port: raft_heartbeat_port}),
    pingRaft(session, {node, host, port: raft_replicate_port}),
  ])
  return {node, host: `${host}:${rpc_port}`, rpc, heartbeat, replicate}
}

async function pingRpc(session: Session, server: Server): Promise<PortAnswer> {
  const answer = await (await session.nodes()).ask(rpcAddress(server), 'ping', {})
  return answer.answered ? {word: 'ok', ms: answer.ms, detail: null} : failed(answer.error, answer.ms)
}

/** Tests a raft port by its handshake only, in which the server proves that it knows the signkey, and says who it is. */
async function pingRaft({env: {clock}, connections, options}: Session, address: NodePlace): Promise<PortAnswer> {
  const client = await connections.nodes()
  const startedAtMs = clock.nowMs()
  const ms = () => Math.round(clock.nowMs() - startedAtMs)
  try {
    await client.probe(address, options.nodeTimeoutMs)
    return {word: 'ok', ms: ms(), detail: null}
  } catch (thrown) {
    return failed(toCodedError(thrown), ms())
  }
}

function failed(error: CodedError, ms: number): PortAnswer {
  const {errorName, detail} = error
  const stranger = strangerIn(error)
  if (stranger !== null)
    return {word: 'stranger', ms, detail: `node ${stranger.node} of cluster ${stranger.cluster} answers instead`}
  const isUnreachable = errorName === 'TIMEOUT' || errorName === 'CALL_RPCCLIENT_FAILED'
  return {word: isUnreachable ? 'silent' : 'refused', ms: null, detail}
}
