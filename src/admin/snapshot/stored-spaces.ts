/** The spaces that the metadata lacks, or has with older fields, as their servers have stored them. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {type Partition, sameNodes} from '../../entity/partition.js'
import {everyPartition, partitionChangeUnderWay} from '../../entity/partition-change.js'
import type {PendingPartition} from '../../entity/removal.js'
import type {HeldSpace} from '../../entity/report.js'
import {fieldsVersionOf, isSameSpace, type Space} from '../../entity/space.js'
import {type ClusterSnapshot, spaceName} from './cluster-snapshot.js'

export interface StoredSpace {
  /** The newest record that a server has. */
  readonly space: Space
  /** Its partitions of which a replica was not reported. */
  readonly lacking: readonly PartitionId[]
  /** The partitions that it has replaced or dropped, and servers still have. A removal puts them into quarantine. */
  readonly former: readonly PendingPartition[]
  /** For each partition, the replicas that the record does not list yet. There are several if an earlier move was cancelled. */
  readonly joining: ReadonlyMap<PartitionId, readonly NodeId[]>
  /** The servers whose record has the same version, and other placements. */
  readonly dissenting: readonly NodeId[]
}

const placementOf = ({partitions}: Space) => partitions.map(({replicas}) => replicas).join(' ')

export function storedSpaces({nodes}: Pick<ClusterSnapshot, 'nodes'>): StoredSpace[] {
  const reports = [...nodes].flatMap(([node, answer]) =>
    answer.answered ? (answer.value.otherSpaces ?? []).map((held) => ({node, ...held})) : [],
  )
  return [...Map.groupBy(reports, ({space}) => space.id).values()].map((copies) => {
    const {space} = copies.reduce((one, other) => (other.space.version > one.space.version ? other : one))
    // A partition that a change is making stores a record that lists it already.
    const made = new Set(partitionChangeUnderWay(space)?.partitions.map(({id}) => id))
    const partitions = space.partitions.filter(({id}) => !made.has(id))
    const own = copies.filter((copy) => isSameSpace(copy.space, space))
    const holders = (id: PartitionId) => own.flatMap(({node, partitionIds}) => (partitionIds.includes(id) ? node : []))
    // Servers are not told when a change is undone, after which its partitions are gone.
    const needed = space.partition_change?.state === 'undoing' ? partitions : everyPartition({...space, partitions})
    const lacking = needed.filter(({id, replicas = []}) => replicas.some((node) => !holders(id).includes(node)))
    const listed = new Set(everyPartition(space).map(({id}) => id))
    const unlisted = new Set(own.flatMap(({partitionIds}) => partitionIds).filter((id) => !listed.has(id)))
    const former = [...unlisted].map((partition) => ({partition, nodes: holders(partition), unused: true as const}))
    const joining = new Map(partitions.map((partition) => [partition.id, newMembers(partition, own)]))
    const differs = (other: Space) => other.version === space.version && placementOf(other) !== placementOf(space)
    const dissenting = own.flatMap((copy) => (differs(copy.space) ? copy.node : []))
    return {space: {...space, partitions}, lacking: lacking.map(({id}) => id), former, joining, dissenting}
  })
}

/**
 * The nodes that a move was adding: their own record lists the same replicas, and they are not among them. Any other unlisted
 * replica must stay closed, because it may be of a group that `partitions restore` has abandoned.
 */
function newMembers({id, replicas = []}: Partition, copies: readonly (HeldSpace & {readonly node: NodeId})[]) {
  return copies
    .filter(({partitionIds, placements}) => sameNodes(placements?.[partitionIds.indexOf(id)] ?? [], replicas))
    .flatMap(({node}) => (replicas.includes(node) ? [] : node))
}

/** The records in the metadata that have older fields than `space`, which a server has stored. */
export function* outdatedRecords(snapshot: ClusterSnapshot) {
  for (const {space} of storedSpaces(snapshot)) {
    const record = snapshot.metadata.spaces.get(space.id)
    if (record && isSameSpace(record.value, space) && fieldsVersionOf(record.value) < fieldsVersionOf(space))
      yield {name: spaceName(snapshot, record.value), record, space}
  }
}
