/**
 * P18: API keys and the limits of roles hold. These requests go through the real HTTP layer, with its authentication.
 *
 * - No node accepts a key that has expired, and no master one that was revoked. A router may while faults keep the metadata from it.
 * - Two tenants compete for the same ids with filtered keys. Neither reads, replaces, changes or deletes a document of the other.
 * - A router admits no more than a role's rate, and a role that has used up its storage cannot write.
 */
import {errorCodes} from '../../../src/errors/codes.js'
import {vectorOf} from '../document.js'
import type {PlaceName} from '../plan.js'
import {type Routine, type RoutineParts, within} from './routine.js'

interface Key {
  readonly name: string
  readonly header: string
  /** From this time on, it has expired by every clock. */
  readonly expiredAtMs: number
  state: 'valid' | 'maybe revoked' | 'revoked'
}

interface Found {
  readonly _id: string
  readonly value?: string
  readonly number?: number
}

const space = {db_name: 'db', space_name: 'tenants'}
const root = `Basic ${btoa('root:secret')}`
const everything = {operator: 'AND', conditions: [{field: 'number', operator: '>=', value: 0}]}
const roles = {
  app: {},
  slow: {limits: {reads_per_second: 4}},
  full: {confined_to: ['db/tenants'], limits: {storage_bytes: 1}},
}
const burstRequests = 12
/** The time in which a router notices that its watch is broken, and watches again. */
const watchMs = 60_000

export class KeysRoutine implements Routine {
  readonly #lasting = new Map<string, Key>()
  /** The keys that expire or are revoked. */
  readonly #keys: Key[] = []
  readonly #names: string[] = []
  /** For each id, the tenant whose upsert was acknowledged. An owner never deletes. */
  readonly #owners = new Map<string, number>()

  constructor(private readonly parts: RoutineParts) {}

  async prepare(): Promise<void> {
    const {api, cluster, clock} = this.parts
    await cluster.createSpace(space.space_name, 2, 3)
    const privileges = {ResourceDocument: 'WriteRead', ResourceDB: 'ReadOnly'}
    for (const [name, more] of Object.entries(roles))
      await api.insist('master', 'POST /roles', {name, privileges, ...more}, [errorCodes.ROLE_EXIST.code])
    for (const [use, role, filter] of [
      ['tenant1', 'app', {number: 1}],
      ['tenant2', 'app', {number: 2}],
      ['slow', 'slow'],
      ['full', 'full'],
    ] as const) {
      await within(clock, watchMs, async () => {
        const key = await this.#create(role, {filter})
        if (key !== null) this.#lasting.set(use, key)
        return key !== null
      })
    }
  }

