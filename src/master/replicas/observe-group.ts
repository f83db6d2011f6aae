/**
 * Asks every server that has or had a replica of a partition about its raft group, because only the group knows its
 * members.
 */
import type {NodeId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {identityOf, type SpaceIdentity} from '../../entity/space.js'
import type {ErrorName} from '../../errors/codes.js'
import type {ReplicaReport} from '../../rpc/ps-messages.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callServer, onEach} from '../servers/partition-servers.js'

/** A server that takes longer counts as unreachable. */
const askTimeoutMs = 2_000

/** The state of the partition on a server that answered: a working replica, a broken one, or none. */
export type Holding = 'sound' | 'broken' | 'none'

export interface GroupAnswers {
  /** Among the servers that report that they lead, the one with the newest term. */
  readonly leader: ReplicaReport | null
  /** Only for servers that answered. */
  readonly holdings: ReadonlyMap<NodeId, Holding>
}

export async function observeGroup(
  dependencies: Dependencies,
  space: SpaceIdentity,
  {id, replicas = []}: Pick<Partition, 'id' | 'replicas'>,
  others: readonly (NodeId | undefined)[],
  call: Call,
): Promise<GroupAnswers> {
  const {view} = dependencies
  const registered = view.partitions.get(id)?.replicas ?? []
  const nodes = new Set([...replicas, ...registered, ...others])
  const servers = [...nodes].flatMap((node) => (node === undefined ? [] : (view.servers.get(node) ?? [])))
  const outcomes = await onEach(servers, (server) =>
    callServer(dependencies, server, 'replicaReport', {partitionId: id, owner: identityOf(space)}, call, askTimeoutMs),
  )
  const holdings = new Map<NodeId, Holding>()
  let leader: ReplicaReport | null = null
  for (const outcome of outcomes) {
    const {name} = outcome.item
    if (outcome.ok) {
      const {value: report} = outcome
      holdings.set(name, 'sound')
      if (report.leader === name && report.term > (leader?.term ?? 0)) leader = report
    } else if (!unreachable.has(outcome.error.errorName)) {
      holdings.set(name, outcome.error.errorName === 'PARTITION_NOT_EXIST' ? 'none' : 'broken')
    }
  }
  return {leader, holdings}
}

/** Errors that mean that the server did not answer. */
const unreachable: ReadonlySet<ErrorName> = new Set([
  'CALL_RPCCLIENT_FAILED',
  'CREATE_RPCCLIENT_FAILED',
  'TIMEOUT',
  'CANCELED',
  'SERVICE_UNAVAILABLE',
])
