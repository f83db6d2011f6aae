/**
 * Authenticates a request against the users of the cluster, by Basic authentication or by an API key as a bearer token.
 * `access/route-access.ts` then decides what the account may do.
 *
 * The texts and the order of the checks are Vearch's (`docs/accounts.md`), with three differences. The value of a
 * privilege counts, not only its presence. Passwords are hashed, and plain text that Vearch stored is still accepted.
 * The cluster's own processes authenticate with the signkey, whatever root's password is.
 *
 * `password-checks.ts` bounds what wrong passwords cost, and `FailedLogins` logs them and delays their answers.
 */
import {Buffer} from 'node:buffer'
import type {GlobalConfig} from '../config/config.js'
import {type Account, accountOf, nameInApiKey} from '../entity/account.js'
import {builtInRoles, type Role} from '../entity/role.js'
import type {User} from '../entity/user.js'
import type {Env} from '../env/env.js'
import {FailedLogins} from '../env/failed-logins.js'
import {errorCodes} from '../errors/codes.js'
import {apiKeyHash} from '../master/accounts/api-keys.js'
import {equalInConstantTime, type PasswordHasher} from '../master/accounts/password.js'
import type {KeyUses} from './access/key-uses.js'
import {HttpFault} from './envelope.js'
import {PasswordChecks} from './password-checks.js'

export interface Credentials {
  readonly user: string
  readonly password: string
}

/** The connection of a request. */
export interface ClientSocket {
  readonly remoteAddress?: string | undefined
}

interface Proof {
  readonly header: string | undefined
  readonly credentials: Credentials
  /** The secret of the user's record at that time. */
  readonly stored: string | undefined
}

export class Authenticator {
  /** What the last request of each open connection has proved. Most clients send the same header again. */
  readonly #proofs = new WeakMap<object, Proof>()
  readonly #checks: PasswordChecks
  readonly #failures: FailedLogins

  constructor(
    private readonly accounts: Accounts,
    hasher: Pick<PasswordHasher, 'verify' | 'recall'>,
    private readonly signkeys: Pick<GlobalConfig, 'signkey' | 'second_signkey'>,
    private readonly env: Pick<Env, 'clock' | 'log' | 'random'>,
    private readonly keyUses?: KeyUses,
  ) {
    this.#checks = new PasswordChecks(hasher, env)
    this.#failures = new FailedLogins(env)
  }

  /** Returns the user that the header authenticates. Otherwise throws a 401. */
  async requireUser(header: string | undefined, connection: ClientSocket): Promise<User> {
    const last = this.#proofs.get(connection)
    const known = last !== undefined && last.header === header ? last : null
    const credentials = known?.credentials ?? parseCredentials(header)
    const found = await this.accounts.user(credentials.user)
    if (found !== null && known !== null && known.stored === secretOf(found)) return this.#used(found)
    const user = found === null ? null : await this.#verified(found, credentials, connection)
    if (user === null) throw await this.#refusal(credentials, found !== null, connection)
    this.#proofs.set(connection, {header, credentials, stored: secretOf(user)})
    return this.#used(user)
  }

