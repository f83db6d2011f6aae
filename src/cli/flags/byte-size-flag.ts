import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {custom} from '../parameters/flags.js'
import {parseBytes} from './byte-size.js'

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
