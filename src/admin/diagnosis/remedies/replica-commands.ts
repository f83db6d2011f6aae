/** The commands that bring back a replica, or the raft group of a partition. Pure. */

import type {NodeId} from '../../../entity/ids.js'
import {sameNodes} from '../../../entity/partition.js'
import {damagedLog} from '../../../entity/report.js'
import {shellWord} from '../../../entity/shell-word.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {
  hasLeader,
  hasLostMajority,
  type ObservedPartition,
  type ObservedReplica,
  votingReplicas,
} from '../../snapshot/observed-partition.js'
import {
  heldBy,
  isolatedMembers,
  isServing,
  lacksDocuments,
  nodesReporting,
  unconfirmedBy,
} from '../../snapshot/replica-facts.js'
import {fullResources} from '../../snapshot/states/conditions.js'
import {contactWith} from '../../snapshot/states/node-state.js'
import {type BlockedPort, blockedPortsOf} from '../../snapshot/states/symptoms.js'
import {raisedFileLimit, restartCommand, startCommand} from './server-commands.js'
import {on} from './start-commands.js'

/**
 * For a replica that a server has on its disk and does not serve; null if there is no remedy, or if the replica is served.
 *
 * A server that may not open enough files names the setting, and is started again with a higher limit. A server that has lost a
 * part of its log names the command itself. That is meant for a partition without a leader, because a leader restores the replica.
 * If most replicas have a damaged log, none will be elected. For a denied access, the command shows the file's owner.
 */
export function replicaRemedy(
  observed: ObservedPartition,
  replica: ObservedReplica,
  snapshot: ClusterSnapshot,
): string | null {
  const [salvage = null] = /vearchctl partitions salvage \d+/.exec(replica.info?.error ?? '') ?? []
  if (salvage !== null) return observed.raft?.leader == null ? salvage : null
  const waiting = nodesReporting(observed, damagedLog)
  if (waiting.includes(replica.node) && hasLostMajority(observed, waiting))
    return `vearchctl partitions restore ${observed.id}`
  const [, files = null] = /may have (\d+) files open.*LimitNOFILE/.exec(replica.info?.error ?? '') ?? []
  if (files !== null) return raisedFileLimit(replica.node, Number(files), snapshot)
  const [, denied] = /\b(?:EACCES|EPERM): [^']*'([^']+)'/.exec(replica.info?.error ?? '') ?? []
  const machine = snapshot.metadata.servers.get(replica.node)?.value.ip ?? ''
  if (denied !== undefined) return on(machine, `ls -ld ${shellWord(denied)}`)
  return awaitsRestart(replica) ? restartCommand(replica.node, snapshot) : null
}

/** Whether the server opens the replica when it is restarted. */
export function awaitsRestart({info, unopened}: ObservedReplica): boolean {
  return info === null && unopened?.needs_restart === true
}

/**
 * The command that corrects the records of a partition when they list other replicas than its raft group has. Null if they agree, while
 * the replicas are being changed, or if no leader told its members.
 */
export function membersRepair(observed: ObservedPartition): string | null {
  const {id, raft, record, change} = observed
  if (raft === null || raft.members.length === 0 || change !== null || !isServing(observed)) return null
  const lists = [observed.listing.partition.replicas, record?.value.replicas]
  const areRight = lists.every((replicas) => replicas === undefined || sameNodes(replicas, raft.members))
  return areRight ? null : `vearchctl repair VC104 ${id}`
}

/**
 * The command for a partition that has lost its majority for good, since none of the servers that are down returns with its data:
 * a replica that is left leads alone. Nothing can be rebuilt before, because a new replica is copied from a leader. Null if a server
 * can be started again, or if no documents are left.
 */
export function leadAloneCommand(observed: ObservedPartition, snapshot: ClusterSnapshot): string | null {
  const dead = votingReplicas(observed).filter((node) => contactWith(node, snapshot) === 'down')
  const isForGood = dead.length > 0 && dead.every((node) => startCommand(node, snapshot) === null)
  const isLost = isForGood && !lacksDocuments(observed) && hasLostMajority(observed, dead)
  return isLost ? `vearchctl partitions restore ${observed.id} --force=down` : null
}

/** The port has to be tried from a machine that does not reach it. */
export function blockedPortCommand({node, from: [source]}: BlockedPort, {metadata}: ClusterSnapshot): string {
  return on(metadata.servers.get(source)?.value.ip ?? '', `vearchctl node ping ${node}`)
}

/** The command that shows why replicas store nothing new, or get nothing from their leader; null if all do. */
export function blockedReplicaCommand(observed: ObservedPartition, snapshot: ClusterSnapshot): string | null {
  const idle = unconfirmedBy(observed)
  const full = fullResources(snapshot).find(({node, isOver}) => isOver && idle.includes(node))
  if (full !== undefined) return `vearchctl partitions disk --node ${full.node}`
  const [blocked] = blockedPortsOf(observed, snapshot)
  if (blocked !== undefined) return blockedPortCommand(blocked, snapshot)
  const isolated = isolatedMembers(observed).filter((node) => contactWith(node, snapshot) === 'up')
  const nodes = [...new Set([...idle, ...isolated])]
  return nodes.length === 0 ? null : `vearchctl node ping ${nodes.join(' ')}`
}

/** Whether a replica of the node can be rebuilt elsewhere. It is copied from the leader, so its partition needs one. */
export function hasReplicaToRebuild(snapshot: ClusterSnapshot, node: NodeId): boolean {
  return heldBy(snapshot, node).some((observed) => hasLeader(observed, snapshot))
}
