/** How busy and how fast a router or a partition server was in the last minute. */
import type {RequestRates, ServedBy} from '../../../entity/request-record.js'
import type {Listing} from '../../session/listing.js'
import {objectsIn} from '../../session/loose-json.js'
import type {Session} from '../../session/session.js'
import {inNodeTime} from '../../snapshot/asking.js'
import {namesMasters} from '../../snapshot/collect-snapshot.js'
import {askMasters, unheardWarnings} from './ask-masters.js'

/** All are null if the process did not tell, and the percentiles also if it had no requests. */
export type RateFigures = Readonly<ReturnType<typeof rateFigures>>

export interface RouterFigures extends RateFigures {
  readonly address: string
}

export function rateFigures(rates: Partial<RequestRates> | undefined) {
  return {
    requestsPerSecond: rates?.per_second ?? null,
    p50Ms: rates?.p50_ms ?? null,
    p99Ms: rates?.p99_ms ?? null,
    /** The requests of the last minute that were answered with an error. */
    errors: rates?.errors ?? null,
  }
}

/** Every router that is registered. Errors: those of `askMasters`. */
export async function routerFigures(session: Session): Promise<Listing<RouterFigures>> {
  const ask = (until: AbortSignal) => askMasters(session, '/requests/rates?role=router', {until})
  const {data, master} = await inNodeTime(session, ask)
  const rates = objectsIn(data, 'rates') as unknown as readonly (RequestRates & ServedBy)[]
  const rows = [
    ...rates.map((each) => ({address: each.node, ...rateFigures(each)})),
    ...objectsIn(data, 'errors').map(({node}) => ({address: String(node), ...rateFigures(undefined)})),
  ]
  return {rows, source: `master ${master}`, warnings: unheardWarnings(data)}
}

/** For a summary that has other figures too: without an answer there are none. Only an interrupt is thrown. */
export async function knownRouterFigures(session: Session): Promise<readonly RouterFigures[]> {
  if (!session.isLive || !namesMasters(session)) return []
  try {
    return (await routerFigures(session)).rows
  } catch {
    session.signal.throwIfAborted()
    return []
  }
}
