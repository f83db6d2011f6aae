/**
 * The routes of a router (`docs/rest.md`). The router itself serves documents and its caches, and forwards requests
 * about metadata to a master.
 */

import {Buffer} from 'node:buffer'
import {stringifyJson} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import {shownRole} from '../../entity/role.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import {errorCodes} from '../../errors/codes.js'
import {PasswordHasher} from '../../master/accounts/password.js'
import type {Master} from '../../master/master.js'
import {MetaRepository} from '../../meta/repository.js'
import type {IndexMethod} from '../../router/index-service.js'
import type {RequestKind} from '../../router/request-limit.js'
import type {Router} from '../../router/router.js'
import type {SearchReply} from '../../router/search-service.js'
import {StorageUse} from '../../rpc/storage-use.js'
import {KeyUses} from '../access/key-uses.js'
import {App} from '../app.js'
import {Authenticator} from '../auth.js'
import {parseTimeout} from '../deadline.js'
import {faultOf, HttpFault} from '../envelope.js'
import {BodyTemplates} from '../json-vectors.js'
import {idleServices, openApi} from '../openapi.js'
import {readBody} from '../read-body.js'
import {bodyBounds, type Handler, RawReply, type RouteSpec, route, StreamedData} from '../route.js'
import {type Console, consoleRoutes} from './console.js'
import {logRoute} from './logs.js'
import {masterRoutes, type RoleAppOptions} from './master.js'
import {pageReply} from './page-reply.js'
import {requestId} from './request-id.js'
import * as read from './router-bodies.js'

export interface RouterAppOptions extends RoleAppOptions {
  /** Null without the web page. */
  readonly console?: Console | null
}

export function routerApp(router: Router, {console = null, tls, sites, process}: RouterAppOptions = {}): App {
  const {config, env, store, keys, rpc} = router.options
  const {clock, random, log} = env
  const hasher = new PasswordHasher(random)
  const keyUses = new KeyUses(new MetaRepository(store, keys), env)
  const storage = new StorageUse({view: router.view, ps: rpc, clock})
  const authenticator = config.global.skip_auth
    ? null
    : new Authenticator(router.accounts, hasher, config.global, env, keyUses)
  const {requests} = router
  const {rpc_timeout: timeoutMs} = config.router
  const app = new App({log, clock, random, authenticator, storage, sites, timeoutMs, requests, tls})
  for (const spec of routerRoutes(router)) route(app, spec)
  if (process !== undefined) route(app, logRoute(process))
  for (const path of proxiedPaths) {
    for (const method of ['GET', 'POST', 'PUT', 'DELETE'] as const) proxy(app, router, {method, path, auth: 'user'})
  }
  for (const spec of passedOnRoutes()) if (spec.auth === 'none') proxy(app, router, spec)
  route(app, descriptionRoute(router.options.version.build_version))
  if (console !== null && config.router.ui) consoleRoutes(app, router, console)
  return app
}

export function routerRoutes(router: Router): RouteSpec[] {
  return [
    ...documentRoutes(router),
    ...indexRoutes(router),
    newIndexRoute(router),
    ...cacheRoutes(router),
    ...requestRoutes(router),
    ...processRoutes(router),
  ]
}

function post(path: string, handler: Handler): RouteSpec {
  return {method: 'POST', path, auth: 'user', errorStatus: 500, handler}
}

function get(path: string, handler: Handler): RouteSpec {
  return {method: 'GET', path, auth: 'user', body: 'raw', errorStatus: 500, handler}
}

