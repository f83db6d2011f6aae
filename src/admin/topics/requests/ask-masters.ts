import {isObject} from '../../../entity/json.js'
import type {ServedBy} from '../../../entity/request-record.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {HttpCall} from '../../session/http-call.js'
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
    throw isUnknownRoute(thrown) ? unsupported(thrown) : thrown
  }
}

/** A master without the route answers 404 in plain text, which is not an answer of its API. */
function isUnknownRoute(thrown: unknown): boolean {
  return thrown instanceof CodedError && /status 404, not a master/.test(thrown.detail)
}

function unsupported(cause: unknown): CodedError {
  return new CodedError('METHOD_NOT_IMPLEMENT', sentence`the masters do not know what the nodes are doing`, {
    cause,
    hint: sentence`they run an older version or original Vearch: vearchctl context test`,
  })
}

/** Names the processes that did not answer. */
export function unheardIn(data: unknown): (ServedBy & {readonly error: string})[] {
  const errors = isObject(data) && Array.isArray(data.errors) ? (data.errors as readonly unknown[]) : []
  return errors.filter(isObject).map(({role, node, error}) => ({
    role: role === 'router' ? 'router' : 'ps',
    node: String(node),
    error: String(error),
  }))
}

export function unheardWarnings(data: unknown): Text[] {
  return unheardIn(data).map(({role, node, error}) =>
    role === 'ps'
      ? sentence`no response from node ${node}: ${error}`
      : sentence`no response from router ${node}: ${error}`,
  )
}
