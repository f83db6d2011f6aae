/**
 * Examines a cluster snapshot with all checks of the catalogue, or with some of them.
 *
 * - A check without findings is `ok` only if every source that it needs has answered. If a part of a source is missing,
 *   the check is `partlyChecked`; if a whole source is missing, it is `notChecked`. Both carry the reason.
 * - A muted finding is counted but not shown, until the mute expires.
 * - Findings are sorted by severity, then by code. While etcd or every master is away, these come first, because servers and
 *   routers that start wait for them.
 *
 * Reading order: finding, check, ../faults/, catalogue, examination, this file, mutes, and the outputs.
 */
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import type {Check, CheckGroup} from '../check.js'
import {type Examination, examineBy, type FindingOptions} from '../diagnose.js'
import {catalogue} from './catalogue.js'

export interface ExamineOptions extends FindingOptions {
  /** Empty for all checks. */
  readonly codes?: readonly string[]
  readonly group?: CheckGroup
}

export function examine(snapshot: ClusterSnapshot, options: ExamineOptions = {}): Examination {
  const {codes = [], group} = options
  const checks = codes.length === 0 ? catalogue : codes.map(checkOf)
  return examineBy(
    checks.filter((check) => group === undefined || check.group === group),
    snapshot,
    options,
  )
}

/** Errors: USAGE. */
export function checkOf(code: string): Check {
  const wanted = code.toUpperCase()
  const check = catalogue.find((known) => known.code === wanted)
  if (check !== undefined) return check
  throw new CodedError('USAGE', sentence`check ${code} does not exist`, {hint: 'vearchctl doctor list'})
}
