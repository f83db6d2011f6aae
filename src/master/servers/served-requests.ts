/**
 * Lists the requests on all routers and partition servers. Each process tracks its own, and a master queries them all.
 *
 * A process that does not answer is named in `errors`, so that it is not mistaken for idle. A partition server's call is shown with
 * the client of the router request that caused it, if that request is listed too.
 */
import {withoutUndefined} from '../../entity/json.js'
import type {RequestRates, RequestRecord, ServedBy} from '../../entity/request-record.js'
import type {Server} from '../../entity/server.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import type {PsMethod, PsRequest, PsResponse} from '../../rpc/ps-api.js'
import {type Call, type Dependencies, liveServers} from '../dependencies.js'
import type {AskRouter, RouterQuestion} from './ask-router.js'
import {callServer, onEach, reportTimeoutMs} from './partition-servers.js'
import {routerAddresses} from './servers.js'

interface Unheard {
  /** The processes that did not answer; absent if all did. */
  readonly errors?: readonly (ServedBy & {readonly error: string})[]
}

export interface RequestList extends Unheard {
  readonly requests: readonly (RequestRecord & ServedBy)[]
}

export interface RatesList extends Unheard {
  readonly rates: readonly (RequestRates & ServedBy)[]
}

/** The caller's credentials, and which roles to query. */
export interface RequestAsker {
  readonly authorization: string | undefined
  /** Both if absent. */
  readonly role?: ServedBy['role'] | undefined
}

/** Routers answer `route` as partition servers answer `method`. */
interface Question<M extends PsMethod> {
  readonly route: Pick<RouterQuestion, 'method'> & {readonly path: string}
  readonly method: M
  readonly request: PsRequest<M>
}

export class ServedRequests {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly ask: AskRouter,
  ) {}

  running(asker: RequestAsker, call: Call): Promise<RequestList> {
    const route = {method: 'GET', path: '/requests'} as const
    return this.#list(asker, {route, method: 'requestRecords', request: {which: 'running'}}, call)
  }

  slow(asker: RequestAsker, call: Call): Promise<RequestList> {
    const route = {method: 'GET', path: '/requests/slow'} as const
    return this.#list(asker, {route, method: 'requestRecords', request: {which: 'slow'}}, call)
  }

  /** Lists the request that was cancelled, or none if no process has it. */
  cancel(id: string, asker: RequestAsker, call: Call): Promise<RequestList> {
    const route = {method: 'DELETE', path: `/requests/${encodeURIComponent(id)}`} as const
    return this.#list(asker, {route, method: 'cancelRequest', request: {id}}, call)
  }

  async rates(asker: RequestAsker, call: Call): Promise<RatesList> {
    const route = {method: 'GET', path: '/requests/rates'} as const
    const {answers, ...unheard} = await this.#askAll(asker, {route, method: 'requestRates', request: {}}, call)
    return {rates: answers.map(({value, ...by}) => ({...by, ...value})), ...unheard}
  }

  async #list<M extends PsMethod & ('requestRecords' | 'cancelRequest')>(
    asker: RequestAsker,
    question: Question<M>,
    call: Call,
  ): Promise<RequestList> {
    const {answers, ...unheard} = await this.#askAll(asker, question, call)
    const records = answers.flatMap(({role, node, value}) => value.requests.map((each) => ({role, node, ...each})))
    return {requests: this.#completed(records), ...unheard}
  }

  async #askAll<M extends PsMethod>(
    {role, authorization}: RequestAsker,
    {route, method, request}: Question<M>,
    call: Call,
  ) {
    const {dependencies} = this
    const [routers, servers] = await Promise.all([
      role === 'ps' ? [] : routerAddresses(dependencies, call),
      role === 'router' ? [] : liveServers(dependencies, call),
    ])
    const askRouter = (address: string) =>
      withTimeout(
        {clock: dependencies.clock, signal: call.signal},
        Math.min(reportTimeoutMs, call.remainingMs()),
        (signal) => this.ask(`http://${address}${route.path}`, {method: route.method, authorization, signal}),
      ) as Promise<PsResponse<M>>
    const askServer = (server: Server) => callServer(dependencies, server, method, request, call, reportTimeoutMs)
    const asked = [
      ...routers.map((address) => ({role: 'router' as const, node: address, ask: () => askRouter(address)})),
      ...servers.map((server) => ({role: 'ps' as const, node: String(server.name), ask: () => askServer(server)})),
    ]
    const outcomes = await onEach(asked, ({ask}) => ask())
    const answers: (ServedBy & {readonly value: PsResponse<M>})[] = []
    const errors: (ServedBy & {readonly error: string})[] = []
    for (const outcome of outcomes) {
      const {role, node} = outcome.item
      if (outcome.ok) answers.push({role, node, value: outcome.value})
      else errors.push({role, node, error: outcome.error.message})
    }
    return {answers, ...(errors.length === 0 ? {} : {errors})}
  }

  /** A partition server knows neither the name of the database nor the client. */
  #completed(records: readonly (RequestRecord & ServedBy)[]): (RequestRecord & ServedBy)[] {
    const {dbs} = this.dependencies.view
    const ofRouters = new Map(records.map((record) => [record.id, record]))
    return records.map(({db_id: id, ...record}) => {
      const db = id === undefined ? undefined : dbs.get(id)
      const {client, user} = ofRouters.get(record.part_of ?? '') ?? {}
      return {...record, ...withoutUndefined({db_name: db?.name, client, user})}
    })
  }
}
