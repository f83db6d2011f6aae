import {parseDate} from '../../entity/date.js'
import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'

/**
 * A point in time as operators type it: `2h-ago`, `90s-ago`, `14:02` (its last occurrence), `2026-08-01`,
 * `2026-08-01T14:02:30Z`.
 */

const unitMs: Readonly<Record<string, number>> = {s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000}
/** Other names of zones are ambiguous: CST is used in China and in America. */
const dateAndTime = /^\d{4}-\d{2}-\d{2}(?:[T ][\d:. ]+(?:[AP]M ?)?)?(?:Z|UTC|GMT)?(?:[+-][\d:]+)?$/i

/**
 * Returns wall-clock milliseconds, or null if the word is not a time. A time without a zone is in this machine's zone.
 */
export function timeNamed(word: string, nowMs: number): number | null {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?)([smhd])-ago$/.exec(word) ?? []
  if (count !== undefined) return sinceEpoch(nowMs - Number(count) * (unitMs[unit] ?? 0))
  const [, hours, minutes, seconds = '0'] = /^(\d{1,2}):(\d{2})(?::(\d{2}))?$/.exec(word) ?? []
  if (hours !== undefined && Number(hours) < 24 && Number(minutes) < 60 && Number(seconds) < 60) {
    // Subtracting 24 hours would be wrong, because a day may have 23 or 25.
    const daysAgo = (days: number) => {
      const day = new Date(nowMs)
      day.setDate(day.getDate() - days)
      return day.setHours(Number(hours), Number(minutes), Number(seconds), 0)
    }
    return daysAgo(0) <= nowMs ? daysAgo(0) : daysAgo(1)
  }
  // `Date.parse` would move 30 February into March, and take a date alone as UTC.
  if (!dateAndTime.test(word) || parseDate(word.slice(0, 10)) === null) return null
  return sinceEpoch(Date.parse(word.length === 10 ? `${word}T00:00` : word))
}

const sinceEpoch = (ms: number) => (ms >= 0 ? ms : null)

/** As `timeNamed`, but an invalid time is an error. Errors: USAGE. */
export function requireTime(word: string, nowMs: number): number {
  const ms = timeNamed(word, nowMs)
  if (ms !== null) return ms
  throw misuse(
    sentence`${word} is not a time`,
    sentence`examples: 2h-ago, 14:02, 2026-08-01T14:02, 2026-08-01T14:02+08:00`,
  )
}
