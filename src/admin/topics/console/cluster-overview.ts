/**
 * The observed cluster as the web page draws it: what `health`, `node list`, `partitions list` and `doctor` say, in one
 * small piece of JSON. The page judges nothing itself. Pure.
 */

import type {Scope} from '../../../entity/account.js'
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {withoutUndefined} from '../../../entity/json.js'
import {partitionChangeUnderWay} from '../../../entity/partition-change.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {diagnose, catalogue as doctorChecks} from '../../diagnosis/diagnose.js'
import {bySeverity, type Severity, type Subject, severities} from '../../diagnosis/finding.js'
import {type Health, healthOfPartitions} from '../../diagnosis/health/health.js'
import {type Catalogue, messageText, texts} from '../../messages/message.js'
import {type Answer, masterUrlOf, routerAddressOf} from '../../snapshot/answer.js'
import {type ClusterSnapshot, dbNameOf, nodeReport, serverOf, spaceName} from '../../snapshot/cluster-snapshot.js'
import {docsOf, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {isServing, namedNodes} from '../../snapshot/replica-facts.js'
import {processFault} from '../../snapshot/states/conditions.js'
import {type LiveNodeState, nodeState} from '../../snapshot/states/node-state.js'
import {type PartitionState, partitionHealth} from '../../snapshot/states/partition-health.js'
import {registeredMaster} from '../../snapshot/states/registered-master.js'
import {type ReplicaLine, replicaLines} from '../partitions/replica-line.js'
import {type RateFigures, rateFigures} from '../requests/rate-figures.js'
import {statusCard} from '../status-card.js'

export interface ClusterOverview {
  readonly cluster: string
  /** Present for a confined role, which gets only its partitions and the states of their servers. */
  readonly isConfined?: true
  /** ISO 8601. */
  readonly takenAt: string
  readonly health: Pick<Health, 'word' | 'writable' | 'readable'> & {readonly reasons: readonly string[]}
  readonly docs: number | null
  readonly masters: readonly ShownProcess[]
  readonly routers: readonly ShownProcess[]
  readonly nodes: readonly ShownNode[]
  /** Above this share of its disk or memory, a server refuses writes. */
  readonly resourceLimit: number
  /** `db/space`, in the order to which partitions refer. */
  readonly spaces: readonly string[]
  readonly partitions: readonly ShownPartition[]
  /** The worst first. */
  readonly findings: readonly ShownFinding[]
  readonly changes: readonly ShownChange[]
}

export interface ShownProcess {
  readonly address: string
  /** Only masters have one. */
  readonly name?: string
  /** Why it does not serve; absent if it does, or if it refuses to tell. */
  readonly fault?: string
}

export interface ShownNode extends Pick<RateFigures, 'requestsPerSecond' | 'p99Ms'> {
  readonly id: NodeId
  readonly state: LiveNodeState
  readonly address: string | null
  readonly zone: string | null
  readonly cordoned: boolean
  /** Shares between 0 and 1; null if unknown. */
  readonly disk: number | null
  readonly memory: number | null
}

/** What a replica looks like. A leader that is not well has the mark of its fault. */
export type ReplicaMark = 'leader' | 'follower' | 'behind' | 'fault' | 'unknown'

export interface ShownPartition {
  readonly id: PartitionId
  /** Its place in `spaces`; absent if no space lists it. */
  readonly space?: number
  /** This and `reason` are absent if all is well. */
  readonly state?: PartitionState
  readonly reason?: string
  readonly docs: number | null
  /** The last committed log entry. It grows with every write. */
  readonly commit?: number
  /** The lag is in log entries, and absent if there is none. */
  readonly replicas: readonly (readonly [node: NodeId, mark: ReplicaMark, lag?: number])[]
}

/** What one check of the doctor has found. */
export interface ShownFinding {
  readonly code: string
  readonly severity: Severity
  readonly title: string
  readonly count: number
  /** The first of them. */
  readonly examples: readonly ShownExample[]
}

export interface ShownExample {
  readonly subject: string
  readonly text: string
  /** The command to run next. */
  readonly next: string
}

/** A change that the masters carry out. */
export interface ShownChange {
  readonly kind: 'replica' | 'partitions'
  readonly partition?: PartitionId
  readonly space: string
  readonly add?: NodeId
  readonly remove?: NodeId
  readonly step: string
  readonly waitsFor?: string
  readonly command: string
}

const examplesMax = 3

const say = texts({
  'subject.cluster': 'cluster[ {name}]',
  'subject.partition': 'partition {name}',
  'subject.node': 'node {name}',
  'subject.space': 'space {name}',
  'subject.db': 'database {name}',
  'subject.alias': 'alias {name}',
  'subject.sequence': 'sequence {name}',
  'subject.lock': 'lock {name}',
  'subject.key': 'key {name}',
  'subject.master': 'master {name}',
  'subject.router': 'router {name}',
  'subject.config': 'configuration {name}',
})

/** Yields often, so that a router can serve requests while it makes the overview of a large cluster. */
export function* overviewSteps(
  snapshot: ClusterSnapshot,
  catalogue: Catalogue,
): Generator<void, ClusterOverview, void> {
  const {cluster, takenAt, health, docs} = statusCard(snapshot)
  yield
  const findings = yield* shownFindings(snapshot, catalogue)
  return {
    cluster,
    takenAt,
    health: shownHealth(health, catalogue),
    docs,
    masters: snapshot.masters.map((answer) => {
      const url = masterUrlOf(answer)
      const name = registeredMaster(url, 'api_port', snapshot.metadata)?.name
      return {...(name === undefined ? {} : {name}), ...shownProcess(url, answer)}
    }),
    routers: [...snapshot.routers].map(([ip, answer]) => shownProcess(routerAddressOf(ip, answer), answer)),
    nodes: shownNodes(snapshot),
    resourceLimit: snapshot.settings.resourceLimitRate,
    spaces: [...snapshot.metadata.spaces.values()].map(({value}) => spaceName(snapshot, value)),
    partitions: yield* shownPartitions(snapshot, catalogue),
    findings,
    changes: [...shownChanges(snapshot)],
  }
}

/** As `overviewSteps`, for a confined role. It has no findings, because their texts may name any space. */
export function* confinedSteps(
  whole: ClusterSnapshot,
  catalogue: Catalogue,
  scope: Scope,
): Generator<void, ClusterOverview, void> {
  const {metadata} = whole
  const spaces = new Map(
    [...metadata.spaces].filter(([, {value}]) => scope.has(dbNameOf(metadata, value.db_id) ?? '', value.name)),
  )
  const own = [...whole.partitions].filter(([, {listing}]) => listing !== null && spaces.has(listing.space.value.id))
  const snapshot = {...whole, metadata: {...metadata, spaces}, partitions: new Map(own)}
  const partitions = yield* shownPartitions(snapshot, catalogue)
  const used = new Set(partitions.flatMap(({replicas}) => replicas.map(([node]) => node)))
  const hidden = {address: null, zone: null, disk: null, memory: null, requestsPerSecond: null, p99Ms: null}
  return {
    cluster: metadata.keys.cluster,
    isConfined: true,
    takenAt: new Date(whole.takenAtMs).toISOString(),
    masters: [],
    routers: [],
    findings: [],
    resourceLimit: 1,
    partitions,
    changes: [...shownChanges(snapshot)],
    health: shownHealth(healthOfPartitions(snapshot), catalogue),
    docs: partitions.reduce<number | null>((sum, {docs}) => (docs === null ? sum : docs + (sum ?? 0)), null),
    nodes: [...used].sort((a, b) => a - b).map((id) => ({id, state: nodeState(id, whole), cordoned: false, ...hidden})),
    spaces: [...spaces.values()].map(({value}) => spaceName(whole, value)),
  }
}

function shownHealth({word, writable, readable, reasons}: Omit<Health, 'partitions' | 'nodes'>, catalogue: Catalogue) {
  return {word, writable, readable, reasons: reasons.map((reason) => messageText(reason, catalogue))}
}

const partitionsAtOnce = 1_000

function* shownPartitions(snapshot: ClusterSnapshot, catalogue: Catalogue): Generator<void, ShownPartition[], void> {
  const places = new Map([...snapshot.metadata.spaces.values()].map((space, place) => [space, place]))
  const shown: ShownPartition[] = []
  for (const observed of snapshot.partitions.values()) {
    const place = observed.listing === null ? undefined : places.get(observed.listing.space)
    shown.push({...(place === undefined ? {} : {space: place}), ...shownPartition(observed, snapshot, catalogue)})
    if (shown.length % partitionsAtOnce === 0) yield
  }
  return shown
}

function shownProcess(address: string, answer: Answer<unknown>): ShownProcess {
  const fault = processFault(answer)
  return fault === null ? {address} : {address, fault: fault.detail}
}

function shownNodes(snapshot: ClusterSnapshot): ShownNode[] {
  const {metadata} = snapshot
  return [...namedNodes(snapshot)]
    .sort((a, b) => a - b)
    .map((id) => {
      const server = serverOf(snapshot, id)
      const stats = nodeReport(snapshot, id)?.stats ?? null
      const {requestsPerSecond, p99Ms} = rateFigures(stats?.requests)
      return {
        id,
        state: nodeState(id, snapshot),
        address: server === null || server.ip === '' ? null : `${server.ip}:${server.rpc_port}`,
        zone: server?.host_zone || null,
        cordoned: metadata.cordons.has(id),
        disk: shareOf(stats?.fs),
        memory: shareOf(stats?.mem),
        requestsPerSecond,
        p99Ms,
      }
    })
}

function shareOf(usage: {readonly total_in_bytes: number; readonly used_in_bytes: number} | undefined): number | null {
  if (usage === undefined || usage.total_in_bytes <= 0) return null
  return Math.round((usage.used_in_bytes / usage.total_in_bytes) * 1_000) / 1_000
}

function shownPartition(observed: ObservedPartition, snapshot: ClusterSnapshot, catalogue: Catalogue): ShownPartition {
  const {state, reason} = partitionHealth(observed, snapshot)
  const {raft} = observed
  return {
    id: observed.id,
    ...(state === 'ok' ? {} : {state}),
    ...(reason === null ? {} : {reason: messageText(reason, catalogue)}),
    docs: docsOf(observed),
    ...(raft === null ? {} : {commit: Number(raft.status.Commit)}),
    replicas: replicaLines(observed, snapshot).map((line) => {
      const mark = isServing(observed) || observed.record !== null ? markOf(line, snapshot) : 'unknown'
      return line.lag === null || line.lag === 0 ? [line.node, mark] : [line.node, mark, line.lag]
    }),
  }
}

function markOf({verdict, error, lag, raft}: ReplicaLine, {settings}: ClusterSnapshot): ReplicaMark {
  if (verdict === 'unknown') return 'unknown'
  if (verdict !== 'ok' || error !== null) return 'fault'
  if (lag !== null && lag > settings.raftDiffCount) return 'behind'
  return raft === 'leader' ? 'leader' : 'follower'
}

/** A fault of a large cluster may have thousands of findings of a few kinds. */
function* shownFindings(snapshot: ClusterSnapshot, catalogue: Catalogue): Generator<void, ShownFinding[], void> {
  const shown: ShownFinding[] = []
  for (const {code, title} of doctorChecks) {
    const {findings} = diagnose(snapshot, {codes: [code], severity: 'warning'})
    for (const severity of severities) {
      const ofKind = findings.filter((finding) => finding.severity === severity)
      if (ofKind.length === 0) continue
      shown.push({
        ...{code, severity, count: ofKind.length, title: messageText(title, catalogue)},
        examples: ofKind.slice(0, examplesMax).map(({subject, message, next}) => ({
          subject: shownSubject(subject, snapshot, catalogue),
          text: messageText(message, catalogue),
          next,
        })),
      })
    }
    yield
  }
  return shown.sort(bySeverity)
}

function shownSubject({kind, name}: Subject, {metadata}: ClusterSnapshot, catalogue: Catalogue): string {
  const known = kind === 'master' ? registeredMaster(name, 'api_port', metadata)?.name : undefined
  return messageText(say(`subject.${kind}`, {name: known ?? name}), catalogue)
}

function* shownChanges(snapshot: ClusterSnapshot): Iterable<ShownChange> {
  for (const {id: partition, change, listing} of snapshot.partitions.values()) {
    if (change === null) continue
    const {add, remove, step, waits_for: waitsFor} = change
    const space = listing === null ? '' : spaceName(snapshot, listing.space.value)
    const command = `vearchctl partitions show ${partition}`
    yield {kind: 'replica', partition, step, waitsFor, space, ...withoutUndefined({add, remove}), command}
  }
  for (const {value} of snapshot.metadata.spaces.values()) {
    const change = partitionChangeUnderWay(value)
    if (change === null) continue
    const space = spaceName(snapshot, value)
    yield {kind: 'partitions', space, step: change.state, command: shellCommand`vearchctl space show ${space}`}
  }
}
