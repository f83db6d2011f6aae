import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {Session} from '../../session/session.js'
import {pollSnapshots} from '../../snapshot/collect-snapshot.js'
import {type Health, healthOf} from './health.js'

/** Resolves as soon as the cluster has the wanted health. Errors: NOT_YET when the session's time is up. */
export async function waitHealthy(session: Session, wanted: 'ok' | 'degraded'): Promise<Health> {
  let state = 'its metadata cannot be read'
  const reached = await pollSnapshots(session, (snapshot) => {
    const health = healthOf(snapshot)
    state = health.word
    return state === 'OK' || (state === 'DEGRADED' && wanted === 'degraded') ? health : null
  })
  if (reached !== null) return reached
  session.options.interrupt.throwIfAborted()
  throw new CodedError('NOT_YET', sentence`the cluster is not ${wanted}: ${state}`, {
    hint: sentence`vearchctl health --explain says why; to wait longer: --timeout 10m`,
  })
}