function documentRoutes(router: Router): RouteSpec[] {
  const {upserts, queries, scrolls, searches, counts, updates, deletes, layouts, limiter, memory, options} = router
  const document = (verb: string, kind: RequestKind, handler: Handler): RouteSpec => ({
    ...post(`/document/${verb}`, (request, context) => {
      memory.admit(request.rawBody.length)
      limiter.admit(kind, context.user, context.account?.role)
      return layouts.follow(context, () => handler(request, context))
    }),
    recorded: kind,
  })
  const {clock} = options.env
  const searchReply = (reply: SearchReply | AsyncGenerator<string>): unknown =>
    'documents' in reply ? pageReply(reply, clock) : StreamedData.of(reply)
  return [
    {
      ...document('upsert', 'write', ({body, pieces}, context) => {
        const request = read.upsertRequest(body)
        if (pieces === null) return upserts.upsert(request, context)
        return StreamedData.of(upserts.upsertPieces(request, pieces, context))
      }),
      list: 'documents',
      vectors: {list: 'documents'},
    },
    document('delete', 'write', async ({body}, context) => {
      const request = read.deleteRequest(body)
      return withIgnored(request, await deletes.delete(request, context))
    }),
    document('update', 'write', ({body}, context) => updates.update(read.updateRequest(body), context)),
    document('count', 'read', ({body}, context) => counts.count(read.countRequest(body), context)),
    document('query', 'read', async ({body, query}, context) => {
      const request = onlyId(query.queryOnlyId, read.queryRequest(body))
      return pageReply(withIgnored(request, await queries.query(request, context)), clock)
    }),
    document('scroll', 'read', async ({body, query}, context) =>
      pageReply(await scrolls.scroll(onlyId(query.queryOnlyId, read.scrollRequest(body)), context), clock),
    ),
    {
      ...document('search', 'read', ({body, vector, query}, context) => {
        const request = vector === undefined ? read.searchRequest(body) : read.searchWith(body as object, vector)
        return searches.search(onlyId(query.queryOnlyId, request), context).then(searchReply)
      }),
      vectors: queryVectors,
      templates: new BodyTemplates(queryVectors),
    },
  ]
}

const queryVectors = {list: 'vectors', key: 'feature'}

function withIgnored<Reply>({ignored = []}: {readonly ignored?: readonly string[]}, reply: Reply): Reply {
  return ignored.length === 0 ? reply : {...reply, ignored}
}

function onlyId<Request extends {readonly fields: readonly string[]}>(flag: string | undefined, request: Request) {
  return flag ? {...request, fields: ['_id']} : request
}

function indexRoutes({indexes}: Router): RouteSpec[] {
  const index = (verb: string, method: IndexMethod): RouteSpec => ({
    ...post(`/index/${verb}`, ({body}, context) => indexes.run(method, read.indexRequest(body), context)),
    recorded: 'write',
  })
  return [index('flush', 'flush'), index('forcemerge', 'forceMerge'), index('rebuild', 'rebuildIndex')]
}

/** Vearch's Python SDK adds indexes at this path, which Vearch does not serve. A master does it. */
function newIndexRoute({proxy}: Router): RouteSpec {
  return post('/document/index', async ({body, headers}, context) => {
    const {db, space, index} = read.newIndexRequest(body)
    const answer = await proxy.forward({
      method: 'POST',
      url: `/dbs/${encodeURIComponent(db)}/spaces/${encodeURIComponent(space)}/indexes`,
      authorization: headers.authorization?.toString(),
      requestId: context.requestId,
      body: Buffer.from(stringifyJson({indexes: [index]})),
      timeoutMs: context.remainingMs(),
    })
    return new RawReply(200, answer.body, answer.contentType)
  })
}

/** What this router's view has at the moment. Passwords are not shown. */
function cacheRoutes({spaces, accounts}: Router): RouteSpec[] {
  return [
    get('/cache/dbs/:db/spaces/:space', ({params}, context) =>
      spaces.find({dbName: params.db ?? '', spaceName: params.space ?? ''}, context),
    ),
    get('/cache/users/:user', async ({params}) => {
      const user = await accounts.user(params.user ?? '')
      if (user === null) throw new CodedError('USER_NOT_EXIST', `user:${params.user}`)
      const {password, secret_hash: _, ...shown} = user
      return password === undefined ? shown : {...shown, password: '******'}
    }),
    get('/cache/roles/:role', async ({params}) => {
      const role = await accounts.role(params.role ?? '')
      if (role === null) throw new CodedError('ROLE_NOT_EXIST', `role:${params.role}`)
      return shownRole(role)
    }),
  ]
}

/**
 * The requests for documents and indexes that this router serves. A master has the same routes for all nodes together.
 * Vearch does not have them.
 */
function requestRoutes({requests}: Router): RouteSpec[] {
  const admin = {needs: 'WriteOnly'} as const
  return [
    {...get('/requests', () => ({requests: requests.running()})), ...admin},
    {...get('/requests/slow', () => ({requests: requests.slow()})), ...admin},
    {...get('/requests/rates', () => requests.rates.read()), ...admin},
    {...get('/requests/:id', ({params}) => ({requests: requests.cancel(requestId(params.id))})), method: 'DELETE'},
  ]
}

