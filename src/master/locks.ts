import type {KeyValue} from '../meta/store.js'
import type {Call, Dependencies} from './dependencies.js'
import {onEach} from './servers/partition-servers.js'

/**
 * Deletes locks that have no holder: those without a lease, and those whose lease has ended. A lock that is held stays,
 * because its holder would continue without it. Returns the deleted keys.
 */
export async function cleanLocks({repository}: Dependencies, call: Call): Promise<string[]> {
  const {store, keys} = repository
  const {kvs} = await store.range(keys.lockPrefix, {signal: call.signal})
  const outcomes = await onEach(kvs, async (lock) => {
    if (await isHeld(lock)) return false
    const compare = [{key: lock.key, target: 'modRevision', equals: lock.modRevision} as const]
    return (await store.transact({compare, then: [{type: 'delete', key: lock.key}]}, call)).succeeded
  })
  return kvs.filter((_, position) => isDeleted(outcomes[position])).map(({key}) => key)

  async function isHeld({lease}: KeyValue): Promise<boolean> {
    return lease !== null && (await store.leaseTimeToLive(lease, {signal: call.signal})) !== null
  }
}

function isDeleted(outcome: {readonly ok: boolean; readonly value?: boolean} | undefined): boolean {
  return outcome?.ok === true && outcome.value === true
}
