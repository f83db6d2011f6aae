/**
 * Decodes the scalar values that the versions up to 0.3 stored in zvec.
 *
 *     integer          a number; as a long if the field is nullable
 *     long, date       16 hex digits: the 64 bits with the sign bit flipped
 *     float, double    8 or 16 hex digits: the bits with the sign bit flipped, or all bits if the number is negative
 *     string           the text, with `%` and four hex digits for each UTF-16 unit that zvec could not take
 *     string array     such texts; an empty array is ["%"]
 *     null             "%-", alone or as the only element
 */
import type {FieldValue} from '../entity/document.js'
import {FieldType} from '../entity/field.js'

export type DecodeValue = (stored: unknown) => FieldValue

const noElement = '%'
const nullText = '%-'
const escapedUnit = /%([0-9a-f]{4})/g
const sign64 = 1n << 63n
const sign32 = 0x8000_0000
const view = new DataView(new ArrayBuffer(8))

const decoders = new Map<FieldType, DecodeValue>([
  [FieldType.int, (stored) => (typeof stored === 'number' ? stored : Number(decodeLong(stored)))],
  [FieldType.long, decodeLong],
  [FieldType.date, decodeLong],
  [FieldType.float, decodeFloat],
  [FieldType.double, decodeDouble],
  [FieldType.string, decodeZvecText],
  [FieldType.stringArray, decodeTexts],
])

/** Returns null for a type that is not scalar. The decoder throws on a value that no version has stored. */
export function zvecValueDecoder(type: FieldType, isNullable: boolean): DecodeValue | null {
  const decode = decoders.get(type)
  if (decode === undefined) return null
  if (!isNullable) return decode
  return (stored) => ((Array.isArray(stored) ? stored[0] : stored) === nullText ? null : decode(stored))
}

export function decodeZvecText(stored: unknown): string {
  if (typeof stored !== 'string') throw unexpected(stored, 'a text')
  return stored.replace(escapedUnit, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
}

function decodeTexts(stored: unknown): string[] {
  if (!Array.isArray(stored)) throw unexpected(stored, 'a list of texts')
  return stored[0] === noElement ? [] : stored.map(decodeZvecText)
}

function decodeLong(stored: unknown): bigint {
  return BigInt.asIntN(64, BigInt(`0x${hexDigits(stored, 16)}`) ^ sign64)
}

function decodeFloat(stored: unknown): number {
  const bits = Number.parseInt(hexDigits(stored, 8), 16)
  view.setUint32(0, bits < sign32 ? ~bits : bits ^ sign32)
  return view.getFloat32(0)
}

function decodeDouble(stored: unknown): number {
  const bits = BigInt(`0x${hexDigits(stored, 16)}`)
  view.setBigUint64(0, bits < sign64 ? ~bits : bits ^ sign64)
  return view.getFloat64(0)
}

function hexDigits(stored: unknown, count: number): string {
  if (typeof stored === 'string' && stored.length === count && /^[0-9a-f]+$/.test(stored)) return stored
  throw unexpected(stored, `${count} hex digits`)
}

function unexpected(stored: unknown, expected: string): Error {
  return new Error(`a column holds ${JSON.stringify(stored)?.slice(0, 40) ?? 'nothing'} instead of ${expected}`)
}
