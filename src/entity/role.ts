/** The privileges of a user: one for each resource. Custom roles are stored at `P/role/<name>`. */
export const resources = [
  'ResourceAll',
  'ResourceCluster',
  'ResourceServer',
  'ResourcePartition',
  'ResourceDB',
  'ResourceSpace',
  'ResourceDocument',
  'ResourceIndex',
  'ResourceAlias',
  'ResourceUser',
  'ResourceRole',
  'ResourceConfig',
  'ResourceCache',
] as const
export type Resource = (typeof resources)[number]

export const privileges = ['None', 'WriteOnly', 'ReadOnly', 'WriteRead'] as const
export type Privilege = (typeof privileges)[number]

export const roleLimits = ['reads_per_second', 'writes_per_second', 'storage_bytes'] as const
/** For all accounts of the role together. */
export type RoleLimits = Readonly<Partial<Record<(typeof roleLimits)[number], number>>>

export interface Role {
  readonly name: string
  readonly privileges: Readonly<Partial<Record<Resource, Privilege>>>
  /** The only databases (`db`) and spaces (`db/space`) that exist for the role. */
  readonly confined_to?: readonly string[]
  /** The record of a confined role has its privileges here, so that a version that would ignore `confined_to` finds none. */
  readonly confined_privileges?: Role['privileges']
  readonly limits?: RoleLimits
}

/** The role as clients get it. */
export function shownRole({confined_privileges: privileges, ...role}: Role): Role {
  return privileges === undefined ? role : {...role, privileges}
}

export function storedRole(shown: Role): Role {
  return shown.confined_to === undefined ? shown : {...shown, privileges: {}, confined_privileges: shown.privileges}
}

/** The role that may do everything. Only a user who has this role can grant it. */
export const rootRoleName = 'root'

function builtIn(name: string, granted: Readonly<Partial<Record<Privilege, readonly Resource[]>>>): [string, Role] {
  const entries = privileges.flatMap((privilege) => (granted[privilege] ?? []).map((to) => [to, privilege] as const))
  return [name, {name, privileges: Object.fromEntries(entries)}]
}

/** Roles that exist in every cluster without being stored (`docs/accounts.md`). */
export const builtInRoles: ReadonlyMap<string, Role> = new Map([
  builtIn(rootRoleName, {WriteRead: ['ResourceAll']}),
  builtIn('defaultClusterAdmin', {
    WriteRead: resources.filter((resource) => resource !== 'ResourceAll' && resource !== 'ResourceCache'),
  }),
  builtIn('defaultSpaceAdmin', {
    WriteRead: ['ResourceSpace', 'ResourceDocument', 'ResourceIndex'],
    ReadOnly: ['ResourceAlias'],
  }),
  builtIn('defaultDocumentAdmin', {WriteRead: ['ResourceDocument', 'ResourceIndex']}),
  builtIn('defaultReadDBSpaceEditDocument', {
    ReadOnly: ['ResourceCluster', 'ResourceDB', 'ResourceSpace', 'ResourceAlias'],
    WriteRead: ['ResourceDocument', 'ResourceIndex'],
  }),
  builtIn('defaultReadSpaceEditDocument', {
    ReadOnly: ['ResourceSpace', 'ResourceAlias'],
    WriteRead: ['ResourceDocument', 'ResourceIndex'],
  }),
])

/** Whether the role's privilege for the resource covers the needed one. `root` covers everything. */
export function allows(role: Role, resource: Resource, needed: 'ReadOnly' | 'WriteOnly'): boolean {
  if (role.name === rootRoleName) return true
  const held = (role.confined_privileges ?? role.privileges)?.[resource]
  return held === needed || held === 'WriteRead'
}

/** The resources for which `role` allows something that `other` does not. */
export function excessOver(role: Role, other: Role): Resource[] {
  return resources.filter((resource) =>
    (['ReadOnly', 'WriteOnly'] as const).some((use) => allows(role, resource, use) && !allows(other, resource, use)),
  )
}

/** The privilege of a role after a grant. Reading and writing together are `WriteRead`. */
export function unionOf(held: Privilege | undefined, granted: Privilege): Privilege {
  if (held === undefined || held === 'None' || held === granted) return granted
  return granted === 'None' ? held : 'WriteRead'
}
