/** Checks for the functions that programs call. Types do not stop a caller in JavaScript, nor one who spreads an object. */
import {paramError} from './coded-error.js'

/** Throws PARAM_ERROR for a key or a number that `callee` would ignore. A key whose value is undefined is absent. */
export function requireOptions<Options extends object>(
  callee: string,
  options: Options,
  known: readonly (keyof Options & string)[],
): void {
  const takes = `it takes ${known.join(', ')}`
  if (typeof options !== 'object' || options === null || Symbol.iterator in options)
    throw paramError(`the options of ${callee} are not an object: ${takes}`)
  for (const [key, value] of Object.entries(options)) {
    if (value !== undefined && !known.some((name) => name === key))
      throw paramError(`${callee} has no option ${key}: ${takes}`)
    // JSON has only null for these, which a router takes for the default.
    if (typeof value === 'number' && !Number.isFinite(value)) throw paramError(`${callee}: ${key} cannot be ${value}`)
  }
}

/** Throws PARAM_ERROR if there are options after the last parameter. `map` and `forEach` add a position, which is none. */
export function requireArguments(callee: string, [first]: readonly unknown[]): void {
  if (first !== undefined && typeof first !== 'number') throw paramError(`${callee} got an argument more than it takes`)
}
