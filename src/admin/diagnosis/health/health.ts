/**
 * The health of a cluster: one word, the share of partitions that can be written and read, and the reasons.
 *
 * `CRITICAL` needs proof, namely a partition that certainly cannot be written or read, or whose last copy is lost when its
 * server stops. `UNKNOWN` means that no router, or no server that knows, has answered. It takes precedence over
 * `DEGRADED` and `OK`, because a cluster is never healthy merely because no server answers.
 */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {shellWord} from '../../../entity/shell-word.js'
import {exitCode} from '../../../errors/codes.js'
import {elapsedText, firstExamples, type Message, percent, texts} from '../../messages/message.js'
import {otherSignkey} from '../../snapshot/answer.js'
import {areRecordsOld, type ClusterSnapshot, hasNodeReports, spaceName} from '../../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../../snapshot/observed-partition.js'
import {hasVanished, recordsAsOf} from '../../snapshot/overtaken-records.js'
import {
  asServed,
  damagedSpaceOf,
  emptiedPartitions,
  isServing,
  type LostSpace,
  lastOpenReplica,
  lostSpaces,
  type MetadataLoss,
  metadataLoss,
  namedNodes,
  spacesWithoutDb,
  strandedPartitions,
} from '../../snapshot/replica-facts.js'
import {
  areRoutersLate,
  clockSkews,
  fullResources,
  isLimitLow,
  isQuotaReached,
  lacksRouters,
  missingRoot,
  processFault,
  refusingServers,
  routerFaults,
  storeErrors,
  storeUse,
} from '../../snapshot/states/conditions.js'
import {absenceOf, contactWith, type LiveNodeState, nodeState} from '../../snapshot/states/node-state.js'
import {
  type PartitionHealth,
  type PartitionState,
  partitionHealth,
  partitionStates,
  unknownHealth,
} from '../../snapshot/states/partition-health.js'
import {registeredMaster} from '../../snapshot/states/registered-master.js'
import {criticalChecks} from '../diagnose.js'
import {vc150} from '../faults/vc150-no-servers.js'
import {vc153} from '../faults/vc153-older-metadata.js'
import {vc156} from '../faults/vc156-blocked-port.js'
import {observedStoreFault} from '../store-fault.js'
import {cutOffRouters} from './cut-off-routers.js'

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
  'health.creating': '{count} {count|partition is|partitions are} being created: {examples}[ and {more} more]',
  'health.unwritable': '{count} {count|partition|partitions} cannot be written: {examples}[ and {more} more]',
  'health.unreadable': '{count} {count|partition|partitions} cannot be read: {examples}[ and {more} more]',
  'health.missingSpaces':
    '{count} space {count|record is|records are} missing, so no request reaches the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}',
  'health.damagedSpaces':
    '{count} space {count|record is|records are} damaged, so routers that start now do not find the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}',
  'health.missingPartitions':
    'the {count|record|records} of {count} {count|partition is|partitions are} missing, so writes are refused: {examples}[ and {more} more]; to put {count|it|them} back: vearchctl repair VC105',
  'health.missingDbs':
    'the database record of {count} {count|space|spaces} is missing, so no request reaches the documents: {examples}[ and {more} more]; to put it back: vearchctl repair VC107',
  'health.unrecorded':
    'the metadata is lost: servers have data of {count} {count|partition|partitions}, but there is no record of any space; stop the partition servers, then restore a backup: {restore}',
  'health.recordsGone':
    'the metadata is lost: the records of {count} {count|partition|partitions}, which were there {age} ago, are gone; while the partition servers are stopped, restore a backup: {restore}',
  'health.root':
    'the account root is missing, so its requests are refused; to bring it back: vearchctl meta recover {key}',
  'health.lastOpen':
    'do not stop or restart {nodes|node|nodes} {nodes}: the files of {count} {count|partition|partitions} were deleted, and the last copy can be read only until the server stops: {examples}[ and {more} more]',
  'health.emptied': '{count} {count|partition has|partitions have} lost all documents: {examples}[ and {more} more]',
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
  'health.master': 'master {master}[ at {address}] is not responding: {detail}',
  'health.store': 'cannot read the status of etcd: {detail}',
  'health.remembered': 'cannot read the status of etcd: {detail}; its records are {age} old, from {at}',
  'health.storeSilent': 'the etcd member[ of master {master}] does not respond: {errors}',
  'health.storeFull': 'etcd has reached its quota: metadata cannot be changed until it is compacted and defragmented',
  'health.storeErrors': 'etcd reports: {errors}',
  'health.storeNearlyFull': 'etcd uses {used} of its quota; when it is full, metadata cannot be changed',
  'health.noRouter': 'no router serves, so clients cannot reach the documents',
  'health.router': 'router {router} is not responding: {detail}',
  'health.routerCutOff': 'router {address} does not reach {nodes|node|nodes} {nodes}: {detail}',
  'health.disk': 'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]',
  'health.diskRefusing':
    'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes',
  'health.memory': 'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]',
  'health.memoryRefusing':
    'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes',
  'health.clock': 'the clock of {kind} {name} differs from this machine by {seconds} s',
  'health.doctor': 'for what to do about {count|this|these}: vearchctl doctor {codes}',
  'health.records': '{count} metadata {count|record|records} cannot be read: {examples}[ and {more} more]',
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

