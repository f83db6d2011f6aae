/**
 * What a command is going to change. It is computed from a reading, shown, approved, and only then given to the writer.
 * A dry run ends with it. (A `Plan` in `plan/` is more: its steps may take days, and it is stored and can be resumed.
 * Each of its runs is proposed in this form.)
 */

import {joined, sentence, type Text} from '../../../entity/sentence.js'
import {type CodedError, refused} from '../../../errors/coded-error.js'
import type {Listing} from '../listing.js'
import type {Capability} from '../product/capabilities.js'

export interface ProposedStep {
  /** For example `raise sequence partition to 90`. */
  readonly step: string
  /** The metadata key, or the master's route, that is changed. */
  readonly subject: string
  readonly before: unknown
  readonly after: unknown
  /** Whether `step` says all of `before` and `after`, which are then only for programs. */
  readonly isInWords?: boolean
}

/** A reason against a change, and the name of the guard that overrules it (`--force=quorum`). */
export interface Objection {
  readonly guard: string
  readonly reason: Text
}

export interface Proposal {
  /** The name of the command, for the journal: `ids bump`. */
  readonly action: string
  readonly steps: readonly ProposedStep[]
  readonly objections: readonly Objection[]
  /** What the cluster must be able to do, so that the change is safe. */
  readonly needs: readonly Capability[]
  /**
   * Whether the change destroys data permanently. In a protected context the operator must then type the cluster's
   * name.
   */
  readonly isDestructive: boolean
  /** False if the command line already asks for exactly this change. */
  readonly needsApproval: boolean
}

/** `before` and `after` are null unless they are given. */
type DraftedStep = Pick<ProposedStep, 'step' | 'subject'> & Partial<ProposedStep>

export function proposal(action: string, drafts: readonly DraftedStep[], rest: Partial<Proposal> = {}): Proposal {
  const steps = drafts.map(({step, subject, ...others}) => ({step, subject, before: null, after: null, ...others}))
  return {action, steps, objections: [], needs: [], isDestructive: false, needsApproval: true, ...rest}
}

/** The objections that `forced` does not overrule. */
function remainingObjections({objections}: Proposal, forced: readonly string[]): readonly Objection[] {
  return objections.filter(({guard}) => !forced.includes(guard))
}

/** Errors: GUARD_FAILED if an objection remains. */
export function overrule(proposal: Proposal, forced: readonly string[]): void {
  const remaining = remainingObjections(proposal, forced)
  if (remaining.length === 0) return
  const guards = [...new Set(remaining.map(({guard}) => `--force=${guard}`))]
  const reasons = remaining.map(({reason}) => reason)
  throw refused(joined(reasons, '; '), sentence`to do it anyway, add ${guards.join(' ')}`)
}

/** The output of a dry run. */
export function proposalListing(proposal: Proposal, forced: readonly string[]): Listing<ProposedStep> {
  const warnings = remainingObjections(proposal, forced).map(
    ({guard, reason}) => `would be refused: ${reason} (override with --force=${guard})`,
  )
  return {rows: proposal.steps, source: null, warnings, exit: warnings.length === 0 ? 'ok' : 'guardFailed'}
}

export function changedMeanwhile(): CodedError {
  return refused(sentence`someone else has changed the space since the plan was shown`, sentence`nothing was changed`)
}
