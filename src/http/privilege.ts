import type {Resource} from '../entity/role.js'

export type Needed = 'ReadOnly' | 'WriteOnly'

/** What the role of a route's user must allow. */
export interface RoutePrivilege {
  readonly resource: Resource
  readonly needed: Needed
}

/** In the order in which Vearch tries them. A path that matches none needs ResourceAll, which in effect only root has. */
const resourceByPrefix: readonly (readonly [string, Resource])[] = [
  ['/cluster', 'ResourceCluster'],
  // Not paths of Vearch.
  ['/requests', 'ResourceCluster'],
  ['/ui', 'ResourceCluster'],
  ['/servers', 'ResourceServer'],
  ['/partitions', 'ResourcePartition'],
  ['/dbs', 'ResourceDB'],
  ['/backup', 'ResourceSpace'],
  ['/restore', 'ResourceSpace'],
  ['/document', 'ResourceDocument'],
  ['/index', 'ResourceIndex'],
  ['/alias', 'ResourceAlias'],
  ['/config', 'ResourceConfig'],
  ['/users', 'ResourceUser'],
  ['/roles', 'ResourceRole'],
  ['/cache', 'ResourceCache'],
]

export function resourceOf(path: string): Resource {
  if (path.startsWith('/dbs') && path.includes('/spaces')) return 'ResourceSpace'
  return resourceByPrefix.find(([prefix]) => path.startsWith(prefix))?.[1] ?? 'ResourceAll'
}

export function privilegeNeeded(path: string, method: string): Needed {
  if (method === 'GET') return 'ReadOnly'
  return path.startsWith('/document') && /query|search|scroll|count/.test(path) ? 'ReadOnly' : 'WriteOnly'
}
