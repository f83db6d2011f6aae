/** `partitions list`: every partition of a cluster snapshot, with the state that `health` counts. */
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {Listing} from '../../session/listing.js'
import {brokenWarnings, recordsUnder} from '../../session/records/records.js'
import {type ClusterSnapshot, recordsAlone} from '../../snapshot/cluster-snapshot.js'
import {matchesPartitionFilter, type PartitionFilter, type PartitionRow, partitionRow} from './partition-row.js'

/** Asks no server, so `ok` means only that the records are consistent. */
export async function listPartitions(meta: MetaReading, filter: PartitionFilter = {}): Promise<Listing<PartitionRow>> {
  return partitionListing(recordsAlone(await recordsUnder(meta, [meta.keys.all])), filter)
}

export function partitionListing(snapshot: ClusterSnapshot, filter: PartitionFilter = {}): Listing<PartitionRow> {
  const {metadata, partitions} = snapshot
  const rows = [...partitions.values()]
    .filter(({isRemoved, replicas}) => !isRemoved && (filter.nodeId === undefined || replicas.has(filter.nodeId)))
    .map((observed) => partitionRow(observed, snapshot))
    .filter((row) => matchesPartitionFilter(row, filter))
  return {rows, source: sourceOf(metadata), warnings: brokenWarnings(metadata)}
}
