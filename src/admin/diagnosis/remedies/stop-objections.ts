/** What speaks against stopping servers, even for a moment. Pure. */
import type {NodeId} from '../../../entity/ids.js'
import {isBeingCreated} from '../../../entity/space.js'
import {counted} from '../../messages/message.js'
import type {Objection} from '../../session/changes/proposal.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {hasOnlyOpenFiles, lastOpenReplica} from '../../snapshot/replica-facts.js'
import {contactWith} from '../../snapshot/states/node-state.js'

/** The partitions that have a majority of serving replicas now, and none while these nodes are stopped. */
export function partitionsLostWithout(snapshot: ClusterSnapshot, nodes: readonly NodeId[]): ObservedPartition[] {
  return [...snapshot.partitions.values()].filter((observed) => {
    // A space that is still being created or restored serves no clients, so it has no majority to protect.
    const replicas = observed.listing && isBeingCreated(observed.listing.space.value) ? [] : intendedReplicas(observed)
    if (!replicas.some((id) => nodes.includes(id))) return false
    const serving = replicas.filter((id) => isServedBy(id, observed, snapshot))
    const left = serving.filter((id) => !nodes.includes(id))
    return serving.length * 2 > replicas.length && left.length * 2 <= replicas.length
  })
}

/** A server with a lease that could not be asked counts as serving, so that the lack of answers disables no guard. */
function isServedBy(node: NodeId, {replicas}: ObservedPartition, snapshot: ClusterSnapshot): boolean {
  const contact = contactWith(node, snapshot)
  if (contact !== 'up') return contact === 'notAsked'
  const replica = replicas.get(node)
  return replica?.info != null && (!replica.info.error || hasOnlyOpenFiles(replica))
}

/** Objects if partitions lose their majority, or their last copy. */
export function stopObjections(snapshot: ClusterSnapshot, nodes: readonly NodeId[]): Objection[] {
  const description = `node ${nodes.join(' and ')}`
  const ended = [...snapshot.partitions.values()].filter((observed) =>
    nodes.some((node) => lastOpenReplica(observed)?.node === node),
  )
  const lost = partitionsLostWithout(snapshot, nodes).filter((observed) => !ended.includes(observed))
  const objections: Objection[] = []
  if (ended.length > 0) {
    const reason = `${description} has the only copy of ${counted(ended.length, 'partition')}, whose files were deleted: it is lost when the server stops: ${firstOf(ended)}`
    objections.push({guard: 'last-copy', reason})
  }
  if (lost.length > 0) {
    const reason = `without ${description}, ${counted(lost.length, 'partition loses its', 'partitions lose their')} majority: ${firstOf(lost)}`
    objections.push({guard: 'quorum', reason})
  }
  return objections
}

function firstOf(partitions: readonly ObservedPartition[]): string {
  const ids = partitions.slice(0, 5).map(({id}) => id)
  return ids.join(', ')
}
