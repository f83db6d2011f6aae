/**
 * Reads a JSON value as the number that a field stores. Documents and filters share these functions. Each throws a
 * RangeError with the reason if the value is not valid for its type.
 */
import {nanosPerSecond, parseDate} from './date.js'

const int32 = {min: -(2 ** 31), max: 2 ** 31 - 1}
const int64 = {min: -(2n ** 63n), max: 2n ** 63n - 1n}

export function readInt(value: unknown): number {
  const integer = typeof value === 'bigint' ? Number(value) : value
  if (typeof integer !== 'number' || !Number.isInteger(integer)) throw new RangeError('it is not an integer')
  if (integer < int32.min || integer > int32.max) throw new RangeError('it does not fit 32 bits')
  return integer
}

export function readLong(value: unknown): bigint {
  if (typeof value === 'bigint') return within64Bits(value)
  if (typeof value !== 'number' || !Number.isInteger(value)) throw new RangeError('it is not an integer')
  return within64Bits(BigInt(value))
}

export function readDouble(value: unknown): number {
  const double = typeof value === 'bigint' ? Number(value) : value
  if (typeof double !== 'number') throw new RangeError('it is not a number')
  if (!Number.isFinite(double)) throw new RangeError('it is not finite')
  return double
}

/** The value as the field stores it: rounded to 32 bits. */
export function readFloat(value: unknown): number {
  const rounded = Math.fround(readDouble(value))
  if (!Number.isFinite(rounded)) throw new RangeError('it does not fit a 32-bit float')
  return rounded
}

/** Nanoseconds since the epoch, from whole seconds or from a date as text. */
export function readDate(value: unknown): bigint {
  const nanos = typeof value === 'string' ? parseDate(value) : readLong(value) * nanosPerSecond
  if (nanos === null) throw new RangeError(`unable to parse date: ${value}`)
  return within64Bits(nanos, `, which hold ${dateRange}`)
}

export const dateRange = 'dates from 1677-09-22 to 2262-04-11'

function within64Bits(value: bigint, more = ''): bigint {
  if (value < int64.min || value > int64.max) throw new RangeError(`it does not fit 64 bits${more}`)
  return value
}

/** A float32 preserves any six decimal digits, and nine digits identify every float32. */
const digitsMin = 6
const digitsMax = 9
/** Up to this value, every integer is a float32. */
const integersEnd = 2 ** 24

/** The double with the fewest digits that still identify the float32: 0.1 instead of 0.10000000149011612. */
export function shortest(float: number): number {
  if (Number.isInteger(float) && Math.abs(float) <= integersEnd) return float
  // Rounding by multiplication is tried first, because it costs less than a conversion through text.
  let scale = 10 ** digitsMin
  for (let magnitude = Math.abs(float); magnitude >= 1; magnitude /= 10) scale /= 10
  for (let digits = digitsMin; digits <= digitsMax && scale >= 1; digits++, scale *= 10) {
    const rounded = Math.round(float * scale) / scale
    if (Math.fround(rounded) === float) return rounded
  }
  for (let digits = digitsMin; digits < digitsMax; digits++) {
    const rounded = Number(float.toPrecision(digits))
    if (Math.fround(rounded) === float) return rounded
  }
  return Number(float.toPrecision(digitsMax))
}