  /** Throws a 401 for an API key that has expired. */
  #used(user: User): User {
    if (user.secret_hash === undefined) return user
    const [nowMs, endMs = Number.POSITIVE_INFINITY] = [this.env.clock.wallMs(), user.expires_ms]
    if (nowMs >= endMs) throw unauthorized(`the key ${user.name} expired at ${new Date(endMs).toISOString()}`)
    this.keyUses?.note(user, nowMs)
    return user
  }

  /** As `requireAccount`, for a header that its connection has proved before; null if that would have to wait. */
  knownAccount(header: string | undefined, connection: ClientSocket): Account | null {
    const {view} = this.accounts
    const last = this.#proofs.get(connection)
    if (view === undefined || last === undefined || last.header !== header) return null
    const user = view.users.get(last.credentials.user)
    if (user === undefined || last.stored !== secretOf(user)) return null
    const role = builtInRoles.get(user.role_name ?? '') ?? view.roles.get(user.role_name ?? '')
    return role === undefined ? null : accountOf(this.#used(user), role)
  }

  /** As `requireUser`, with the user's role. */
  async requireAccount(header: string | undefined, connection: ClientSocket): Promise<Account> {
    const user = await this.requireUser(header, connection)
    const roleName = user.role_name ?? ''
    const role = builtInRoles.get(roleName) ?? (await this.accounts.role(roleName))
    if (role === null) throw new HttpFault(401, errorCodes.ROLE_NOT_EXIST.code, `role_not_exist:${roleName}`)
    return accountOf(user, role)
  }

  /** For calls of the cluster's own processes: `root` with the signkey. Throws a 401. */
  async requireSignkey(header: string | undefined, connection: ClientSocket): Promise<void> {
    const credentials = parseCredentials(header)
    if (!this.#isSignkey(credentials)) throw await this.#refusal(credentials, credentials.user === 'root', connection)
  }

  #isSignkey({user, password}: Credentials): boolean {
    if (user !== 'root') return false
    const {signkey, second_signkey: second} = this.signkeys
    return equalInConstantTime(password, signkey) || (second !== '' && equalInConstantTime(password, second))
  }

  /** Null if the password is wrong. It may be one that was set a moment ago, and that a router does not know yet. */
  async #verified(user: User, credentials: Credentials, connection: ClientSocket): Promise<User | null> {
    if (await this.#isRight(user, credentials, connection)) return user
    const latest = (await this.accounts.latestUser?.(credentials.user)) ?? null
    if (latest === null || secretOf(latest) === secretOf(user)) return null
    return (await this.#isRight(latest, credentials, connection)) ? latest : null
  }

  async #isRight(user: User, credentials: Credentials, connection: ClientSocket): Promise<boolean> {
    const {password: stored, secret_hash: hash} = user
    if (hash !== undefined) return equalInConstantTime(apiKeyHash(credentials.password), hash)
    if (stored === undefined || stored === '' || credentials.password === '') return false
    const isLikely = this.#isSignkey(credentials)
    return this.#checks.isRight({stored, client: clientAddress(connection), isLikely, ...credentials})
  }

  /** Resolves when the client may have its answer. */
  async #refusal(credentials: Credentials, isUser: boolean, connection: ClientSocket): Promise<HttpFault> {
    const {user, password} = credentials
    await this.#failures.add({
      client: clientAddress(connection),
      user: isUser ? user : null,
      guess: `${user}:${password}`,
    })
    if (!isUser) return unauthorized(`auth header user ${user} is invalid`)
    const reason = 'auth header password is invalid'
    if (!this.#isSignkey(credentials)) return unauthorized(reason)
    // Who sends the signkey may know why it is not enough.
    return unauthorized(
      `${reason}: it is the signkey, but root has the one of the first start, or a password that was set since`,
    )
  }
}

function secretOf({secret_hash, password}: User): string | undefined {
  return secret_hash ?? password
}

/** An IPv4 client gets the same address on a dual-stack socket as on a plain one. */
export function clientAddress({remoteAddress = ''}: ClientSocket): string {
  return remoteAddress[0] !== ':' ? remoteAddress : remoteAddress.replace(/^::ffff:(?=\d+\.)/i, '')
}

/** The user that the header names, whether or not the password is right; null if there is none. */
export function claimedUser(header: string | undefined): string | null {
  try {
    return parseCredentials(header).user
  } catch {
    return null
  }
}

function parseCredentials(header: string | undefined): Credentials {
  if (header === undefined || header === '') throw unauthorized('auth header is empty')
  const [scheme, encoded, ...rest] = header.split(' ')
  const keyName = scheme === 'Bearer' && rest.length === 0 ? nameInApiKey(encoded ?? '') : null
  if (keyName !== null) return {user: keyName, password: encoded ?? ''}
  if (scheme !== 'Basic' || encoded === undefined || rest.length > 0) throw unauthorized('auth header type is invalid')
  const illegal = encoded.replace(/={0,2}$/, '').search(/[^A-Za-z0-9+/_-]/)
  if (illegal >= 0) throw unauthorized(`illegal base64 data at input byte ${illegal}`)
  // Both base64 alphabets are accepted: Vearch's processes send the URL-safe one, and other clients the standard one.
  const credentials = Buffer.from(encoded, 'base64').toString('utf8')
  const colon = credentials.indexOf(':')
  if (colon < 0) throw unauthorized('auth header credentials is invalid')
  return {user: credentials.slice(0, colon), password: credentials.slice(colon + 1)}
}

function unauthorized(text: string): HttpFault {
  return new HttpFault(401, errorCodes.AUTHENTICATION_FAILED.code, text)
}

/** Looks up users and roles: the master reads the store, the router its live view. */
export interface Accounts {
  /** Absent if they are not in memory. */
  readonly view?: {readonly users: ReadonlyMap<string, User>; readonly roles: ReadonlyMap<string, Role>}
  user(name: string): Promise<User | null>
  /** The user as it is stored now. Absent if `user` is never behind. */
  latestUser?(name: string): Promise<User | null>
  /** A custom role; the built-in ones are in `entity/role.ts`. */
  role(name: string): Promise<Role | null>
}
