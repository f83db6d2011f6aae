/**
 * The health of a cluster: the diagnosis reduced to one word, with the share of partitions that can be written and read, and the reasons.
 * The reasons name the sources that did not answer, the findings, and the partitions and servers that are not healthy.
 *
 * `CRITICAL` needs proof, namely a partition that certainly cannot be written or read, or whose last copy is lost when its
 * server stops. `UNKNOWN` means that no router, or no server that knows, has answered. It takes precedence over
 * `DEGRADED` and `OK`, because a cluster is never healthy merely because no server answers.
 */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {exitCode} from '../../../errors/codes.js'
import {elapsedText, type Message, texts} from '../../messages/message.js'
import {otherSignkey} from '../../snapshot/answer.js'
import {areRecordsOld, type ClusterSnapshot, hasNodeReports} from '../../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../../snapshot/observed-partition.js'
import {hasVanished, recordsAsOf} from '../../snapshot/overtaken-records.js'
import {asServed, damagedSpaceOf, isServing, lastOpenReplica, namedNodes} from '../../snapshot/replica-facts.js'
import {areRoutersLate} from '../../snapshot/states/conditions.js'
import {
  absenceOf,
  contactWith,
  type LiveNodeState,
  liveNodeStates,
  nodeState,
} from '../../snapshot/states/node-state.js'
import {
  type PartitionHealth,
  type PartitionState,
  partitionHealth,
  partitionStates,
  unknownHealth,
} from '../../snapshot/states/partition-health.js'
import {catalogue, diagnose} from '../diagnose.js'
import {countAndExamples, degradation, type HealthEffect} from '../finding.js'
import {observedStoreFault} from '../store-fault.js'

const say = texts({
  'health.unheard': 'no partition server could be asked, so their state is unknown',
  'health.signkey':
    'your signkey is not the cluster’s, so no partition server could be asked: correct global.signkey in your configuration file',
  'health.partitions': '{count} {count|partition|partitions} {state}: {examples}[ and {more} more]',
  'health.partitions.unknown': 'state unknown for {count} {count|partition|partitions}: {examples}[ and {more} more]',
  'health.vanished':
    'none of their servers has {count} {count|partition|partitions} of these records, as after the deletion of a space: {examples}[ and {more} more]',
  'health.partitions.orphan':
    '{count} {count|partition belongs|partitions belong} to no space: {examples}[ and {more} more]',
  'health.partitions.lost':
    'all replicas are down for {count} {count|partition|partitions}: {examples}[ and {more} more]',
  'health.partitions.leaderless':
    '{count} {count|partition has|partitions have} no leader: {examples}[ and {more} more]',
  'health.partitions.mismatch':
    'metadata and servers disagree about {count} {count|partition|partitions}: {examples}[ and {more} more]',
  'health.creating':
    '{count} {count|partition is|partitions are} being created or restored: {examples}[ and {more} more]',
  'health.unwritable': '{count} {count|partition|partitions} cannot be written: {examples}[ and {more} more]',
  'health.unreadable': '{count} {count|partition|partitions} cannot be read: {examples}[ and {more} more]',
  'health.missingPartitions':
    'the {count|record|records} of {count} {count|partition is|partitions are} missing, so writes are refused: {examples}[ and {more} more]; to put {count|it|them} back: vearchctl repair VC105',
  'health.lastOpen':
    'do not stop or restart {nodes|node|nodes} {nodes}: the files of {count} {count|partition|partitions} were deleted, and the last copy can be read only until the server stops: {examples}[ and {more} more]',
  'health.node': 'node {node} is {state}',
  'health.node.failed': 'node {node} is down',
  'health.node.ended': 'node {node} is down: its process is not running',
  'health.node.starting': 'node {node} is starting: it opens its partitions',
  'health.node.waiting': 'node {node} is down: its process is not running, or waits for etcd or a master',
  'health.node.displaced': 'node {node} is down, and another program listens at its address',
  'health.node.expired': 'the certificate of node {node} has expired',
  'health.node.stuck': 'node {node} accepts connections but does not respond: it is busy or frozen',
  'health.node.unresponsive': 'node {node} does not respond: down, cut off or frozen',
  'health.node.withoutLease': 'node {node} runs, but does not reach etcd',
  'health.node.storeFull': 'node {node} runs, but cannot register while etcd is full',
  'health.node.silent': 'node {node} is not responding',
  'health.node.impostor': 'another server answers at the address of node {node}',
  'health.node.damaged': 'files of node {node} were deleted while it was running: what it holds is lost when it stops',
  'health.node.ghost': 'node {node} has replicas but is not registered',
  'health.store': 'cannot read the status of etcd: {detail}',
  'health.remembered': 'cannot read the status of etcd: {detail}; its records are {age} old, from {at}',
  'health.doctor': 'for what to do about {count|this|these}: vearchctl doctor {codes}',
})

