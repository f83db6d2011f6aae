/**
 * `partitions list --live`: what the servers report of each partition, beside the metadata. This file is loaded only
 * for that option.
 */
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {originOf, unreachableWarnings} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {matchesPartitionFilter, type PartitionFilter} from './partition-filter.js'
import {type PartitionLine, partitionLines} from './partition-line.js'

export async function listLive(session: Session, filter: PartitionFilter): Promise<Listing<PartitionLine>> {
  const snapshot = await collectSnapshot(session, {canUseRemembered: true})
  const rows = partitionLines(snapshot)
    .filter((line) => matchesPartitionFilter(line, filter))
    .sort((a, b) => a.id - b.id)
  return {rows, source: originOf(snapshot), warnings: unreachableWarnings(snapshot)}
}
