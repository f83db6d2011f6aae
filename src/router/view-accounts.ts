import type {Role} from '../entity/role.js'
import type {User} from '../entity/user.js'
import type {Clock} from '../env/clock.js'
import type {LiveView} from '../meta/live-view.js'
import {catchUp} from './space-lookup.js'

/** Users and roles from the view. A name that it does not know is looked up again after the view has caught up. */
export class ViewAccounts {
  #catchingUp: Promise<unknown> = Promise.resolve()
  #next: Promise<unknown> | null = null

  constructor(
    readonly view: LiveView,
    private readonly clock: Clock,
  ) {}

  user(name: string): Promise<User | null> {
    return this.#find(() => this.view.users.get(name))
  }

  async latestUser(name: string): Promise<User | null> {
    await this.catchUp()
    return this.view.users.get(name) ?? null
  }

  role(name: string): Promise<Role | null> {
    return this.#find(() => this.view.roles.get(name))
  }

  async #find<T>(lookup: () => T | undefined): Promise<T | null> {
    return lookup() ?? this.catchUp().then(() => lookup() ?? null)
  }

  /** Anybody can cause this, so all who come during one read of the metadata share the next one. */
  catchUp(): Promise<unknown> {
    this.#next ??= this.#catchingUp.then(() => {
      this.#next = null
      this.#catchingUp = catchUp(this.view, this.clock)
      return this.#catchingUp
    })
    return this.#next
  }
}
