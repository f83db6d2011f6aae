/** Builds a plan. Every step is checked against the state that the earlier steps would produce. */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {parseJson, withoutUndefined} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {shellWord} from '../../entity/shell-word.js'
import {isError, refused} from '../../errors/coded-error.js'
import {Candidates, type PartitionPlacement, presentPlacement} from '../diagnosis/placement/candidates.js'
import {
  type ForcibleGuard,
  guardReplicaSet,
  type ReplicaSetChange,
  requireAlive,
  requireFilled,
} from '../diagnosis/placement/guards.js'
import type {Message} from '../messages/message.js'
import {requireCapability} from '../session/product/capabilities.js'
import {type Product, productOf} from '../session/product/product.js'
import type {StoredRecord} from '../session/records/metadata.js'
import {recordAt} from '../session/records/metadata-reader.js'
import {type ClusterSnapshot, isAlive} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import {observedPartition} from '../snapshot/replica-facts.js'
import {Placements} from './placements.js'
import {blockedBy, changedPartition, type Plan, type Precondition, planOf, type Step, type Verify} from './plan.js'

type RecordStep = Step & {readonly do: 'writeRecord'}

export interface DraftOptions {
  /** The name of the command: `node drain 4`. */
  readonly action: string
  readonly force?: readonly ForcibleGuard[]
}

/** The flags that have a value, for an action: ` --from 4 --to 2`. */
export function flagsText(flags: Readonly<Record<string, string | number | null | undefined>>): string {
  return Object.entries(flags)
    .map(([name, value]) => (value == null ? '' : ` --${name} ${shellWord(String(value))}`))
    .join('')
}

export class PlanDraft {
  readonly placements: Placements
  readonly candidates: Candidates
  readonly #product: Product | null
  readonly #force: ReadonlySet<ForcibleGuard>
  readonly #steps: Step[] = []
  readonly #blocked: Message[] = []
  readonly #verify: Verify[] = []
  readonly #leaders = new Map<PartitionId, NodeId>()
  readonly #written = new Map<string, {readonly at: number; readonly step: RecordStep}>()

  constructor(
    readonly snapshot: ClusterSnapshot,
    readonly options: DraftOptions,
  ) {
    this.placements = new Placements(snapshot)
    this.candidates = new Candidates(snapshot)
    this.#product = productOf(snapshot.metadata)
    this.#force = new Set(options.force)
  }

  /** Errors: PARTITION_NOT_EXIST. */
  observed(id: PartitionId): {readonly observed: ObservedPartition; readonly placement: PartitionPlacement} {
    const observed = observedPartition(this.snapshot, id)
    return {observed, placement: this.placements.changed.get(id) ?? presentPlacement(observed)}
  }

