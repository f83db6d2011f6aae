/**
 * Sets fields of all documents that match a filter. Each partition's leader goes through its documents once, a log entry at a time, so the
 * update is not atomic. It never creates a document, and can be repeated.
 */

import type {Filter} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {PartitionId} from '../entity/ids.js'
import {isObject} from '../entity/json.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import {encodeDocuments} from '../rpc/document-codec.js'
import {withKeyFilter, withKeyValues} from './key-filter.js'
import {refusing} from './refusal.js'
import type {RouterParts} from './router-parts.js'
import {filterOf, partitionsOf, type SearchRequest} from './search-request.js'
import type {SpaceNames} from './space-lookup.js'
import {type WholeWrite, WriteRounds} from './write-rounds.js'

export interface UpdateRequest extends SpaceNames, Pick<SearchRequest, 'filter' | 'partitionId' | 'partitionNames'> {
  readonly set: unknown
}

export class UpdateService {
  constructor(private readonly parts: RouterParts) {}

  update(request: UpdateRequest, context: RequestContext): Promise<WholeWrite> {
    const {spaces, scatter} = this.parts
    const rounds = new WriteRounds(context)
    return rounds.follow(this.parts, request, (space) => {
      const {partitions, ...update} = refusing('invalid', () => this.#checked(space, request, context))
      return rounds.run(partitions, spaces.unfinished(request, space), (partition) => {
        let range: {from: number; to: number | null} = {from: 0, to: null}
        return async () => {
          const body = {...update, ...range}
          const {updated, next, to} = await scatter.write(space, partition, 'updateByFilter', body, context)
          range = {from: next ?? to, to}
          return {count: updated, more: next !== null}
        }
      })
    })
  }

  #checked(
    space: Space,
    request: UpdateRequest,
    context: RequestContext,
  ): {partitions: readonly PartitionId[]; filter: Filter; changes: Uint8Array} {
    const {set} = request
    const filter = filterOf(space, request)
    if (filter === null) throw paramError('an update needs filters; to change documents by their ids, upsert them')
    if (!isObject(set) || Object.keys(set).length === 0)
      throw paramError('set should be an object with at least one field')
    const isFixed = (name: string) =>
      name === '_id' ||
      name === space.partition_rule?.field ||
      space.space_properties[name]?.field_type === FieldType.vector
    const fixed = Object.keys(set).find(isFixed)
    if (fixed !== undefined)
      throw paramError(`an update can not set ${fixed}: not _id, a vector, or the date that decides the partition`)
    const parser = this.parts.parserOf(space)
    const changes = encodeDocuments(withKeyValues([parser.parse({...set, _id: 'any'})], {space, parser}, context))
    return {partitions: partitionsOf(space, request), filter: withKeyFilter(filter, space, context), changes}
  }
}
