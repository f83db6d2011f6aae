/** The `_id` of a document: as the client wrote it, or a new one. */
import {Buffer} from 'node:buffer'
import {asText} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {Random} from '../env/random.js'
import {paramError} from '../errors/coded-error.js'

const {max: idBytesMax} = limits.id

/** Null if the document needs a new id. Throws PARAM_ERROR. */
export function readDocumentId(value: unknown): string | null {
  if (value === undefined || value === null || value === '') return null
  if (typeof value === 'string') {
    if (value.length * 3 > idBytesMax && Buffer.byteLength(value) > idBytesMax)
      throw paramError(`string field _id length should less than ${idBytesMax}`)
    return value
  }
  if (typeof value === 'number' && Number.isFinite(value)) return plainDecimal(value)
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value)
  throw paramError(`field[_id] value mismatch, value:[${asText(value)}] type:[STRING]`)
}

/**
 * A random signed 64-bit integer. Vearch's ids have the same distribution: the XOR of both halves of the MD5 of a random
 * UUID.
 */
export function newDocumentId(random: Random): string {
  return Buffer.from(random.bytes(8)).readBigInt64BE().toString()
}

/** Writes a number without an exponent, as Go's `cast.ToString` does. */
function plainDecimal(value: number): string {
  const text = String(value)
  const [mantissa = '', exponent] = text.split('e')
  if (exponent === undefined) return text
  if (Number(exponent) > 0) return BigInt(value).toString()
  const [sign, whole = '', fraction = ''] = /^(-?)(\d)(?:\.(\d+))?$/.exec(mantissa)?.slice(1) ?? []
  return `${sign}0.${'0'.repeat(-Number(exponent) - 1)}${whole}${fraction}`
}
