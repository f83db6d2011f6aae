/**
 * Forgets a router that crashed and will not come back. Until then `health` and `doctor` report it, because its record
 * outlives its registration. A router that is stopped deletes the record itself.
 */
import {sentence} from '../../../entity/sentence.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import {type PreparedAction, recordChange} from './prepared-action.js'
import {registrationOf} from './registered.js'

export interface ForgottenRouter {
  readonly address: string
}

/** Errors: NOT_FOUND, GUARD_FAILED. */
export async function forgetRouter(meta: MetaReading, address: string): Promise<PreparedAction<ForgottenRouter>> {
  const {keys} = meta
  const key = keys.startedRouter(address)
  const [before, registered] = [await meta.get(key), await registrationOf(meta, address)]
  if (before === null) throw notFound(sentence`no router was started at ${address}`, 'vearchctl router list')
  if (registered !== null) {
    throw refused(
      sentence`the router at ${address} is registered`,
      sentence`stop it, or wait until its lease has ended`,
    )
  }
  const action = `router forget ${address}`
  return recordChange({action, step: `forget router ${address}`, row: {address}}, {key, before, after: null})
}
