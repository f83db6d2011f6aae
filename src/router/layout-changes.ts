/**
 * Requests that meet partitions which others have replaced. The record of the space names the new ones, and arrives
 * within moments; the request is then made again, to all of them.
 * A request whose router has missed that a field was dropped and added again is retried in the same way.
 */
import type {RequestContext} from '../entity/request.js'
import type {Clock} from '../env/clock.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'
import {waitForView} from '../meta/view-wait.js'
import {Refusal} from './refusal.js'
import type {SpaceNames} from './space-lookup.js'

/** A request is made again after this time, or as soon as the view changes. */
const againMs = 100

/** Whether the partition has refused because it or one of its fields was replaced. It has then changed nothing. */
export function isReplaced(error: CodedError): boolean {
  return error.facts.replaced === true
}

export function changedDuringWrite({spaceName}: SpaceNames): CodedError {
  return paramError(`space:[${spaceName}] was changed during this write; repeat it`)
}

export class LayoutChanges {
  constructor(private readonly parts: {readonly view: LiveView; readonly clock: Clock}) {}

  /** To be read before an attempt, so that `wait` does not miss what changes during it. */
  get revision(): number {
    return this.parts.view.revision
  }

  /**
   * Makes the request until no partition is replaced, or its time is nearly up. If it fails although other partitions or earlier
   * attempts `mayHaveWritten`, its outcome is unknown.
   */
  async follow<T>(context: RequestContext, attempt: () => T | Promise<T>, mayHaveWritten?: () => boolean): Promise<T> {
    for (;;) {
      const {revision} = this
      try {
        return await attempt()
      } catch (thrown) {
        const error = thrown instanceof Refusal ? thrown.error : thrown
        if (!(error instanceof CodedError)) throw thrown
        if (isReplaced(error) && (await this.wait(context, revision))) continue
        if (!mayHaveWritten?.()) throw thrown
        const unknown = new CodedError(error.errorName, error.detail, {outcome: 'unknown', cause: error})
        throw thrown instanceof Refusal ? new Refusal(thrown.kind, unknown) : unknown
      }
    }
  }

  /** Resolves when the view is newer than `revision`, or after a moment; false if the request has no time for that. */
  async wait(context: RequestContext, revision: number): Promise<boolean> {
    const {view} = this.parts
    if (context.remainingMs() <= 2 * againMs) return false
    const {stop: signal} = context
    await waitForView(this.parts, () => (view.revision > revision ? true : undefined), {timeoutMs: againMs, signal})
    return true
  }
}
