/** The fields and indexes of one space. A change is sent again only if it did not reach a router. */
import type {IndexSpec} from '../entity/field.js'
import type {SpaceInfo} from '../entity/report.js'
import {CodedError} from '../errors/coded-error.js'
import type {FieldDescription, IndexDescription} from './client-types.js'
import {pathPart, type RouterRequests} from './router-request.js'

export class SpaceSchema {
  constructor(
    private readonly requests: RouterRequests,
    private readonly names: {readonly db_name: string; readonly space_name: string},
  ) {}

  /** The schema, the number of documents, and the state of each partition. */
  async describe(): Promise<SpaceInfo> {
    return this.requests.read('GET', this.#path())
  }

  async rename(name: string): Promise<void> {
    await this.requests.change('PUT', this.#path(), {name})
  }

  async addFields(fields: readonly FieldDescription[]): Promise<void> {
    await this.requests.change('POST', this.#path('fields'), {fields})
  }

  /** Its values and indexes are lost. */
  async dropField(name: string): Promise<void> {
    await this.requests.change('DELETE', this.#path('fields', name))
  }

  async widenField(name: string, type: 'long' | 'double'): Promise<void> {
    await this.requests.change('PUT', this.#path('fields', name), {type})
  }

  async indexes(): Promise<readonly IndexSpec[]> {
    return (await this.requests.read<{indexes: readonly IndexSpec[]}>('GET', this.#path('indexes'))).indexes
  }

  async addIndexes(indexes: readonly IndexDescription[]): Promise<void> {
    await this.requests.change('POST', this.#path('indexes'), {indexes})
  }

  async dropIndex(name: string): Promise<void> {
    await this.requests.change('DELETE', this.#path('indexes', name))
  }

  /** `flush` writes a checkpoint. The others only begin to build the indexes. */
  async maintain(action: 'flush' | 'forcemerge' | 'rebuild'): Promise<void> {
    const {_shards: shards} = await this.requests.request<{_shards: {failed?: number; msg?: string}}>(
      'write',
      'POST',
      `/index/${pathPart(action)}`,
      this.names,
    )
    if (shards.failed)
      throw new CodedError('SERVICE_UNAVAILABLE', `${action} has failed in ${shards.failed} replicas: ${shards.msg}`)
  }

  #path(...parts: string[]): string {
    return ['/dbs', pathPart(this.names.db_name), 'spaces', ...[this.names.space_name, ...parts].map(pathPart)].join(
      '/',
    )
  }
}
