import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {custom} from '../parameters/flags.js'
import {parseDurationMs} from './duration.js'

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