const examplesMax = 5

export const healthExit: Readonly<Record<HealthWord, number>> = {
  OK: exitCode.ok,
  DEGRADED: exitCode.degraded,
  CRITICAL: exitCode.critical,
  UNKNOWN: exitCode.unreachable,
}

export function healthOf(snapshot: ClusterSnapshot): Health {
  const count = countPartitions(snapshot)
  const nodes = countNodes(snapshot)
  const hasNoReports = snapshot.metadata.servers.size > 0 && !hasNodeReports(snapshot)
  const hasNoRouter = lacksRouters(snapshot)
  const root = missingRoot(snapshot)
  const stranded = strandedPartitions(snapshot)
  const loss = metadataLoss(snapshot)
  const older = [...vc153.check(snapshot)].map(({message}) => message)
  const lost = lostSpaces(snapshot)
  const [damaged, missing] = [lost.filter(({isDamaged}) => isDamaged), lost.filter(({isDamaged}) => !isDamaged)]
  const withoutDb = spacesWithoutDb(snapshot).map(({value}) => spaceName(snapshot, value))
  const silence = silenceReasons(snapshot)
  const cutOff = cutOffRouters(snapshot)
  const isOutOfReach = hasNoRouter || cutOff.some(({isCritical}) => isCritical)
  const others = [
    ...cutOff.map(({address, nodes, detail}) => say('health.routerCutOff', {address, nodes, detail})),
    ...[...vc150.check(snapshot), ...vc156.check(snapshot)].map(({message}) => message),
    ...checkReasons(snapshot),
    ...sourceReasons(snapshot),
    ...storeReasons(snapshot),
    ...nodes.reasons,
    ...machineReasons(snapshot),
  ]
  const hasOtherKey = [...snapshot.nodes.values()].some((one) => !one.answered && one.noAnswer.detail === otherSignkey)
  const areAllDown = [...snapshot.nodes.keys()].every((node) => contactWith(node, snapshot) === 'down')
  const noReports =
    hasNoReports && !(areAllDown && count.byState.lost > 0)
      ? [say(hasOtherKey ? 'health.signkey' : 'health.unheard')]
      : []
  return {
    word:
      isOutOfReach ||
      root !== null ||
      loss !== null ||
      older.length + stranded.length + lost.length + withoutDb.length > 0
        ? 'CRITICAL'
        : wordOf(count, hasNoReports || areRoutersLate(snapshot), silence.length + others.length > 0),
    writable: count.writable,
    readable: count.readable,
    partitions: count.byState,
    nodes: nodes.byState,
    // What the tool could not ask comes first, because it limits what all the others mean.
    reasons: [
      ...silence,
      ...noReports,
      ...(hasNoRouter ? [say('health.noRouter')] : []),
      ...(root === null ? [] : [say('health.root', {key: shellWord(root)})]),
      ...(loss === null ? [] : [lossReason(loss, snapshot)]),
      ...older,
      ...lostReasons('health.missingSpaces', missing),
      ...(withoutDb.length === 0 ? [] : [say('health.missingDbs', shown(withoutDb))]),
      ...lostReasons('health.damagedSpaces', damaged),
      ...count.reasons,
      ...others,
    ],
  }
}

function lossReason({partitions, seenAtMs, restore}: MetadataLoss, {takenAtMs}: ClusterSnapshot): Message {
  const count = partitions.length
  if (seenAtMs === null) return say('health.unrecorded', {count, restore})
  return say('health.recordsGone', {count, restore, age: elapsedText(takenAtMs - seenAtMs)})
}

function lostReasons(id: 'health.missingSpaces' | 'health.damagedSpaces', lost: readonly LostSpace[]): Message[] {
  const [first] = lost
  return first === undefined ? [] : [say(id, {...shown(lost.map(({name}) => name)), key: shellWord(first.key)})]
}

function wordOf(
  {writable, readable, byState, isLosing}: PartitionCount,
  lacksAnswers: boolean,
  hasReasons: boolean,
): HealthWord {
  if (isLosing || certainlyNot(writable) > 0 || certainlyNot(readable) > 0) return 'CRITICAL'
  if (lacksAnswers || writable.unknown > 0 || readable.unknown > 0) return 'UNKNOWN'
  const isWhole = partitionStates.every((state) => state === 'ok' || byState[state] === 0)
  return isWhole && !hasReasons ? 'OK' : 'DEGRADED'
}

interface PartitionCount {
  readonly writable: HealthShare
  readonly readable: HealthShare
  readonly byState: Record<PartitionState, number>
  /** Whether a partition is lost when its server stops. */
  readonly isLosing: boolean
  readonly reasons: readonly Message[]
}

