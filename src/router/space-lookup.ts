/**
 * Finds the space that a request names.
 *
 * A space in the request's database takes precedence over an alias of the same name. An alias counts only in its own
 * database, or if the request names no database. So an alias never hides or redirects a space of another database, as it
 * can in Vearch.
 *
 * For a confined role, the spaces and aliases of others do not exist.
 *
 * The view may lag behind the store. A name that it does not know, or whose space is being created, is therefore looked up
 * again after the view has caught up with the store. So a space that was created before the request is never reported as
 * missing.
 */
import {outOfScope, type Scope} from '../entity/account.js'
import {standsFor} from '../entity/alias.js'
import type {RequestContext} from '../entity/request.js'
import {isBeingCreated, type Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'
import {waitForView} from '../meta/view-wait.js'
import {Refusal} from './refusal.js'

/** For each call to the store, and for the view to reach the store's revision, which it normally has already. */
const catchUpMs = 500
/** For a view that is known to lack records. A watch pauses for up to 1.5 s before it reconnects. */
const lateWatchMs = 3_000

export interface SpaceNames {
  readonly dbName: string
  readonly spaceName: string
}

/** In the answer of a delete or update that has left matching documents. The names are present if the request named an alias. */
export type Unfinished = {readonly more: true; readonly db_name?: string | undefined; readonly space_name?: string}

export class SpaceLookup {
  constructor(
    private readonly view: LiveView,
    private readonly clock: Clock,
  ) {}

  /** As `find`, without waiting: null if the view does not have the space. */
  known(names: SpaceNames, context: RequestContext): Space | null {
    const found = this.#lookup(names, context.account?.scope ?? null)
    if (typeof found === 'string' || isBeingCreated(found)) return null
    context.notes?.concerns(found)
    return found
  }

  /**
   * Throws PARAM_ERROR if the space is being created or, with Vearch's text, if it or its database does not exist;
   * SERVICE_UNAVAILABLE if the view lacks it and cannot catch up.
   */
  async find(names: SpaceNames, context: RequestContext): Promise<Space> {
    return this.known(names, context) ?? this.current(names, context)
  }

  /** As `find`, after the view has caught up with the store. */
  async current(names: SpaceNames, context: RequestContext): Promise<Space> {
    const {account} = context
    const {dbName, spaceName} = names
    const isCurrent = await catchUp(this.view, this.clock, context.signal)
    const found = this.#lookup(names, account?.scope ?? null)
    if (typeof found === 'string' && account?.scope?.has(dbName, spaceName) === false)
      throw new Refusal('denied', new CodedError('AUTHENTICATION_FAILED', outOfScope(account, dbName, spaceName)))
    if (!isCurrent && (typeof found === 'string' || isBeingCreated(found))) {
      const detail = `this router cannot read the current metadata, and does not know db:[${dbName}] space:[${spaceName}]`
      throw new CodedError('SERVICE_UNAVAILABLE', detail, {retryable: true})
    }
    if (typeof found === 'string') throw paramError(`db:[${dbName}] space:[${spaceName}] err:[${found}]`)
    // If its creation fails, the space is removed with everything in it.
    if (isBeingCreated(found)) throw paramError(`space:[${spaceName}] is being created`, {retryable: true})
    context.notes?.concerns(found)
    return found
  }

  /** Names the space behind an alias, so that the client can finish there even if the alias is moved. */
  unfinished({spaceName}: SpaceNames, {db_id, name}: Space): Unfinished {
    return spaceName === name ? {more: true} : {more: true, db_name: this.view.dbs.get(db_id)?.name, space_name: name}
  }

  /** Returns the space, or why there is none. */
  #lookup({dbName, spaceName}: SpaceNames, scope: Scope | null): Space | string {
    const direct = scope?.has(dbName, spaceName) === false ? 'space_not_exist' : this.#named(dbName, spaceName)
    if (typeof direct !== 'string') return direct
    const alias = this.view.aliases.get(spaceName)
    if (alias === undefined || (dbName !== '' && dbName !== alias.db_name)) return direct
    if (scope?.has(alias.db_name, alias.space_name) === false) return direct
    const target = this.#named(alias.db_name, alias.space_name)
    if (typeof target === 'string' || standsFor(alias, target)) return target
    const path = `/alias/${alias.name}/dbs/${alias.db_name}/spaces/${alias.space_name}`
    return `space_not_exist: the space of this alias was deleted; PUT ${path} points it at the new space of that name`
  }

  #named(dbName: string, spaceName: string): Space | 'db_not_exist' | 'space_not_exist' {
    const db = this.view.dbByName(dbName)
    if (db === undefined) return 'db_not_exist'
    return this.view.spaceByName(db.id, spaceName) ?? 'space_not_exist'
  }
}

/**
 * Waits until the view has reached the store's current revision. If that takes longer than `catchUpMs`, it is enough that
 * the view has the store's spaces, aliases, users and roles; a deletion may then still be missing. Returns false if the
 * store cannot be reached or `lateWatchMs` have passed. Rejects only with the reason of `signal`.
 */
export async function catchUp(view: LiveView, clock: Clock, signal?: AbortSignal): Promise<boolean> {
  const {store, keys} = view
  const isCurrent = await withTimeout({clock, signal}, lateWatchMs, async (either) => {
    const call = {signal: either, timeoutMs: catchUpMs}
    const {revision} = await store.transact({then: [{type: 'get', key: keys.sequence('space')}]}, call)
    if (await waitForView({view, clock}, () => (view.revision >= revision ? true : undefined), call)) return true
    // The view may never reach that revision: it also counts the writes of other clusters in the same etcd.
    for (const prefix of [keys.spacePrefix, keys.aliasPrefix, keys.userPrefix, keys.rolePrefix]) {
      const {kvs} = await store.range(prefix, {...call, keysOnly: true})
      for (const {modRevision} of kvs) await view.whenAtLeast(modRevision, either)
    }
    return true
  }).catch(() => false)
  if (!isCurrent) signal?.throwIfAborted()
  return isCurrent
}
