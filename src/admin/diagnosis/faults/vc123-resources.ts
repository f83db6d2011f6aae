import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import type {Space} from '../../../entity/space.js'
import {percent, texts} from '../../messages/message.js'
import {masterUrlOf} from '../../snapshot/answer.js'
import {type ClusterSnapshot, dbNameOf, spaceName} from '../../snapshot/cluster-snapshot.js'
import {hasLeader, intendedReplicas, leaderOf} from '../../snapshot/observed-partition.js'
import {isMarked} from '../../snapshot/replica-facts.js'
import {clusterSettingsDefault} from '../../snapshot/snapshot-facts.js'
import {
  blockingWrites,
  fullResources,
  isLimitLow,
  type ResourceUse,
  refusingServers,
  warnBefore,
} from '../../snapshot/states/conditions.js'
import {degradation, doctorCheck, evidence, ofMaster, ofNode, ofPartition, recordEvidence} from '../finding.js'
import {Candidates} from '../placement/candidates.js'
import {neededRestart} from '../remedies/server-commands.js'

const say = texts({
  'VC123.disk': 'disk {used} full; at {limit} (resource_limit_rate) its partitions refuse writes',
  'VC123.diskOver':
    'disk {used} full, above the limit of {limit} (resource_limit_rate); no partition refuses writes for it now[; stuck on it: {stuck|partition|partitions} {stuck}]',
  'VC123.diskRefusing':
    'disk {used} full, above the limit of {limit} (resource_limit_rate): partitions on it refuse writes[; stuck on it: {stuck|partition|partitions} {stuck}]',
  'VC123.memory': 'memory {used} full; at {limit} (resource_limit_rate) its partitions refuse writes',
  'VC123.memoryOver':
    'memory {used} full, above the limit of {limit} (resource_limit_rate); no partition refuses writes for it now',
  'VC123.memoryRefusing':
    'memory {used} full, above the limit of {limit} (resource_limit_rate): partitions on it refuse writes',
  'VC123.master': 'the disk that holds its metadata is {used} full; when it is full, this master cannot store changes',
  'VC123.closed': 'it refuses writes: its leader, node {leader}, is out of disk space or memory',
  'VC123.marked':
    'it refuses writes: an operator has marked it as exhausted; to lift the mark, send POST /partitions/resource_limit with {body} to a master',
  'VC123.diskClosed':
    'it refuses writes: the disk of its leader, node {leader}, is {used} full, above the limit of {limit} (resource_limit_rate)',
  'VC123.memoryClosed':
    'it refuses writes: the memory of its leader, node {leader}, is {used} full, above the limit of {limit} (resource_limit_rate)',
  'health.disk': 'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]',
  'health.diskRefusing':
    'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes',
  'health.memory': 'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]',
  'health.memoryRefusing':
    'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes',
})

export const vc123 = doctorCheck({
  code: 'VC123',
  group: 'resources',
  severity: 'warning',
  title: 'disk or memory nearly full',
  explanation:
    'Above resource_limit_rate, partitions refuse writes until space is freed. Delete data, move partitions away or add disks before that limit is reached. A server takes the limit from its own configuration file; one that is far below 0.9 can be raised there. The disk of a master holds the metadata, which no limit protects: free space there, or enlarge the disk.',
  needs: ['metadata', 'nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    const uses = fullResources(snapshot)
    const refusing = uses.length === 0 ? new Set() : refusingServers(snapshot)
    for (const use of uses) {
      const {node, resource, share, limit, isOver, usedBytes, totalBytes} = use
      const isRefusing = isOver && refusing.has(node)
      const id = `VC123.${resource}${isRefusing ? 'Refusing' : isOver ? 'Over' : ''}` as const
      const says = {total_in_bytes: totalBytes, used_in_bytes: usedBytes}
      const figures = {node, used: percent(share), limit: isLimitLow(use) ? percent(limit) : null}
      const reason = say(isRefusing ? `health.${resource}Refusing` : `health.${resource}`, figures)
      yield {
        ...(isOver ? {health: degradation(reason)} : {}),
        severity: isRefusing ? 'critical' : 'warning',
        subject: ofNode(node),
        message: say(id, {used: percent(share), limit: percent(limit), stuck: stuckOn(node, snapshot)}),
        evidence: [evidence({from: 'node', node, question: 'stats'}, says)],
        next: isLimitLow(use)
          ? raisedLimit(node, snapshot)
          : ((isOver ? unblocking(use, snapshot) : null) ?? usageOf(node, resource)),
      }
    }
    for (const answer of snapshot.masters) {
      const share = (answer.answered && answer.value.diskShare) || 0
      // A limit that was lowered for partitions says nothing about the metadata.
      if (isLimitLow({share}) || share < snapshot.settings.resourceLimitRate - warnBefore) continue
      yield {
        subject: ofMaster(masterUrlOf(answer)),
        message: say('VC123.master', {used: percent(share)}),
        evidence: [evidence(answer.source, {diskShare: share})],
        next: 'vearchctl doctor explain VC123',
      }
    }
    for (const observed of snapshot.partitions.values()) {
      const {id, record, listing} = observed
      // A partition that a change has replaced keeps its record for some seconds.
      if (record?.value.resourceExhausted !== true || listing === null) continue
      const leader = record.value.leader_name || null
      yield {
        severity: 'critical',
        subject: ofPartition(id),
        evidence: [recordEvidence(record, {resourceExhausted: true})],
        ...(isMarked(observed) ? markAdvice(listing.space.value, snapshot) : shortageAdvice(leader, uses, snapshot)),
      }
    }
  },
})

