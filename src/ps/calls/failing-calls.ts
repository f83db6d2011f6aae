/**
 * Detects streaks of failed or hung calls, by replica and kind of call, whatever their cause. A streak ends with a call that
 * succeeds, or after `windowMs` without a failure.
 */
import type {PartitionId} from '../../entity/ids.js'
import type {FailingCalls} from '../../entity/symptoms.js'
import type {Clock} from '../../env/clock.js'
import type {CodedError} from '../../errors/coded-error.js'
import type {ErrorName} from '../../errors/codes.js'

/** A streak is reported once it has lasted this long, and until its last failure is this old. */
const windowMs = 10_000
const countMin = 3
/** Timeouts shorter than this are not blamed on the server. */
const patienceMsMin = 200

/** These errors do not count, because the replica already reports the states that cause them. */
const ofStates: ReadonlySet<ErrorName> = new Set([
  'PARTITION_NOT_LEADER',
  'PARTITION_NO_LEADER',
  'PARTITION_IS_CLOSED',
  'PARTITION_IS_INVALID',
])

export interface FailedCall {
  readonly partition: PartitionId
  readonly call: string
  readonly startedAtMs: number
  readonly error: CodedError
  /** It may continue after its caller has timed out. */
  readonly work: Promise<unknown>
}

interface Streak {
  readonly sinceMs: number
  lastAtMs: number
  count: number
  unended: number
  error: string
}

export class CallFailures {
  readonly #streaks = new Map<PartitionId, Map<string, Streak>>()

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {}

  succeeded(partition: PartitionId, call: string): void {
    const streaks = this.#streaks.get(partition)
    if (streaks?.delete(call) && streaks.size === 0) this.#streaks.delete(partition)
  }

  failed({partition, call, startedAtMs, error, work}: FailedCall): void {
    const nowMs = this.clock.nowMs()
    if (!isOfServer(error, nowMs - startedAtMs)) return
    const streaks = this.#streaks.get(partition) ?? new Map<string, Streak>()
    const known = streaks.get(call)
    const fresh = {sinceMs: startedAtMs, lastAtMs: nowMs, count: 0, unended: 0, error: ''}
    const streak = known !== undefined && goesOn(known, startedAtMs) ? known : fresh
    streak.lastAtMs = nowMs
    streak.error = error.message
    streak.count++
    streak.unended++
    const ended = () => streak.unended--
    work.then(ended, ended)
    this.#streaks.set(partition, streaks.set(call, streak))
  }

  of(partition: PartitionId): FailingCalls[] {
    const nowMs = this.clock.nowMs()
    return [...(this.#streaks.get(partition) ?? [])].flatMap(([call, streak]) => {
      const {sinceMs, lastAtMs, count, unended, error} = streak
      const isLong = unended > 0 ? nowMs - sinceMs >= windowMs : count >= countMin && lastAtMs - sinceMs >= windowMs
      return isLong && goesOn(streak, nowMs) ? [{call, count, for_ms: Math.round(nowMs - sinceMs), error}] : []
    })
  }
}

function goesOn({unended, lastAtMs}: Streak, atMs: number): boolean {
  return unended > 0 || atMs - lastAtMs <= windowMs
}

/** Whether the server is to blame for the error. Client errors are not retryable, so they do not count. */
function isOfServer({errorName, retryable, facts}: CodedError, tookMs: number): boolean {
  if (errorName === 'TIMEOUT') return tookMs >= patienceMsMin
  // No state tells of a repartitioning that has stopped at its last step.
  return errorName === 'INTERNAL_ERROR' || facts.replaced === true || (retryable && !ofStates.has(errorName))
}