function countPartitions(snapshot: ClusterSnapshot): PartitionCount {
  const byState: Record<PartitionState, number> = {
    unknown: 0,
    orphan: 0,
    lost: 0,
    leaderless: 0,
    mismatch: 0,
    degraded: 0,
    ok: 0,
  }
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
    const ofState = groupOf(observed, health) ?? ids.get(health.state)
    if (ofState === undefined) ids.set(health.state, [observed.id])
    else ofState.push(observed.id)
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
      : [say('health.lastOpen', {nodes: [...new Set(lastOpen.values())], ...shown([...lastOpen.keys()])})]),
    ...(writable.failed.length === 0 ? [] : [say('health.unwritable', shown(writable.failed))]),
    ...(readable.failed.length === 0 ? [] : [say('health.unreadable', shown(readable.failed))]),
    ...(unrecorded.length === 0 ? [] : [say('health.missingPartitions', shown(unrecorded))]),
    ...(creating.length === 0 ? [] : [say('health.creating', shown(creating))]),
    ...(vanished.length === 0 ? [] : [say('health.vanished', shown(vanished))]),
    ...partitionStates
      .filter((state) => state !== 'ok' && ids.has(state))
      .map((state) => say('health.partitions', {state, ...shown(ids.get(state) ?? [])})),
  ]
  return {writable: writable.share(), readable: readable.share(), byState, isLosing: lastOpen.size > 0, reasons}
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

function shown<Item>(items: readonly Item[]) {
  return {count: items.length, ...firstExamples(items, examplesMax)}
}

function countNodes(snapshot: ClusterSnapshot): {byState: Record<LiveNodeState, number>; reasons: readonly Message[]} {
  const byState: Record<LiveNodeState, number> = {
    up: 0,
    damaged: 0,
    leased: 0,
    silent: 0,
    impostor: 0,
    failed: 0,
    ghost: 0,
    stopped: 0,
  }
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

/** The critical findings of the doctor that nothing else here judges. */
function checkReasons(snapshot: ClusterSnapshot): readonly Message[] {
  const found = criticalChecks(snapshot)
  if (found.length === 0) return []
  const codes = found.map(({code}) => code).join(' ')
  return [...found.map(({title}) => title), say('health.doctor', {count: found.length, codes})]
}

function sourceReasons(snapshot: ClusterSnapshot): readonly Message[] {
  const {masters, metadata} = snapshot
  const unreachableMasters = masters.flatMap((answer) => {
    const fault = processFault(answer)
    if (fault === null || answer.source.from !== 'master') return []
    return [say('health.master', {...masterNamed(answer.source.master, metadata), detail: fault.detail})]
  })
  // Those of spaces have a reason of their own.
  const unreadable = [...metadata.broken.keys()].filter((key) => metadata.keys.parse(key).kind !== 'space')
  return [...unreachableMasters, ...(unreadable.length === 0 ? [] : [say('health.records', shown(unreadable))])]
}

/** The name that a master has in its record, with its address; only the address if it has none. */
function masterNamed(url: string, metadata: ClusterSnapshot['metadata']) {
  const known = registeredMaster(url, 'api_port', metadata)
  const address = url.replace(/^https?:\/\//, '')
  return known === null ? {master: address, address: null} : {master: known.name, address}
}

/** Of etcd, whose records are then those of an earlier time. */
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

/** Above this share of its quota, etcd may soon refuse changes. */
const storeShareMax = 0.8

function storeReasons(snapshot: ClusterSnapshot): readonly Message[] {
  if (isQuotaReached(snapshot)) return [say('health.storeFull')]
  const errors = storeErrors(snapshot).map(({isSilent, master, errors}) =>
    isSilent ? say('health.storeSilent', {master, errors}) : say('health.storeErrors', {errors}),
  )
  const use = storeUse(snapshot)
  if (use === null || use.share < storeShareMax) return errors
  return [...errors, say('health.storeNearlyFull', {used: percent(use.share)})]
}

function machineReasons(snapshot: ClusterSnapshot): readonly Message[] {
  const refusing = refusingServers(snapshot)
  const emptied = [...emptiedPartitions(snapshot).keys()]
  return [
    ...(emptied.length === 0 ? [] : [say('health.emptied', shown(emptied))]),
    ...routerFaults(snapshot).map(({address, detail}) => say('health.router', {router: address, detail})),
    ...fullResources(snapshot)
      .filter(({isOver}) => isOver)
      .map(({node, resource, share, limit}) =>
        say(refusing.has(node) ? `health.${resource}Refusing` : `health.${resource}`, {
          ...{node, used: percent(share)},
          limit: isLimitLow({share}) ? percent(limit) : null,
        }),
      ),
    ...clockSkews(snapshot).map(({subject: {kind, name}, aheadMs}) =>
      say('health.clock', {
        kind,
        name: kind === 'master' ? masterNamed(name, snapshot.metadata).master : name,
        seconds: Math.round(Math.abs(aheadMs) / 1000),
      }),
    ),
  ]
}
