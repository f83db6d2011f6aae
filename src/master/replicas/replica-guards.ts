/**
 * Decides which changes of a partition's members are refused before they begin. Pure.
 *
 * A change that would cost the quorum or the last copy is always refused. `force` overrides the rules of placement.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import type {Server} from '../../entity/server.js'
import {CodedError, paramError, refused} from '../../errors/coded-error.js'
import {type Eligibility, eligibleServers} from '../spaces/placement.js'
import type {Holding} from './observe-group.js'
import {hasMajority} from './replica-change-plan.js'

export interface WantedChange {
  readonly partition: PartitionId
  readonly add?: NodeId
  readonly remove?: NodeId
  readonly force?: boolean
  /** The rate at which the new replica may fetch a checkpoint. */
  readonly bytesPerSecond?: number
}

export interface ObservedReplicas {
  /** As the leader reports them; null while there is no leader. */
  readonly voters: readonly NodeId[] | null
  readonly servers: ReadonlyMap<NodeId, Server>
  readonly holdings: ReadonlyMap<NodeId, Holding>
  /** The partition's latest change in the metadata, whatever its state. */
  readonly known: ReplicaChange | null
  /** The anti-affinity label, which the servers of one partition must not share; empty if there is none. */
  readonly labelOf: (node: NodeId) => string
  readonly pool: Eligibility
}

/** Null if the change may begin. */
export function changeFault(wanted: WantedChange, observed: ObservedReplicas): CodedError | null {
  const {partition, add, remove} = wanted
  const {voters, servers, known} = observed
  const of = `partition:[${partition}]`
  if (known !== null && isUnderWay(known)) {
    return refused(
      `${of}: a replica change is already running (${known.reason}, ${known.step}); ` +
        `wait for it, or cancel it with DELETE /schedule/replica_changes/${partition} (vearchctl tasks cancel move:${partition})`,
    )
  }
  if (voters === null) {
    const detail = `${of} has no leader, which is needed to change its replicas; start the servers that have them`
    return new CodedError('PARTITION_NO_LEADER', detail, {retryable: true})
  }
  if (add !== undefined && voters.includes(add)) return paramError(`${of} already has a replica on node:[${add}]`)
  if (remove !== undefined && !voters.includes(remove)) return paramError(`${of} has no replica on node:[${remove}]`)
  if (add !== undefined && !servers.has(add)) {
    return new CodedError('PARTITION_SERVER_NOT_EXIST', `node:[${add}] is down`)
  }
  if (add !== undefined && servers.get(add)?.deleted_file !== undefined) {
    return refused(`node:[${add}] takes no replicas, because its files were deleted while it was running`)
  }
  const after = [...voters.filter((node) => node !== remove), ...(add === undefined ? [] : [add])]
  if (after.length === 0) return refused(`${of}: the last replica is on node:[${remove}]; first add another one`)
  // The new member is not counted as unreachable, because it becomes a voter only after it has caught up.
  const unreachable = after.filter((node) => node !== add && observed.holdings.get(node) !== 'sound')
  if (!hasMajority(after, (node) => !unreachable.includes(node))) {
    const what = `${of}: nodes [${unreachable}] do not respond, so the replicas on nodes [${after}] would have no majority`
    return refused(`${what}; start these nodes, or first add a replica`)
  }
  return add === undefined || wanted.force === true ? null : misplaced(add, after, observed, of)
}

function misplaced(add: NodeId, after: readonly NodeId[], observed: ObservedReplicas, of: string): CodedError | null {
  const server = observed.servers.get(add)
  if (server === undefined) return null
  if (eligibleServers([server], observed.pool).length === 0) {
    return refused(
      `${of}: node:[${add}] does not accept replicas of this space (check resource_name, private, the servers of the database, and cordon)`,
    )
  }
  const label = observed.labelOf(add)
  const alike = after.find((node) => node !== add && label !== '' && observed.labelOf(node) === label)
  return alike === undefined
    ? null
    : refused(`${of}: node:[${add}] has the same host, rack or zone as node:[${alike}] (${label})`)
}
