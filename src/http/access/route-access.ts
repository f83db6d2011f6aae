/**
 * Decides whether an account may make a request, and what it sees of the answer.
 *
 * The privileges of its role come first. A confined role or a key with a filter then has only the routes that `route-rules.ts` opens to it, so
 * a new route is closed to both. A request for a place of others is refused before anything is looked up, and so tells nothing of it.
 */
import {type Account, outOfScope} from '../../entity/account.js'
import {allows} from '../../entity/role.js'
import {CodedError} from '../../errors/coded-error.js'
import type {StorageUse} from '../../rpc/storage-use.js'
import {denied, faultOf} from '../envelope.js'
import type {RoutePrivilege} from '../privilege.js'
import {type RouteRule, type RuleRequest, routeRules} from './route-rules.js'

export class RouteAccess {
  readonly #rule: RouteRule
  readonly #privileges: readonly RoutePrivilege[]

  /** `route` is the method and the path: `GET /dbs/:db_name`. */
  constructor(
    private readonly route: string,
    private readonly privilege: RoutePrivilege,
    private readonly storage: StorageUse | undefined,
  ) {
    this.#rule = routeRules[route] ?? {}
    this.#privileges = [privilege, ...(this.#rule.alsoFor ?? [])]
  }

  /** Before the body is read. Throws a 401. */
  admit(account: Account): void {
    if (this.#rule.isForAnyone === undefined) this.#requireRoute(account)
  }

  /** With the body. Throws a 401, or rejects with a 507. Returns null if there is nothing to wait for. */
  check(account: Account, request: RuleRequest): Promise<void> | null {
    const {isForAnyone, places, sees, grows} = this.#rule
    if (isForAnyone?.(request, account) === false) this.#requireRoute(account)
    const {scope, role} = account
    if (scope === null) return null
    const {db_name: named = ''} = request.params
    if (sees === true && !scope.sees(named)) throw denied(outOfScope(account, named))
    for (const [db = '', space] of places?.(request) ?? []) {
      if (!scope.has(db, space)) throw denied(outOfScope(account, db, space))
    }
    if (role.limits?.storage_bytes === undefined || grows?.(request) !== true) return null
    return (
      this.storage?.requireRoom(role, scope).catch((thrown: unknown) => {
        throw thrown instanceof CodedError ? faultOf(thrown, 507) : thrown
      }) ?? null
    )
  }

  /** Leaves the places of others out of a list. */
  visible({scope}: Account, result: unknown): unknown {
    const {shows} = this.#rule
    return scope === null || shows === undefined ? result : (result as never[]).filter((item) => shows(item, scope))
  }

  #requireRoute({role, scope, filter}: Account): void {
    if (!this.#privileges.some(({resource, needed}) => allows(role, resource, needed)))
      throw denied(`role:${role.name} don't have privilege for resource: ${this.privilege.resource}`)
    if (scope !== null && this.#rule.places === undefined)
      throw denied(`role:${role.name} don't have privilege for ${this.route}: it is closed to confined roles`)
    if (filter !== null && this.#rule.keepsFilter !== true)
      throw denied(`a key with a filter don't have privilege for ${this.route}: it can only read and write documents`)
  }
}
