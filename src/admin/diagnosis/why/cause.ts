/** Turns the findings of the diagnosis into trees of causes. */

import {oncePer} from '../../../entity/maps.js'
import {messageText} from '../../messages/message.js'
import {canRun} from '../../session/product/capabilities.js'
import {productOf} from '../../session/product/product.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {possibleNow} from '../../snapshot/overtaken-records.js'
import {diagnose} from '../diagnose.js'
import {type Cause, cause, type ExplainNodes, type Finding, type Links, type Subject, subjectText} from '../finding.js'

type LinkedFinding = Finding & Links

/** `why space` asks about every partition of the space. */
const bySubject = oncePer((snapshot: ClusterSnapshot) => {
  const {findings, muted, links} = diagnose(snapshot)
  const linked = [...findings, ...muted].map((finding): LinkedFinding => ({...links.get(finding), ...finding}))
  return Map.groupBy(linked, ({subject}) => subjectText(subject))
})

/** The findings about a subject, the worst first, and after them the muted ones. */
export function findingsAbout(subject: Subject, snapshot: ClusterSnapshot): readonly LinkedFinding[] {
  return bySubject(snapshot).get(subjectText(subject)) ?? []
}

export function isFault({severity}: Finding): boolean {
  return severity !== 'note'
}

/** The findings in the words and with the commands of `doctor`, each with the causes that its check names. */
export function causesOf(findings: readonly LinkedFinding[], explain: ExplainNodes = () => []): Cause[] {
  return findings.map(({subject, message, evidence, causes, next}) =>
    cause(message, {
      evidence,
      because: causes?.(explain) ?? [],
      next: next === `vearchctl why ${subjectText(subject)}` ? null : next,
    }),
  )
}

/** Keeps each command only where it is printed first. */
export function withoutRepeats(causes: readonly Cause[], named = new Set<string | null>()): Cause[] {
  return causes.map((one) => {
    const because = withoutRepeats(one.because, named)
    const next = named.has(one.next) ? null : one.next
    named.add(next)
    return {...one, because, next}
  })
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