function markAdvice(space: Space, snapshot: ClusterSnapshot) {
  const body = {db_name: dbNameOf(snapshot.metadata, space.db_id), space_name: space.name, resource_exhausted: false}
  const next = shellCommand`vearchctl space limits ${spaceName(snapshot, space)}`
  return {message: say('VC123.marked', {body: JSON.stringify(body)}), next}
}

function shortageAdvice(leader: NodeId | null, uses: readonly ResourceUse[], snapshot: ClusterSnapshot) {
  const use = uses.find(({node, isOver}) => isOver && node === leader)
  if (use === undefined) return {message: say('VC123.closed', {leader}), next: usageOf(leader)}
  const message = say(`VC123.${use.resource}Closed`, {leader, used: percent(use.share), limit: percent(use.limit)})
  return {message, next: isLimitLow(use) ? raisedLimit(use.node, snapshot) : usageOf(leader, use.resource)}
}

/**
 * A leader on a full server refuses its partition's writes. Another replica can take them; the only one has to move. Null if the
 * server leads nothing, if no other can take a replica, or if even its log has no room: only free space is sure to help then.
 */
function unblocking({node, resource}: ResourceUse, snapshot: ClusterSnapshot): string | null {
  const serving = [...snapshot.partitions.values()].filter((one) => one.listing !== null && hasLeader(one, snapshot))
  if (serving.some((observed) => blockingWrites(observed).includes(node))) return null
  const led = serving.filter((observed) => leaderOf(observed) === node)
  if (led.some((observed) => intendedReplicas(observed).length > 1)) {
    return `vearchctl partitions transfer-leader --from ${node}`
  }
  const candidates = new Candidates(snapshot)
  const only = led.find((observed) => candidates.forReplica(observed, node).length > 0)
  // The move alone frees no disk space, because it leaves a copy.
  const clear = resource === 'disk' ? ` && vearchctl partitions quarantine clear --node ${node}` : ''
  return only === undefined ? null : `vearchctl partitions move ${only.id} --from ${node}${clear}`
}

function stuckOn(node: NodeId, {partitions}: ClusterSnapshot): PartitionId[] {
  return [...partitions.values()].filter(({replicas}) => replicas.get(node)?.info?.stalled).map(({id}) => id)
}

/** A server reads its limit when it starts. */
function raisedLimit(node: NodeId, snapshot: ClusterSnapshot): string {
  const {conf = 'FILE'} = snapshot.metadata.startedServers.get(node)?.value ?? {}
  const rate = clusterSettingsDefault.resourceLimitRate
  const set = shellCommand`vearchctl config set global.resource_limit_rate ${rate} --conf ${conf}`
  return `${set} && ${neededRestart(node, snapshot)}`
}

function usageOf(node: NodeId | null, resource?: ResourceUse['resource']): string {
  if (resource === 'memory') return `vearchctl node stats ${node}`
  return `vearchctl partitions disk${node === null ? '' : ` --node ${node}`}`
}
