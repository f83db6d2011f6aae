import type {Space} from '../../entity/space.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callLeader, onEach} from '../servers/partition-servers.js'

/**
 * Sends a changed space to its partitions. One that cannot be reached now gets newer fields from the first router that calls it
 * (`router/scatter.ts`).
 */
export async function tellPartitions(dependencies: Dependencies, space: Space, call: Call): Promise<void> {
  const outcomes = await onEach(space.partitions, (partition) =>
    callLeader(dependencies, partition, 'updatePartition', {partitionId: partition.id, space}, call),
  )
  for (const outcome of outcomes) {
    if (outcome.ok) continue
    const partition = outcome.item.id
    dependencies.log.warn('master.space.not-told', {space: space.name, partition, error: outcome.error.message})
  }
}
