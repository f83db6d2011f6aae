/** A finding, its evidence, and the check that finds it: all that a file of `faults/` is written with. */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {firstExamples, type Message, type Plain, texts} from '../messages/message.js'
import type {StoredRecord} from '../session/records/metadata.js'
import type {Source} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition, ObservedRaft} from '../snapshot/observed-partition.js'

/**
 * - `critical`: data cannot be written or read, or may be lost.
 * - `warning`: the cluster is less safe than it should be.
 * - `note`: good to know.
 */
export const severities = ['critical', 'warning', 'note'] as const
export type Severity = (typeof severities)[number]

/** Sorts the worst first. */
export function bySeverity(a: {readonly severity: Severity}, b: {readonly severity: Severity}): number {
  return severities.indexOf(a.severity) - severities.indexOf(b.severity)
}

export interface Subject {
  readonly kind:
    | 'cluster'
    | 'partition'
    | 'node'
    | 'space'
    | 'db'
    | 'alias'
    | 'sequence'
    | 'lock'
    | 'key'
    | 'master'
    | 'router'
    | 'config'
  readonly name: string
}

/** What a source says: names of fields and their values, which are the same in every language. */
export interface Evidence {
  readonly says: Readonly<Record<string, Plain>>
  readonly source: Source
}

export interface Finding {
  /** For example `VC101`. */
  readonly code: string
  readonly severity: Severity
  readonly subject: Subject
  readonly message: Message
  readonly evidence: readonly Evidence[]
  /** The exact command to run next. */
  readonly next: string
}

/** The result of a check. The catalogue adds the code and the usual severity. */
export interface Found extends Omit<Finding, 'code' | 'severity'>, Links {
  readonly severity?: Severity
  /** Without one, a critical finding makes the health DEGRADED, with the title of its check as the reason. */
  readonly health?: HealthEffect
}

/** What `why` follows from a finding. */
export interface Links {
  /** `explain` gives the causes for those of the servers that are not healthy. */
  readonly causes?: (explain: ExplainNodes) => readonly Cause[]
  /** For a finding about a server: whether it also explains the state of this partition. */
  readonly affects?: (partition: ObservedPartition) => boolean
}

export type ExplainNodes = (nodes: readonly NodeId[]) => Cause[]

/** A fact and the facts that explain it, as a tree with evidence at every node. */
export interface Cause {
  readonly message: Message
  readonly evidence: readonly Evidence[]
  readonly because: readonly Cause[]
  /** The command to run next; null if there is none, or if a deeper cause names it. */
  readonly next: string | null
}

export function cause(message: Message, parts: Partial<Omit<Cause, 'message'>> = {}): Cause {
  return {message, evidence: [], because: [], next: null, ...parts}
}

/** What a finding means for `health`, muted or not. Findings that share a message object give one reason. */
export interface HealthEffect {
  readonly word: 'CRITICAL' | 'DEGRADED'
  readonly reasons: readonly Message[]
}

export const outage = (...reasons: Message[]): HealthEffect => ({word: 'CRITICAL', reasons})
export const degradation = (...reasons: Message[]): HealthEffect => ({word: 'DEGRADED', reasons})

/** The parameters of a reason that ends with `{examples}[ and {more} more]`. */
export function countAndExamples<Item>(items: readonly Item[]) {
  return {count: items.length, ...firstExamples(items, 5)}
}

export function subjectText({kind, name}: Subject): string {
  return kind === 'cluster' ? 'cluster' : `${kind} ${name}`
}

/** Identifies a finding: the text stays the same as long as the same fault concerns the same subject. */
export function findingText({code, subject}: Pick<Finding, 'code' | 'subject'>): string {
  return `${code} ${subjectText(subject)}`
}

export const ofPartition = (id: PartitionId): Subject => ({kind: 'partition', name: String(id)})
export const ofNode = (id: number): Subject => ({kind: 'node', name: String(id)})
export const ofMaster = (name: string): Subject => ({kind: 'master', name})
export const ofRouter = (address: string): Subject => ({kind: 'router', name: address})
export const ofSpace = (name: string): Subject => ({kind: 'space', name})
export const ofCluster: Subject = {kind: 'cluster', name: ''}

export function evidence(source: Source, says: Evidence['says']): Evidence {
  return {source, says}
}

export function recordEvidence(
  {key, modRevision}: Pick<StoredRecord<unknown>, 'key' | 'modRevision'>,
  says: Evidence['says'],
): Evidence {
  return evidence({from: 'metadata', key, revision: modRevision}, says)
}

/** For a key or prefix without a record to cite, at the revision of the snapshot. */
export function keyEvidence(
  {metadata}: Pick<ClusterSnapshot, 'metadata'>,
  key: string,
  says: Evidence['says'],
): Evidence {
  return recordEvidence({key, modRevision: metadata.revision}, says)
}

/** Empty if no member answered. */
export function raftEvidence(raft: ObservedRaft | null): Evidence[] {
  if (raft === null) return []
  const {by, leader, term, members} = raft
  return [evidence({from: 'node', node: by, question: 'raft_status'}, {leader, term, members})]
}

export type SourceKind =
  'metadata' | 'store' | 'leases' | 'masters' | 'nodes' | 'routers' | 'disks' | 'config' | 'backups'

export const groups = ['partitions', 'metadata', 'nodes', 'resources', 'configuration'] as const
export type CheckGroup = (typeof groups)[number]

/**
 * One check of the doctor: a pure function of the cluster snapshot. It declares the sources that it needs, so that its
 * result without them is "not checked" and never "ok".
 */
export interface Check {
  readonly code: `VC${number}`
  readonly group: CheckGroup
  readonly severity: Severity
  readonly title: Message
  readonly explanation: Message
  /** The metadata is always available and need not be listed. */
  readonly needs: readonly SourceKind[]
  /**
   * Whether the findings rest on what masters, routers and servers answer. Only such a check can be run while etcd does
   * not answer, because the records may have been overtaken.
   */
  readonly restsOnAnswers?: true
  /**
   * Whether `health` runs the check; by default it does if the severity is critical. False for a fault that the state of a partition or
   * a server already tells.
   */
  readonly isInHealth?: boolean
  /** Whether the findings are about etcd and the masters, for which servers and routers that start wait. */
  readonly isOfMasters?: true
  check(snapshot: ClusterSnapshot): Iterable<Found>
}

interface CheckInEnglish extends Omit<Check, 'title' | 'explanation' | 'needs'> {
  readonly title: string
  readonly explanation: string
  /** By default only the metadata. */
  readonly needs?: Check['needs']
}

/** Translations of the title and the explanation have the ids `VC101.title` and `VC101.explain`. */
export function doctorCheck(check: CheckInEnglish): Check {
  const {code, group, severity, title, explanation, needs = ['metadata'], ...others} = check
  const [titleId, explanationId] = [`${code}.title`, `${code}.explain`]
  const say = texts({[titleId]: title, [explanationId]: explanation})
  return {code, group, severity, title: say(titleId), explanation: say(explanationId), needs, ...others}
}
