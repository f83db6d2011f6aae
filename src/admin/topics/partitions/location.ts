/** `partitions locate`: maps a document's id to its slot, its partition and the nodes that serve it. */
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {slotOf} from '../../../entity/slot.js'
import type {Space} from '../../../entity/space.js'
import {routingOf} from '../../../router/routing.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, leaderOf} from '../../snapshot/observed-partition.js'

export interface Location {
  readonly slot: number
  /**
   * More than one if the space has a range rule: the document's date then decides, and there is one partition for each
   * range.
   */
  readonly partitions: readonly {
    readonly id: PartitionId
    /** Empty if the space has no range rule. */
    readonly range: string
    readonly leader: NodeId | null
    readonly replicas: readonly NodeId[]
  }[]
}

export function locate(snapshot: ClusterSnapshot, space: Space, documentId: string): Location {
  const partitions = routingOf(space)
    .candidatesOf(documentId)
    .flatMap((id) => {
      const observed = snapshot.partitions.get(id)
      if (observed === undefined) return []
      const range = observed.listing?.partition.name ?? ''
      return [{id, range, leader: leaderOf(observed), replicas: intendedReplicas(observed)}]
    })
  return {slot: slotOf(documentId), partitions}
}
