/**
 * The routes of a master (`docs/master-routes.md`), one row for each. Each route makes one call of a service.
 *
 * There are two differences from Vearch: reports of the cluster's own processes need the signkey, which they send in any
 * case, and a GET that changes something is also available as a POST.
 */

import {withFields, withoutField, withWiderField} from '../../entity/field-changes.js'
import {nodeId, partitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import type {Space} from '../../entity/space.js'
import {CodedError, isError} from '../../errors/coded-error.js'
import {type ErrorName, errorCodes} from '../../errors/codes.js'
import {cleanLocks} from '../../master/locks.js'
import type {Master} from '../../master/master.js'
import type {RequestAsker} from '../../master/servers/served-requests.js'
import {clusterHealth} from '../../master/spaces/cluster-health.js'
import type {DeletedName} from '../../master/spaces/deleted/undeletion.js'
import {StorageUse} from '../../rpc/storage-use.js'
import {unreachedServers} from '../../rpc/unreached-servers.js'
import {KeyUses} from '../access/key-uses.js'
import {App, type AppOptions, type AuditedRequest} from '../app.js'
import {Authenticator} from '../auth.js'
import {bindFault, type ErrorStatus, HttpFault, statusByCode} from '../envelope.js'
import {type Handler, type RouteRequest, type RouteSpec, route, StreamedData} from '../route.js'
import {backupRoutes} from './backup.js'
import {logRoute, type OwnLog} from './logs.js'
import * as read from './master-bodies.js'
import {requestId} from './request-id.js'

export interface RoleAppOptions extends Pick<AppOptions, 'tls' | 'sites'> {
  /** Absent if the role runs within another program. */
  readonly process?: OwnLog | undefined
}

export function masterApp(master: Master, {tls, sites, process}: RoleAppOptions = {}): App {
  const {log, clock, random, config} = master.options
  const keyUses = new KeyUses(master.dependencies.repository, master.options)
  const storage = new StorageUse(master.dependencies)
  const authenticator = config.global.skip_auth
    ? null
    : new Authenticator(master.accounts, master.hasher, config.global, master.options, keyUses)
  const onChange = (change: AuditedRequest) => log.info('master.audit', {...change})
  const app = new App({
    log,
    clock,
    random,
    authenticator,
    storage,
    bodyBytesMax: limits.masterBody.max,
    tls,
    sites,
    onChange,
  })
  for (const spec of masterRoutes(master)) route(app, spec)
  if (process !== undefined) route(app, logRoute(process))
  return app
}

export function masterRoutes(master: Master): RouteSpec[] {
  return [
    ...processRoutes(master),
    ...databaseRoutes(master),
    ...spaceRoutes(master),
    ...clusterRoutes(master),
    ...requestRoutes(master),
    ...replicaRoutes(master),
    ...settingRoutes(master),
    ...accountRoutes(master),
    ...backupRoutes(master),
    ...unavailableRoutes(),
  ]
}

type Row = Pick<RouteSpec, 'body' | 'needs' | 'isChange'>
type Method = RouteSpec['method']

/** A route for users. The body of a GET or DELETE is ignored. */
function user(method: Method, path: string, errorStatus: ErrorStatus, handler: Handler, row: Row = {}): RouteSpec {
  const body = method === 'GET' || method === 'DELETE' ? ({body: 'raw'} as const) : {}
  return {method, path, auth: 'user', errorStatus, handler, ...body, ...row}
}

/** A route for users that ignores the body, whatever its method is. */
function withoutBody(method: Method, path: string, errorStatus: ErrorStatus, handler: Handler): RouteSpec {
  return user(method, path, errorStatus, handler, {body: 'raw'})
}

/** A route for the reports of the cluster's own processes. */
function report(path: string, errorStatus: ErrorStatus, row: Row, handler: Handler): RouteSpec {
  return {method: 'POST', path, auth: 'internal', errorStatus, handler, ...row}
}

/** 404 if something does not exist, otherwise 500. */
const notFoundOr500: ErrorStatus = (error) => (statusByCode(error) === 404 ? 404 : 500)
const deniedOr500: ErrorStatus = (error) => (statusByCode(error) === 401 ? 401 : 500)

const refusedReports = new Map<ErrorName, number>([
  ['PARTITION_NOT_EXIST', 404],
  ['PARAM_ERROR', 400],
])
/** A server repeats its report after a 500, so a final refusal has another status. */
const partitionStatus: ErrorStatus = ({errorName}) => refusedReports.get(errorName) ?? 500
const serverStatus: ErrorStatus = ({errorName}) =>
  ['CONFIG_ERROR', 'NODE_ID_LIVE_ELSEWHERE'].includes(errorName) ? 422 : 500

function processRoutes(master: Master): RouteSpec[] {
  const {registration, options} = master
  const {config, version} = options
  return [
    {
      method: 'GET',
      path: '/',
      auth: 'none',
      errorStatus: 500,
      handler: ({query}) => ({
        name: config.global.name,
        version,
        certificate: options.certificate?.(),
        // Routers and commands probe to choose a master. Other callers take this for a fault of etcd.
        cut_off: master.isCutOff || (query.probe !== undefined && master.contact.isIsolated) || undefined,
      }),
    },
    report('/register', serverStatus, {body: 'raw'}, async ({query, remoteAddress}, context) => {
      const {clusterName, nodeID = ''} = query
      if (!clusterName) throw bindFault('clusterName can not be empty')
      if (!/^[1-9]\d{0,15}$/.test(nodeID)) throw bindFault(`nodeID:[${nodeID}] should be a positive integer`)
      const {ip, p_ids, spaces} = await registration.server(clusterName, nodeId(Number(nodeID)), remoteAddress, context)
      // This is the shape of Vearch's Server. A partition server reads only `ip`, `p_ids` and `spaces`.
      const ports = {rpc_port: 0, raft_heartbeat_port: 0, raft_replicate_port: 0}
      return {resource_name: '', ...ports, ip, p_ids, spaces, private: false, version: null}
    }),
    report('/register_router', 422, {body: 'raw'}, ({query, remoteAddress}) => {
      registration.router(query.clusterName ?? '')
      return remoteAddress
    }),
    report('/register_partition', partitionStatus, {}, ({body}, context) =>
      registration.partition(read.partition(body), context),
    ),
  ]
}

function databaseRoutes({databases}: Master): RouteSpec[] {
  const path = '/dbs/:db_name'
  return [
    user('GET', '/dbs', statusByCode, (_, context) => databases.list(context)),
    user('GET', path, statusByCode, ({params}, context) => databases.get(params.db_name ?? '', context)),
    withoutBody('POST', path, statusByCode, ({params}, context) => databases.create(params.db_name ?? '', context)),
    user('DELETE', path, statusByCode, ({params}, context) => databases.delete(params.db_name ?? '', context)),
    user('PUT', path, statusByCode, ({body}, context) => databases.changeServers(read.dbServersChange(body), context)),
  ]
}

/** Vearch has a code for too few servers, and does not use it here. */
function withVearchCode(thrown: unknown): never {
  const lacksServers = isError(thrown, 'MASTER_PS_NOT_ENOUGH_SELECT')
  throw lacksServers ? new HttpFault(500, errorCodes.INTERNAL_ERROR.code, thrown.detail) : thrown
}

function spaceRoutes({spaces, undeletion, creation, partitionChanges, indexes, fields, aliases}: Master): RouteSpec[] {
  const db = '/dbs/:db_name/spaces'
  const space = `${db}/:space_name`
  const alias = '/alias/:alias_name'
  const aliased = `${alias}/dbs/:db_name/spaces/:space_name`
  return [
    user('POST', db, statusByCode, ({params, body}, context) =>
      creation.create(params.db_name ?? '', read.spaceRequest(body), context).catch(withVearchCode),
    ),
    user('GET', db, notFoundOr500, ({params, query}, context) =>
      spaces.list(params.db_name ?? '', isDetail(query), context),
    ),
    user('GET', space, notFoundOr500, ({params, query}, context) =>
      spaces.describe(...spaceIn(params), isDetail(query), context),
    ),
    user('PUT', space, 500, ({params, query, body}, context) =>
      spaces.update(...spaceIn(params), {...read.spaceUpdate(body), ...purging(query)}, context),
    ),
    user('DELETE', space, 500, ({params, query}, context) =>
      spaces.delete(...spaceIn(params), context, purging(query)),
    ),
    withoutBody('POST', `${space}/undelete`, statusByCode, (request, context) =>
      undeletion.undelete(deletedName(request), request.query.name, context),
    ),
    user('DELETE', `${space}/deleted`, statusByCode, (request, context) =>
      undeletion.purge(deletedName(request), context),
    ),
    user('DELETE', `${space}/partition_change`, 500, ({params}, context) =>
      partitionChanges.cancel(...spaceIn(params), context),
    ),
    user('GET', `${space}/indexes`, indexStatus, ({params, query}, context) =>
      indexes.list(...spaceIn(params), isDetail(query), context),
    ),
    user('POST', `${space}/indexes`, indexStatus, ({params, body}, context) =>
      indexes.add(...spaceIn(params), read.indexes(body), context),
    ),
    user('DELETE', `${space}/indexes/:index_name`, indexStatus, ({params}, context) =>
      indexes.remove(...spaceIn(params), params.index_name ?? '', context),
    ),
    user('POST', `${space}/fields`, statusByCode, ({params, body}, context) => {
      const added = read.addedFields(body)
      return fields.change(...spaceIn(params), (space) => withFields(space, added), context)
    }),
    user('PUT', `${space}/fields/:field_name`, statusByCode, ({params, body}, context) => {
      const type = read.widerType(body)
      const widen = (space: Space) => withWiderField(space, params.field_name ?? '', type)
      return fields.change(...spaceIn(params), widen, context)
    }),
    user('DELETE', `${space}/fields/:field_name`, statusByCode, ({params}, context) => {
      const drop = (space: Space) => withoutField(space, params.field_name ?? '')
      return fields.change(...spaceIn(params), drop, context)
    }),
    user('GET', '/alias', 404, (_, context) => aliases.list(context)),
    user('GET', alias, 404, ({params}, context) => aliases.get(params.alias_name ?? '', context)),
    withoutBody('POST', aliased, newAliasStatus, ({params}, context) => aliases.create(read.alias(params), context)),
    withoutBody('PUT', aliased, movedAliasStatus, ({params}, context) => aliases.update(read.alias(params), context)),
    user('DELETE', alias, 500, ({params}, context) => aliases.delete(params.alias_name ?? '', context)),
  ]
}

const lacksSpace = ({errorName}: CodedError) => errorName === 'DB_NOT_EXIST' || errorName === 'SPACE_NOT_EXIST'
const indexStatus: ErrorStatus = (error) => (lacksSpace(error) ? 400 : statusByCode(error))
const newAliasStatus: ErrorStatus = (error) => (error.errorName === 'DB_NOT_EXIST' ? 422 : 500)
const movedAliasStatus: ErrorStatus = (error) => (lacksSpace(error) ? 404 : 500)

function clusterRoutes({dependencies, servers, failServers, members, reconciler, options}: Master): RouteSpec[] {
  const metadataDisk: Handler = async () => {
    const {data, self_manage_etcd} = options.config.global
    if (self_manage_etcd || data?.[0] === undefined) return {}
    const {totalBytes, freeBytes} = await options.disk.space(data[0])
    return {total_in_bytes: totalBytes, used_in_bytes: totalBytes - freeBytes}
  }
  const cleanTask: Handler = async (_, context) => {
    await reconciler.round(context)
    return 'clean task success!'
  }
  const cleanLock: Handler = (_, context) => cleanLocks(dependencies, context)
  return [
    user('GET', '/servers', 404, ({query}, context) => servers.list(read.ids(query.ids), context)),
    user('GET', '/servers/unreached', 500, () => unreachedServers(dependencies.view, dependencies.ps)),
    user('GET', '/routers', 404, (_, context) => servers.routers(context)),
    user('GET', '/routers/unregistered', 500, (_, context) => servers.unregisteredRouters(context)),
    user('GET', '/partitions', 404, (_, context) => StreamedData.of(servers.partitions(context))),
    user('GET', '/cluster/stats', 500, (_, context) => servers.stats(context)),
    user('GET', '/cluster/health', 500, ({query}, context) => {
      const filter = {dbs: read.names(query.db), spaces: read.names(query.space), detail: isDetail(query)}
      return clusterHealth(dependencies, filter, context)
    }),
    user('GET', '/schedule/fail_server', 404, (_, context) => failServers.list(context)),
    user('DELETE', '/schedule/fail_server/:node_id', 404, ({params}, context) => {
      const {node_id: id = ''} = params
      if (!/^\d{1,16}$/.test(id)) throw bindFault(`node_id:[${id}] should be an integer`)
      return failServers.delete(nodeId(Number(id)), context)
    }),
    user('GET', '/schedule/clean_task', 500, cleanTask, {needs: 'WriteOnly', isChange: true}),
    withoutBody('POST', '/schedule/clean_task', 500, cleanTask),
    user('GET', '/clean_lock', 500, cleanLock, {needs: 'WriteOnly', isChange: true}),
    withoutBody('POST', '/clean_lock', 500, cleanLock),
    user('GET', '/members', 400, (_, context) => members.list(context)),
    user('GET', '/members/stats', 400, (_, context) => members.stats(context)),
    user('GET', '/members/disk', 500, metadataDisk),
  ]
}

/**
 * What the routers and partition servers are doing. Vearch does not have these routes. They tell who asks for what, so
 * reading them needs the same privilege as cancelling a request.
 */
function requestRoutes({requests}: Master): RouteSpec[] {
  const asker = ({headers: {authorization}, query: {role}}: RouteRequest): RequestAsker => {
    if (role !== undefined && role !== 'router' && role !== 'ps')
      throw bindFault(`role:[${role}] should be router or ps`)
    return {authorization: typeof authorization === 'string' ? authorization : undefined, role}
  }
  const row: Row = {needs: 'WriteOnly'}
  return [
    user('GET', '/requests', 500, (request, context) => requests.running(asker(request), context), row),
    user('GET', '/requests/slow', 500, (request, context) => requests.slow(asker(request), context), row),
    user('GET', '/requests/rates', 500, (request, context) => requests.rates(asker(request), context), row),
    user('DELETE', '/requests/:id', 500, (request, context) =>
      requests.cancel(requestId(request.params.id), asker(request), context),
    ),
  ]
}

/**
 * Routes about the placement of replicas. If something does not exist, they answer 404, where Vearch answers 500. Vearch
 * does not have `move_replica`, `transfer_leader`, `aside` and `replica_changes`: it moves a replica by adding one and
 * removing another, and does not report either.
 */
function replicaRoutes({replicaChanges, replicaNumbers, recovery, servers, balancer}: Master): RouteSpec[] {
  const changes = '/schedule/replica_changes'
  return [
    user('POST', '/partitions/change_member', notFoundOr500, async ({body}, context) => {
      const begun = await replicaChanges.begin(read.changeMember(body), {reason: 'change_member'}, context)
      await replicaChanges.whenEnded(begun, context)
    }),
    user('POST', '/partitions/move_replica', notFoundOr500, async ({body}, context) => {
      const {wanted, wait} = read.moveReplica(body)
      const begun = await replicaChanges.begin(wanted, {reason: 'move_replica'}, context)
      return {changes: wait ? await replicaChanges.whenEnded(begun, context) : begun}
    }),
    user('POST', '/partitions/transfer_leader', notFoundOr500, async ({body}, context) => {
      const {partitions, to} = read.transferLeader(body)
      await balancer.noteTransfer(context)
      return {leaders: await replicaChanges.transferLeaders(partitions, to, context)}
    }),
    user('GET', '/partitions/aside', 500, (_, context) => servers.quarantined(context)),
    user('GET', changes, 500, ({query}, context) => {
      const filter = {partitions: read.ids(query.partition_ids), running: query.running === 'true'}
      return replicaChanges.list(filter, context)
    }),
    user('DELETE', `${changes}/:partition_id`, 500, ({params}, context) => {
      const {partition_id: id = ''} = params
      if (!/^\d{1,10}$/.test(id)) throw bindFault(`partition_id:[${id}] should be an integer`)
      return replicaChanges.cancel(partitionId(Number(id)), context)
    }),
    user('POST', '/schedule/change_replicas', notFoundOr500, async ({body}, context) => {
      const {db, space, by} = read.changeReplicas(body)
      await replicaNumbers.step(db, space, by, context)
      return `[${stringifyJson(body)}] success ChangeReplicas!`
    }),
    user('POST', '/schedule/recover_server', notFoundOr500, async ({body}, context) => {
      const {failed, replacement} = read.recoverServer(body)
      await recovery.recover(failed, replacement, context)
      return `${stringifyJson(body)} success recover!`
    }),
    user('POST', '/meta/remove_server', notFoundOr500, async ({body}, context) => {
      const {name, ip} = await recovery.remove(read.removeServer(body), context)
      return `nodeid [${name}], server [${ip}] remove node success!`
    }),
  ]
}

function settingRoutes({settings}: Master): RouteSpec[] {
  const space = '/config/:db_name/:space_name'
  const isolation = '/config/slow_search_isolation'
  return [
    user('GET', space, 404, ({params}, context) => settings.spaceConfig(...spaceIn(params), context)),
    user('POST', space, 500, ({params, body}, context) =>
      settings.setSpaceConfig(...spaceIn(params), read.spaceConfig(body), context),
    ),
    user('GET', '/config/request_limit', 500, (_, context) => settings.requestLimit(context)),
    user('POST', '/config/request_limit', 500, ({body}, context) =>
      settings.setRequestLimit(read.requestLimit(body), context),
    ),
    user('GET', '/config/memory_limit', 500, (_, context) => settings.memoryLimit(context)),
    user('POST', '/config/memory_limit', 500, ({body}, context) =>
      settings.setMemoryLimit(read.memoryLimit(body), context),
    ),
    {...user('GET', isolation, 500, (_, context) => settings.slowSearchIsolation(context)), auth: 'none'},
    user('POST', isolation, 500, ({body}, context) =>
      settings.setSlowSearchIsolation(read.slowSearchIsolation(body), context),
    ),
    user('POST', '/partitions/resource_limit', 500, ({body}, context) =>
      settings.setResourceLimit(read.resourceLimit(body), context),
    ),
  ]
}

function accountRoutes({users, roles}: Master): RouteSpec[] {
  return [
    user('GET', '/users', 404, (_, context) => users.list(context)),
    user('GET', '/users/:user_name', 404, ({params}, context) => users.get(params.user_name ?? '', context)),
    user('POST', '/users', deniedOr500, ({body}, context) =>
      users.create(read.userChange(body), context.user, context),
    ),
    user('PUT', '/users', deniedOr500, ({body}, context) => users.change(read.userChange(body), context.user, context)),
    user('DELETE', '/users/:user_name', deniedOr500, ({params}, context) =>
      users.delete(params.user_name ?? '', context.user, context),
    ),
    user('GET', '/roles', 404, (_, context) => roles.list(context)),
    user('GET', '/roles/:role_name', 404, ({params}, context) => roles.get(params.role_name ?? '', context)),
    user('POST', '/roles', deniedOr500, ({body}, context) =>
      roles.create(read.roleChange(body), context.user, context),
    ),
    user('PUT', '/roles', deniedOr500, ({body}, context) => roles.change(read.roleChange(body), context.user, context)),
    user('DELETE', '/roles/:role_name', deniedOr500, ({params}, context) =>
      roles.delete(params.role_name ?? '', context.user, context),
    ),
  ]
}

/** Routes of Vearch that are not available here. Their error says why. */
function unavailableRoutes(): RouteSpec[] {
  const unavailable = (method: Method, path: string, why: string) =>
    withoutBody(method, path, 500, () => Promise.reject(new CodedError('METHOD_NOT_IMPLEMENT', why)))
  const members = 'the members of etcd are changed with vearchctl master members add and remove'
  return [unavailable('POST', '/members', members), unavailable('DELETE', '/members', members)]
}

function purging({purge = 'false'}: RouteRequest['query']): {isPurge: boolean} {
  if (purge !== 'true' && purge !== 'false') throw bindFault(`purge:[${purge}] should be true or false`)
  return {isPurge: purge === 'true'}
}

function deletedName({params, query: {range, id}}: RouteRequest): DeletedName {
  if (id !== undefined && !/^\d{1,15}$/.test(id)) throw bindFault(`id:[${id}] should be the id of a space`)
  return {db: params.db_name ?? '', space: params.space_name ?? '', range, id: id === undefined ? id : Number(id)}
}

function spaceIn({db_name = '', space_name = ''}: RouteRequest['params']): [db: string, space: string] {
  return [db_name, space_name]
}

function isDetail(query: Readonly<Record<string, string | undefined>>): boolean {
  return query.detail === 'true'
}
