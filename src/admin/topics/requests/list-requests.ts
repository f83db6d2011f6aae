/** The requests of all routers and partition servers: those that run now, and the newest ones that were slow. */
import type {RequestRecord, ServedBy} from '../../../entity/request-record.js'
import type {Listing} from '../../session/listing.js'
import {objectsIn} from '../../session/loose-json.js'
import type {Session} from '../../session/session.js'
import {askMasters, unheardWarnings} from './ask-masters.js'

export type ListedRequest = Readonly<ReturnType<typeof requestsIn>[number]>

/** The longest first. Errors: those of `askMasters`. */
export async function listRunning(session: Session): Promise<Listing<ListedRequest>> {
  return listed(session, '/requests', ({ms}) => ms)
}

/** The one that ended last comes first. Errors: those of `askMasters`. */
export async function listSlow(session: Session): Promise<Listing<ListedRequest>> {
  return listed(session, '/requests/slow', ({since, ms}) => Date.parse(since) + ms)
}

async function listed(session: Session, path: string, rank: (row: ListedRequest) => number) {
  const {data, master} = await askMasters(session, path)
  const rows = requestsIn(data).sort((a, b) => rank(b) - rank(a))
  return {rows, source: `master ${master}`, warnings: unheardWarnings(data)}
}

export function requestsIn(data: unknown) {
  return (objectsIn(data, 'requests') as unknown as readonly (RequestRecord & ServedBy)[]).map((request) => ({
    id: request.id,
    /** The time at which it began, in ISO 8601. */
    since: request.since,
    ms: request.ms,
    route: request.route,
    /** `DB/SPACE`; null if the request named none that exists, or has not come so far. */
    space: request.space_name === undefined ? null : `${request.db_name ?? `#${request.db_id}`}/${request.space_name}`,
    partition: request.partition_id ?? null,
    client: request.client ?? null,
    user: request.user ?? null,
    role: request.role,
    node: request.node,
    phases: request.phases,
    /** The request of a router that a partition server's call belongs to. */
    partOf: request.part_of ?? null,
    /** The `X-Request-Id` that the client got. */
    requestId: request.request_id ?? null,
    error: request.error ?? null,
  }))
}
