/**
 * Reads vectors into float32, from JSON arrays of numbers or from base64, in one pass over the elements. Most arrays were read
 * with the body already (`http/json-vectors.ts`).
 *
 * A finite sum of squares proves that every element is finite, because the square of a float32 fits a double.
 * Normalisation needs the same sum.
 */
import {floatsOfBase64} from '../entity/base64-vector.js'
import {FloatList} from '../entity/float-list.js'
import {stringifyJson} from '../entity/json.js'
import {type CodedError, paramError} from '../errors/coded-error.js'

const elementsShownMax = 16
export const textHint = 'a text must be base64 of 32-bit floats'

/**
 * Fills `target` with the values from position `from` on, rounded to float32. Returns the sum of squares. Throws
 * PARAM_ERROR.
 */
export function readVector(values: ArrayLike<unknown>, from: number, target: Float32Array): number {
  let squares = 0
  for (let index = 0; index < target.length; index++) {
    const value = values[from + index]
    if (typeof value === 'number') target[index] = value
    else if (typeof value === 'bigint') target[index] = Number(value)
    else throw paramError(`vector embedding can not to float 64 ${stringifyJson(value)}`)
    const rounded = target[index] ?? 0
    squares += rounded * rounded
  }
  if (!Number.isFinite(squares)) throw notFinite(values, from, target)
  return squares
}

/** Reads the vector of a document. Throws PARAM_ERROR. */
export function parseVector(field: string, value: unknown, dimension: number, normalised: boolean): Float32Array {
  const read = value instanceof FloatList && value.floats.length === dimension ? value.floats : null
  if (read !== null && !normalised) return read
  const values = read ?? requireValues(field, FloatList.asWritten(value))
  if (values.length !== dimension) throw wrongLength(field, values, dimension)
  const vector = new Float32Array(dimension)
  const squares = readVector(values, 0, vector)
  if (normalised) normalise(field, vector, squares)
  return vector
}

/** Scales the vector to length 1. Throws PARAM_ERROR for a zero vector, which has no direction. */
export function normalise(field: string, vector: Float32Array, squares: number): void {
  if (squares === 0) throw paramError(`vector field:[${field}] can not be normalized, it is zero`)
  const scale = 1 / Math.sqrt(squares)
  for (let index = 0; index < vector.length; index++) vector[index] = (vector[index] ?? 0) * scale
}

function requireValues(field: string, value: unknown): ArrayLike<unknown> {
  if (Array.isArray(value) && value.length > 0) return value
  const floats = typeof value === 'string' ? floatsOfBase64(value) : null
  if (floats !== null) return floats
  if (value === null || value === undefined) throw paramError(`field name [${field}] type is null`)
  if (typeof value === 'string') throw paramError(`parse param processString err :${field}; ${textHint}`)
  if (typeof value === 'boolean') throw paramError(`field:[${field}] value mismatch, type:[VECTOR]`)
  if (typeof value === 'object') {
    throw paramError(`vector field ${field} embedding value should be arrry, but is: ${stringifyJson(value)}`)
  }
  throw paramError(`field[${field}] value mismatch, value:[${value}] type:[VECTOR]`)
}

function wrongLength(field: string, values: ArrayLike<unknown>, dimension: number): CodedError {
  const more = values.length > elementsShownMax ? ' …' : ''
  const shownLength = Math.min(values.length, elementsShownMax)
  const shown = Array.from({length: shownLength}, (_, index) => stringifyJson(values[index])).join(' ')
  return paramError(
    `vector field:[${field}] embedding length has error, dimension in space is:[${dimension}] ` +
      `but input length:[${values.length}] vector embedding value:[${shown}${more}]`,
  )
}

/** JSON has no NaN and no infinity, but a number such as 1e39 becomes infinite in 32 bits. */
function notFinite(values: ArrayLike<unknown>, from: number, vector: Float32Array): CodedError {
  const index = vector.findIndex((element) => !Number.isFinite(element))
  return paramError(`vector embedding value index:[${index}], err:[ ${values[from + index]}] is nan or inf`)
}
