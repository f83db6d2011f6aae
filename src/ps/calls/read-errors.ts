/** The errors of a replica's reads: values out of range, and the exceptions of its engine. */
import {limits} from '../../entity/limits.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import type {ErrorName} from '../../errors/codes.js'

/** Limit on the hits per query that one search may request, offset included. */
export const {max: hitsMax} = limits.hits

export function limitTooHigh(): CodedError {
  return paramError(
    `limit is out of range: a request reaches at most ${hitsMax} documents; read more with /document/scroll, or repeat a delete while its answer has "more"`,
  )
}

export function inRange(name: string, value: number, from: number, to: number): void {
  if (!Number.isSafeInteger(value) || value < from || value > to) throw paramError(`${name} ${value} is out of range`)
}

/** A replica that has met a damaged file declines the call, so that the caller asks another one. */
export function declinedIfDamaged(thrown: unknown): unknown {
  if (!isDamage(thrown)) return thrown
  return new CodedError('PARTITION_IS_INVALID', (thrown as Error).message, {retryable: true, cause: thrown})
}

export async function coded<T>(errorName: ErrorName, read: () => Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (thrown) {
    throw codedAs(errorName, thrown)
  }
}

/** Converts an engine's exception into an error for the client; a read has written nothing, so its outcome is `rejected`. */
export function codedAs(errorName: ErrorName, thrown: unknown): unknown {
  if (thrown instanceof CodedError) return declinedIfDamaged(thrown)
  return new CodedError(errorName, thrown instanceof Error ? thrown.message : String(thrown), {cause: thrown})
}
