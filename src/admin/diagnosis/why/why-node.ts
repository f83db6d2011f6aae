import {isoTime} from '../../../entity/date.js'
import type {NodeId} from '../../../entity/ids.js'
import {type Message, texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {hasLeader} from '../../snapshot/observed-partition.js'
import {recordsAsOf} from '../../snapshot/overtaken-records.js'
import {heldBy, replicasByNode} from '../../snapshot/replica-facts.js'
import {
  absenceOf,
  contactWith,
  emptyNodeState,
  endedWithoutLog,
  type LiveNodeState,
  nodeState,
  successorAtAddress,
} from '../../snapshot/states/node-state.js'
import {presentLeader} from '../../snapshot/states/partition-health.js'
import {emptyDirectory} from '../faults/vc113-address-changed.js'
import {type Cause, cause, evidence, keyEvidence, ofNode, recordEvidence} from '../finding.js'
import {hasReplicaToRebuild} from '../remedies/replica-commands.js'
import {nextForDamaged, nextForFailed, nextForSilent, returnCommand, startCommand} from '../remedies/server-commands.js'
import {causesOf, findingsAbout, isFault, withoutRepeats, withPossibleCommands} from './cause.js'

const say = texts({
  'why.node.up': 'node {node} is up',
  'why.node.damaged': 'node {node} runs, but files of its log were deleted, so it gets no new replicas',
  'why.node.leased': 'node {node} has a valid lease; it was not asked',
  'why.node.failed': 'node {node} is down: its lease expired, noticed at {at}',
  'why.node.ghost':
    'node {node} has replicas but is not registered: its lease has just ended, or ended while no master was running',
  'why.node.nowhere': 'node {node} does not exist: no server with this id is known',
  'why.node.stopped': 'node {node} was stopped in order at {at}, and has no replicas',
  'why.node.gone': 'node {node} has not run[ since {at}], and has no replicas; it was not stopped in order',
  'why.node.again': 'it can be started again, and then gets replicas',
  'why.node.cordoned': 'it is cordoned, so it gets no replicas before this',
  'why.node.forget': 'if it will not come back, its records can be deleted',
  'why.node.silent': 'node {node} has a valid lease but does not respond: {detail}',
  'why.node.silentSince':
    'node {node} does not respond: {detail}; whether its lease is valid cannot be told, because etcd does not respond either',
  'why.node.leasedAt': 'node {node} had a valid lease at {at}; it was not asked',
  'why.node.leaseEnded': 'the lease of node {node} expired, noticed at {at}',
  'why.node.impostor': 'another server answers at the address of node {node}',
  'why.node.starting': 'it listens at its ports for raft only: it is starting, and opens its partitions',
  'why.node.ended': 'nothing listens at its address: the process is not running',
  'why.node.unresponsive': 'no response from its address: the machine is down or cut off, or the process is frozen',
  'why.node.withoutLease': 'it runs at its address, but its lease expired: it does not reach etcd',
  'why.node.storeFull': 'it runs at its address, but cannot register while etcd is full',
  'why.node.return': 'it returns with the data on its disk, so bring it back first',
  'why.node.newDisk':
    'if its disk was replaced, it returns empty and under a new id, and `vearchctl node replace {node} --to NEW` makes its replicas there',
  'why.node.emptied':
    'its log was deleted while it was running, so it cannot return: start a server on a new, empty directory (--data-dir, or global.data in its configuration file); that gets a new id[, and `vearchctl node replace {node} --to NEW` gives it the replicas]',
  'why.node.rebuild': 'if it cannot come back, its replicas can be rebuilt on other servers',
  'why.node.lease': 'its lease expires in {ttl} s',
  'why.node.onlyHere': '{count|partition|partitions} {ids} {count|has|have} no leader without it',
  'why.node.faulty': 'it reports a fault of {ids|partition|partitions} {ids}',
  'why.node.holds': 'it has {count} {count|replica|replicas} and leads {leaders}',
})

/** Explains the state of a node, and adds the replicas and leaders that depend on it. */
export function whyNode(snapshot: ClusterSnapshot, node: NodeId): Cause {
  const count = replicasByNode(snapshot).get(node) ?? 0
  if (count === 0 && emptyNodeState(node, snapshot) === 'stopped')
    return withPossibleCommands(stoppedCause(snapshot, node), snapshot)
  const root = nodeCause(snapshot, node)
  const notes = findingsAbout(ofNode(node), snapshot).filter((finding) => !isFault(finding))
  const leaders = [...snapshot.partitions.values()].filter((one) => presentLeader(one, snapshot) === node).length
  const because = [
    ...root.because,
    ...(count > 0 && keepsData(snapshot, node) ? [cause(say('why.node.newDisk', {node}))] : []),
    ...causesOf(notes),
    cause(say('why.node.holds', {count, leaders})),
    ...faultyReplicas(snapshot, node),
    ...onlyHere(snapshot, node),
  ]
  return withPossibleCommands({...root, because}, snapshot)
}

/** Whether a server that is down returns with what it holds, unless its disk was replaced. */
function keepsData(snapshot: ClusterSnapshot, node: NodeId): boolean {
  const isDown = nodeState(node, snapshot) === 'failed' && startCommand(node, snapshot) !== null
  return isDown && !endedWithoutLog(node, snapshot.metadata)
}

/** Explains a server that is not registered and holds nothing, which is no fault. */
function stoppedCause(snapshot: ClusterSnapshot, node: NodeId): Cause {
  const {metadata} = snapshot
  const [record, cordon] = [metadata.startedServers.get(node), metadata.cordons.get(node)]
  if (record === undefined && cordon === undefined)
    return cause(say('why.node.nowhere', {node}), {next: 'vearchctl node list'})
  const {stoppedMs, goneMs} = record?.value ?? {}
  const at = (ms: number) => new Date(ms).toISOString()
  const message =
    stoppedMs !== undefined
      ? say('why.node.stopped', {node, at: at(stoppedMs)})
      : say('why.node.gone', {node, at: goneMs === undefined ? null : at(goneMs)})
  const start = startCommand(node, {metadata})
  const isEmptied = endedWithoutLog(node, metadata)
  const because = causesOf(findingsAbout(ofNode(node), snapshot))
  if (start !== null)
    because.unshift(cause(isEmptied ? say('why.node.emptied', {node: null}) : say('why.node.again'), {next: start}))
  if (cordon !== undefined && !isEmptied)
    because.push(cause(say('why.node.cordoned'), {next: `vearchctl node uncordon ${node}`}))
  because.push(cause(say('why.node.forget'), {next: `vearchctl node forget ${node}`}))
  const records = [record, cordon].filter((one) => one !== undefined)
  return cause(message, {evidence: records.map((one) => recordEvidence(one, {...one.value})), because})
}

/** A server whose log is damaged has a cause of its own, which covers all of its replicas. */
function faultyReplicas(snapshot: ClusterSnapshot, node: NodeId): Cause[] {
  const ids = [...snapshot.partitions.values()]
    .filter(({replicas}) => replicas.get(node)?.info?.error)
    .map(({id}) => id)
  if (ids.length === 0 || nodeState(node, snapshot) === 'damaged') return []
  return [cause(say('why.node.faulty', {ids}), {next: `vearchctl why partition ${ids[0]}`})]
}

/** The partitions that are lost with the server, because nothing can be copied from other replicas. */
function onlyHere(snapshot: ClusterSnapshot, node: NodeId): Cause[] {
  if (nodeState(node, snapshot) !== 'failed' || startCommand(node, snapshot) !== null) return []
  const ids = heldBy(snapshot, node)
    .filter((observed) => !hasLeader(observed, snapshot))
    .map(({id}) => id)
  if (ids.length === 0) return []
  return [cause(say('why.node.onlyHere', {ids, count: ids.length}), {next: `vearchctl why partition ${ids[0]}`})]
}

/**
 * Explains why the node is up or not. With `canRebuild`, which tells whether a replica can be rebuilt elsewhere, it is
 * cheap enough to be called for every replica of a partition.
 */
export function nodeCause(
  snapshot: ClusterSnapshot,
  node: NodeId,
  {canRebuild = hasReplicaToRebuild(snapshot, node)}: {readonly canRebuild?: boolean} = {},
): Cause {
  const {servers, failServers, keys} = snapshot.metadata
  const state = nodeState(node, snapshot)
  const [live, failed] = [servers.get(node), failServers.get(node)]
  // The lease of a remembered record may have ended since.
  const lease = recordsAsOf(snapshot) === null ? {lease: live?.lease ?? null} : {}
  const evidences = [
    live === undefined
      ? keyEvidence(snapshot, keys.server(node), {record: null})
      : recordEvidence(live, {ip: live.value.ip, rpc_port: live.value.rpc_port, ...lease}),
  ]
  if (failed !== undefined)
    evidences.push(recordEvidence(failed, {time_stamp: failed.value.time_stamp, ip: failed.value.server.ip}))
  const faults = causesOf(findingsAbout(ofNode(node), snapshot).filter(isFault)).map((one) =>
    !canRebuild && one.next?.startsWith('vearchctl node replace') ? {...one, next: null} : one,
  )
  return cause(nodeStateMessage(state, snapshot, node), {
    evidence: evidences,
    because: withoutRepeats([
      ...leaseCause(snapshot, node),
      ...absenceCause(snapshot, node),
      ...faults,
      ...waysBack(snapshot, node, canRebuild),
    ]),
    next: nextOf(state, node, snapshot, canRebuild),
  })
}

function nodeStateMessage(state: LiveNodeState, snapshot: ClusterSnapshot, node: NodeId): Message {
  const {metadata, nodes} = snapshot
  const asOf = recordsAsOf(snapshot)
  const answer = nodes.get(node)
  const detail = answer?.answered === false ? answer.noAnswer.detail : ''
  switch (state) {
    case 'up':
    case 'damaged':
    case 'impostor':
      return say(`why.node.${state}`, {node})
    case 'leased':
      return asOf === null ? say('why.node.leased', {node}) : say('why.node.leasedAt', {node, at: asOf})
    case 'silent':
      return asOf === null ? say('why.node.silent', {node, detail}) : say('why.node.silentSince', {node, detail})
    case 'ghost':
    case 'stopped':
      return say('why.node.ghost', {node})
    case 'failed': {
      const seconds = metadata.failServers.get(node)?.value.time_stamp ?? 0
      const at = isoTime(seconds)
      const isThere = ['starting', 'stuck', 'withoutLease', 'storeFull'].includes(absenceOf(node, snapshot) ?? '')
      return isThere ? say('why.node.leaseEnded', {node, at}) : say('why.node.failed', {node, at})
    }
  }
}

function nextOf(state: LiveNodeState, node: NodeId, snapshot: ClusterSnapshot, canRebuild: boolean): string | null {
  switch (state) {
    case 'failed':
      // Otherwise `waysBack` names the command that brings it back, or VC113 the one that replaces it.
      return startCommand(node, snapshot) === null && successorAtAddress(snapshot.metadata, node) === null && canRebuild
        ? nextForFailed(node, snapshot)
        : null
    case 'ghost':
      if (successorAtAddress(snapshot.metadata, node) !== null) return null
      return startCommand(node, snapshot) === null ? `vearchctl node replace ${node}` : returnCommand(node, snapshot)
    case 'damaged':
      return nextForDamaged(node, snapshot)
    case 'silent':
      return nextForSilent(node, snapshot)
    case 'impostor':
      return `vearchctl node ping ${node}`
    default:
      return null
  }
}

/** What the address of a server that is down tells. Another program there and an expired certificate are findings. */
function absenceCause(snapshot: ClusterSnapshot, node: NodeId): Cause[] {
  const absence = contactWith(node, snapshot) === 'down' ? absenceOf(node, snapshot) : null
  const source = (snapshot.nodes.get(node) ?? snapshot.failedNodes.get(node))?.source
  if (absence === null || source === undefined) return []
  if (absence === 'stuck' || absence === 'displaced' || absence === 'expired') return []
  return [cause(say(`why.node.${absence}`), {evidence: [evidence(source, {state: absence})]})]
}

/** A server that returns keeps its data, so bringing it back comes before rebuilding its replicas. */
function waysBack(snapshot: ClusterSnapshot, node: NodeId, canRebuild: boolean): Cause[] {
  const start = nodeState(node, snapshot) === 'failed' ? startCommand(node, snapshot) : null
  if (start === null) return []
  const message = endedWithoutLog(node, snapshot.metadata)
    ? say('why.node.emptied', {node})
    : (emptyDirectory(snapshot, node) ?? say('why.node.return'))
  // VC134 has named the command that frees the port.
  const next = absenceOf(node, snapshot) === 'displaced' ? start : returnCommand(node, snapshot)
  return [
    cause(message, {next}),
    ...(canRebuild ? [cause(say('why.node.rebuild'), {next: `vearchctl node replace ${node}`})] : []),
  ]
}

function leaseCause({metadata, leases}: ClusterSnapshot, node: NodeId): Cause[] {
  const lease = metadata.servers.get(node)?.lease ?? null
  if (lease === null || !leases.answered) return []
  const ttl = leases.value.get(lease) ?? null
  return [cause(say('why.node.lease', {ttl}), {evidence: [evidence(leases.source, {lease, ttl})]})]
}
