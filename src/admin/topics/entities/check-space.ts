import type {SpaceRequest} from '../../../entity/space-request.js'
import {HttpFault} from '../../../http/envelope.js'
import {spaceRequest} from '../../../http/routes/master-bodies.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {originOf} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {type CreationRow, checkCreation, isCreatable, refusedSchema} from './creation-check.js'
import {createSpace} from './requests.js'
import type {SpaceName} from './space-row.js'

/**
 * Checks whether a space could be created, without changing anything. The exit status is `guardFailed` if the request
 * would be refused or delayed. Errors: USAGE, as in `createSpace`.
 */
export async function checkSpace(session: Session, name: SpaceName, text: string): Promise<Listing<CreationRow>> {
  const {body} = createSpace(name, text)
  const snapshot = await collectSnapshot(session)
  const {request, fault} = parseRequest(body, name)
  const rows = checkCreation(snapshot, name, request).map(
    (row): CreationRow => (row.check === 'schema' && fault !== null ? {...row, ...refusedSchema(fault)} : row),
  )
  return {rows, source: originOf(snapshot), warnings: [], exit: isCreatable(rows) ? 'ok' : 'guardFailed'}
}

/** Parses the body as a master does: a field of the wrong type is refused before any other check. */
function parseRequest(body: unknown, {space}: SpaceName): {request: SpaceRequest; fault: string | null} {
  try {
    return {request: spaceRequest(body), fault: null}
  } catch (thrown) {
    if (!(thrown instanceof HttpFault)) throw thrown
    return {request: {name: space, fields: null}, fault: thrown.message}
  }
}