  async step(): Promise<void> {
    const {api, clock, random} = this.parts
    await clock.sleep(random.between(100, 600))
    const work = [this.#actAsTenant(1), this.#actAsTenant(2), this.#changeKeys()]
    if (random.chance(0.1)) work.push(this.#burst(api.any('router'), 1))
    await Promise.all(work)
  }

  async check(): Promise<void> {
    const {api, clock, broken} = this.parts
    const nodes = [...api.all('master'), ...api.all('router')]
    for (const key of this.#keys.filter(({state}) => state === 'revoked')) {
      for (const place of nodes) {
        if (!(await within(clock, watchMs, async () => !(await this.#isAccepted(key, place)))))
          return broken('a revoked key still works', `${key.name} at ${place}`)
      }
    }
    for (const place of nodes) {
      const key = await this.#create('app', {})
      if (key === null) continue
      if (!(await within(clock, watchMs, () => this.#isAccepted(key, place))))
        return broken('a valid key is refused', `${key.name} at ${place}`)
      await this.#revoke(key, place)
      if (key.state === 'revoked' && (await this.#isAccepted(key, place)))
        return broken('a key works where it was just revoked', `${key.name} at ${place}`)
    }
    await this.#checkOwners()
    for (const router of api.all('router')) await this.#burst(router, api.all('router').length)
    await this.#checkStorage()
    for (const name of this.#names)
      await api.insist('master', `DELETE /users/${name}`, undefined, [errorCodes.USER_NOT_EXIST.code])
    // The doctor rightly reports a role that has used up its storage.
    await api.insist('master', 'DELETE /roles/full', undefined, [errorCodes.ROLE_NOT_EXIST.code])
  }

  /** Null if the master did not answer with the key. */
  async #create(
    role_name: string,
    api_key: {filter?: object | undefined; expires_in_seconds?: number},
  ): Promise<Key | null> {
    const {api, clock, runConfig} = this.parts
    const name = `key${this.#names.length + 1}`
    this.#names.push(name)
    const {data} = await api.send<{key: string}>(api.any('master'), 'POST /users', {name, role_name, api_key}, root)
    const lifeMs = (api_key.expires_in_seconds ?? Infinity) * 1_000 + 2 * (runConfig.clockSkewMs ?? 0)
    return data === undefined
      ? null
      : {name, header: `Bearer ${data.key}`, expiredAtMs: clock.nowMs() + lifeMs, state: 'valid'}
  }

  async #revoke(key: Key, place: PlaceName): Promise<void> {
    key.state = 'maybe revoked'
    const {code} = await this.parts.api.send(place, `DELETE /users/${key.name}`, undefined, root)
    if (code === 0) key.state = 'revoked'
  }

  async #isAccepted({header}: Key, place: PlaceName): Promise<boolean> {
    const line = place.startsWith('master') ? 'GET /dbs' : 'POST /document/count'
    return (await this.parts.api.send(place, line, line === 'GET /dbs' ? undefined : space, header)).code === 0
  }

  /** Makes or revokes a key, and uses a recent one. Its first use writes its record, which races with the revocation. */
  async #changeKeys(): Promise<void> {
    const {api, clock, random, trace, broken} = this.parts
    const anyNode = () => api.any(random.pick(['master', 'router'] as const))
    if (this.#keys.length === 0 || random.chance(0.25)) {
      const key = await this.#create('app', random.chance(0.5) ? {expires_in_seconds: random.between(1, 3)} : {})
      if (key !== null) this.#keys.push(key)
      return
    }
    const [key, place] = [random.pick(this.#keys.slice(-4)), anyNode()]
    const isExpired = clock.nowMs() >= key.expiredAtMs
    const isRevoked = key.state === 'revoked' && place.startsWith('master')
    const revoking = key.state !== 'revoked' && random.chance(0.2) ? this.#revoke(key, anyNode()) : null
    const isAccepted = await this.#isAccepted(key, place)
    await revoking
    if (!isExpired && !isRevoked) return
    if (isAccepted)
      broken(isExpired ? 'an expired key works' : 'a revoked key works at a master', `${key.name} at ${place}`)
    else trace.log(clock.nowMs(), 'routine', 'key.refused', {key: key.name, place})
  }

  async #actAsTenant(tenant: number): Promise<void> {
    const {api, random, broken} = this.parts
    const send = <Data>(verb: string, body: object) =>
      api.send<Data>(api.any('router'), `POST /document/${verb}`, {...space, ...body}, this.#header(`tenant${tenant}`))
    // New ids keep coming, so that some are contested during each fault.
    const id = `t${this.#owners.size + 1 - random.below(Math.min(5, this.#owners.size + 2))}`
    const value = `of ${tenant}`
    const isForeign = (this.#owners.get(id) ?? tenant) !== tenant
    const verb = random.pick(['upsert', 'upsert', 'update', 'delete', 'get', 'query', 'search'] as const)
    if (verb === 'upsert') {
      const {data} = await send<{total: number}>(verb, {documents: [{_id: id, value, v: vectorOf(value)}]})
      if (data?.total !== 1) return
      if ((this.#owners.get(id) ?? tenant) !== tenant) broken('a tenant replaced a document of another', id)
      this.#owners.set(id, tenant)
    } else if (verb === 'update') await send(verb, {filters: everything, set: {value}})
    else if (verb === 'delete') await (isForeign ? send(verb, {document_ids: [id]}) : null)
    else {
      const bodies = {
        get: {document_ids: [id]},
        query: {filters: everything, limit: 100},
        search: {vectors: [{field: 'v', feature: vectorOf(value)}], limit: 100},
      }
      const {data} = await send<{documents: (Found | Found[])[]}>(verb === 'get' ? 'query' : verb, bodies[verb])
      const foreign = data?.documents.flat().find((found) => (found.value ?? value) !== value)
      if (foreign !== undefined) broken('a tenant read a document of another', `${tenant}: ${JSON.stringify(foreign)}`)
    }
  }

  async #checkOwners(): Promise<void> {
    const {api, clock, trace, broken} = this.parts
    const query = {...space, filters: everything, limit: 10_000, load_balance: 'leader'}
    const {documents} = await api.insist<{documents: Found[]}>('router', 'POST /document/query', query)
    for (const [id, tenant] of this.#owners) {
      const found = documents.find(({_id}) => _id === id)
      if (found?.number !== tenant || found.value !== `of ${tenant}`)
        broken('a tenant changed a document of another', `${id} of ${tenant} is ${JSON.stringify(found)}`)
    }
    trace.log(clock.nowMs(), 'routine', 'tenants.compared', {documents: this.#owners.size})
  }

  /** `routers` is how many of them this router knows at least. */
  async #burst(router: PlaceName, routers: number): Promise<void> {
    const {api, clock, cluster, broken} = this.parts
    const {host} = cluster.supervisor(router)
    const [process, beganMs] = [host.process, clock.nowMs()]
    const count = () => api.send(router, 'POST /document/count', space, this.#header('slow'))
    const admitted = (await Promise.all(Array.from({length: burstRequests}, count))).filter(({code}) => code === 0)
    const seconds = (clock.nowMs() - beganMs) / 1_000
    const allowed = (roles.slow.limits.reads_per_second / routers) * (1.1 + seconds)
    if (host.process === process && admitted.length > allowed)
      broken('a router admits more than the rate of a role', `${router}: ${admitted.length} in ${seconds} s`)
  }

  async #checkStorage(): Promise<void> {
    const {api, clock, broken} = this.parts
    const upsert = {...space, documents: [{_id: 'more', value: 'more', number: 0, v: vectorOf('more')}]}
    await api.insist('router', 'POST /document/upsert', upsert)
    await api.insist('router', 'POST /index/flush', space)
    for (const router of api.all('router')) {
      const isRefused = async () =>
        (await api.send(router, 'POST /document/upsert', upsert, this.#header('full'))).status === 507
      if (!(await within(clock, 15_000, isRefused))) broken('a role writes beyond its storage', router)
    }
  }

  #header(use: string): string {
    const key = this.#lasting.get(use)
    if (key === undefined) throw new Error(`the key for ${use} was not made`)
    return key.header
  }
}
