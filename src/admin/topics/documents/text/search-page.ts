/**
 * Serves a router's web page on a loopback port, with one more route: `/ui/embed` turns a query into a vector, which no server does.
 *
 * Only requests that read are passed on, and with the browser's own account, never with that of the command.
 */
import type {IncomingMessage} from 'node:http'
import {request as httpsRequest} from 'node:https'
import {pipeline} from 'node:stream/promises'
import {isObject} from '../../../../entity/json.js'
import {limits} from '../../../../entity/limits.js'
import {sentence} from '../../../../entity/sentence.js'
import {request as httpRequest} from '../../../../env/net/node-http.js'
import {CodedError, notFound, paramError, toCodedError} from '../../../../errors/coded-error.js'
import {App, closeApp, listen} from '../../../../http/app.js'
import {paramFault} from '../../../../http/envelope.js'
import type {Exchange} from '../../../../http/exchange.js'
import {route} from '../../../../http/route.js'
import {type HttpTls, httpCall, tlsOptions} from '../../../session/http-call.js'
import {envelopeIn} from '../../../session/master-calls.js'
import type {Session} from '../../../session/session.js'
import type {SpaceName} from '../../entities/space-row.js'
import {routerCalls, routerUrls} from '../router-calls.js'
import type {Embedder} from './embedder.js'

const host = '127.0.0.1'
const readingPath = /^\/document\/(?:search|query|scroll|count)(?:\?|$)/
/** The one GET of a router that changes something. */
const changingPath = /\/schedule\/clean_task/
const passedHeaders = ['authorization', 'content-type', 'content-length', 'accept-encoding', 'if-none-match']
const embedTimeoutMs = 60_000

/** `embedders` are by the name of their vector field. Resolves when the page is served. Errors: those of the routers and the models. */
export async function serveSearchPage(
  session: Session,
  {db, space}: SpaceName,
  embedders: ReadonlyMap<unknown, Embedder>,
): Promise<{readonly url: string; stop(): Promise<void>}> {
  const {log, clock, random} = session.env
  const {master: router} = await (await routerCalls(session, await routerUrls(session))).get('/')
  const tls = await session.connections.httpTls()
  const {status} = await httpCall(`${router}/ui`, {method: 'GET', headers: {}, body: null, tls, signal: session.signal})
  if (status !== 200) {
    throw notFound(
      sentence`the router ${router} has no web page`,
      sentence`routers of vearchctl node start have one, unless router.ui is false`,
    )
  }
  // A missing model or key is reported here, where it can be mended.
  for (const embedder of embedders.values()) await embedder.vectorOf('text')
  const sites = {origins: [], withoutPasswords: {hosts: [], isOnNetwork: false}}
  const app = new App({log, clock, random, authenticator: null, sites, timeoutMs: embedTimeoutMs})
  const names = {db_name: db, space_name: space}
  const own = {path: '/ui/embed', auth: 'none', errorStatus: 400} as const
  route(app, {...own, method: 'GET', body: 'raw', handler: () => ({...names, router})})
  route(app, {
    ...own,
    method: 'POST',
    handler: async ({body, headers: {authorization}}, {signal}) => {
      const {db_name, space_name, field, text} = isObject(body) ? body : {}
      const embedder = db_name === db && space_name === space ? embedders.get(field) : undefined
      if (embedder === undefined)
        throw paramError(`this page embeds only for the fields of ${db}/${space} that record a model`)
      const {max} = limits.searchedText
      if (typeof text !== 'string' || text.trim() === '' || text.length > max)
        throw paramError(`text should have 1 to ${max} characters`)
      // A call may cost money, so it is only for those who may read the space.
      const headers = typeof authorization === 'string' ? {authorization} : {}
      const read = JSON.stringify({...names, document_ids: ['0'], fields: ['_id']})
      const answer = envelopeIn(
        await httpCall(`${router}/document/query`, {method: 'POST', headers, body: read, tls, signal}),
      )
      if (answer?.code !== 0)
        throw new CodedError(
          answer?.code === 3 ? 'AUTHENTICATION_FAILED' : 'SERVICE_UNAVAILABLE',
          answer?.detail ?? router,
        )
      const feature = await embedder.vectorOf(text).catch((thrown: unknown) => {
        // With its own code, a refused key would make the page ask for another account.
        throw paramError(toCodedError(thrown).detail)
      })
      return {feature}
    },
  })
  const passOn = (exchange: Exchange) => forward(exchange, router, tls)
  // The guard lets other sites link to a route of this name.
  app.add('GET', '/ui', passOn)
  for (const method of ['GET', 'POST', 'PUT', 'DELETE'] as const) app.add(method, '/*', passOn)
  const port = await listen(app, {host, port: 0})
  const view = `#/data/${encodeURIComponent(db)}/${encodeURIComponent(space)}/search`
  return {url: `http://${host}:${port}/ui${view}`, stop: () => closeApp(app)}
}

async function forward(exchange: Exchange, router: string, tls: HttpTls | null): Promise<void> {
  const {request, response, url} = exchange
  const {method} = request
  const isReading = method === 'GET' ? !changingPath.test(url) : method === 'POST' && readingPath.test(url)
  if (!isReading || !url.startsWith('/')) {
    return exchange.sendFault(paramFault(403, `this address only reads; send changes to ${router}`))
  }
  const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => passedHeaders.includes(name)))
  const send = router.startsWith('https:') ? httpsRequest : httpRequest
  try {
    const reply = await new Promise<IncomingMessage>((resolve, reject) => {
      const call = send(`${router}${url}`, {method, headers, ...(tls === null ? {} : tlsOptions(tls))}, resolve)
      response.once('close', () => call.destroy())
      request.pipe(call.on('error', reject))
    })
    await pipeline(reply, response.writeHead(reply.statusCode ?? 502, reply.headers))
  } catch (thrown) {
    exchange.sendFault(paramFault(502, `${router} does not answer: ${(thrown as Error).message}`))
  }
}
