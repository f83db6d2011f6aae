/**
 * `why partition ID --placement` answers two questions of a new operator: which router serves a server (none in
 * particular), and how its partitions came to be placed on it.
 */

import type {PartitionId} from '../../../entity/ids.js'
import {texts} from '../../messages/message.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {
  intendedReplicas,
  leaderOf,
  type ObservedPartition,
  type SpaceListing,
} from '../../snapshot/observed-partition.js'
import {listedPartition} from '../../snapshot/replica-facts.js'
import {type Cause, cause, raftEvidence, recordEvidence} from '../finding.js'
import {Candidates, labelNames} from '../placement/candidates.js'
import {nodeCause} from './why-node.js'

const say = texts({
  'placement.title': 'placement of partition {id} of {space}',
  'placement.router':
    'every router serves it: routers read the metadata, send writes to the leader and reads to any replica that is ready',
  'placement.routers': 'routers up: {routers}',
  'placement.created':
    'space {space} required {replicas} {replicas|replica|replicas} for each of {partitions} {partitions|partition|partitions} in pool {pool}; the master chose nodes {nodes} (preferred leader first)',
  'placement.rule':
    'rule: servers of pool {pool} that are not private, those with the fewest replicas first, no two with the same {apart}',
  'placement.rule.reserved':
    'rule: servers of pool {pool} at {ips} (reserved for the database), those with the fewest replicas first, no two with the same {apart}',
  'placement.replica.eligible': 'node {node} ({address}) is eligible: pool {pool}, {load} {load|replica|replicas} now',
  'placement.replica.moved':
    'node {node} would not be chosen today (pool {pool}, private {isPrivate}): the replica was moved there, or the settings of the node changed later',
  'placement.replica.cordoned': 'node {node} is cordoned: it keeps its replicas and gets no new ones',
  'placement.replica.gone': 'node {node} is down; the replica stays assigned to it until it is moved',
  'placement.leader': 'node {leader} was elected leader in term {term}, not the preferred node',
  'placement.leader.preferred': 'node {leader} was elected leader in term {term}; it is the preferred node',
  'placement.start':
    'a server that starts gets every partition whose replica list contains its node id; replicas follow the id, not the address',
})

/** Errors: PARTITION_NOT_EXIST. */
export function explainPlacement(snapshot: ClusterSnapshot, id: PartitionId): Cause {
  const observed = listedPartition(snapshot, id)
  const {listing} = observed
  const space = spaceName(snapshot, listing.space.value)
  return cause(say('placement.title', {id, space}), {
    evidence: [recordEvidence(listing.space, {replicas: intendedReplicas(observed)})],
    because: [
      routers(snapshot),
      chosen(snapshot, listing, space),
      ...replicas(snapshot, observed),
      ...leader(observed),
      cause(say('placement.start')),
    ],
  })
}

function routers({metadata}: ClusterSnapshot): Cause {
  const alive = [...metadata.routers]
  const up = cause(say('placement.routers', {routers: alive.map(([ip]) => ip)}), {
    evidence: alive.map(([, record]) => recordEvidence(record, {lease: record.lease})),
  })
  return cause(say('placement.router'), {because: [up]})
}

function chosen(snapshot: ClusterSnapshot, {space, partition}: SpaceListing, name: string): Cause {
  const {resource_name: pool, replica_num, partitions, db_id} = space.value
  const reserved = snapshot.metadata.dbs.get(db_id)?.value.ps ?? []
  const apart = labelNames[snapshot.settings.antiAffinity] ?? 'node_id'
  const rule =
    reserved.length === 0
      ? say('placement.rule', {pool, apart})
      : say('placement.rule.reserved', {pool, apart, ips: reserved})
  const message = say('placement.created', {
    space: name,
    replicas: replica_num,
    partitions: partitions.length,
    pool,
    nodes: partition.replicas ?? [],
  })
  return cause(message, {
    evidence: [recordEvidence(space, {replica_num, resource_name: pool, version: space.value.version})],
    because: [cause(rule)],
  })
}

function replicas(snapshot: ClusterSnapshot, observed: ObservedPartition): Cause[] {
  const candidates = new Candidates(snapshot)
  return intendedReplicas(observed).map((node) => {
    const record = snapshot.metadata.servers.get(node)
    if (record === undefined) return cause(say('placement.replica.gone', {node}))
    const cordon = snapshot.metadata.cordons.get(node)
    if (cordon !== undefined) {
      return cause(say('placement.replica.cordoned', {node}), {evidence: [recordEvidence(cordon, {...cordon.value})]})
    }
    if (record.value.deleted_file !== undefined) return nodeCause(snapshot, node)
    const {ip, rpc_port, resource_name: pool, private: isPrivate} = record.value
    const address = `${ip}:${rpc_port}`
    const message = candidates.isEligible(observed, node)
      ? say('placement.replica.eligible', {node, address, pool, load: candidates.loadOf(node)})
      : say('placement.replica.moved', {node, pool, isPrivate})
    return cause(message, {evidence: [recordEvidence(record, {resource_name: pool, private: isPrivate, ip})]})
  })
}

function leader(observed: ObservedPartition): Cause[] {
  const now = leaderOf(observed)
  if (now === null) return []
  const {record, raft} = observed
  const term = raft?.term ?? record?.value.term ?? null
  const isPreferred = intendedReplicas(observed)[0] === now
  const own = record === null ? [] : [recordEvidence(record, {leader_name: record.value.leader_name ?? null, term})]
  const message = say(isPreferred ? 'placement.leader.preferred' : 'placement.leader', {leader: now, term})
  return [cause(message, {evidence: [...own, ...raftEvidence(raft)]})]
}
