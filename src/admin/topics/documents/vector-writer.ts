/**
 * Writes vectors into the JSON of documents: as arrays, which every router takes, or as base64, which takes the tool and the router
 * less time.
 */
import {base64OfFloats, floatsOfBase64} from '../../../entity/base64-vector.js'
import {shortest} from '../../../entity/field-number.js'
import {sentence} from '../../../entity/sentence.js'
import {CellFault} from './document-schema.js'

/** Throws a CellFault unless the vector has its dimension and only finite numbers. */
export type VectorWriter = (vector: ArrayLike<unknown>, dimension: number) => string

export const vectorArray: VectorWriter = (vector, dimension) => {
  checkVector(vector, dimension)
  return `[${Array.from(vector, elementText).join(',')}]`
}

export const vectorBase64: VectorWriter = (vector, dimension) => {
  checkVector(vector, dimension)
  const floats = new Float32Array(dimension)
  for (let index = 0; index < dimension; index++) floats[index] = Number(vector[index])
  return `"${base64OfFloats(floats)}"`
}

/** The vector as an array again, for people. */
export function asArray(vector: unknown): unknown {
  const floats = typeof vector === 'string' ? floatsOfBase64(vector) : null
  return floats === null ? vector : Array.from(floats, shortest)
}

/** With the fewest digits that still identify a 32-bit float, if it is one. */
function elementText(element: unknown): string {
  if (typeof element !== 'number') return String(element)
  if (Object.is(element, -0)) return '-0'
  return String(Math.fround(element) === element ? shortest(element) : element)
}

function checkVector(vector: ArrayLike<unknown>, dimension: number): void {
  if (vector.length !== dimension)
    throw new CellFault(sentence`it has ${vector.length} numbers, and the field has ${dimension} dimensions`)
  for (let index = 0; index < vector.length; index++) {
    const value = vector[index]
    if (typeof value === 'number' ? Math.abs(value) <= floatMax : typeof value === 'bigint') continue
    throw new CellFault(
      sentence`element ${index + 1} is ${String(value).slice(0, 40)}, not a number that fits a 32-bit float`,
    )
  }
}

const floatMax = 3.4028235677973366e38
