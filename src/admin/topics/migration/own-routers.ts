/** `--router` or a context can name a router of another cluster, which may have spaces of the same names. */
import {sentence} from '../../../entity/sentence.js'
import {isSameSpace} from '../../../entity/space.js'
import {refused, tolerating} from '../../../errors/coded-error.js'
import type {Metadata} from '../../session/records/metadata.js'
import type {Session} from '../../session/session.js'
import {each, inNodeTime} from '../../snapshot/asking.js'
import {routerCalls, routerUrls} from '../documents/router-calls.js'
import {cachePath} from '../entities/master-request.js'
import type {SpaceName} from '../entities/space-row.js'

/** Throws GUARD_FAILED if a router has one of the spaces, and the metadata has another or none. A router that does not answer passes. */
export async function requireOwnRouters(session: Session, metadata: Metadata, spaces: readonly SpaceName[]) {
  if (session.target.routers === null) return
  await each(await routerUrls(session), async (router) => {
    const calls = await routerCalls(session, [router])
    const foreign = async (until: AbortSignal) => {
      for (const {db, space} of spaces) {
        const reply = await calls
          .call('GET', cachePath(db, space), undefined, until)
          .catch(() => until.throwIfAborted())
        // The name may be an alias there, so the record is looked up by its id.
        const record = metadata.spaces.get(Object(reply?.data).id)?.value
        if (reply?.data && !(record && isSameSpace(record, Object(reply.data)))) return `${db}/${space}`
      }
      return null
    }
    const name = await inNodeTime(session, foreign).catch(tolerating('TIMEOUT', null))
    if (name !== null)
      throw refused(
        sentence`router ${router} is not of the cluster at ${metadata.place}: it has another space ${name}`,
        sentence`--router applies to the target; the routers of the source come from its context`,
      )
  })
}
