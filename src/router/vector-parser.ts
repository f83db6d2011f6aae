/**
 * Reads vectors into float32, from JSON arrays of numbers or from base64, in one pass over the elements. Most were read
 * with the body already (`http/json-vectors.ts`).
 *
 * A finite sum of squares proves that every element is finite, because the square of a float32 fits a double.
 * Normalisation needs the same sum.
 */
import type {VectorField} from '../engine/vectors/vector-field.js'
import {floatsOfBase64} from '../entity/base64-vector.js'
import {FloatList} from '../entity/float-list.js'
import {stringifyJson} from '../entity/json.js'
import {type CodedError, paramError} from '../errors/coded-error.js'

const elementsShownMax = 16
/** The rounding errors of a vector that was normalised in 32 bits. */
const unitTolerance = 1e-6
export const textHint = 'a text must be base64 of 32-bit floats'

/** How the vectors of a field are written. */
export type VectorFormat = Pick<VectorField, 'name' | 'length' | 'metric' | 'isNormalised'>

/** Reads the vector of a document. Throws PARAM_ERROR. */
export function parseVector(field: VectorFormat, value: unknown): Float32Array {
  const read = holdsFloatsOf(field, value) && value.floats.length === field.length ? value.floats : null
  if (read !== null && !field.isNormalised) return read
  const values = read ?? requireValues(field.name, FloatList.asWritten(value))
  if (values.length !== field.length) throw wrongLength(field, values)
  // Floats that were just decoded from base64 are checked and normalised in place.
  const vector = typeof value === 'string' && values instanceof Float32Array ? values : new Float32Array(field.length)
  readVector(field, values, 0, vector)
  return vector
}

/** Whether the floats that were read with the body can be used. Rounding would hide that a number is no byte of a binary vector. */
export function holdsFloatsOf({metric}: VectorFormat, value: unknown): value is FloatList {
  return value instanceof FloatList && metric !== 'Hamming'
}

/** Fills `target` with the vector that begins at position `from`, as the cluster keeps it. Throws PARAM_ERROR. */
export function readVector(field: VectorFormat, values: ArrayLike<unknown>, from: number, target: Float32Array): void {
  if (field.metric === 'Hamming') readBytes(values, from, target)
  else {
    const squares = readFloats(values, from, target)
    if (field.isNormalised) normalise(field.name, target, squares)
  }
}

/** A binary vector is written as integers of eight bits each. */
function readBytes(values: ArrayLike<unknown>, from: number, target: Float32Array): void {
  for (let index = 0; index < target.length; index++) {
    const value = values[from + index]
    if (typeof value !== 'bigint' && !Number.isInteger(value))
      throw paramError(`binary vector embedding can not to uint8 ${stringifyJson(value)}`)
    const byte = Number(value)
    if (byte < 0 || byte > 255) throw paramError(`binary vector embedding value overflows constant: ${value}`)
    target[index] = byte
  }
}

/** Rounds the values to float32, and returns the sum of their squares. */
function readFloats(values: ArrayLike<unknown>, from: number, target: Float32Array): number {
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

/** Scales the vector to length 1. Throws PARAM_ERROR for a zero vector, which has no direction. */
function normalise(field: string, vector: Float32Array, squares: number): void {
  if (squares === 0) throw paramError(`vector field:[${field}] can not be normalized, it is zero`)
  // Scaling a vector that has length 1 already would change its last bits, each time that it is exported and imported.
  if (Math.abs(squares - 1) < unitTolerance) return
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
  if (typeof value === 'object')
    throw paramError(`vector field ${field} embedding value should be arrry, but is: ${stringifyJson(value)}`)
  throw paramError(`field[${field}] value mismatch, value:[${value}] type:[VECTOR]`)
}

function wrongLength({name, length}: VectorFormat, values: ArrayLike<unknown>): CodedError {
  const more = values.length > elementsShownMax ? ' …' : ''
  const shownLength = Math.min(values.length, elementsShownMax)
  const shown = Array.from({length: shownLength}, (_, index) => stringifyJson(values[index])).join(' ')
  return paramError(
    `vector field:[${name}] embedding length has error, dimension in space is:[${length}] ` +
      `but input length:[${values.length}] vector embedding value:[${shown}${more}]`,
  )
}

/** JSON has no NaN and no infinity, but a number such as 1e39 becomes infinite in 32 bits. */
function notFinite(values: ArrayLike<unknown>, from: number, vector: Float32Array): CodedError {
  const index = vector.findIndex((element) => !Number.isFinite(element))
  return paramError(`vector embedding value index:[${index}], err:[ ${values[from + index]}] is nan or inf`)
}
