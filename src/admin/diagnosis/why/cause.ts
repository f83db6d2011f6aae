/** A fact and the facts that explain it, as a tree with evidence at every node. */

import {type Message, messageText} from '../../messages/message.js'
import {canRun} from '../../session/product/capabilities.js'
import {productOf} from '../../session/product/product.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {possibleNow} from '../../snapshot/overtaken-records.js'
import {findingsAbout} from '../diagnose.js'
import {type Evidence, type Subject, subjectText} from '../doctor/finding.js'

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

/** The findings about a subject, in the words and with the commands of `doctor`. */
export function findingCauses(subject: Subject, snapshot: ClusterSnapshot): Cause[] {
  const thisCommand = `vearchctl why ${subjectText(subject)}`
  return findingsAbout(subject, snapshot).map(({message, evidence, next}) =>
    cause(message, {evidence, next: next === thisCommand ? null : next}),
  )
}
