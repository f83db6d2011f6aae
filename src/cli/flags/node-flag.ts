import {custom} from '../parameters/flags.js'
import {integerIn} from '../parameters/integer-text.js'

/** A flag that takes a partition server: its id, or its address as `HOST:PORT` or as a `HOST` with a dot. See `nodeNamed`. */
export const nodeFlag = custom<number | string>({
  helpValue: 'ID|ADDRESS',
  parse: async (text, _context, {name}) => (/^[^-].*[.:]/.test(text) ? text : integerIn(text, `--${name}`, {min: 1})),
})

/** A number is a node id. Errors: USAGE. */
export function idOrName(text: string, parameter: string): number | string {
  return /^(?:-|\d*$)/.test(text) ? integerIn(text, parameter, {min: 1}) : text
}
