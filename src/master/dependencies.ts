import {setMaxListeners} from 'node:events'
import type {Db} from '../entity/db.js'
import {dbId, type NodeId} from '../entity/ids.js'
import {nameFault} from '../entity/names.js'
import type {RequestContext} from '../entity/request.js'
import type {Server} from '../entity/server.js'
import {isBeingCreated, type Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import type {Env} from '../env/env.js'
import type {NodePlace} from '../env/net/introduction.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'
import type {MetaRepository, Stored} from '../meta/repository.js'
import type {CallOptions} from '../meta/store.js'
import type {PsCaller} from '../rpc/ps-api.js'

/** The dependencies that all services of the master share. */
export interface Dependencies extends Pick<Env, 'clock' | 'random' | 'log'> {
  readonly repository: MetaRepository
  /**
   * A cache of the metadata, kept current by a watch, which may lag behind the store. It is used for choices and waits, never as
   * the basis of a write.
   */
  readonly view: LiveView
  readonly ps: PsCaller
}

/** The remaining timeout of a call, and its abort signal. */
export type Call = Pick<RequestContext, 'signal' | 'remainingMs'>

/**
 * A call that the master makes without a request. It may ask many servers at once, so its signal accepts any number of
 * listeners.
 */
export function ownCall(clock: Pick<Clock, 'nowMs'>, signal: AbortSignal, timeoutMs: number): Call {
  setMaxListeners(0, signal)
  const endsAtMs = clock.nowMs() + timeoutMs
  return {signal, remainingMs: () => Math.max(0, endsAtMs - clock.nowMs())}
}

/** A name cannot begin with a digit. */
const idPattern = /^\d+$/

/** Finds a db by name or id. Throws DB_NOT_EXIST. */
export async function findDb({repository}: Dependencies, nameOrId: string, options: CallOptions): Promise<Stored<Db>> {
  const db = idPattern.test(nameOrId)
    ? await repository.db(dbId(Number(nameOrId)), options)
    : await repository.dbByName(nameOrId, options)
  if (db === null) throw new CodedError('DB_NOT_EXIST', `db:[${nameOrId}]`)
  return db
}

/** Resolves an id to its name. A name is not looked up, because backups and deleted spaces outlive their db. Throws DB_NOT_EXIST. */
export async function findDbName(dependencies: Dependencies, nameOrId: string, options: CallOptions): Promise<string> {
  return idPattern.test(nameOrId) ? (await findDb(dependencies, nameOrId, options)).value.name : nameOrId
}

/** A db that is given as text is looked up first (`findDb`). Throws SPACE_NOT_EXIST. */
export async function findSpace(
  dependencies: Dependencies,
  inDb: Stored<Db> | string,
  name: string,
  options: CallOptions,
): Promise<Stored<Space>> {
  const db = typeof inDb === 'string' ? await findDb(dependencies, inDb, options) : inDb
  const space = await spaceOrNull(dependencies, db.value, name, options)
  if (space === null) throw new CodedError('SPACE_NOT_EXIST', `db:[${db.value.name}] space:[${name}]`)
  return space
}

/** Like `findSpace`, and with the error of `requireCreated`. */
export async function findCreatedSpace(...where: Parameters<typeof findSpace>): Promise<Stored<Space>> {
  const stored = await findSpace(...where)
  requireCreated(stored.value)
  return stored
}

/** Reads a space again by its id, because another one may have the name by now. Throws SPACE_NOT_EXIST. */
export async function rereadSpace({repository}: Dependencies, space: Space, call: Call): Promise<Stored<Space>> {
  const stored = await repository.space(space.db_id, space.id, call)
  if (stored === null) throw new CodedError('SPACE_NOT_EXIST', `space:[${space.name}] was deleted meanwhile`)
  return stored
}

/** Throws PARAM_ERROR if a new object of this kind cannot have the name. */
export function requireValidName(kind: Parameters<typeof nameFault>[0], name: string): void {
  const fault = nameFault(kind, name)
  if (fault !== null) throw paramError(fault)
}

/** Throws a retryable error while the space is being created. */
export function requireCreated(space: Space): void {
  const advice = 'if it is being restored, vearchctl tasks list shows that, and tasks cancel ends it'
  if (isBeingCreated(space)) throw paramError(`space:[${space.name}] is being created; ${advice}`, {retryable: true})
}

/** Looks the id up in the view, which nearly always has it. Only a miss costs a scan of the db's spaces. */
export async function spaceOrNull(
  {repository, view}: Dependencies,
  db: Db,
  name: string,
  options: CallOptions,
): Promise<Stored<Space> | null> {
  const seen = view.spaceByName(db.id, name)
  const space = seen === undefined ? null : await repository.space(db.id, seen.id, options)
  return space?.value.name === name ? space : repository.spaceByName(db.id, name, options)
}

/**
 * Waits until the view has all live and all failed servers that the store has now, so that the master knows every server
 * that a client has just seen. Returns the live servers.
 */
export async function whenServersSeen(
  {repository, view}: Pick<Dependencies, 'repository' | 'view'>,
  call: Call,
): Promise<readonly Server[]> {
  const [live, failed] = await Promise.all([repository.servers(call), repository.failServers(call)])
  const revisions = [...live.items, ...failed.items].map(({modRevision}) => modRevision)
  await view.whenAtLeast(Math.max(0, ...revisions), call.signal)
  return live.items.map(({value}) => value)
}

export function addressOf(server: Server): NodePlace {
  return {node: server.name, host: server.ip, port: server.rpc_port}
}

/** Throws PARTITION_SERVER_NOT_EXIST if the node is not alive. */
export function liveServer({view}: Dependencies, node: NodeId): Server {
  const server = view.servers.get(node)
  if (server === undefined) throw new CodedError('PARTITION_SERVER_NOT_EXIST', `node:[${node}]`, {retryable: true})
  return server
}

/** Read from the store, which the view may lag behind. */
export async function liveServers({repository}: Dependencies, call: Call): Promise<Server[]> {
  return (await repository.servers(call)).items.map(({value}) => value)
}

/** The wall time as records have it: whole seconds since the epoch. */
export function wallSeconds(clock: Pick<Clock, 'wallMs'>): number {
  return Math.floor(clock.wallMs() / 1_000)
}
