/** The changes that give the target the roles and users of the source, with their passwords. The target keeps its `root`. */
import {isDeepStrictEqual} from 'node:util'
import {type Role, resources} from '../../../entity/role.js'
import type {User} from '../../../entity/user.js'
import {isHashed, type PasswordHasher} from '../../../master/accounts/password.js'
import {isVearch} from '../../session/product/product.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import {deleteNamed} from '../entities/requests.js'
import type {MigrationPlan} from './migration-plan.js'

export async function planAccounts(plan: MigrationPlan, hasher: PasswordHasher): Promise<void> {
  const {source, target, changes} = plan
  const {keys} = target
  const write = (
    kind: 'role' | 'user',
    name: string,
    present: StoredRecord<unknown> | undefined,
    value: () => Promise<object>,
  ) => {
    const [owns, modRevision] = [`${kind} ${name}`, present?.modRevision ?? 0]
    plan.claim(owns, present)
    changes.push({
      step: `${present === undefined ? 'create' : 'change'} ${owns}`,
      key: keys[kind](name),
      modRevision,
      value,
      owns,
    })
  }
  for (const [name, {value}] of source.roles) {
    const [present, privileges] = [target.roles.get(name), value.privileges ?? {}]
    if (present !== undefined && isSameRole(value, present.value)) continue
    write('role', name, present, async () => ({name, privileges, ...boundsOf(value)}))
    const narrower = Object.entries(privileges).filter(([, privilege]) => privilege !== 'WriteRead')
    if (narrower.length > 0 && isVearch(source)) {
      const list = narrower.map(([resource, privilege]) => `${privilege} of ${resource}`).join(', ')
      plan.differences.push(`role ${name}: ${list} is enforced; Vearch allows reading and writing for any privilege`)
    }
  }
  for (const [name, {value}] of source.users) {
    const present = target.users.get(name)
    if (name === 'root' || (present !== undefined && (await isSameUser(value, present.value, hasher)))) continue
    const {password = '', role_name} = value
    const stored = async () => (password === '' || isHashed(password) ? password : hasher.hash(password))
    write('user', name, present, async () =>
      value.secret_hash === undefined ? {name, password: await stored(), role_name} : value,
    )
  }
  for (const [kind, here, there] of [
    ['user', target.users, source.users],
    ['role', target.roles, source.roles],
  ] as const) {
    for (const [name, record] of here)
      if (!there.has(name) && plan.isOwned(`${kind} ${name}`, record)) changes.push(deleteNamed(kind, name, keys))
  }
}

function boundsOf({confined_to, confined_privileges, limits}: Role): object {
  return Object.fromEntries(Object.entries({confined_to, confined_privileges, limits}).filter(([, value]) => value))
}

function isSameRole(role: Role, present: Role): boolean {
  const isSame = resources.every((one) => present.privileges?.[one] === role.privileges?.[one])
  return isSame && isDeepStrictEqual(boundsOf(role), boundsOf(present))
}

async function isSameUser({role_name, password = '', secret_hash}: User, present: User, hasher: PasswordHasher) {
  if (role_name !== present.role_name || secret_hash !== present.secret_hash) return false
  return isHashed(password) ? password === present.password : hasher.verify(password, present.password ?? '')
}
