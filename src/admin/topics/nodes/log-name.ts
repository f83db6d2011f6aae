/** The name of a node's log says which roles run in its process: `ALL.INFO.log`, `MASTER-PS.INFO.log`. */
import {everyRole, type RoleName} from '../../../config/key.js'

const ofEveryRole = 'ALL'

export function logStem(roles: readonly RoleName[]): string {
  return roles.length === everyRole.length ? ofEveryRole : roles.map((role) => role.toUpperCase()).join('-')
}

/** Returns null if the file is not the log of a node. */
export function rolesInLogName(fileName: string): readonly RoleName[] | null {
  const [, stem = ''] = /^([A-Z-]+)\.[A-Z]+\.log$/.exec(fileName) ?? []
  const roles =
    stem === ofEveryRole ? everyRole : everyRole.filter((role) => stem.split('-').includes(role.toUpperCase()))
  return stem !== '' && logStem(roles) === stem ? roles : null
}
