/** The spaces that the metadata lacks, or has with older fields, as their servers have stored them. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {groupBy} from '../../entity/maps.js'
import type {Partition} from '../../entity/partition.js'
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
  /** The replicas that were being added, and that the record does not list yet. */
  readonly joining: readonly {readonly partition_id: PartitionId; readonly add: NodeId}[]
}

export function storedSpaces({nodes}: Pick<ClusterSnapshot, 'nodes'>): StoredSpace[] {
  const reports = [...nodes].flatMap(([node, answer]) =>
    answer.answered ? (answer.value.otherSpaces ?? []).map((held) => ({node, ...held})) : [],
  )
  return [...groupBy(reports, ({space}) => space.id).values()].map((copies) => {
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
    const joining = partitions.flatMap((partition) => newMember(partition, own))
    return {space: {...space, partitions}, lacking: lacking.map(({id}) => id), former, joining}
  })
}

/** An unlisted replica with a record as new as those of the listed ones. A former member has an older one, and must stay closed. */
function newMember({id, replicas = []}: Partition, copies: readonly (HeldSpace & {readonly node: NodeId})[]) {
  const versionOn = ({partitionIds, versions}: HeldSpace) => versions?.[partitionIds.indexOf(id)] ?? 0
  const listed = Math.max(0, ...copies.filter(({node}) => replicas.includes(node)).map(versionOn))
  const found = copies.find((copy) => listed > 0 && !replicas.includes(copy.node) && versionOn(copy) >= listed)
  return found === undefined ? [] : {partition_id: id, add: found.node}
}

/** The records in the metadata that have older fields than `space`, which a server has stored. */
export function* outdatedRecords(snapshot: ClusterSnapshot) {
  for (const {space} of storedSpaces(snapshot)) {
    const record = snapshot.metadata.spaces.get(space.id)
    if (record && isSameSpace(record.value, space) && fieldsVersionOf(record.value) < fieldsVersionOf(space))
      yield {name: spaceName(snapshot, record.value), record, space}
  }
}
