import type {NodeId} from '../../entity/ids.js'
import {absenceOf, endAndStartCommand, nextForFailed, portHolderCommand, startCommand} from '../nodes/node-state.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'

/**
 * The command that brings back a server that does not serve, by what is known of its process: a frozen one has to be ended
 * first, because it still has its ports and data directories, and one that runs without a lease does not reach etcd.
 */
export function returnCommand(node: NodeId, snapshot: ClusterSnapshot): string {
  const start = startCommand(node, snapshot)
  if (start === null) return nextForFailed(node, snapshot)
  switch (absenceOf(node, snapshot)) {
    case 'starting':
      return 'vearchctl health --wait ok --timeout 10m'
    case 'displaced':
      return portHolderCommand(node, snapshot) ?? start
    case 'stuck':
      // A healthy server on a busy machine can be late once.
      return wasAskedAgain(node, snapshot)
        ? (endAndStartCommand(node, snapshot) ?? start)
        : `vearchctl node ping ${node}`
    case 'withoutLease':
      return `vearchctl master etcd status${start.slice(start.lastIndexOf('  #'))}`
    case 'storeFull':
      return 'vearchctl master etcd compact --reclaim'
    default:
      return start
  }
}

/** For a server that has a lease and does not answer. */
export function nextForSilent(node: NodeId, snapshot: ClusterSnapshot): string {
  const isKnown = ['ended', 'starting', 'displaced', 'stuck'].includes(absenceOf(node, snapshot) ?? '')
  return isKnown ? returnCommand(node, snapshot) : `vearchctl node ping ${node}`
}

function wasAskedAgain(node: NodeId, {nodes, failedNodes}: ClusterSnapshot): boolean {
  const answer = nodes.get(node) ?? failedNodes.get(node)
  return answer?.answered === false && answer.noAnswer.wasAskedAgain === true
}
