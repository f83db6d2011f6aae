/**
 * `partitions list`: the rows of the metadata, with the states that `health` counts. The metadata alone can be wrong in
 * both directions: a frozen server loses its lease as a dead one does, and one with a full disk keeps it.
 */
import {sentence, type Text} from '../../entity/sentence.js'
import type {Listing} from '../listing.js'
import {messageText} from '../messages/message.js'
import type {Session} from '../session/session.js'
import {leaderOf} from '../snapshot/observed-partition.js'
import {listPartitions} from './list-partitions.js'
import {matchesPartitionFilter, type PartitionFilter} from './partition-filter.js'
import {partitionHealth} from './partition-health.js'
import type {PartitionRow} from './partition-row.js'

/** A snapshot of a larger cluster would make the list several times slower. */
const confirmedMax = 1_000

/** The footnote says that the servers could have been asked, and were not. */
export async function listConfirmed(
  session: Session,
  filter: PartitionFilter,
): Promise<Listing<PartitionRow> & {readonly footnote?: Text}> {
  const meta = await session.reading()
  if (!session.isLive || session.target.conf === null) return listPartitions(meta, filter)
  const listing = await listPartitions(meta)
  const matches = (row: PartitionRow) => matchesPartitionFilter(row, filter)
  if (listing.rows.length === 0) return listing
  if (listing.rows.length <= confirmedMax)
    return {...listing, rows: (await confirmed(session, listing.rows)).filter(matches)}
  const footnote = sentence`STATE is from the metadata alone; --live asks the servers`
  return {...listing, rows: listing.rows.filter(matches), footnote}
}

async function confirmed(session: Session, rows: readonly PartitionRow[]): Promise<PartitionRow[]> {
  const {collectSnapshot} = await import('../snapshot/collect-snapshot.js')
  const snapshot = await collectSnapshot(session)
  return rows.map((row) => {
    const observed = snapshot.partitions.get(row.id)
    if (observed === undefined) return row
    const {state, reason} = partitionHealth(observed, snapshot)
    return {...row, leader: leaderOf(observed), state, reason: reason === null ? null : messageText(reason)}
  })
}
