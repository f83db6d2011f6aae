/**
 * A change of the cluster, written down before it is made: its preconditions, its steps, how to undo them, and how to
 * verify the result. It is plain JSON, so that it can be read, reviewed, stored and applied by another operator.
 *
 * - `preconditions` are keys with the revisions at which they were read. `step` is the first step that touches the key,
 *   so that a resumed run ignores the changes that the plan itself has made.
 * - Every step is idempotent, and it can be determined whether it is already done.
 * - `blocked` lists requested changes that the plan cannot make, with the reasons. The plan contains the others.
 *
 * Reading order: plan, placements, guards, plan-draft, the builders (replica-plans, node-plans, rebalance, repair),
 * simulation, rehearsal, plan-run.
 */
import {createHash} from 'node:crypto'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import {type Message, texts} from '../messages/message.js'

const say = texts({
  'plan.moveReplica': 'move the replica of partition {partition} from node {from} to node {to}',
  'plan.addReplica': 'add a replica of partition {partition} on node {node}',
  'plan.removeReplica': 'remove the replica of partition {partition} from node {node}',
  'plan.transferLeader': 'transfer the leader of partition {partition} to node {to}',
  'plan.forgetNode': 'delete the failure record of node {node}',
  'plan.writeRecord': 'write {key}',
  'plan.deleteRecord': 'delete {key}',
  'plan.cordon': 'cordon node {node}, so that it gets no new replicas',
})

/** Why a plan leaves out a requested change. The texts are here, because stored plans have these messages. */
export const blockedBy = texts({
  'plan.blocked.noTarget':
    'partition {partition}: no server can take the replica of node {node} (disk space, pool, rack or zone rules, or every server has one already)',
  'plan.blocked.noLeader':
    'partition {partition} has no leader, so its replicas cannot be changed: vearchctl why partition {partition}',
  'plan.blocked.changing':
    'partition {partition}: its replicas are being changed; repeat this afterwards, or after vearchctl tasks cancel move:{partition}',
  'plan.blocked.noHeir': 'partition {partition}: no other replica is up that could become leader',
  'plan.blocked.refused': 'partition {partition}: {reason}',
  'plan.blocked.finding': '{code} {subject}: {reason}',
})

export type Step =
  | {
      readonly do: 'moveReplica'
      readonly partition: PartitionId
      readonly from: NodeId
      readonly to: NodeId
      readonly force?: boolean
      /** The limit for the transfer of the new replica's checkpoint. */
      readonly bytesPerSecond?: number
    }
  | {readonly do: 'addReplica'; readonly partition: PartitionId; readonly node: NodeId; readonly force?: boolean}
  | {readonly do: 'removeReplica'; readonly partition: PartitionId; readonly node: NodeId}
  /** `from` is the leader at the time when the plan was made. */
  | {readonly do: 'transferLeader'; readonly partition: PartitionId; readonly from: NodeId | null; readonly to: NodeId}
  | {readonly do: 'forgetNode'; readonly node: NodeId}
  /**
   * `before` and `after` are the complete values; null means that the key does not exist. `isFinal` marks a step that
   * cannot be undone because the old value would do harm, such as a lock without a holder.
   */
  | {
      readonly do: 'writeRecord'
      readonly key: string
      readonly before: string | null
      readonly after: string | null
      readonly isFinal?: boolean
    }

export interface Precondition {
  readonly key: string
  /** 0 if the key does not exist. */
  readonly modRevision: number
  readonly step: number
}

export type Verify =
  | {readonly expect: 'replicas'; readonly partition: PartitionId; readonly replicas: readonly NodeId[]}
  | {readonly expect: 'leader'; readonly partition: PartitionId; readonly leader: NodeId}
  | {readonly expect: 'empty'; readonly node: NodeId}
  | {readonly expect: 'cured'; readonly code: string; readonly subject: string}
  | {readonly expect: 'record'; readonly key: string; readonly value: string | null}

export interface Plan {
  readonly apiVersion: 'vearchctl/v1'
  readonly kind: 'Plan'
  readonly id: string
  /** The command that made the plan: `node drain 4`. */
  readonly action: string
  readonly cluster: string
  /** The revision from which the plan was made. */
  readonly revision: number
  readonly madeAt: string
  readonly preconditions: readonly Precondition[]
  readonly steps: readonly Step[]
  /**
   * `inverse[i]` undoes `steps[i]`; null if that is impossible. To undo a plan, the inverses of the executed steps are
   * applied in reverse order.
   */
  readonly inverse: readonly (Step | null)[]
  readonly verify: readonly Verify[]
  readonly blocked: readonly Message[]
}

type PlanContent = Pick<Plan, 'action' | 'cluster' | 'revision' | 'preconditions' | 'steps' | 'verify' | 'blocked'>

/** The id is a hash of the content, so making a plan twice gives the same plan. The order of the fields counts for it. */
export function planOf(
  {action, cluster, revision, preconditions, steps, verify, blocked}: PlanContent,
  nowMs: number,
): Plan {
  const head = {apiVersion: 'vearchctl/v1', kind: 'Plan'} as const
  const body = {action, cluster, revision, preconditions, steps, inverse: steps.map(inverseOf), verify, blocked}
  const content = stringifyJson({...head, ...body})
  const hash = createHash('sha256').update(content).digest('hex')
  return {...head, id: `p${hash.slice(0, 10)}`, madeAt: new Date(nowMs).toISOString(), ...body}
}

/** The partition whose replicas the masters change in this step. Such a step can be cancelled after it has begun; null for others. */
export function changedPartition(step: Step): PartitionId | null {
  return step.do === 'moveReplica' || step.do === 'addReplica' || step.do === 'removeReplica' ? step.partition : null
}

function inverseOf(step: Step): Step | null {
  switch (step.do) {
    case 'moveReplica':
      return {...step, from: step.to, to: step.from}
    case 'addReplica':
      return {do: 'removeReplica', partition: step.partition, node: step.node}
    case 'removeReplica':
      return {do: 'addReplica', partition: step.partition, node: step.node}
    case 'transferLeader':
      return step.from === null ? null : {...step, from: step.to, to: step.from}
    case 'writeRecord':
      return step.isFinal === true ? null : {...step, before: step.after, after: step.before}
    case 'forgetNode':
      return null
  }
}

export function planStepMessage(step: Step): Message {
  switch (step.do) {
    case 'moveReplica':
      return say('plan.moveReplica', {partition: step.partition, from: step.from, to: step.to})
    case 'addReplica':
      return say('plan.addReplica', {partition: step.partition, node: step.node})
    case 'removeReplica':
      return say('plan.removeReplica', {partition: step.partition, node: step.node})
    case 'transferLeader':
      return say('plan.transferLeader', {partition: step.partition, to: step.to})
    case 'forgetNode':
      return say('plan.forgetNode', {node: step.node})
    case 'writeRecord': {
      const {key, after} = step
      if (after === null) return say('plan.deleteRecord', {key})
      const [, node = null] = /\/vearchctl\/cordons\/(\d+)$/.exec(key) ?? []
      return node === null ? say('plan.writeRecord', {key}) : say('plan.cordon', {node: Number(node)})
    }
  }
}
