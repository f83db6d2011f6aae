/** A fact and the facts that explain it, as a tree with evidence at every node. */

import {type Message, messageText} from '../../messages/message.js'
import {canRun} from '../../session/product/capabilities.js'
import {productOf} from '../../session/product/product.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {possibleNow} from '../../snapshot/overtaken-records.js'
import {catalogue, diagnose} from '../diagnose.js'
import {type Evidence, type Finding, type Subject, subjectText} from '../finding.js'

export interface Cause {
  readonly message: Message
  readonly evidence: readonly Evidence[]
  readonly because: readonly Cause[]
  /** The command to run next; null if there is none, or if a deeper cause names it. */
  readonly next: string | null
}

/**
 * The cause with commands that can be carried out now, and without the revisions of records that what servers answered has
 * replaced.
 */
export function withPossibleCommands(given: Cause, snapshot: Pick<ClusterSnapshot, 'metadata'>): Cause {
  const {because, next} = given
  const {correctedKeys} = snapshot.metadata
  const product = productOf(snapshot.metadata)
  const isRefused = ({message, next}: Cause) => !canRun(product, next ?? messageText(message))
  // A cause without evidence or causes of its own only introduces its command.
  const kept = because.filter((one) => !isRefused(one) || one.evidence.length + one.because.length > 0)
  return {
    ...given,
    evidence: given.evidence.filter(
      ({source}) => source.from !== 'metadata' || correctedKeys?.has(source.key) !== true,
    ),
    because: kept.map((one) => withPossibleCommands(one, snapshot)),
    next: next === null || isRefused(given) ? null : possibleNow(next, snapshot),
  }
}

export function cause(message: Message, parts: Partial<Omit<Cause, 'message'>> = {}): Cause {
  return {message, evidence: [], because: [], next: null, ...parts}
}

/** The findings about a subject, in the words and with the commands of `doctor`; with `code`, only those of that check. */
export function findingCauses(subject: Subject, snapshot: ClusterSnapshot, code?: string): Cause[] {
  const thisCommand = `vearchctl why ${subjectText(subject)}`
  return findingsAbout(subject, snapshot)
    .filter((finding) => code === undefined || finding.code === code)
    .map(({message, evidence, next}) => cause(message, {evidence, next: next === thisCommand ? null : next}))
}

/** `why space` asks about every partition of the space. */
const bySubject = new WeakMap<ClusterSnapshot, ReadonlyMap<string, readonly Finding[]>>()

/** The findings about a subject, the worst first, and after them the muted ones. */
export function findingsAbout(subject: Subject, snapshot: ClusterSnapshot): readonly Finding[] {
  const known = bySubject.get(snapshot) ?? groupedFindings(snapshot)
  bySubject.set(snapshot, known)
  return known.get(subjectText(subject)) ?? []
}

function groupedFindings(snapshot: ClusterSnapshot): ReadonlyMap<string, readonly Finding[]> {
  const codes = catalogue.filter(({isInWhy}) => isInWhy !== false).map(({code}) => code)
  const {findings, muted} = diagnose(snapshot, {codes})
  const groups = new Map<string, Finding[]>()
  for (const finding of [...findings, ...muted]) {
    const subject = subjectText(finding.subject)
    groups.set(subject, [...(groups.get(subject) ?? []), finding])
  }
  return groups
}
