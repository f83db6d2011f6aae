import {stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {misuse} from '../../../errors/coded-error.js'
import type {Listing} from '../../session/listing.js'
import {MasterCalls} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import {cachePath} from '../entities/master-request.js'

export interface CachedSpace {
  readonly router: string
  /** The space in the router's cache. */
  readonly value: unknown
  readonly same: boolean
}

/** Compares the cached definition of a space in all routers that the target names. Errors: USAGE. */
export async function routerCache(session: Session, db: string, space: string): Promise<Listing<CachedSpace>> {
  const {connections, target, signal} = session
  if (target.routers === null) throw misuse(sentence`--router is missing`, sentence`example: --router 10.0.0.8:9001`)
  const [routers, access] = await Promise.all([connections.routerUrls(target.routers), connections.httpAccess()])
  const path = cachePath(db, space)
  const found: {router: string; value: unknown}[] = []
  const warnings: string[] = []
  for (const router of routers) {
    const calls = new MasterCalls({masters: [router], ...access, signal, kind: 'router'})
    try {
      found.push({router, value: (await calls.get(path)).data})
    } catch (thrown) {
      signal.throwIfAborted()
      // If no router answers, the command fails.
      if (warnings.length === routers.length - 1) throw thrown
      warnings.push((thrown as Error).message)
    }
  }
  const rows = found.map((each) => ({...each, same: stringifyJson(each.value) === stringifyJson(found[0]?.value)}))
  return {rows, source: null, warnings}
}