export const healthWords = ['OK', 'DEGRADED', 'CRITICAL', 'UNKNOWN'] as const
export type HealthWord = (typeof healthWords)[number]

export interface Health {
  readonly word: HealthWord
  readonly writable: HealthShare
  readonly readable: HealthShare
  readonly partitions: Readonly<Record<PartitionState, number>>
  readonly nodes: Readonly<Record<LiveNodeState, number>>
  readonly reasons: readonly Message[]
}

/** `of` is the number of partitions that spaces list. `count` leaves out those whose state is unknown. */
export interface HealthShare {
  readonly count: number
  readonly of: number
  readonly unknown: number
}

export function certainlyNot({count, of, unknown}: HealthShare): number {
  return of - unknown - count
}

export const healthExit: Readonly<Record<HealthWord, number>> = {
  OK: exitCode.ok,
  DEGRADED: exitCode.degraded,
  CRITICAL: exitCode.critical,
  UNKNOWN: exitCode.unreachable,
}

const healthCodes = catalogue
  .filter(({isInHealth, severity}) => isInHealth ?? severity === 'critical')
  .map(({code}) => code)

export function healthOf(snapshot: ClusterSnapshot): Health {
  const count = countPartitions(snapshot)
  const nodes = countNodes(snapshot)
  const effects = effectsOfFindings(snapshot)
  const reasonsFor = (word: HealthWord) => new Set(effects.flatMap((one) => (one.word === word ? one.reasons : [])))
  const silence = silenceReasons(snapshot)
  const hasNoReports = snapshot.metadata.servers.size > 0 && !hasNodeReports(snapshot)
  const hasOtherKey = [...snapshot.nodes.values()].some((one) => !one.answered && one.noAnswer.detail === otherSignkey)
  const areAllDown = [...snapshot.nodes.keys()].every((node) => contactWith(node, snapshot) === 'down')
  const isUnheard = hasNoReports && !(areAllDown && count.byState.lost > 0)
  const isDegraded = silence.length + effects.length + nodes.reasons.length > 0
  return {
    word: effects.some(({word}) => word === 'CRITICAL')
      ? 'CRITICAL'
      : wordOf(count, hasNoReports || areRoutersLate(snapshot), isDegraded),
    writable: count.writable,
    readable: count.readable,
    partitions: count.byState,
    nodes: nodes.byState,
    // What the tool could not ask comes first, because it limits what all the others mean.
    reasons: [
      ...silence,
      ...(isUnheard ? [say(hasOtherKey ? 'health.signkey' : 'health.unheard')] : []),
      ...reasonsFor('CRITICAL'),
      ...count.reasons,
      ...reasonsFor('DEGRADED'),
      ...nodes.reasons,
    ],
  }
}

/** The health that the states of the partitions alone give. Its reasons name nothing but these. */
export function healthOfPartitions(snapshot: ClusterSnapshot): Omit<Health, 'partitions' | 'nodes'> {
  const count = countPartitions(snapshot)
  return {...count, word: wordOf(count, false, false)}
}

function effectsOfFindings(snapshot: ClusterSnapshot): HealthEffect[] {
  const {results} = diagnose(snapshot, {codes: healthCodes, severity: 'critical'})
  const stated = results.flatMap(({effects}) => effects)
  const others = results.filter(({findings, effects}) => findings > 0 && effects.length === 0).map(({check}) => check)
  if (others.length === 0) return stated
  const advice = say('health.doctor', {count: others.length, codes: others.map(({code}) => code).join(' ')})
  return [degradation(...others.map(({title}) => title), advice), ...stated]
}

function wordOf(
  {writable, readable, byState, isLosing}: PartitionCount,
  lacksAnswers: boolean,
  isDegraded: boolean,
): HealthWord {
  if (isLosing || certainlyNot(writable) > 0 || certainlyNot(readable) > 0) return 'CRITICAL'
  if (lacksAnswers || writable.unknown > 0 || readable.unknown > 0) return 'UNKNOWN'
  const isWhole = partitionStates.every((state) => state === 'ok' || byState[state] === 0)
  return isWhole && !isDegraded ? 'OK' : 'DEGRADED'
}

interface PartitionCount extends Pick<Health, 'writable' | 'readable' | 'reasons'> {
  readonly byState: Record<PartitionState, number>
  /** Whether a partition is lost when its server stops. */
  readonly isLosing: boolean
}

