import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {custom} from '../parameters/flags.js'

const unitMs: Readonly<Record<string, number>> = {ms: 1, s: 1_000, m: 60_000, h: 3_600_000}

/** Accepts `500ms`, `10s`, `1.5m`, `2h`, or seconds without a unit; returns null for anything else. */
export function parseDurationMs(text: string): number | null {
  const [, number, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text) ?? []
  const factor = unitMs[unit]
  return number === undefined || factor === undefined ? null : Number(number) * factor
}

/** A flag that takes a duration above 0. */
export const duration = custom<number>({
  helpValue: '10s',
  parse: async (text, _context, {name}) => {
    const ms = parseDurationMs(text)
    if (ms !== null && ms > 0) return ms
    throw new CodedError('USAGE', sentence`--${name} ${text} is not a duration`, {
      hint: sentence`examples: 500ms, 10s, 2m`,
    })
  },
})
