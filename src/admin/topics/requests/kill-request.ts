import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError, notFound} from '../../../errors/coded-error.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {askMasters, unheardWarnings} from './ask-masters.js'
import {type ListedRequest, listRunning, requestsIn} from './list-requests.js'

const action = 'requests kill'

/** The plan shows what would be cancelled. Errors: as for `killRequest`. */
export async function prepareKill(session: Session, id: string): Promise<PreparedAction<ListedRequest>> {
  const {rows, warnings} = await listRunning(session)
  const request = rows.find((each) => each.id === id)
  if (request === undefined) throw notRunning(id, warnings)
  const {route, space, client, ms} = request
  const on = space === null ? '' : ` on ${space}`
  const from = client === null ? '' : ` from ${client}`
  const step = `cancel ${route}${on}${from}, which has run for ${Math.round(ms)} ms`
  return {plan: proposal(action, [{step, subject: pathOf(id)}]), apply: (writer) => killRequest(session, writer, id)}
}

/**
 * Errors: NOT_FOUND if the request does not run; SERVICE_UNAVAILABLE if it may run on a node that did not respond; those
 * of `askMasters`.
 */
async function killRequest(session: Session, writer: GuardedWriter, id: string): Promise<Listing<ListedRequest>> {
  const {value} = await writer.request({action, request: `DELETE ${pathOf(id)}`}, () =>
    askMasters(session, pathOf(id), {method: 'DELETE'}),
  )
  const rows = requestsIn(value.data)
  if (rows.length === 0) throw notRunning(id, unheardWarnings(value.data))
  return {rows, source: `master ${value.master}`, warnings: []}
}

function pathOf(id: string): string {
  return `/requests/${encodeURIComponent(id)}`
}

function notRunning(id: string, unheard: readonly Text[]): CodedError {
  if (unheard.length === 0) {
    return notFound(sentence`request ${id} is not running`, sentence`it may have ended; see vearchctl requests list`)
  }
  return new CodedError('SERVICE_UNAVAILABLE', sentence`request ${id} was not found, but not all nodes responded`, {
    hint: sentence`try again later: ${unheard.join('; ')}`,
  })
}
