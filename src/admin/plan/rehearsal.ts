/**
 * Previews a plan: the cluster's health and findings before and after, the steps with reduced redundancy, and the cost.
 * Pure.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {diagnose} from '../diagnosis/diagnose.js'
import {type Finding, findingText} from '../diagnosis/finding.js'
import {type Health, healthOf} from '../diagnosis/health/health.js'
import {type ClusterSnapshot, isAlive} from '../snapshot/cluster-snapshot.js'
import {sizeOf} from '../snapshot/observed-partition.js'
import {replicasByNode} from '../snapshot/replica-facts.js'
import {Placements} from './placements.js'
import type {Plan} from './plan.js'
import {simulatePlan} from './simulation.js'

export interface Rehearsal {
  readonly before: Health
  readonly after: Health
  readonly cured: readonly Finding[]
  readonly caused: readonly Finding[]
  /** The partitions that the plan changes. */
  readonly partitions: readonly PartitionId[]
  /** Steps after which a partition loses its quorum if one more replica fails. */
  readonly thin: readonly {
    readonly step: number
    readonly partition: PartitionId
    readonly live: number
    readonly of: number
  }[]
  /** The number of bytes to copy between servers; null if a size is unknown. */
  readonly bytes: number | null
  readonly nodes: readonly {readonly node: NodeId; readonly before: number; readonly after: number}[]
}

export function rehearse(snapshot: ClusterSnapshot, plan: Plan): Rehearsal {
  const after = simulatePlan(snapshot, plan.steps)
  const [was, is] = [diagnose(snapshot).findings, diagnose(after).findings]
  return {
    before: healthOf(snapshot),
    after: healthOf(after),
    cured: without(was, is),
    caused: without(is, was),
    partitions: [...new Set(plan.steps.flatMap((step) => ('partition' in step ? [step.partition] : [])))],
    thin: thinSteps(snapshot, plan),
    bytes: bytesToCopy(snapshot, plan),
    nodes: nodeLoads(snapshot, after),
  }
}

/** Findings are the same if they have the same code and subject. */
function without(findings: readonly Finding[], others: readonly Finding[]): Finding[] {
  const excluded = new Set(others.map(findingText))
  return findings.filter((finding) => !excluded.has(findingText(finding)))
}

/** A move adds a replica before it removes one, so its result is also its lowest redundancy. */
function thinSteps(snapshot: ClusterSnapshot, {steps}: Plan): Rehearsal['thin'] {
  const placements = new Placements(snapshot)
  return steps.flatMap((step, at) => {
    placements.apply(step)
    if (!('partition' in step) || step.do === 'transferLeader') return []
    const replicas = placements.of(step.partition)?.replicas ?? []
    const live = replicas.filter((node) => isAlive(snapshot, node)).length
    const majority = Math.floor(replicas.length / 2) + 1
    // With one or two replicas there is never one to spare, so only a missing replica is reported.
    const isThin = replicas.length < 3 ? live < replicas.length : live <= majority
    return isThin ? [{step: at, partition: step.partition, live, of: replicas.length}] : []
  })
}

function bytesToCopy(snapshot: ClusterSnapshot, {steps}: Plan): number | null {
  let sum = 0
  for (const step of steps) {
    if (step.do !== 'moveReplica' && step.do !== 'addReplica') continue
    const observed = snapshot.partitions.get(step.partition)
    const bytes = observed === undefined ? null : sizeOf(observed)
    if (bytes === null) return null
    sum += bytes
  }
  return sum
}

function nodeLoads(snapshot: ClusterSnapshot, after: ClusterSnapshot): Rehearsal['nodes'] {
  const [was, is] = [replicasByNode(snapshot), replicasByNode(after)]
  const nodes = [...new Set([...was.keys(), ...is.keys()])].sort((a, b) => a - b)
  return nodes.map((node) => ({node, before: was.get(node) ?? 0, after: is.get(node) ?? 0}))
}
