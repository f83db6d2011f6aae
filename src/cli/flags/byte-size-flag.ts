import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {custom} from '../parameters/flags.js'

const unitBytes: Readonly<Record<string, number>> = {K: 1_000, M: 1_000_000, G: 1_000_000_000}

/** Accepts `500KB`, `20MB`, `1GB` or a number of bytes. Errors: USAGE. */
export const byteSize = custom<number>({
  helpValue: '20MB',
  parse: async (written, _context, {name}) => {
    const [, digits, prefix = ''] = /^([1-9]\d{0,9})\s*([KMG]?)B?$/i.exec(written) ?? []
    if (digits !== undefined) return Number(digits) * (unitBytes[prefix.toUpperCase()] ?? 1)
    throw new CodedError('USAGE', sentence`--${name} ${written} is not a size`, {
      hint: sentence`examples: 500KB, 20MB, 1GB`,
    })
  },
})
