import {isOneOf} from '../../entity/maps.js'
import {nameFault} from '../../entity/names.js'
import {
  builtInRoles,
  type Privilege,
  privileges,
  type Resource,
  type Role,
  type RoleLimits,
  resources,
  rootRoleName,
  shownRole,
  storedRole,
  unionOf,
} from '../../entity/role.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {absent, putRecord} from '../../meta/repository.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, requireValidName} from '../dependencies.js'
import {deleteWithinOwn, findRole, type Requester, requireWithinOwn} from './grantor.js'

interface RoleBounds {
  /** Replaces the places of the role. `['*']` is everywhere. */
  readonly confined_to?: readonly string[]
  /** 0 removes a limit, and those that are absent stay. */
  readonly limits?: RoleLimits
}

export interface RoleChange extends RoleBounds {
  readonly name: string
  /**
   * `Grant` adds privileges to the role, `Revoke` removes the listed resources whatever their value, and an empty text
   * changes nothing.
   */
  readonly operator: string
  readonly privileges: Readonly<Record<string, string>>
}

/** Nobody can create, change or delete a role with more privileges than their own, or extend a role beyond their own privileges. */
export class Roles {
  constructor(private readonly dependencies: Dependencies) {}

  async create(role: Omit<RoleChange, 'operator'>, requester: Requester, call: Call): Promise<Role> {
    const {repository} = this.dependencies
    refuseReserved(role.name)
    const created = bounded({name: role.name, privileges: checked(role.privileges)}, role)
    await this.#requireNoStronger(created, 'create', requester, call)
    const key = repository.keys.role(role.name)
    const creation = {compare: [absent(key)], then: [putRecord(key, storedRole(created))]}
    if (builtInRoles.has(role.name) || !(await repository.store.transact(creation, call)).succeeded)
      throw new CodedError('ROLE_EXIST', `role:[${role.name}]`)
    return created
  }

  async change({name, operator, privileges, ...bounds}: RoleChange, requester: Requester, call: Call): Promise<Role> {
    const {repository} = this.dependencies
    refuseReserved(name)
    const changes = checked(privileges)
    if (!['', 'Grant', 'Revoke'].includes(operator))
      throw paramError(`operator:[${operator}] should be Grant or Revoke`)
    return amend(repository.store, call, async () => {
      const stored = await repository.role(name, call)
      if (stored === null) throw new CodedError('ROLE_NOT_EXIST', `role:[${name}]`)
      const before = shownRole(stored.value)
      const role = bounded({...before, name, privileges: changed(before.privileges ?? {}, operator, changes)}, bounds)
      await this.#requireNoStronger(operator === 'Grant' ? role : stored.value, 'change', requester, call)
      return {...replacing(stored, storedRole(role)), result: role}
    })
  }

  async get(name: string, call: Call): Promise<Role> {
    const role = await findRole(this.dependencies, name, call)
    if (role === null) throw new CodedError('ROLE_NOT_EXIST', `role:[${name}]`)
    return role
  }

  /** Lists the custom roles. */
  async list(call: Call): Promise<Role[]> {
    return (await this.dependencies.repository.roles(call)).items.map(({value}) => shownRole(value))
  }

  /** Deleting a built-in role has no effect and is no error, as in Vearch. */
  async delete(name: string, requester: Requester, call: Call): Promise<void> {
    if (builtInRoles.has(name)) return
    const key = this.dependencies.repository.keys.role(name)
    const check = (role: Role) => this.#requireNoStronger(role, 'delete', requester, call)
    const isDeleted = await deleteWithinOwn(this.dependencies, key, requester, check, call)
    if (!isDeleted) throw new CodedError('ROLE_NOT_EXIST', `role:[${name}]`)
  }

  #requireNoStronger(role: Role, verb: string, requester: Requester, call: Call): Promise<void> {
    return requireWithinOwn(this.dependencies, {requester, action: `${verb} role:[${role.name}]`, role}, call)
  }
}

function refuseReserved(name: string): void {
  requireValidName('role', name)
  if (name.toLowerCase() === rootRoleName) throw paramError(`role name can't be ${rootRoleName}`)
}

function checked(given: Readonly<Record<string, string>>): Readonly<Partial<Record<Resource, Privilege>>> {
  for (const [resource, privilege] of Object.entries(given)) {
    if (!isOneOf(resources, resource)) throw paramError(`resource:[${resource}] is not known`)
    if (!isOneOf(privileges, privilege)) throw paramError(`privilege:[${privilege}] is not known`)
  }
  return given as Partial<Record<Resource, Privilege>>
}

/** Throws PARAM_ERROR. */
function bounded(role: Role, bounds: RoleBounds): Role {
  const places = bounds.confined_to ?? role.confined_to ?? ['*']
  const isConfined = places.join() !== '*'
  if (places.length === 0) throw paramError('confined_to should list databases and spaces, or be ["*"] for all')
  for (const place of isConfined ? places : []) {
    const [db = '', ...space] = place.split('/')
    const fault = nameFault('db', db) ?? (space.length === 0 ? null : nameFault('space', space.join('/')))
    if (fault !== null) throw paramError(`confined_to:[${place}] should be DB or DB/SPACE: ${fault}`)
  }
  const limits = Object.fromEntries(Object.entries({...role.limits, ...bounds.limits}).filter(([, max]) => max !== 0))
  if (!isConfined && 'storage_bytes' in limits)
    throw paramError('storage_bytes limits the spaces that a role is confined to, so it needs confined_to')
  return {
    name: role.name,
    privileges: role.privileges,
    ...(isConfined ? {confined_to: [...new Set(places)]} : {}),
    ...(Object.keys(limits).length === 0 ? {} : {limits}),
  }
}

function changed(held: Role['privileges'], operator: string, changes: Role['privileges']): Role['privileges'] {
  const after: Partial<Record<Resource, Privilege>> = {...held}
  for (const [resource, privilege] of Object.entries(changes) as [Resource, Privilege][]) {
    if (operator === 'Grant') after[resource] = unionOf(after[resource], privilege)
    if (operator === 'Revoke') delete after[resource]
  }
  return after
}
