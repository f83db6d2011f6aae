/**
 * An npm registry on loopback with the packages of the lock file, so that the state of the real registry decides no test.
 * A request for a tarball is redirected to the real registry's URL, which npm has in its cache since it installed the checkout.
 */
import {once} from 'node:events'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'

export interface LockedPackage {
  readonly version: string
  /** Missing for an optional package of another platform that npm could not look up. */
  readonly integrity?: string
  readonly inBundle?: boolean
  readonly engines?: {readonly node?: string}
}

/** By their paths, such as `node_modules/pino`. */
export type LockedPackages = Readonly<Record<string, LockedPackage>>

export interface LockedRegistry {
  readonly url: string
  close(): void
}

export async function startLockedRegistry(packages: LockedPackages, realRegistry: string): Promise<LockedRegistry> {
  const server = createServer(({url: path = '', headers}, response) => {
    response.setHeader('cache-control', 'no-store')
    if (path.endsWith('.tgz')) return response.writeHead(302, {location: realRegistry.replace(/\/$/, '') + path}).end()
    const name = decodeURIComponent(path.slice(1))
    const versions = manifestsOf(packages, name, `http://${headers.host}`)
    if (versions.length === 0) return response.writeHead(404).end()
    return response.end(JSON.stringify({name, versions: Object.fromEntries(versions.map((one) => [one.version, one]))}))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, close: () => server.close()}
}

/** An entry of the lock file has the keys of a manifest that npm needs: dependencies, platforms, engines and programs. */
function manifestsOf(packages: LockedPackages, name: string, origin: string) {
  return Object.entries(packages)
    .filter(([path, {integrity}]) => `/${path}`.endsWith(`/node_modules/${name}`) && integrity !== undefined)
    .map(([, {integrity, inBundle: _, ...manifest}]) => {
      const tarball = `${origin}/${name}/-/${name.split('/').at(-1)}-${manifest.version}.tgz`
      return {name, dist: {integrity, tarball}, ...manifest}
    })
}