function processRoutes({options, unreachedServers}: Router): RouteSpec[] {
  const {config, version} = options
  return [
    get('/', async ({query}) => ({
      name: config.global.name,
      version,
      vector_formats: ['array', 'base64'],
      certificate: options.certificate?.(),
      ...(query.ping === 'true' ? {unreached: await unreachedServers()} : {}),
    })),
    // Accepted because clients send it. It switches timings in Vearch's log, which do not exist here.
    post('/config/trace', ({body}) => read.traceRequest(body)),
  ]
}

/** The paths of a master's routes, except those for the cluster's own processes. */
const proxiedPaths = [
  '/servers',
  '/servers/*',
  '/partitions',
  '/partitions/*',
  '/schedule/*',
  '/meta/*',
  '/routers',
  '/routers/*',
  '/dbs',
  '/dbs/*',
  '/backup/*',
  '/restore/*',
  '/alias',
  '/alias/*',
  '/users',
  '/users/*',
  '/roles',
  '/roles/*',
  '/cluster/*',
  '/config/*',
  '/members',
  '/members/*',
]

/** The routes of masters that a router passes on. Their handlers must not be called. */
function passedOnRoutes(): RouteSpec[] {
  const own = new Set(routerRoutes(idleServices<Router>()).map(({path}) => path))
  const isPassedOn = ({path, auth}: RouteSpec) =>
    auth !== 'internal' &&
    !own.has(path) &&
    proxiedPaths.some((proxied) => path === proxied || (proxied.endsWith('*') && path.startsWith(proxied.slice(0, -1))))
  return masterRoutes(idleServices<Master>()).filter(isPassedOn)
}

/** Describes the routes of this router, and those of masters that it passes on. */
function descriptionRoute(version: string): RouteSpec {
  let text: string | null = null
  const describe = () => stringifyJson(openApi([...routerRoutes(idleServices<Router>()), ...passedOnRoutes()], version))
  const handler = () => {
    text ??= describe()
    return new RawReply(200, text)
  }
  return {method: 'GET', path: '/openapi.json', auth: 'none', body: 'raw', errorStatus: 500, handler}
}

/** The time beyond a request's timeout in which its master can answer that the time is up. */
const lateAnswerMs = 5_000

/**
 * The router checks the password before it reads the body, and so a master never takes it for a client that guesses. The
 * master checks privilege, deadline and body. Its JSON answers are passed on with status 200, as in Vearch, and a refused
 * password is answered in the same way.
 */
function proxy(app: App, router: Router, {method, path, auth}: Pick<RouteSpec, 'method' | 'path' | 'auth'>): void {
  const {authenticator} = app.options
  const bounds = bodyBounds(app.options, limits.masterBody.max, 1)
  app.add(method, path, async (exchange) => {
    const {request, target} = exchange
    const {authorization} = request.headers
    try {
      if (auth !== 'none') await authenticator?.requireUser(authorization, request.socket)
      const body = await readBody(request, bounds)
      if (app.stalls.wasRecent()) await app.stalls.requireClient(request)
      // An invalid timeout is left for the master to refuse.
      const timeoutMs = parseTimeout(target.query.timeout?.match(/^\+?\d+$/)?.[0]) + lateAnswerMs
      const answer = await router.proxy
        .forward({method, url: exchange.url, authorization, requestId: exchange.id, body, timeoutMs})
        .catch((thrown: unknown) => {
          const {detail, outcome} = toCodedError(thrown)
          const mayHaveActed = method !== 'GET' && outcome === 'unknown'
          throw new HttpFault(500, errorCodes.INTERNAL_ERROR.code, detail, mayHaveActed ? outcome : undefined)
        })
      // A change through this router, such as a revoked key or a moved alias, applies to its next request.
      if (method !== 'GET') await router.accounts.catchUp()
      exchange.send(answer.contentType.includes('json') ? 200 : answer.status, answer.contentType, answer.body)
    } catch (thrown) {
      const fault = faultOf(thrown, 500)
      exchange.sendFault(fault, fault.status === 401 ? 200 : fault.status)
    }
  })
}
