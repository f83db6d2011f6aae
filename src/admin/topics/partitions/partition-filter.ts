import type {NodeId} from '../../../entity/ids.js'
import type {PartitionState} from '../../snapshot/states/partition-health.js'
import type {PartitionRow} from './partition-row.js'

export interface PartitionFilter {
  /** Only partitions with a replica on this node. */
  readonly nodeId?: NodeId | undefined
  readonly db?: string | undefined
  /** `space`, or `db/space`. */
  readonly space?: string | undefined
  readonly state?: PartitionState | undefined
  /** Only partitions in which the node has this role. */
  readonly role?: 'leader' | 'follower' | undefined
  readonly unhealthy?: boolean | undefined
}

export function matchesPartitionFilter(
  {db, space, leader, replicas, state}: Pick<PartitionRow, 'db' | 'space' | 'leader' | 'replicas' | 'state'>,
  filter: PartitionFilter,
): boolean {
  const {nodeId, role} = filter
  return (
    (nodeId === undefined || replicas.includes(nodeId)) &&
    (role === undefined || (leader === nodeId) === (role === 'leader')) &&
    (filter.db === undefined || db === filter.db) &&
    (filter.space === undefined || space === filter.space || `${db}/${space}` === filter.space) &&
    (filter.state === undefined || state === filter.state) &&
    (filter.unhealthy !== true || state !== 'ok')
  )
}
