import type {Role} from '../entity/role.js'
import type {User} from '../entity/user.js'

/** Looks up users and roles: the master reads the store, the router its live view. */
export interface Accounts {
  user(name: string): Promise<User | null>
  /** The user as it is stored now. Absent if `user` is never behind. */
  latestUser?(name: string): Promise<User | null>
  /** A custom role; the built-in ones are in `entity/role.ts`. */
  role(name: string): Promise<Role | null>
}
