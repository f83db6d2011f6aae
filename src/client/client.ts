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
 * Reading order: this file, `space-client.ts`, `router-request.ts`.
 */
import type {SpaceInfo} from '../entity/report.js'
import {paramError} from '../errors/coded-error.js'
import {requireArguments, requireOptions} from '../errors/known-options.js'
import {type RequestOptions, RouterRequests} from './router-request.js'
import {SpaceClient} from './space-client.js'

export {CodedError} from '../errors/coded-error.js'
export type {
  DocumentDeletion,
  DocumentHit,
  DocumentSearch,
  DocumentToWrite,
  FieldCondition,
  FilterGroup,
  KnownDocument,
  ReadOptions,
} from './space-client.js'
export type {SpaceClient, SpaceInfo}

export interface ClientOptions extends RequestOptions {
  /** For a cluster that asks for accounts. */
  readonly user?: string
  readonly password?: string
}

/** The body of `POST /dbs/DB/spaces` (`docs/documents.md`). */
export interface SpaceDescription {
  readonly name: string
  readonly partition_num?: number
  readonly replica_num?: number
  readonly fields: readonly {readonly name: string; readonly type: string; readonly [key: string]: unknown}[]
  readonly indexes?: readonly object[]
  readonly partition_rule?: object
}

export class Client {
  readonly #requests: RouterRequests

  /** `routers` are URLs without a path. While one does not answer, the next is asked. */
  constructor(routers: string | readonly string[], options: ClientOptions = {}) {
    requireOptions('Client', options, ['user', 'password', 'timeoutMs', 'signal'])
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
    return (await this.#requests.read<readonly SpaceInfo[] | null>('GET', `/dbs/${part(db)}/spaces`)) ?? []
  }

  /** Errors: DB_EXIST. */
  async createDb(db: string, ...more: never[]): Promise<void> {
    requireArguments('createDb', more)
    await this.#requests.change('POST', `/dbs/${part(db)}`)
  }

  /** Resolves when the space can be used. Errors: SPACE_EXIST, PARAM_ERROR and others. */
  async createSpace(db: string, space: SpaceDescription, ...more: never[]): Promise<void> {
    requireArguments('createSpace', more)
    await this.#requests.change('POST', `/dbs/${part(db)}/spaces`, space)
  }

  /** Deletes the space with its documents. */
  async deleteSpace(db: string, space: string, ...more: never[]): Promise<void> {
    requireArguments('deleteSpace', more)
    await this.#requests.change('DELETE', `/dbs/${part(db)}/spaces/${part(space)}`)
  }
}

/** In a URL, an empty name or one of dots would address something else: `spaces/..` is the database. */
function part(name: string): string {
  if (typeof name === 'string' && !/^\.{0,2}$/.test(name)) return encodeURIComponent(name)
  throw paramError(`${JSON.stringify(name)} is not the name of a database or space`)
}
