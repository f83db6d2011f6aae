import type {Metadata} from '../session/records/metadata.js'

/**
 * The address of each router, by its name: that of its registration, or `ip:port` of one that was started, was not stopped, and has
 * no registration. Such a router has crashed.
 */
export function knownRouters({
  routers,
  startedRouters,
}: Pick<Metadata, 'routers' | 'startedRouters'>): ReadonlyMap<string, string> {
  // The record of one of Vearch's routers may hold only the IP.
  const addresses = [...routers].map(([name, {value}]) => [name, value || name] as const)
  // After an upgrade, the registration of the former process may still be there under another name.
  const known = new Map(addresses.filter(([name, address]) => name === address || !routers.has(address)))
  const registered = new Set(known.values())
  for (const address of startedRouters.keys()) if (!registered.has(address)) known.set(address, address)
  return known
}

/** Without the port. An IPv6 address stays whole, because that of a Vearch router has no port. */
export function machineOfRouter(address: string): string {
  return /^([^:]+):\d+$/.exec(address)?.[1] ?? address
}
