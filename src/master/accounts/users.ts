/**
 * User accounts. Passwords are hashed before they are stored, and are never returned. Nobody can assign a role with more privileges
 * than their own, or change or delete a user who has one.
 */

import {builtInRoles, type Role, rootRoleName, shownRole} from '../../entity/role.js'
import type {User} from '../../entity/user.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {absent, type MetaRepository, putRecord, type Stored} from '../../meta/repository.js'
import {type Amendment, amend, replacing} from '../amend.js'
import {type Call, type Dependencies, requireValidName} from '../dependencies.js'
import {type KeyRequest, newApiKey} from './api-keys.js'
import {deleteWithinOwn, findRole, type Requester, requireWithinOwn} from './grantor.js'
import type {PasswordHasher} from './password.js'

const rootUserName = 'root'

export interface UserRole {
  readonly name: string
  readonly role: Role | null
  readonly api_key?: Pick<User, 'expires_ms' | 'last_used_ms' | 'filter'>
}

export interface UserChange extends Pick<User, 'name' | 'password' | 'role_name'> {
  readonly old_password?: string
  /** Makes a new account an API key. */
  readonly api_key?: KeyRequest
}

export class Users {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly hasher: PasswordHasher,
  ) {}

  /** Creates `root` with the signkey as its password if there is no root user. */
  async bootstrap(signkey: string): Promise<void> {
    const {repository, log} = this.dependencies
    if ((await repository.user(rootUserName)) !== null) return
    const key = repository.keys.user(rootUserName)
    const root: User = {name: rootUserName, password: await this.hasher.hash(signkey), role_name: rootRoleName}
    const {succeeded} = await repository.store.transact({compare: [absent(key)], then: [putRecord(key, root)]})
    if (succeeded) log.info('master.root.created')
  }

  /** Whether `root` has this password. It may differ from the signkey after either of them was changed. */
  async isRootPassword(password: string): Promise<boolean> {
    const root = await this.dependencies.repository.user(rootUserName)
    return root !== null && this.hasher.verify(password, root.value.password ?? '')
  }

  /** `root` has an empty password if the cluster began with `skip_auth` and no signkey. Returns whether it was replaced. */
  async replaceEmptyRootPassword(password: string): Promise<boolean> {
    const {repository} = this.dependencies
    return amend(repository.store, {}, async () => {
      const root = await repository.user(rootUserName)
      const isEmpty = root?.value.password && (await this.hasher.verify('', root.value.password))
      if (!isEmpty) return {transaction: null, result: false}
      return {...replacingUser(root, {password: await this.hasher.hash(password)}), result: true}
    })
  }

  /** The answer for an API key is the only place where the key is ever shown. */
  async create(
    {name, password = '', role_name: roleName, api_key: wanted}: UserChange,
    requester: Requester,
    call: Call,
  ): Promise<{name: string; key?: string}> {
    const {repository} = this.dependencies
    requireValidName('user', name)
    if (isRoot(name)) throw paramError(`user name can't be ${rootUserName}`)
    if (roleName === undefined || roleName === '') throw paramError('role name is empty')
    if (isRoot(roleName)) throw paramError(`role name can't be ${rootRoleName}`)
    if (wanted === undefined && password === '') throw paramError('user password is empty')
    if (wanted !== undefined && password !== '') throw paramError('an API key has no password')
    await this.#requireGrantable(roleName, requester, call)
    const made = wanted === undefined ? null : newApiKey(this.dependencies, name, wanted)
    const user: User = {name, ...(made?.stored ?? {password: await this.hasher.hash(password)}), role_name: roleName}
    const key = repository.keys.user(name)
    const {succeeded} = await repository.store.transact({compare: [absent(key)], then: [putRecord(key, user)]}, call)
    if (!succeeded) throw new CodedError('USER_EXIST', `user:[${name}]`)
    return made === null ? {name} : {name, key: made.key}
  }

  /** Changes either the role or the password. The result has no password. */
  async change(change: UserChange, requester: Requester, call: Call): Promise<Omit<User, 'password'>> {
    const {repository} = this.dependencies
    const {name, role_name: roleName} = change
    if (change.api_key !== undefined)
      throw paramError('an API key can not be changed: create another, and delete this one')
    if (roleName !== undefined && roleName !== '') {
      if (change.password || change.old_password) throw paramError("don't update role or password at the same time")
      await this.#requireGrantable(roleName, requester, call)
    }
    return amend(repository.store, call, async () => {
      const stored = await repository.user(name, call)
      if (stored === null) throw new CodedError('USER_NOT_EXIST', `user:[${name}]`)
      if (!roleName) return this.#withPassword(stored, change, requester)
      await this.#requireNoStronger(stored.value, 'change', requester, call)
      if (isRoot(stored.value.name) && !isRoot(roleName))
        throw paramError(`the role of ${rootUserName} can't be changed`)
      return replacingUser(stored, {role_name: roleName})
    })
  }

  async get(name: string, call: Call): Promise<UserRole> {
    const user = await this.dependencies.repository.user(name, call)
    if (user === null) throw new CodedError('USER_NOT_EXIST', `user:[${name}]`)
    return listed(user.value, await findRole(this.dependencies, user.value.role_name ?? '', call))
  }

  async list(call: Call): Promise<UserRole[]> {
    const {repository} = this.dependencies
    const [users, roles] = await Promise.all([repository.users(call), repository.roles(call)])
    const custom = new Map(roles.items.map(({value}) => [value.name, shownRole(value)]))
    return users.items.map(({value: user, value: {role_name: role = ''}}) =>
      listed(user, builtInRoles.get(role) ?? custom.get(role) ?? null),
    )
  }

  async delete(name: string, requester: Requester, call: Call): Promise<void> {
    if (isRoot(name)) throw paramError(`user ${rootUserName} can't be deleted`)
    const key = this.dependencies.repository.keys.user(name)
    const check = (user: User) => this.#requireNoStronger(user, 'delete', requester, call)
    const isDeleted = await deleteWithinOwn(this.dependencies, key, requester, check, call)
    if (!isDeleted) throw new CodedError('USER_NOT_EXIST', `user:[${name}]`)
  }

  /** Root may set the password of any other user. Everyone else, and root for itself, has to give the old password. */
  async #withPassword(
    stored: Stored<User>,
    {password = '', old_password: old = ''}: UserChange,
    requester: Requester,
  ): Promise<Amendment<Omit<User, 'password'>>> {
    const {name, password: current = ''} = stored.value
    if (password === '') throw paramError('password is empty')
    if (stored.value.secret_hash !== undefined) throw paramError(`user:[${name}] is an API key, which has no password`)
    const mayReset = requester === null || (requester === rootUserName && name !== rootUserName)
    if (!mayReset) {
      if (requester !== rootUserName && requester !== name)
        throw new CodedError('AUTHENTICATION_FAILED', `user:[${requester}] can't change the password of user:[${name}]`)
      if (old === '') throw paramError('old password is empty')
      if (current === '' || !(await this.hasher.verify(old, current)))
        throw new CodedError('AUTHENTICATION_FAILED', 'old password is invalid')
    }
    if (current !== '' && (await this.hasher.verify(password, current)))
      throw paramError('password is same with old password')
    return replacingUser(stored, {password: await this.hasher.hash(password)})
  }

  async #requireGrantable(name: string, requester: Requester, call: Call): Promise<void> {
    const role = await findRole(this.dependencies, name, call)
    if (role === null) throw new CodedError('ROLE_NOT_EXIST', `role:[${name}]`)
    await requireWithinOwn(this.dependencies, {requester, action: `grant role:[${name}]`, role}, call)
  }

  async #requireNoStronger(user: User, verb: string, requester: Requester, call: Call): Promise<void> {
    const role = await findRole(this.dependencies, user.role_name ?? '', call)
    await requireWithinOwn(this.dependencies, {requester, action: `${verb} user:[${user.name}]`, role}, call)
  }
}

function replacingUser(stored: Stored<User>, change: Partial<User>): Amendment<Omit<User, 'password'>> {
  // Vearch leaves the old password in the record after a change. The next change here removes it.
  const {old_password: _old, ...user}: User & {readonly old_password?: string} = {...stored.value, ...change}
  const {password: _, secret_hash: __, ...result} = user
  return {...replacing(stored, user), result}
}

function isRoot(name: string): boolean {
  return name.toLowerCase() === rootUserName
}

function listed({name, secret_hash, password: _, role_name: __, ...key}: User, role: Role | null): UserRole {
  return secret_hash === undefined ? {name, role} : {name, role, api_key: key}
}

/** Users and roles as they are stored now, so that a change takes effect with the next request. */
export class StoreAccounts {
  constructor(private readonly repository: MetaRepository) {}

  async user(name: string): Promise<User | null> {
    return (await this.repository.user(name))?.value ?? null
  }

  async role(name: string): Promise<Role | null> {
    return (await this.repository.role(name))?.value ?? null
  }
}
