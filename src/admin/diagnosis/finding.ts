import type {PartitionId} from '../../entity/ids.js'
import {firstExamples, type Message, type Plain} from '../messages/message.js'
import type {StoredRecord} from '../session/records/record.js'
import type {ObservedRaft} from '../snapshot/observed-partition.js'
import type {Source} from '../snapshot/source.js'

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
export interface Found extends Omit<Finding, 'code' | 'severity'> {
  readonly severity?: Severity
  /** Without one, a critical finding makes the health DEGRADED, with the title of its check as the reason. */
  readonly health?: HealthEffect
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

/** Empty if no member answered. */
export function raftEvidence(raft: ObservedRaft | null): Evidence[] {
  if (raft === null) return []
  const {by, leader, term, members} = raft
  return [evidence({from: 'node', node: by, question: 'raft_status'}, {leader, term, members})]
}
