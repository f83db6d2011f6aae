/** Who may use the server: everybody, or clients that log in as the one user, as with an etcd that has authentication. */
import {createHmac} from 'node:crypto'
import type {UntypedHandleCall, UntypedServiceImplementation} from '@grpc/grpc-js'
import type {Env} from '../../../env/env.js'
import {FailedLogins} from '../../../env/failed-logins.js'
import {EtcdFault, type FaultName} from '../faults.js'

export interface Login {
  readonly user: string
  /** Each of them is accepted. A cluster that is changing its key has two. */
  readonly passwords: readonly string[]
  /** If false, only stores ask for it that did so from the beginning, because older nodes cannot log in by themselves. */
  readonly isRequired: boolean
}

interface Caller {
  readonly metadata: {get(key: string): readonly (string | Buffer)[]}
  emit(event: 'error', fault: Error): boolean
}

export class Access {
  /** Known only to this process, so its tokens end with it, and clients log in again. */
  readonly #key: Uint8Array
  /** The tokens of those who are let in; null lets everybody in. */
  readonly #tokens: ReadonlySet<string> | null
  readonly #failures: FailedLogins

  constructor(
    private readonly login: Login | null,
    env: Pick<Env, 'clock' | 'log' | 'random'>,
    private readonly asksByItself: () => boolean,
  ) {
    this.#key = env.random.bytes(32)
    this.#failures = new FailedLogins(env)
    this.#tokens = login && new Set(login.passwords.map((password) => this.#tokenOf(login.user, password)))
  }

  /** Returns a token. If everybody is let in, so are clients that have a password already. */
  async authenticate(user: string, password: string, client: string): Promise<string> {
    const token = this.#tokenOf(user, password)
    if (this.#tokens === null || this.#tokens.has(token)) return token
    await this.#failures.add({client, user: user === this.login?.user ? user : null, guess: token})
    throw new EtcdFault('authenticationFailed')
  }

  /** Lets each method answer only callers with a valid token. */
  guard(service: UntypedServiceImplementation): UntypedServiceImplementation {
    return Object.fromEntries(
      Object.entries(service).map(([method, handle]) => [method, this.#guarded(handle as Handle) as UntypedHandleCall]),
    )
  }

  #guarded(handle: Handle): Handle {
    return (call, callback) => {
      const fault = this.#refusalOf(call)
      if (fault === null) handle(call, callback)
      else if (callback === undefined) call.emit('error', new EtcdFault(fault))
      else callback(new EtcdFault(fault))
    }
  }

  #refusalOf({metadata}: Caller): FaultName | null {
    if (this.#tokens === null || !(this.login?.isRequired || this.asksByItself())) return null
    const [token] = metadata.get('token')
    if (token === undefined) return 'noUser'
    return this.#tokens.has(String(token)) ? null : 'invalidToken'
  }

  #tokenOf(user: string, password: string): string {
    return createHmac('sha256', this.#key)
      .update(JSON.stringify([user, password]))
      .digest('hex')
  }
}

/** Methods with a stream have no callback. */
type Handle = (call: Caller, callback?: (fault: Error) => void) => void
