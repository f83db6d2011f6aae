import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {HttpCall} from '../../session/http-call.js'
import {objectsIn} from '../../session/loose-json.js'
import type {MasterReply} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'

/**
 * Asks a master what the routers and partition servers are doing. Errors: GUARD_FAILED for a snapshot file;
 * METHOD_NOT_IMPLEMENT if the masters do not have this; those of the masters.
 */
export async function askMasters(
  session: Session,
  path: string,
  {method = 'GET', until}: {readonly method?: HttpCall['method']; readonly until?: AbortSignal} = {},
): Promise<MasterReply> {
  session.requireLive(sentence`a snapshot or an old revision has no requests`)
  const masters = await session.masters()
  try {
    return await masters.call(method, path, undefined, until)
  } catch (thrown) {
    // A master without the route answers 404 in plain text, which is not an answer of its API.
    if (!(thrown instanceof CodedError) || !/status 404, not a master/.test(thrown.detail)) throw thrown
    await session.require('listRequests')
    throw new CodedError('METHOD_NOT_IMPLEMENT', sentence`the masters do not know what the nodes are doing`, {
      cause: thrown,
      hint: sentence`they run an older version or original Vearch: vearchctl context test`,
    })
  }
}

/** A warning for each router and server that did not answer. */
export function unheardWarnings(data: unknown): Text[] {
  return objectsIn(data, 'errors').map(({role, node, error}) =>
    role === 'router'
      ? sentence`no response from router ${String(node)}: ${String(error)}`
      : sentence`no response from node ${String(node)}: ${String(error)}`,
  )
}
