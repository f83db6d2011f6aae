import {fullResources} from '../health/conditions.js'
import {contactWith} from '../nodes/node-state.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import {isolatedMembers, unconfirmedBy} from '../snapshot/replica-facts.js'

/** The command that shows why replicas store nothing new, or get nothing from their leader; null if all do. */
export function blockedReplicaCommand(observed: ObservedPartition, snapshot: ClusterSnapshot): string | null {
  const idle = unconfirmedBy(observed)
  const full = fullResources(snapshot).find(({node, isOver}) => isOver && idle.includes(node))
  if (full !== undefined) return `vearchctl partitions disk --node ${full.node}`
  const isolated = isolatedMembers(observed).filter((node) => contactWith(node, snapshot) === 'up')
  const nodes = [...new Set([...idle, ...isolated])]
  return nodes.length === 0 ? null : `vearchctl node ping ${nodes.join(' ')}`
}
