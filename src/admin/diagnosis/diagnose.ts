/**
 * The findings that `health` and `why` add to the states which they describe. They come from the catalogue of `doctor`, so
 * a new check shows in all three commands, unless it declares that a state already tells its fault (`restatedBy`).
 */
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {catalogue} from './doctor/catalogue.js'
import type {Check, StateView} from './doctor/check.js'
import {examineBy} from './doctor/examination.js'
import {type Finding, type Subject, subjectText} from './doctor/finding.js'

function checksFor(view: StateView): readonly Check[] {
  return catalogue.filter(({restatedBy = []}) => !restatedBy.includes(view))
}

/** The checks with a critical finding that is not muted. */
export function criticalChecks(snapshot: ClusterSnapshot): readonly Check[] {
  const checks = checksFor('health').filter(({severity, mayBeCritical}) => severity === 'critical' || mayBeCritical)
  const {results} = examineBy(checks, snapshot, {severity: 'critical'})
  return results.flatMap(({check, verdict}) => (verdict === 'found' ? [check] : []))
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
  const {findings, muted} = examineBy(checksFor('why'), snapshot)
  const groups = new Map<string, Finding[]>()
  for (const finding of [...findings, ...muted]) {
    const subject = subjectText(finding.subject)
    groups.set(subject, [...(groups.get(subject) ?? []), finding])
  }
  return groups
}
