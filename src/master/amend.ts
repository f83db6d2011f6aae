/** Optimistic concurrency for the master's records: read, decide, and write with a compare-and-swap. */
import {CodedError} from '../errors/coded-error.js'
import {absent, putRecord, type Stored, unchanged} from '../meta/repository.js'
import type {CallOptions, MetaStore, Transaction} from '../meta/store.js'

/** After this many conflicts, the cause is something other than concurrent writers. */
const attemptsMax = 64

/** Conditions and operations that become part of a larger transaction. */
export type ConditionalWrite = Required<Pick<Transaction, 'compare' | 'then'>>

/** A conditional write, and the result of the amendment. */
export interface Amendment<T> {
  /** Null when there is nothing to change. */
  readonly transaction: Transaction | null
  readonly result: T
}

/**
 * Read-modify-write: runs `decide`, commits its transaction, and retries on a conflict. Errors that `decide` throws reach the
 * caller. Other errors: those of the store; META_REFUSED (rejected) if every attempt had a conflict.
 */
export async function amend<T>(
  store: MetaStore,
  options: CallOptions,
  decide: () => Promise<Amendment<T>>,
): Promise<T> {
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    options.signal?.throwIfAborted()
    const {transaction, result} = await decide()
    if (transaction === null || (await store.transact(transaction, options)).succeeded) return result
  }
  throw new CodedError(
    'META_REFUSED',
    `another request changed the metadata first, ${attemptsMax} times in a row; try again`,
    {retryable: true},
  )
}

/** The compare-and-swap condition that a record is unchanged since it was read, or is still absent. */
export function asRead<T>(key: string, stored: Stored<T> | null): NonNullable<Transaction['compare']> {
  return stored === null ? [absent(key)] : [unchanged(stored)]
}

/** The amendment that replaces a record, unless it has changed since it was read. Its result is the new value. */
export function replacing<T>(stored: Stored<T>, value: T): Amendment<T> {
  return {transaction: {compare: [unchanged(stored)], then: [putRecord(stored.key, value)]}, result: value}
}

/** The amendment that deletes a record and the keys that go with it, unless it has changed since it was read. */
export function deleting(stored: Stored<unknown>, ...others: readonly string[]): Amendment<void> {
  const then = [stored.key, ...others].map((key) => ({type: 'delete', key}) as const)
  return {transaction: {compare: [unchanged(stored)], then}, result: undefined}
}
