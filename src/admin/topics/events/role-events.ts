/**
 * The role changes of replicas in their raft groups: follower, candidate, leader. The metadata does not record them,
 * but servers of this program log them and provide their logs. A server with a log level above `info` provides none.
 */
import type {NodeId} from '../../../entity/ids.js'
import type {LogLine, LogPosition} from '../../../env/process/log-lines.js'
import type {NodeAddress} from '../../session/node-calls.js'
import type {Session} from '../../session/session.js'
import type {ClusterEvent} from '../../snapshot/cluster-event.js'
import {registeredServers, rpcAddress} from '../nodes/registered.js'

const pollMs = 1_000
/** The number of rounds for which a server is skipped after it did not answer. */
const roundsSkipped = 10

interface Reader {
  /** Null until the first read. */
  position: LogPosition | null
  roundsToSkip: number
}

/** Yields new events, until the signal is aborted. */
export async function* roleEvents(session: Session, signal: AbortSignal): AsyncGenerator<ClusterEvent> {
  const {clock} = session.env
  const nodes = await session.nodes()
  const readers = new Map<NodeId, Reader>()
  let servers: readonly NodeAddress[] = []
  const newEvents = async (address: NodeAddress): Promise<ClusterEvent[]> => {
    const reader = readers.getOrInsertComputed(address.id, () => ({position: null, roundsToSkip: 0}))
    if (reader.roundsToSkip > 0) {
      reader.roundsToSkip -= 1
      return []
    }
    const {position} = reader
    const sinceMs = position === null ? clock.wallMs() : null
    const answer = await nodes.ask(address, 'logPart', {position, filter: {level: 'info', sinceMs, partition: null}})
    if (!answer.answered) {
      reader.roundsToSkip = roundsSkipped
      return []
    }
    reader.position = answer.value.position
    const lines = position === null ? [] : answer.value.lines
    return lines.filter(({event}) => event === 'raft.role').map((line) => roleEvent(address.id, line))
  }
  while (!signal.aborted) {
    servers = await registered(session).catch(() => servers)
    const events = await Promise.all(servers.map((address) => newEvents(address).catch(() => [])))
    yield* events.flat()
    await clock.sleep(pollMs, signal).catch(() => {})
  }
}

async function registered(session: Session): Promise<readonly NodeAddress[]> {
  return (await registeredServers(await session.readAnew(), [])).servers.map(rpcAddress)
}

function roleEvent(node: NodeId, {time: at, fields}: LogLine): ClusterEvent {
  const {partitionId, from, to, term} = fields
  const subject = `partition ${partitionId} on node ${node}`
  return {at, revision: null, kind: 'role', subject, change: `${from} → ${to} in term ${term}`}
}
