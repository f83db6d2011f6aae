/**
 * Flush, force merge and rebuild. Failures are counted by partition or replica, and do not fail the request as a whole.
 */

import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {type ItemOutcome, outcomesOf} from './outcome.js'
import {refusing} from './refusal.js'
import type {RouterParts} from './router-parts.js'
import {routingOf} from './routing.js'
import {requirePartition} from './search-request.js'
import type {SpaceNames} from './space-lookup.js'

/** Counts of zero are omitted, as in Vearch. */
export interface IndexReply {
  readonly _shards: {
    readonly total?: number
    readonly successful?: number
    readonly failed?: number
    readonly msg?: string
  }
}

export interface IndexRequest extends SpaceNames {
  /** 0 for all partitions. */
  readonly partitionId: number
}

export class IndexService {
  constructor(private readonly parts: RouterParts) {}

  /** Flushes each partition through its leader. */
  async flush(request: IndexRequest, context: RequestContext): Promise<IndexReply> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const outcomes = await outcomesOf(chosenPartitions(space, request), (partition) =>
      this.parts.scatter.write(space, partition, 'flush', {}, context),
    )
    return counted(outcomes)
  }

  /** Starts a merge on every replica. A replica answers first and then continues on its own. */
  forceMerge(request: IndexRequest, context: RequestContext): Promise<IndexReply> {
    return this.#everywhere('forceMerge', request, context)
  }

  /** Starts a rebuild in the same way as `forceMerge`. */
  rebuild(request: IndexRequest, context: RequestContext): Promise<IndexReply> {
    return this.#everywhere('rebuildIndex', request, context)
  }

  async #everywhere(
    method: 'forceMerge' | 'rebuildIndex',
    request: IndexRequest,
    context: RequestContext,
  ): Promise<IndexReply> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const partitions = chosenPartitions(space, request)
    const outcomes = await Promise.all(
      partitions.map((partition) => this.parts.scatter.everyReplica(space, partition, method, context)),
    )
    return counted(outcomes.flat())
  }
}

function chosenPartitions(space: Space, {partitionId}: IndexRequest): readonly PartitionId[] {
  return partitionId === 0 ? routingOf(space).all : [refusing('invalid', () => requirePartition(space, partitionId))]
}

function counted(outcomes: readonly ItemOutcome<unknown>[]): IndexReply {
  const errors = outcomes.flatMap((outcome) => ('error' in outcome ? [outcome.error.message] : []))
  const successful = outcomes.length - errors.length
  return {
    _shards: {
      ...(outcomes.length > 0 ? {total: outcomes.length} : {}),
      ...(successful > 0 ? {successful} : {}),
      ...(errors.length > 0 ? {failed: errors.length, msg: [...new Set(errors)].join('; ')} : {}),
    },
  }
}