  /** Errors: GUARD_FAILED, PARTITION_NOT_EXIST. */
  move(partition: PartitionId, from: NodeId, to: NodeId, bytesPerSecond?: number): void {
    if (bytesPerSecond !== undefined) requireCapability(this.#product, 'limitMove')
    this.#guard(partition, {add: to, remove: from})
    this.#add({do: 'moveReplica', partition, from, to, ...withoutUndefined({bytesPerSecond}), ...this.#forced()})
    this.candidates.moved(this.observed(partition).observed, from, to)
  }

  add(partition: PartitionId, node: NodeId): void {
    this.#guard(partition, {add: node})
    this.#add({do: 'addReplica', partition, node, ...this.#forced()})
    this.candidates.moved(this.observed(partition).observed, null, node)
  }

  /** Transfers the leadership first if the node leads the partition. On Vearch, the others elect a leader afterwards. */
  remove(partition: PartitionId, node: NodeId): void {
    this.#guard(partition, {remove: node})
    const {leader} = this.observed(partition).placement
    if (leader === node && this.#product?.name !== 'Vearch')
      this.transfer(partition, this.nextLeader(partition, node) ?? noNextLeader(partition))
    this.#add({do: 'removeReplica', partition, node})
  }

  /** Removes the replica and adds it again. The second step is checked first, so that a refusal leaves no removal in the plan. */
  rebuild(partition: PartitionId, node: NodeId): void {
    this.#guard(partition, {add: node}, node)
    this.remove(partition, node)
    this.add(partition, node)
  }

  transfer(partition: PartitionId, to: NodeId): void {
    requireCapability(this.#product, 'transferLeader')
    const {observed, placement} = this.observed(partition)
    requireFilled(observed)
    if (!placement.replicas.includes(to)) throw refused(sentence`partition ${partition} has no replica on node ${to}`)
    requireAlive(this.snapshot, to)
    this.#add({do: 'transferLeader', partition, from: placement.leader, to})
    this.#leaders.set(partition, to)
  }

  forget(node: NodeId): void {
    this.#add({do: 'forgetNode', node})
  }

  /** Null means that the key does not exist. Several writes of one key are merged into one step with the last value. */
  write(key: string, before: string | null, after: string | null, {isFinal = false} = {}): void {
    const written = this.#written.get(key)
    const at = written?.at ?? this.#steps.length
    const original = written === undefined ? before : written.step.before
    const step: RecordStep = {do: 'writeRecord', key, before: original, after, ...(isFinal ? {isFinal} : {})}
    this.#written.set(key, {at, step})
    this.#steps[at] = step
  }

  /** The record, including what the plan has written to it so far. */
  current<T>({key, value}: StoredRecord<T>): T {
    const after = this.#written.get(key)?.step.after ?? null
    return after === null ? value : (parseJson(after) as T)
  }

  cures(code: string, subject: string): void {
    this.#verify.push({expect: 'cured', code, subject})
  }

  /** Makes the run report replicas that were placed on the node meanwhile. A blocked plan already names what it leaves there. */
  empties(node: NodeId): void {
    if (this.#blocked.length === 0) this.#verify.push({expect: 'empty', node})
  }

  block(reason: Message): void {
    this.#blocked.push(reason)
  }

  /**
   * Returns false if a guard refuses the change, which is recorded in `blocked` with the reason. Errors: GUARD_FAILED
   * if the cluster cannot make such a change at all.
   */
  attempt(partition: PartitionId, change: () => void): boolean {
    try {
      change()
      return true
    } catch (thrown) {
      if (!isError(thrown, 'GUARD_FAILED') || 'capability' in thrown.facts) throw thrown
      const reason = thrown.detail.replace(`partition ${partition}: `, '')
      this.block(blockedBy('plan.blocked.refused', {partition, reason}))
      return false
    }
  }

  /**
   * The live replica that leads the fewest partitions in this plan; null if there is none. One whose server is full or
   * cordoned is the last choice.
   */
  nextLeader(
    partition: PartitionId,
    leaving: NodeId | null,
    leading: ReadonlyMap<NodeId, number> = new Map(),
  ): NodeId | null {
    const {placement} = this.observed(partition)
    const isLast = (node: NodeId) => this.candidates.isFull(node) || this.snapshot.metadata.cordons.has(node)
    const load = (node: NodeId) => (isLast(node) ? Number.MAX_SAFE_INTEGER : (leading.get(node) ?? 0))
    const [target] = placement.replicas
      .filter((node) => node !== leaving && isAlive(this.snapshot, node))
      .sort((a, b) => load(a) - load(b) || a - b)
    return target ?? null
  }

  build(): Plan {
    const {metadata, takenAtMs} = this.snapshot
    const content = {
      action: this.options.action,
      cluster: metadata.keys.cluster,
      revision: metadata.revision,
      preconditions: this.#preconditions(),
      steps: this.#steps,
      verify: [...this.#placementsExpected(), ...this.#recordsExpected(), ...this.#verify],
      blocked: this.#blocked,
    }
    return planOf(content, takenAtMs)
  }

  /** `without`: a replica that counts as removed already. */
  #guard(partition: PartitionId, change: ReplicaSetChange, without?: NodeId): void {
    const {observed, placement} = this.observed(partition)
    const {snapshot, candidates} = this
    const replicas = placement.replicas.filter((node) => node !== without)
    guardReplicaSet(observed, {...placement, replicas}, change, {snapshot, candidates, force: this.#force})
  }

  #forced(): {force?: boolean} {
    return this.#force.has('placement') || this.#force.has('anti-affinity') ? {force: true} : {}
  }

  #add(step: Step): void {
    this.#steps.push(step)
    this.placements.apply(step)
  }

  #preconditions(): Precondition[] {
    const firstSteps = new Map<string, number>()
    for (const [at, step] of this.#steps.entries()) {
      for (const key of this.#keysOf(step)) if (!firstSteps.has(key)) firstSteps.set(key, at)
    }
    const {metadata} = this.snapshot
    return [...firstSteps].map(([key, step]) => ({key, modRevision: recordAt(metadata, key)?.modRevision ?? 0, step}))
  }

  /** A server's own record is not a precondition, because it changes with every partition that the server gets. */
  #keysOf(step: Step): readonly string[] {
    const {keys} = this.snapshot.metadata
    if (step.do === 'writeRecord') return [step.key]
    if (step.do === 'forgetNode') return [keys.failServer(step.node)]
    const space = this.snapshot.partitions.get(step.partition)?.listing?.space
    return [keys.partition(step.partition), ...(space === undefined ? [] : [space.key])]
  }

  #recordsExpected(): Verify[] {
    return [...this.#written].map(([key, {step}]) => ({expect: 'record', key, value: step.after}))
  }

  #placementsExpected(): Verify[] {
    const touched = new Set(this.#steps.map(changedPartition))
    return [...this.placements.changed].flatMap(([partition, {replicas}]): Verify[] => {
      const leader = this.#leaders.get(partition)
      return [
        ...(touched.has(partition) ? [{expect: 'replicas' as const, partition, replicas}] : []),
        ...(leader !== undefined && replicas.includes(leader) ? [{expect: 'leader' as const, partition, leader}] : []),
      ]
    })
  }
}

export function noServer(partition: PartitionId): never {
  const hint = sentence`a target needs disk space for it, the right pool, rack and zone, and no replica of it yet: vearchctl node list`
  throw refused(sentence`no server can take a replica of partition ${partition}`, hint)
}

export function noNextLeader(partition: PartitionId): never {
  throw refused(sentence`partition ${partition}: no other replica is up that could become leader`)
}
