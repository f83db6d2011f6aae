import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'

export interface Bounds {
  readonly min?: number
  readonly max?: number
}

/** Errors: USAGE, which names the parameter as `parameter`. */
export function integerIn(text: string, parameter: string, bounds: Bounds): number {
  const {min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER} = bounds
  if (!/^-?\d+$/.test(text)) throw misuse(sentence`${parameter}: expected an integer but received: ${text}`)
  const value = Number(text)
  if (value < min) {
    throw misuse(sentence`${parameter}: expected an integer greater than or equal to ${min} but received: ${text}`)
  }
  if (value > max) {
    throw misuse(sentence`${parameter}: expected an integer less than or equal to ${max} but received: ${text}`)
  }
  return value
}
