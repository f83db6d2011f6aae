/**
 * The one diagnosis: `doctor` and the web page list its findings, `why` picks those of a subject, and `health` reduces them to a word.
 *
 * - A check without findings is `ok` only if every source that it needs has answered. If a part of a source is missing,
 *   the check is `partlyChecked`; if a whole source is missing, it is `notChecked`. Both carry the reason.
 * - A muted finding is counted but not shown, until the mute expires.
 * - Findings are sorted by severity, then by code. While etcd or every master is away, these come first, because servers and
 *   routers that start wait for them.
 *
 * Reading order: `finding.ts`, any file of `faults/`, this file, then `health/`, `why/` and `doctor/`.
 */

import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'
import {exitCode} from '../../errors/codes.js'
import {type Answer, masterUrlOf} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {isOvertaken, possibleNow, recordsAsOf} from '../snapshot/overtaken-records.js'
import * as faults from './faults/all.js'
import {
  bySeverity,
  type Check,
  type CheckGroup,
  type Finding,
  type Found,
  findingText,
  type HealthEffect,
  type Links,
  ofMaster,
  ofNode,
  ofRouter,
  type Severity,
  type SourceKind,
  type Subject,
} from './finding.js'
import {isMuted, mutesIn} from './mutes.js'

/** Every check, by code. */
export const catalogue: readonly Check[] = Object.values(faults)

export interface Diagnosis {
  readonly results: readonly CheckResult[]
  readonly findings: readonly Finding[]
  readonly muted: readonly Finding[]
  /** The checks that could not be run because a running cluster did not answer, so their faults may be unseen. */
  readonly unchecked: readonly Check[]
  /** They are functions, so they are kept apart from the findings, which are printed. */
  readonly links: ReadonlyMap<Finding, Links>
}

