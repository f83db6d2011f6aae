import {unchanged} from '../meta/repository.js'
import type {Call, Dependencies} from './dependencies.js'
import {onEach, requireValues} from './servers/partition-servers.js'

/**
 * Deletes locks that have no holder: those without a lease, and those whose lease has ended. A lock that is held stays,
 * because its holder would continue without it. Returns the deleted keys.
 */
export async function cleanLocks({repository}: Dependencies, call: Call): Promise<string[]> {
  const {store, keys} = repository
  const {kvs} = await store.range(keys.lockPrefix, {signal: call.signal})
  const outcomes = await onEach(kvs, async (lock) => {
    if (lock.lease !== null && (await store.leaseTimeToLive(lock.lease, {signal: call.signal})) !== null) return null
    const {succeeded} = await store.transact(
      {compare: [unchanged(lock)], then: [{type: 'delete', key: lock.key}]},
      call,
    )
    return succeeded ? lock.key : null
  })
  return requireValues(outcomes).filter((key) => key !== null)
}
