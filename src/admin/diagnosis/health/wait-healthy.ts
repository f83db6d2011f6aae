import {sentence} from '../../../entity/sentence.js'
import {CodedError, isError} from '../../../errors/coded-error.js'
import type {Session} from '../../session/session.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {type Health, healthOf} from './health.js'

const everyMs = 500

/** Resolves as soon as the cluster has the wanted health. Errors: NOT_YET when the session's time is up. */
export async function waitHealthy(session: Session, wanted: 'ok' | 'degraded'): Promise<Health> {
  const {env, signal, options} = session
  let last: Health | null = null
  while (!signal.aborted) {
    try {
      last = healthOf(await collectSnapshot(session))
      if (last.word === 'OK' || (last.word === 'DEGRADED' && wanted === 'degraded')) return last
    } catch (thrown) {
      // The metadata may become readable again during the wait.
      if (!isError(thrown, 'META_UNREACHABLE') && !signal.aborted) throw thrown
    }
    await env.clock.sleep(everyMs, signal).catch(() => {})
  }
  options.interrupt.throwIfAborted()
  const state = last?.word ?? 'its metadata cannot be read'
  throw new CodedError('NOT_YET', sentence`the cluster is not ${wanted}: ${state}`, {
    hint: sentence`vearchctl health --explain says why; to wait longer: --timeout 10m`,
  })
}
