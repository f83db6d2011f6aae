/**
 * One check of the doctor: a pure function of the cluster snapshot. It declares the sources that it needs, so that its
 * result without them is "not checked" and never "ok".
 */
import {type Message, texts} from '../messages/message.js'
import {type Answer, masterUrlOf} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {type Found, ofMaster, ofNode, ofRouter, type Severity, type Subject} from './finding.js'

export type SourceKind =
  | 'metadata'
  | 'store'
  | 'leases'
  | 'masters'
  | 'nodes'
  | 'routers'
  | 'disks'
  | 'config'
  | 'backups'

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
  /**
   * Whether `health` runs the check; by default it does if the severity is critical. False for a fault that the state of a partition or
   * a server already tells.
   */
  readonly isInHealth?: boolean
  /** False for a fault that `why` tells as part of a state, and would only repeat with the finding. */
  readonly isInWhy?: false
  /** Whether the findings are about etcd and the masters, for which servers and routers that start wait. */
  readonly isOfMasters?: true
  check(snapshot: ClusterSnapshot): Iterable<Found>
}

type CheckInEnglish = Omit<Check, 'title' | 'explanation'> & {readonly title: string; readonly explanation: string}

/** Translations of the title and the explanation have the ids `VC101.title` and `VC101.explain`. */
export function doctorCheck(check: CheckInEnglish): Check {
  const [title, explanation] = [`${check.code}.title`, `${check.code}.explain`]
  const say = texts({[title]: check.title, [explanation]: check.explanation})
  return {...check, title: say(title), explanation: say(explanation)}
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
  const one = (answer: Answer<unknown>, subject: Subject | null = null): Gap[] =>
    answer.answered ? [] : [{source: kind, subject, why: answer.noAnswer.detail}]
  // If no server of a source answered, that is reported as one gap instead of one for each.
  const several = (asked: readonly (readonly [Answer<unknown>, Subject])[]): Gap[] => {
    const gaps = asked.flatMap(([answer, subject]) => one(answer, subject))
    return gaps[0] !== undefined && gaps.length === asked.length ? [{...gaps[0], subject: null}] : gaps
  }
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
      return snapshot.disks.flatMap((disk) => one(disk))
    case 'masters':
      if (snapshot.masters.length === 0) return unnamed('--master')
      return several(snapshot.masters.map((answer) => [answer, ofMaster(masterUrlOf(answer))]))
    case 'routers':
      return several([...snapshot.routers].map(([name, answer]) => [answer, ofRouter(name)]))
    case 'nodes':
      return several([...snapshot.nodes].map(([node, answer]) => [answer, ofNode(node)]))
  }
}
