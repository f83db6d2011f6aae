/** How a change of the partitions of a space is read from the space's record, and what it leaves there. Pure. */
import type {DbId, PartitionId} from './ids.js'
import type {Partition} from './partition.js'
import {ownerOf, slotBounds, slotOf, slotsAt} from './slot.js'
import type {PartitionChange, PartitionRule, Space} from './space.js'

/** The change that is under way; null if there is none. */
export function partitionChangeUnderWay({
  partition_change: change,
}: Pick<Space, 'partition_change'>): PartitionChange | null {
  return change === undefined || change.state === 'done' || change.state === 'undone' ? null : change
}

/** The partitions of a space and those that a change is making: all that may have data. */
export function everyPartition(space: Pick<Space, 'partitions' | 'partition_change'>): readonly Partition[] {
  const made = partitionChangeUnderWay(space)?.partitions ?? []
  return made.length === 0 ? space.partitions : [...space.partitions, ...made]
}

/** Whether a change is still making the partition at this position of `everyPartition`, so that it takes no requests. */
export function isBeingMade(space: Pick<Space, 'partitions' | 'partition_change'>, position: number): boolean {
  return position >= space.partitions.length && space.partition_change?.state !== 'switching'
}

/**
 * The first and last slot of the partition at this position of `everyPartition`. Null if a change makes it: then it owns none yet.
 */
export function slotsIn({partitions}: Pick<Space, 'partitions'>, position: number): [number, number] | null {
  return position < partitions.length ? slotsAt(partitions, position) : null
}

/** The space with these partitions instead of its own. Those of a range are together, and share the slots evenly. */
export function withPartitions(space: Space, partitions: readonly Partition[], rule?: PartitionRule): Space {
  const ordered =
    rule === undefined ? partitions : rule.ranges.flatMap(({name}) => partitions.filter((one) => one.name === name))
  const bounds = slotBounds(ordered.length)
  return {
    ...space,
    partitions: ordered.map((partition, position) => ({...partition, partition_slot: bounds[position] ?? 0})),
    ...(rule === undefined ? {} : {partition_rule: {...rule, partitions: rule.ranges.length}}),
  }
}

/** The next version of a space that has given up documents. */
export function withDiscard(space: Space): Space {
  return {...space, version: space.version + 1, discards: (space.discards ?? 0) + 1}
}

/** The space in another db, which each of its partitions names too. */
export function inDb(space: Space, db_id: DbId): Space {
  const moved = (partitions: readonly Partition[]) => partitions.map((partition) => ({...partition, db_id}))
  const change = partitionChangeUnderWay(space)
  const changing = change && {partition_change: {...change, partitions: moved(change.partitions)}}
  return {...space, db_id, partitions: moved(space.partitions), ...changing}
}

/**
 * What a partition does, by the record of its space. `copied`: it serves, and keeps account of its changes. `sealed`: it
 * takes no writes. `replaced`: nor reads. `incoming`: it takes only the documents of those that it replaces.
 */
export type PartitionRole = 'serving' | 'copied' | 'sealed' | 'replaced' | 'incoming'

export function partitionRole(space: Pick<Space, 'partition_change'>, id: PartitionId): PartitionRole {
  const change = partitionChangeUnderWay(space)
  if (change === null) return 'serving'
  const {state, partitions, replaces = []} = change
  if (partitions.some((partition) => partition.id === id)) return state === 'switching' ? 'serving' : 'incoming'
  if (!replaces.includes(id)) return 'serving'
  if (state === 'copying') return 'copied'
  if (state === 'sealed') return 'sealed'
  return state === 'switching' ? 'replaced' : 'serving'
}

/**
 * Chooses the owner of a document among the partitions of one range, or of a space without ranges, as routers do. They
 * must be in the order of the space.
 */
export function ownerByHash(
  partitions: readonly Partition[],
  {hasRanges}: {readonly hasRanges: boolean},
): (documentId: string) => PartitionId | undefined {
  const ids = partitions.map(({id}) => id)
  if (hasRanges) return (documentId) => ids[slotOf(documentId) % ids.length]
  const bounds = partitions.map(({partition_slot}) => partition_slot)
  return (documentId) => ids[ownerOf(slotOf(documentId), bounds)]
}
