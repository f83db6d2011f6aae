import {contactWith, startCommand} from '../nodes/node-state.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {hasLostMajority, type ObservedPartition, votingReplicas} from '../snapshot/observed-partition.js'
import {running} from '../snapshot/replica-facts.js'

/**
 * The command for a partition that has lost its majority for good, since none of the servers that are down returns with its data:
 * a replica that is left leads alone. Nothing can be rebuilt before, because a new replica is copied from a leader. Null if a server
 * can be started again, or if no documents are left.
 */
export function leadAloneCommand(observed: ObservedPartition, snapshot: ClusterSnapshot): string | null {
  const dead = votingReplicas(observed).filter((node) => contactWith(node, snapshot) === 'down')
  const isForGood = dead.length > 0 && dead.every((node) => startCommand(node, snapshot) === null)
  const hasDocuments = running(observed).some(({info}) => (info?.doc_num ?? 0) > 0)
  const isLost = isForGood && hasDocuments && hasLostMajority(observed, dead)
  return isLost ? `vearchctl partitions restore ${observed.id} --force=down` : null
}