export interface CheckResult {
  readonly check: Check
  readonly verdict: 'ok' | 'found' | 'partlyChecked' | 'notChecked'
  /** The number of findings without muted ones. */
  readonly findings: number
  readonly effects: readonly HealthEffect[]
  readonly gaps: readonly Gap[]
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

export interface DiagnoseOptions {
  /** Empty for all checks. */
  readonly codes?: readonly string[]
  readonly group?: CheckGroup | undefined
  /** The lowest severity to report. */
  readonly severity?: Severity | undefined
  /** The texts of known findings, which are left out. */
  readonly known?: ReadonlySet<string> | undefined
}

/** Errors: USAGE. */
export function checkOf(code: string): Check {
  const wanted = code.toUpperCase()
  const check = catalogue.find((known) => known.code === wanted)
  if (check !== undefined) return check
  throw misuse(sentence`check ${code} does not exist`, 'vearchctl doctor list')
}

/** Errors: USAGE for an unknown code. */
export function diagnose(given: ClusterSnapshot, options: DiagnoseOptions = {}): Diagnosis {
  const {codes = [], group, severity = 'note', known = new Set()} = options
  const named = codes.length === 0 ? catalogue : codes.map(checkOf)
  const checks = named.filter((check) => group === undefined || check.group === group)
  const asOf = recordsAsOf(given)
  const snapshot = asOf === null ? given : withoutDoubts(given)
  const mutes = mutesIn(snapshot)
  const gaps = new Map<SourceKind, readonly Gap[]>()
  const findings: Finding[] = []
  const muted: Finding[] = []
  const links = new Map<Finding, Links>()
  const results = checks.map((check): CheckResult => {
    if (asOf !== null && check.restsOnAnswers !== true) {
      const why = `etcd does not respond; records as of ${asOf}`
      return {check, verdict: 'notChecked', findings: 0, effects: [], gaps: [{source: 'metadata', subject: null, why}]}
    }
    const effects: HealthEffect[] = []
    let shown = 0
    for (const found of check.check(snapshot)) {
      const finding = findingOf(found, check, snapshot)
      if (found.health !== undefined) effects.push(found.health)
      if (bySeverity(finding, {severity}) > 0 || known.has(findingText(finding))) continue
      links.set(finding, found)
      if (isMuted(finding, mutes)) muted.push(finding)
      else {
        findings.push(finding)
        shown++
      }
    }
    const missing = check.needs.flatMap((kind) => gaps.getOrInsertComputed(kind, () => gapsOf(snapshot, kind)))
    return {check, verdict: verdictOf(shown, missing), findings: shown, effects, gaps: missing}
  })
  const first = hasNoMaster(given) ? checks.filter(({isOfMasters}) => isOfMasters === true) : []
  const isFirst = ({code}: Finding) => first.some((check) => check.code === code)
  const unchecked = isOffline(given) ? [] : results.filter(isUnanswered).map(({check}) => check)
  return {results, findings: sorted(findings, isFirst), muted: sorted(muted, isFirst), unchecked, links}
}

/** Returns the parts of a source that did not answer. */
function gapsOf(snapshot: ClusterSnapshot, kind: SourceKind): readonly Gap[] {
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
    case 'leases':
    case 'config':
      return one(snapshot[kind])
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

export function findingsOf(check: Check, snapshot: ClusterSnapshot): Finding[] {
  return Array.from(check.check(snapshot), (found) => findingOf(found, check, snapshot))
}

function findingOf(found: Found, check: Check, snapshot: ClusterSnapshot): Finding {
  const {severity = check.severity, subject, message, evidence, next} = found
  return {severity, subject, message, evidence, next: possibleNow(next, snapshot), code: check.code}
}

/** The code and subject of every finding, muted or not, by which findings of different times are compared. */
export function findingTexts(snapshot: ClusterSnapshot, options?: DiagnoseOptions): string[] {
  const {findings, muted} = diagnose(snapshot, options)
  return [...findings, ...muted].map(findingText)
}

/** While etcd does not answer, nothing can be changed, and partitions that may have moved or gone are not judged. */
function withoutDoubts(snapshot: ClusterSnapshot): ClusterSnapshot {
  const certain = [...snapshot.partitions].filter(([, observed]) => !isOvertaken(observed, snapshot))
  return {...snapshot, partitions: new Map(certain)}
}

/** Whether servers and routers that start now would wait, because etcd or every master is away. */
function hasNoMaster({store, masters}: ClusterSnapshot): boolean {
  return !store.answered || !masters.some(({answered}) => answered)
}

/** A snapshot file has no servers that could answer. */
function isOffline({store}: ClusterSnapshot): boolean {
  return !store.answered && store.noAnswer.reason === 'notAsked'
}

/** Sources that only need another flag, and files on this machine, do not count. */
function isUnanswered({verdict, gaps}: CheckResult): boolean {
  const isOfCluster = ({source, subject, flag}: Gap) =>
    subject === null && flag === undefined && !['disks', 'config', 'backups'].includes(source)
  return verdict === 'notChecked' && gaps.some(isOfCluster)
}

/**
 * Returns 11 for a critical finding, 10 for a warning, 4 if no check could be run, 8 if the cluster did not answer what
 * some checks need, and else 0.
 */
export function diagnosisExit({findings, results, unchecked}: Diagnosis): number {
  if (findings.some(({severity}) => severity === 'critical')) return exitCode.critical
  if (findings.some(({severity}) => severity === 'warning')) return exitCode.degraded
  const hasCheckedNothing = results.length > 0 && results.every(({verdict}) => verdict === 'notChecked')
  if (hasCheckedNothing) return exitCode.unreachable
  return unchecked.length > 0 ? exitCode.partial : exitCode.ok
}

function verdictOf(findings: number, gaps: readonly Gap[]): CheckResult['verdict'] {
  if (findings > 0) return 'found'
  if (gaps.length === 0) return 'ok'
  return gaps.some(({subject}) => subject === null) ? 'notChecked' : 'partlyChecked'
}

/** By severity, then by code, after those that have to be repaired first. */
function sorted(findings: readonly Finding[], isFirst: (finding: Finding) => boolean): Finding[] {
  return findings.toSorted(
    (a, b) =>
      Number(isFirst(b)) - Number(isFirst(a)) || bySeverity(a, b) || (a.code < b.code ? -1 : a.code > b.code ? 1 : 0),
  )
}
