/**
 * Flush, force merge and rebuild. Failures are counted by partition or replica, and do not fail the request as a whole.
 */

import type {RequestContext} from '../entity/request.js'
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

export type IndexMethod = 'flush' | 'forceMerge' | 'rebuildIndex'

export class IndexService {
  constructor(private readonly parts: RouterParts) {}

  /** A flush goes through the leader. A merge or a rebuild is started on every replica, which answers first and then continues on its own. */
  async run(method: IndexMethod, request: IndexRequest, context: RequestContext): Promise<IndexReply> {
    const {spaces, scatter} = this.parts
    const space = await refusing('failed', () => spaces.find(request, context))
    const {partitionId} = request
    const ids =
      partitionId === 0 ? routingOf(space).all : [refusing('invalid', () => requirePartition(space, partitionId))]
    if (method === 'flush') return counted(await outcomesOf(ids, (id) => scatter.write(space, id, method, {}, context)))
    return counted((await Promise.all(ids.map((id) => scatter.everyReplica(space, id, method, context)))).flat())
  }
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
