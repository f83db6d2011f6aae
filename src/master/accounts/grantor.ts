/** Authorises changes to users and roles. */
import {builtInRoles, excessOver, type Role, rootRoleName, shownRole} from '../../entity/role.js'
import {CodedError} from '../../errors/coded-error.js'
import {amend, asRead} from '../amend.js'
import type {Call, Dependencies} from '../dependencies.js'

/** The authenticated user of the request, or null if authentication is off and every client is root. */
export type Requester = string | null

/** Finds a built-in or a custom role, as clients get it. */
export async function findRole({repository}: Dependencies, name: string, call: Call): Promise<Role | null> {
  const role = builtInRoles.get(name) ?? (await repository.role(name, call))?.value
  return role === undefined ? null : shownRole(role)
}

/**
 * Prevents privilege escalation: an account may grant, change and revoke only privileges that it has itself. Throws
 * AUTHENTICATION_FAILED if the role allows more than the requester's role does now. `action` completes "can't". A role that does
 * not exist allows nothing.
 */
export async function requireWithinOwn(
  dependencies: Dependencies,
  {requester, action, role}: {readonly requester: Requester; readonly action: string; readonly role: Role | null},
  call: Call,
): Promise<void> {
  if (requester === null) return
  const refusal = (reason: string) =>
    new CodedError('AUTHENTICATION_FAILED', `user:[${requester}] can't ${action}: ${reason}`)
  const user = await dependencies.repository.user(requester, call)
  const own = user === null ? null : await findRole(dependencies, user.value.role_name ?? '', call)
  if (own === null) throw refusal('this user or its role has been deleted')
  // An account with limits could otherwise lift its own, or create an account that has none.
  if (own.limits !== undefined) throw refusal(`its own role:[${own.name}] has limits`)
  if (role === null || own.name === rootRoleName) return
  if (role.name === rootRoleName) throw refusal(`only a user with role ${rootRoleName} can`)
  const excess = excessOver(role, own)
  if (excess.length === 0) return
  throw refusal(`role:[${role.name}] allows more than its own role:[${own.name}] for ${excess.join(', ')}`)
}

/** Deletes the record of a user or a role, and returns whether there was one. `check` throws if the requester may not. */
export async function deleteWithinOwn<T>(
  {repository}: Dependencies,
  key: string,
  requester: Requester,
  check: (record: T) => Promise<void>,
  call: Call,
): Promise<boolean> {
  const then = [{type: 'delete', key}] as const
  // Root does not read the record, so it can also delete a damaged one.
  if (requester === null || (await repository.user(requester, call))?.value.role_name === rootRoleName) {
    const [result] = (await repository.store.transact({then}, call)).results
    return result?.type === 'delete' && result.deleted > 0
  }
  return amend(repository.store, call, async () => {
    const stored = await repository.record<T>(key, call)
    if (stored === null) return {transaction: null, result: false}
    await check(stored.value)
    return {transaction: {compare: asRead(key, stored), then}, result: true}
  })
}
