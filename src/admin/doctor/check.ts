/**
 * One check of the doctor: a pure function of the cluster snapshot. It declares the sources that it needs, so that its
 * result without them is "not checked" and never "ok".
 */
import type {Message} from '../messages/message.js'
import type {Answer} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {Found, Severity, Subject} from './finding.js'

export const sourceKinds = [
  'metadata',
  'store',
  'leases',
  'masters',
  'nodes',
  'routers',
  'disks',
  'config',
  'backups',
] as const
export type SourceKind = (typeof sourceKinds)[number]

export const groups = ['partitions', 'metadata', 'nodes', 'resources', 'configuration'] as const
export type CheckGroup = (typeof groups)[number]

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
  /** Whether the findings are about etcd and the masters, for which servers and routers that start wait. */
  readonly isOfMasters?: true
  check(snapshot: ClusterSnapshot): readonly Found[]
}

/** A source that a check needs and that did not answer. */
export interface Gap {
  readonly source: SourceKind
  /** The server that did not answer; null if the whole source is missing. */
  readonly subject: Subject | null
  readonly why: string
  /** The flag that would name the source, if the command line does not. */
  readonly flag?: string
}

/** Returns the parts of a source that did not answer. */
export function gapsOf(snapshot: ClusterSnapshot, kind: SourceKind): readonly Gap[] {
  const one = (answer: Answer<unknown>): Gap[] =>
    answer.answered ? [] : [{source: kind, subject: null, why: `${answer.noAnswer.detail}`}]
  const unnamed = (flag: string): Gap[] => [{source: kind, subject: null, why: `needs ${flag}`, flag}]
  switch (kind) {
    case 'metadata':
      return []
    case 'store':
      return one(snapshot.store)
    case 'leases':
      return one(snapshot.leases)
    case 'config':
      return one(snapshot.config)
    case 'backups':
      return one(snapshot.lastBackup)
    case 'disks':
      if (snapshot.disks.length === 0) return unnamed('--data-dir')
      return snapshot.disks.flatMap(one)
    case 'masters': {
      if (snapshot.masters.length === 0) return unnamed('--master')
      const named = snapshot.masters.flatMap((answer) => {
        const name = answer.source.from === 'master' ? answer.source.master : ''
        return one(answer).map((gap): Gap => ({...gap, subject: {kind: 'master', name}}))
      })
      return allOrSome(named, snapshot.masters.length)
    }
    case 'routers': {
      const faults = [...snapshot.routers].flatMap(([name, answer]) =>
        one(answer).map((gap): Gap => ({...gap, subject: {kind: 'router', name}})),
      )
      return allOrSome(faults, snapshot.routers.size)
    }
    case 'nodes': {
      const unreachable = [...snapshot.nodes].flatMap(([node, answer]) =>
        one(answer).map((gap): Gap => ({...gap, subject: {kind: 'node', name: String(node)}})),
      )
      return allOrSome(unreachable, snapshot.nodes.size)
    }
  }
}

/** If no server of a source answered, that is reported as one gap instead of one for each. */
function allOrSome(gaps: readonly Gap[], asked: number): readonly Gap[] {
  const [first] = gaps
  return first !== undefined && gaps.length === asked ? [{...first, subject: null}] : gaps
}
