/**
 * A small client for programs that store and search documents.
 *
 * ```ts
 * import {Client} from 'vearchctl/client'
 *
 * const client = new Client('http://localhost:9001')
 * const items = client.space<{title: string; picture: number[]}>('shop', 'items')
 * await items.upsert([{_id: 'lamp', title: 'a lamp', picture: [0, 1]}])
 * const [nearest] = await items.search({vectors: {picture: [0, 2]}, limit: 1})
 * ```
 *
 * It sends a request again, within its time, only if that cannot do harm: reads, deletes by id, and upserts, for which
 * every document gets an `_id` here if it has none. What creates or deletes a space is sent again only if it did not
 * reach a router.
 *
 * No option is ignored: a method refuses keys and arguments that it does not know, before it sends anything.
 *
 * Reading order: this file, `client-types.ts`, `space-client.ts`, `space-schema.ts`, `router-request.ts`.
 */
import type {Alias} from '../entity/alias.js'
import type {SpaceInfo} from '../entity/report.js'
import {CodedError} from '../errors/coded-error.js'
import {requireArguments, requireOptions} from '../errors/known-options.js'
import type {SpaceDescription} from './client-types.js'
import {type ClientOptions, pathPart, RouterRequests} from './router-request.js'
import {SpaceClient} from './space-client.js'

export {CodedError} from '../errors/coded-error.js'
export type * from './client-types.js'
export type {ClientOptions, SpaceClient, SpaceInfo}

export class Client {
  readonly #requests: RouterRequests

  /** `routers` are URLs without a path. While one does not answer, the next is asked. */
  constructor(routers: string | readonly string[], options: ClientOptions = {}) {
    requireOptions('Client', options, ['user', 'password', 'timeoutMs', 'signal', 'fetch'])
    this.#requests = new RouterRequests(typeof routers === 'string' ? [routers] : routers, options)
  }

  /** `Fields` are those of the documents, without `_id`. Nothing is asked yet. */
  space<Fields extends object = Record<string, unknown>>(
    db: string,
    name: string,
    ...more: never[]
  ): SpaceClient<Fields> {
    requireArguments('space', more)
    return new SpaceClient<Fields>(this.#requests, db, name)
  }

  async dbs(...more: never[]): Promise<string[]> {
    requireArguments('dbs', more)
    const dbs = await this.#requests.read<readonly {readonly name: string}[] | null>('GET', '/dbs')
    return (dbs ?? []).map(({name}) => name)
  }

  async spaces(db: string, ...more: never[]): Promise<readonly SpaceInfo[]> {
    requireArguments('spaces', more)
    return (await this.#requests.read<readonly SpaceInfo[] | null>('GET', `/dbs/${pathPart(db)}/spaces`)) ?? []
  }

  /** Errors: DB_EXIST. */
  async createDb(db: string, ...more: never[]): Promise<void> {
    requireArguments('createDb', more)
    await this.#requests.change('POST', `/dbs/${pathPart(db)}`)
  }

  /** Resolves when the space can be used. Errors: SPACE_EXIST, PARAM_ERROR and others. */
  async createSpace(db: string, space: SpaceDescription, ...more: never[]): Promise<void> {
    requireArguments('createSpace', more)
    const create = (body: SpaceDescription) => this.#requests.change('POST', `/dbs/${pathPart(db)}/spaces`, body)
    await create(space).catch(async (thrown: unknown) => {
      const lacksServers = thrown instanceof CodedError && /need 3 replicas but only have 1\b/.test(thrown.detail)
      if (space.replica_num !== undefined || !lacksServers || !(await this.#hasOneServer())) throw thrown
      await create({...space, replica_num: 1})
    })
  }

  /** A cluster whose other servers are down must not get spaces with one replica unasked. */
  async #hasOneServer(): Promise<boolean> {
    const count = (path: string) =>
      this.#requests.read<{readonly count: number}>('GET', path).then(
        ({count}) => count,
        () => null,
      )
    return (await count('/servers')) === 1 && (await count('/schedule/fail_server')) === 0
  }

  /** Errors: DB_NOT_EMPTY. */
  async deleteDb(db: string, ...more: never[]): Promise<void> {
    requireArguments('deleteDb', more)
    await this.#requests.change('DELETE', `/dbs/${pathPart(db)}`)
  }

  async aliases(...more: never[]): Promise<readonly Alias[]> {
    requireArguments('aliases', more)
    return (await this.#requests.read<readonly Alias[] | null>('GET', '/alias')) ?? []
  }

  /** Creates the alias, or points it at another space. */
  async setAlias(alias: string, db: string, space: string, ...more: never[]): Promise<void> {
    requireArguments('setAlias', more)
    const method = (await this.aliases()).some(({name}) => name === alias) ? 'PUT' : 'POST'
    await this.#requests.change(method, `/alias/${pathPart(alias)}/dbs/${pathPart(db)}/spaces/${pathPart(space)}`)
  }

  async deleteAlias(alias: string, ...more: never[]): Promise<void> {
    requireArguments('deleteAlias', more)
    await this.#requests.change('DELETE', `/alias/${pathPart(alias)}`)
  }

  /** Deletes the space with its documents. */
  async deleteSpace(db: string, space: string, ...more: never[]): Promise<void> {
    requireArguments('deleteSpace', more)
    await this.#requests.change('DELETE', `/dbs/${pathPart(db)}/spaces/${pathPart(space)}`)
  }
}