function countPartitions(snapshot: ClusterSnapshot): PartitionCount {
  const byState = zeroCounts(partitionStates)
  const ids = new Map<PartitionState, PartitionId[]>()
  const [writable, readable] = [new Tally(), new Tally()]
  const lastOpen = new Map<PartitionId, NodeId>()
  const vanished: PartitionId[] = []
  const unrecorded: PartitionId[] = []
  const creating: PartitionId[] = []
  const groupOf = (observed: ObservedPartition, health: PartitionHealth) => {
    if (health === unknownHealth) return hasVanished(observed, snapshot) ? vanished : null
    if (health.state !== 'ok' && observed.listing !== null && !isServing(observed)) return creating
    return health.reason?.id === 'state.unregistered' ? unrecorded : null
  }
  for (const observed of snapshot.partitions.values()) {
    if (observed.isRemoved) continue
    const health = partitionHealth(observed, snapshot)
    byState[health.state]++
    const group = groupOf(observed, health) ?? ids.getOrInsertComputed(health.state, () => [])
    group.push(observed.id)
    // A partition that is being created does not serve yet, and an orphan never will.
    if (!isServing(observed) && damagedSpaceOf(observed, snapshot.metadata) === null) continue
    const served = asServed(observed)
    const access = served === observed || health === unknownHealth ? health : partitionHealth(served, snapshot)
    const open = lastOpenReplica(observed)
    // A server refuses writes to a replica whose files were deleted.
    writable.add(observed.id, open === null ? access.writable : false)
    readable.add(observed.id, access.readable)
    if (open !== null) lastOpen.set(observed.id, open.node)
  }
  const reasons = [
    ...(lastOpen.size === 0
      ? []
      : [say('health.lastOpen', {nodes: [...new Set(lastOpen.values())], ...countAndExamples([...lastOpen.keys()])})]),
    ...(writable.failed.length === 0 ? [] : [say('health.unwritable', countAndExamples(writable.failed))]),
    ...(readable.failed.length === 0 ? [] : [say('health.unreadable', countAndExamples(readable.failed))]),
    ...(unrecorded.length === 0 ? [] : [say('health.missingPartitions', countAndExamples(unrecorded))]),
    ...(creating.length === 0 ? [] : [say('health.creating', countAndExamples(creating))]),
    ...(vanished.length === 0 ? [] : [say('health.vanished', countAndExamples(vanished))]),
    ...partitionStates
      .filter((state) => state !== 'ok' && ids.has(state))
      .map((state) => say('health.partitions', {state, ...countAndExamples(ids.get(state) ?? [])})),
  ]
  return {writable: writable.share(), readable: readable.share(), byState, isLosing: lastOpen.size > 0, reasons}
}

function zeroCounts<State extends string>(states: readonly State[]): Record<State, number> {
  return Object.fromEntries(states.map((state) => [state, 0])) as Record<State, number>
}

class Tally {
  readonly failed: PartitionId[] = []
  #count = 0
  #unknown = 0

  add(id: PartitionId, holds: boolean | null): void {
    if (holds === true) this.#count++
    else if (holds === null) this.#unknown++
    else this.failed.push(id)
  }

  share(): HealthShare {
    return {count: this.#count, of: this.#count + this.#unknown + this.failed.length, unknown: this.#unknown}
  }
}

function countNodes(snapshot: ClusterSnapshot): {byState: Record<LiveNodeState, number>; reasons: readonly Message[]} {
  const byState = zeroCounts(liveNodeStates)
  const reasons: Message[] = []
  for (const node of namedNodes(snapshot)) {
    const state = nodeState(node, snapshot)
    byState[state]++
    if (state === 'up' || state === 'leased') continue
    const absence = absenceOf(node, snapshot)
    // A server listens only after it has registered.
    const mayWait = absence === 'ended' && (areRecordsOld(snapshot) || !snapshot.masters.some(({answered}) => answered))
    reasons.push(say('health.node', {node, state: mayWait ? 'waiting' : (absence ?? state)}))
  }
  return {byState, reasons}
}

/** Why etcd does not answer, and how old the records are that stand in for it. */
function silenceReasons(snapshot: ClusterSnapshot): readonly Message[] {
  const {store, takenAtMs, metadata} = snapshot
  if (store.answered || store.noAnswer.reason === 'notAsked') return []
  const {detail} = store.noAnswer
  const at = recordsAsOf(snapshot)
  const age = elapsedText(takenAtMs - (metadata.rememberedAtMs ?? 0))
  // Without a try to connect, there is nothing to add.
  const fault = store.noAnswer.ports === undefined ? null : observedStoreFault(snapshot)
  return [
    at === null ? say('health.store', {detail}) : say('health.remembered', {detail, at, age}),
    ...(fault === null ? [] : [fault.advice]),
  ]
}
