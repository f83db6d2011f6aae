/** Flags and words whose text is parsed into a value: durations, sizes, ports, nodes and ids. */

import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'
import {custom, integer} from '../parameters/flags.js'
import {integerIn} from '../parameters/integer-text.js'

const unitMs: Readonly<Record<string, number>> = {ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000}

/** Accepts `500ms`, `10s`, `1.5m`, `2h`, `7d`, or seconds without a unit; returns null for anything else. */
export function parseDurationMs(text: string): number | null {
  const [, number, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(text) ?? []
  const factor = unitMs[unit]
  return number === undefined || factor === undefined ? null : Number(number) * factor
}

/** A flag that takes a duration above 0. */
export const duration = custom<number>({
  helpValue: '10s',
  parse: async (text, _context, {name}) => {
    const ms = parseDurationMs(text)
    if (ms !== null && ms > 0) return ms
    throw misuse(sentence`--${name} ${text} is not a duration`, sentence`examples: 500ms, 10s, 2m`)
  },
})

const unitBytes: Readonly<Record<string, number>> = {K: 1_000, M: 1_000_000, G: 1_000_000_000}

/** Accepts `500KB`, `20MB`, `1GB` or a number of bytes. Errors: USAGE. */
export const byteSize = custom<number>({
  helpValue: '20MB',
  parse: async (written, _context, {name}) => {
    const [, digits, prefix = ''] = /^([1-9]\d{0,9})\s*([KMG]?)B?$/i.exec(written) ?? []
    if (digits !== undefined) return Number(digits) * (unitBytes[prefix.toUpperCase()] ?? 1)
    throw misuse(sentence`--${name} ${written} is not a size`, sentence`examples: 500KB, 20MB, 1GB`)
  },
})

/** A flag that takes a TCP port. */
export const portFlag = (options: {readonly description: string}) =>
  integer({...options, min: 1, max: 65_535, helpValue: 'PORT'})

/** A flag that takes a partition server: its id, or its address as `HOST:PORT` or as a `HOST` with a dot. See `nodeNamed`. */
export const nodeFlag = custom<number | string>({
  helpValue: 'ID|ADDRESS',
  parse: async (text, _context, {name}) => (/^[^-].*[.:]/.test(text) ? text : integerIn(text, `--${name}`, {min: 1})),
})

/** A number is a node id. Errors: USAGE. */
export function idOrName(text: string, parameter: string): number | string {
  return /^(?:-|\d*$)/.test(text) ? integerIn(text, parameter, {min: 1}) : text
}

/** Parses the ids given as words of the command line. Errors: USAGE. */
export function wordIds(words: readonly string[]): number[] {
  return words.map((word) => {
    if (/^[1-9]\d{0,15}$/.test(word)) return Number(word)
    throw misuse(sentence`${word} is not an id`, sentence`examples: 3 4 7`)
  })
}
