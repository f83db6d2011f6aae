/**
 * Says where in its batch a refused document is, and what its field would take. Vearch's own text, which names neither,
 * stays at the beginning, because clients look for it.
 */

import {nearestName} from '../config/nearest.js'
import {FieldType, type SpaceProperty} from '../entity/field.js'
import {shortened} from '../entity/sentence.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {VectorFormat} from './vector-parser.js'

type Properties = Readonly<Record<string, SpaceProperty>>

/** A refused value may be as long as the body. */
const detailShownMax = 400
const idShownMax = 100
const fieldsShownMax = 20
/** Seconds since 1970 beyond this are in the year 5138; milliseconds are in 1973. */
const secondsMax = 1e11

/** Adds to an error what a field takes. `vector` describes it if it is a vector field. */
export function withExpectation(
  thrown: unknown,
  field: string,
  value: unknown,
  properties: Properties,
  vector?: VectorFormat,
): unknown {
  if (!(thrown instanceof CodedError)) return thrown
  const property = Object.hasOwn(properties, field) ? properties[field] : undefined
  const advice =
    property === undefined
      ? namesLike(field, properties)
      : `${field} takes ${vector === undefined ? taken(property, value) : arrayOf(vector)}`
  return paramError(`${shortened(thrown.detail, detailShownMax)}; ${advice}`, {cause: thrown})
}

/** Adds to an error the position of the document and its `_id`. */
export function withPlace(thrown: unknown, position: number, id: unknown): unknown {
  if (!(thrown instanceof CodedError)) return thrown
  const named =
    typeof id === 'string' || typeof id === 'number' ? `, _id ${shortened(JSON.stringify(id), idShownMax)}` : ''
  return new CodedError(thrown.errorName, `${thrown.detail}; see documents[${position}]${named}`, {cause: thrown})
}

/** The field that a wrong name may stand for, or those that there are. */
export function namesLike(field: string, properties: Properties): string {
  const names = Object.keys(properties)
  const nearest = names.find((name) => name.toLowerCase() === field.toLowerCase()) ?? nearestName(field, names)
  if (nearest !== null) return `did you mean ${nearest}?`
  const more = names.length > fieldsShownMax ? ', …' : ''
  return `the space has ${names.slice(0, fieldsShownMax).join(', ')}${more}`
}

function arrayOf({length, metric}: VectorFormat): string {
  return `an array of ${length} ${metric === 'Hamming' ? `integers from 0 to 255, for its ${8 * length} bits` : 'numbers'}`
}

function taken({field_type: type}: SpaceProperty, value: unknown): string {
  if (value === null) return `${scalars[type]}; leave it out where there is none, or make the field nullable`
  const isMillis = type === FieldType.date && typeof value === 'number' && Math.abs(value) > secondsMax
  return isMillis ? `${scalars[type]}; ${value} looks like milliseconds, so divide it by 1000` : `${scalars[type]}`
}

const scalars: Readonly<Record<number, string>> = {
  [FieldType.int]: 'a whole number of 32 bits',
  [FieldType.long]: 'a whole number of 64 bits',
  [FieldType.float]: 'a number of 32 bits',
  [FieldType.double]: 'a number',
  [FieldType.bool]: 'true or false',
  [FieldType.json]: 'any JSON value',
  [FieldType.string]: 'a string',
  [FieldType.stringArray]: 'an array of strings',
  [FieldType.date]: 'seconds since 1970, or text such as "2024-04-01T08:00:00Z"',
}
