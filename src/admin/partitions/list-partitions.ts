/**
 * Lists every partition that the metadata names, from the metadata alone.
 *
 * The sources are all read at one revision: the partition's own record (its leader), its space's record (its replicas)
 * and the server records (which nodes are alive). Where they differ, `state` and `reason` say so. The servers
 * themselves are not asked, so `ok` means only that the metadata is consistent.
 *
 * Records are read page by page, and only what a row needs is kept. So memory grows with the number of partitions (with
 * a filter, of matching rows), not with the size of their schemas.
 */

import type {Db} from '../../entity/db.js'
import type {DbId, NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {everyPartition, slotsIn} from '../../entity/partition-change.js'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Space} from '../../entity/space.js'
import type {ParsedKey} from '../../meta/keys.js'
import {type MetaReading, sourceOf} from '../../meta/reading.js'
import type {KeyValue} from '../../meta/store.js'
import type {Listing} from '../listing.js'
import {removedPartitions} from '../snapshot/observed-partition.js'
import {decodedRecord} from '../snapshot/record-kinds.js'
import {servesAt} from '../snapshot/replica-facts.js'
import {matchesPartitionFilter, type PartitionFilter} from './partition-filter.js'
import {type PartitionRow, partitionRow, type ReplicaMembership} from './partition-row.js'

export async function listPartitions(meta: MetaReading, filter: PartitionFilter = {}): Promise<Listing<PartitionRow>> {
  const scan = new PartitionScan(meta)
  await scan.read()
  const rows: PartitionRow[] = []
  for await (const row of scan.rows()) if (matchesPartitionFilter(row, filter)) rows.push(row)
  rows.sort((a, b) => a.id - b.id)
  return {rows, source: sourceOf(meta), warnings: scan.warnings}
}

/** The types that `decodedRecord` has checked. */
interface Records {
  readonly db: Db
  readonly space: Space
  readonly partition: Partition
  readonly removal: unknown
}

class PartitionScan {
  readonly warnings: Text[] = []
  readonly #dbNames = new Map<DbId, string>()
  readonly #memberships = new Map<PartitionId, ReplicaMembership>()
  readonly #brokenSpaces = new Set<SpaceId>()
  readonly #removed = new Set<PartitionId>()
  readonly #alive = new Set<NodeId>()

  constructor(readonly meta: MetaReading) {}

  /** Reads everything except the partitions' own records. */
  async read(): Promise<void> {
    const {keys} = this.meta
    for await (const kv of this.meta.scan(keys.serverPrefix, {keysOnly: true})) {
      const parsed = keys.parse(kv.key)
      if (parsed.kind === 'server') this.#alive.add(parsed.id)
    }
    for await (const kv of this.meta.scan(keys.dbPrefix)) {
      const parsed = keys.parse(kv.key)
      if (parsed.kind !== 'db') continue
      const db = this.#read(parsed, kv)
      if (db !== null) this.#dbNames.set(parsed.id, db.name)
    }
    for await (const kv of this.meta.scan(keys.spacePrefix)) {
      const parsed = keys.parse(kv.key)
      if (parsed.kind !== 'space') continue
      const space = this.#read(parsed, kv)
      if (space === null) this.#brokenSpaces.add(parsed.id)
      else this.#keep(space, parsed.dbId, parsed.id)
    }
    for await (const kv of this.meta.scan(keys.removalPrefix)) {
      const parsed = keys.parse(kv.key)
      if (parsed.kind === 'removal') for (const id of removedPartitions(this.#read(parsed, kv))) this.#removed.add(id)
    }
  }

  async *rows(): AsyncGenerator<PartitionRow> {
    const {keys} = this.meta
    for await (const kv of this.meta.scan(keys.partitionPrefix)) {
      const parsed = keys.parse(kv.key)
      if (parsed.kind !== 'partition') continue
      // Its record is deleted in a moment.
      if (this.#removed.has(parsed.id) && !this.#memberships.has(parsed.id)) continue
      const record = this.#read(parsed, kv)
      yield this.#row(parsed.id, {record, modRevision: kv.modRevision})
      this.#memberships.delete(parsed.id)
    }
    // The remaining partitions are listed by a space and have no record of their own.
    for (const id of this.#memberships.keys()) yield this.#row(id, null)
  }

  #row(id: PartitionId, own: {record: Partition | null; modRevision: number} | null): PartitionRow {
    const membership = this.#memberships.get(id) ?? null
    const hasBrokenSpace = own?.record != null && this.#brokenSpaces.has(own.record.space_id)
    return partitionRow({id, own, membership, hasBrokenSpace, alive: this.#alive})
  }

  #keep(space: Space, db: DbId, id: SpaceId): void {
    const shared = {db: this.#dbNames.get(db) ?? null, space: space.name, dbId: db, spaceId: id}
    everyPartition(space).forEach(({id: partition, replicas = []}, position) => {
      const [slots, isServing] = [slotsIn(space, position), servesAt(space, position)]
      this.#memberships.set(partition, {...shared, replicas, slots, isServing})
    })
  }

  #read<Kind extends keyof Records>(
    parsed: Extract<ParsedKey, {kind: Kind}>,
    {key, value}: KeyValue,
  ): Records[Kind] | null {
    try {
      return decodedRecord(parsed, value) as Records[Kind]
    } catch (thrown) {
      this.warnings.push(sentence`${key} cannot be read: ${(thrown as Error).message}`)
      return null
    }
  }
}
