/** Finds out which product a session talks to, from the sources that its command uses anyway. */
import {isObject} from '../../../entity/json.js'
import {withTimeout} from '../../../env/tasks/with-timeout.js'
import type {MetaReading} from '../../../meta/reading.js'
import {recordsUnder} from '../records/records.js'
import type {Session} from '../session.js'
import {type Product, productAmong, productOf, productOfBuild} from './product.js'

/**
 * `meta` is null for a command that has not read the metadata, and may have no access to it. Masters that the operator has named are
 * asked in any case, because they may belong to another cluster than the metadata. Errors: those of the only source.
 */
export async function identify(session: Session, meta: MetaReading | null): Promise<Product | null> {
  // The dry run of such a command must work even if no master answers.
  if (meta === null) return session.options.isDryRun ? ofMastersWithinTimeout(session) : ofMasters(session)
  const {keys} = meta
  const prefixes = [keys.serverPrefix, keys.failServerPrefix, keys.startedServerPrefix, keys.memberPrefix]
  const recorded = productOf(await recordsUnder(meta, prefixes))
  if (recorded?.name === 'Vearch' || session.target.masters === null || !session.isLive) return recorded
  return productAmong([recorded, await ofMastersWithinTimeout(session)])
}

/** Null if no master answers within `--node-timeout`. */
async function ofMastersWithinTimeout(session: Session): Promise<Product | null> {
  return withTimeout(session.env, session.options.nodeTimeoutMs, (until) => ofMasters(session, until)).catch(() => null)
}

async function ofMasters(session: Session, until?: AbortSignal): Promise<Product | null> {
  const {data} = await session.aboutMasters(until)
  return isObject(data) ? productOfBuild(data.version) : null
}
