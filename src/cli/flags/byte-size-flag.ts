import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {custom} from '../parameters/flags.js'

/** Errors: USAGE. */
export const byteSize = custom<number>({
  helpValue: '20MB',
  parse: async (written, _context, {name}) => {
    const bytes = parseBytes(written)
    if (bytes !== null) return bytes
    throw new CodedError('USAGE', sentence`--${name} ${written} is not a size`, {
      hint: sentence`examples: 500KB, 20MB, 1GB`,
    })
  },
})

const units: Readonly<Record<string, number>> = {'': 1, B: 1, KB: 1_000, MB: 1_000_000, GB: 1_000_000_000}

/** Accepts `500KB`, `20MB`, `1GB` or a number of bytes; returns null for anything else. */
function parseBytes(text: string): number | null {
  const [, digits = '', unit = ''] = /^([1-9]\d{0,9})\s*([KMG]?B?)$/i.exec(text) ?? []
  const factor = units[unit.toUpperCase().replace(/^([KMG])$/, '$1B')]
  return digits === '' || factor === undefined ? null : Number(digits) * factor
}
