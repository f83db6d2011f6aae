/**
 * Plans that empty a node. A partition that cannot be moved is reported as blocked, with the reason; the others are
 * planned.
 */

import type {NodeId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import type {Server} from '../../entity/server.js'
import {CodedError, notFound, refused} from '../../errors/coded-error.js'
import {isBeingFilled, requireAlive} from '../diagnosis/placement/guards.js'
import {unknownNode} from '../session/node-calls.js'
import type {CordonRecord} from '../session/records/metadata.js'
import {type ClusterSnapshot, isAlive} from '../snapshot/cluster-snapshot.js'
import {isChanging} from '../snapshot/observed-partition.js'
import {leadersByNode} from '../snapshot/replica-facts.js'
import {blockedBy, type Plan} from './plan.js'
import {type DraftOptions, flagsText, PlanDraft} from './plan-draft.js'

type Options = Pick<DraftOptions, 'force'>
type EmptyOptions = Options & {readonly to?: NodeId | null}

type Transfers = {readonly to: NodeId | null; readonly max: number | null}

/** Moves everything off a node that remains in the cluster. */
export function planDrain(snapshot: ClusterSnapshot, node: NodeId, options: DrainOptions = {}): Plan {
  const {leadersOnly = false, cordonedAtMs = null, ...rest} = options
  requireKnown(snapshot, node)
  const {cordons, keys, servers} = snapshot.metadata
  const action = `node drain ${node}${leadersOnly ? ' --leaders-only' : ''}`
  const draft = new PlanDraft(snapshot, {action, ...rest})
  if (!leadersOnly && cordonedAtMs !== null && !cordons.has(node)) {
    // A drain that can move nothing is refused, and changes nothing.
    const moves = planDrain(snapshot, node, rest)
    if (moves.steps.length === 0 && moves.blocked.length > 0) return moves
    const cordon = cordonRecord(action, cordonedAtMs, servers.get(node)?.value ?? {})
    draft.write(keys.cordon(node), null, stringifyJson(cordon))
  }
  if (leadersOnly) transferLeaders(draft, node, {to: null, max: null})
  else moveAll(draft, node, null)
  return draft.build()
}

export interface DrainOptions extends Options {
  readonly leadersOnly?: boolean
  /** Cordons the node first, as of this time, so that nothing is placed on it again. */
  readonly cordonedAtMs?: number
}

/**
 * Transfers the leadership of all partitions that a node leads. If `to` is null, each goes to the replica whose node
 * leads the fewest.
 */
export function planTransferFrom(snapshot: ClusterSnapshot, node: NodeId, {to, max}: Transfers): Plan {
  requireKnown(snapshot, node)
  const draft = new PlanDraft(snapshot, {action: `partitions transfer-leader${flagsText({from: node, to, max})}`})
  transferLeaders(draft, node, {to, max})
  return draft.build()
}

/** Moves everything off a node that leaves the cluster permanently, and removes its failure record if there is one. */
export function planDecommission(snapshot: ClusterSnapshot, node: NodeId, options: EmptyOptions = {}): Plan {
  requireKnown(snapshot, node)
  return emptied(snapshot, node, {action: `node decommission ${node}${flagsText({to: options.to})}`, ...options})
}

/**
 * Moves everything from `node` to `target`. Both are named by id, because they may have the same address. Errors:
 * GUARD_FAILED if the target is not alive.
 */
export function planReplace(snapshot: ClusterSnapshot, node: NodeId, target: NodeId, options: Options = {}): Plan {
  requireKnown(snapshot, node)
  requireAlive(snapshot, target)
  return emptied(snapshot, node, {action: `node replace ${node} ${target}`, to: target, ...options})
}

/** Rebuilds the replicas of a failed node on other nodes. Errors: GUARD_FAILED if the node is alive. */
export function planRecover(snapshot: ClusterSnapshot, node: NodeId, options: EmptyOptions = {}): Plan {
  requireKnown(snapshot, node)
  if (isAlive(snapshot, node)) {
    throw refused(
      sentence`node ${node} is up`,
      sentence`to move replicas off a node that is up: vearchctl node drain ${node}`,
    )
  }
  return emptied(snapshot, node, {action: `node recover ${node}${flagsText({to: options.to})}`, ...options})
}

function emptied(snapshot: ClusterSnapshot, node: NodeId, {to = null, ...rest}: EmptyOptions & DraftOptions): Plan {
  const draft = new PlanDraft(snapshot, rest)
  moveAll(draft, node, to)
  // The failure record stays as long as partitions name the node, because it may have the only copy of one that could
  // not be moved.
  if (snapshot.metadata.failServers.has(node) && draft.placements.on(node).length === 0) draft.forget(node)
  return draft.build()
}

/** Removes only what is known of a server that is down. Errors: NOT_FOUND; GUARD_FAILED if partitions still name the node. */
export function planForget(snapshot: ClusterSnapshot, node: NodeId, options: Options = {}): Plan {
  const {failServers, startedServers, cordons, servers} = snapshot.metadata
  const records = servers.has(node) ? [] : [startedServers.get(node), cordons.get(node)]
  if (!failServers.has(node) && records.every((record) => record === undefined))
    throw notFound(sentence`node ${node} has no failure record`, 'vearchctl node list')
  const draft = new PlanDraft(snapshot, {action: `node forget ${node}`, ...options})
  const left = draft.placements.on(node)
  if (left.length > 0 && !isAlive(snapshot, node)) {
    throw refused(
      sentence`partitions ${left.map(({id}) => id).join(', ')} still have replicas on node ${node}`,
      sentence`first move them: vearchctl node replace ${node}`,
    )
  }
  // With its failure record, a master deletes the others too.
  if (failServers.has(node)) draft.forget(node)
  else
    for (const record of records)
      if (record !== undefined) draft.write(record.key, stringifyJson(record.value), null, {isFinal: true})
  return draft.build()
}

function moveAll(draft: PlanDraft, node: NodeId, to: NodeId | null): void {
  const changing = [...draft.snapshot.partitions.values()].filter((observed) => isChanging(observed, node))
  for (const observed of new Set([...draft.placements.on(node), ...changing])) {
    const {leader} = draft.observed(observed.id).placement
    const target = to ?? draft.candidates.forReplica(observed, node)[0]
    // A partition that is being filled may have no leader yet; `draft.move` refuses it and names that cause.
    if (!isBeingFilled(observed) && (leader === null || !isAlive(draft.snapshot, leader)))
      draft.block(blockedBy('plan.blocked.noLeader', {partition: observed.id}))
    else if (observed.change !== null) draft.block(blockedBy('plan.blocked.changing', {partition: observed.id}))
    else if (target === undefined) draft.block(blockedBy('plan.blocked.noTarget', {partition: observed.id, node}))
    else draft.attempt(observed.id, () => draft.move(observed.id, node, target))
  }
  draft.empties(node)
}

function transferLeaders(draft: PlanDraft, node: NodeId, {to, max}: Transfers): void {
  const leading = leadersByNode(draft.snapshot)
  const led = draft.placements.on(node).filter(({id}) => draft.observed(id).placement.leader === node)
  for (const {id} of led.slice(0, max ?? led.length)) {
    const target = to ?? draft.nextLeader(id, node, leading)
    if (target === null) {
      draft.block(blockedBy('plan.blocked.noHeir', {partition: id}))
      continue
    }
    draft.attempt(id, () => draft.transfer(id, target))
    leading.set(target, (leading.get(target) ?? 0) + 1)
  }
}

function requireKnown({metadata, partitions}: ClusterSnapshot, node: NodeId): void {
  if (metadata.servers.has(node) || metadata.failServers.has(node)) return
  for (const {replicas} of partitions.values()) if (replicas.has(node)) return
  if (!metadata.startedServers.has(node) && !metadata.cordons.has(node)) throw unknownNode(node)
  const detail = sentence`node ${node} is stopped and has no replicas, so there is nothing to move`
  throw new CodedError('PARTITION_SERVER_NOT_EXIST', detail, {hint: `vearchctl why node ${node}`})
}

export function cordonRecord(reason: string, sinceMs: number, {ip = '', rpc_port = 0}: Partial<Server>): CordonRecord {
  return {reason, sinceMs, ...(ip === '' ? {} : {address: `${ip}:${rpc_port}`})}
}
