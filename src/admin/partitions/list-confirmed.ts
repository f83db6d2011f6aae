/**
 * `partitions list`: the metadata alone, as long as it shows no outage. A server that is only frozen or busy loses its
 * lease as well, so `lost` and `leaderless` are judged again from a snapshot of the cluster, as `health` does.
 */
import type {Listing} from '../listing.js'
import {messageText} from '../messages/message.js'
import type {Session} from '../session/session.js'
import {listPartitions} from './list-partitions.js'
import {matchesPartitionFilter, type PartitionFilter} from './partition-filter.js'
import {partitionHealth} from './partition-health.js'
import type {PartitionRow} from './partition-row.js'

export async function listConfirmed(session: Session, filter: PartitionFilter): Promise<Listing<PartitionRow>> {
  const listing = await listPartitions(await session.reading(), {...filter, state: undefined})
  const canAsk = session.isLive && session.target.conf !== null
  const rows = canAsk && listing.rows.some(isOutage) ? await confirmed(session, listing.rows) : listing.rows
  return {...listing, rows: rows.filter((row) => matchesPartitionFilter(row, filter))}
}

function isOutage({state}: PartitionRow): boolean {
  return state === 'lost' || state === 'leaderless'
}

async function confirmed(session: Session, rows: readonly PartitionRow[]): Promise<PartitionRow[]> {
  const {collectSnapshot} = await import('../snapshot/collect-snapshot.js')
  const snapshot = await collectSnapshot(session)
  return rows.map((row) => {
    const observed = snapshot.partitions.get(row.id)
    if (!isOutage(row) || observed === undefined) return row
    const {state, reason} = partitionHealth(observed, snapshot)
    return {...row, state, reason: reason === null ? null : messageText(reason)}
  })
}
