/** The highest ids that this server's replicas have or refer to, so that none of them is allocated again. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {everyPartition} from '../../entity/partition-change.js'
import type {Space} from '../../entity/space.js'
import type {Disk} from '../../env/disk.js'
import {type HighestIds, noIds, noteIds} from '../../meta/highest-ids.js'
import {members} from '../../raft/membership.js'
import {listQuarantined} from '../recovery/quarantine.js'
import {locatePartitions, PartitionFiles, partitionsOnDisk} from '../replica/partition-files.js'
import type {PartitionReplica} from '../replica/partition-replica.js'
import {storedOwner} from '../replica/replica-owner.js'

/** The ids are cached in memory and never decrease, so that a slow disk does not delay callers. */
export class HeldIds {
  readonly #highest: HighestIds

  constructor(node: NodeId) {
    this.#highest = {...noIds(), node}
  }

  noteSpace(space: Space): void {
    const partitions = everyPartition(space)
    const [partition, node] = [partitions.map(({id}) => id), partitions.map(({replicas}) => replicas)]
    noteIds(this.#highest, {db: space.db_id, space: space.id, partition, node})
  }

  /** Reads what is on disk, in quarantine too. The spaces of open replicas need not be read. */
  async noteDisk(disk: Disk, roots: readonly string[], opened: readonly PartitionReplica[]): Promise<void> {
    const open = new Set(this.#noteOpened(opened))
    const closed = (await partitionsOnDisk(disk, roots)).filter((id) => !open.has(id))
    const copies = await listQuarantined(disk, roots)
    for (const files of [
      ...closed.map(await locatePartitions(disk, roots)),
      ...copies.map(({directory, partition_id: id}) => new PartitionFiles(disk, directory, id)),
    ]) {
      noteIds(this.#highest, {partition: files.id})
      const owner = await storedOwner(files)
      if (owner !== null) this.noteSpace(owner)
    }
  }

  with(opened: readonly PartitionReplica[]): HighestIds {
    this.#noteOpened(opened)
    return {...this.#highest}
  }

  /** Records the ids of the serving replicas, and returns their partition ids. */
  #noteOpened(opened: readonly PartitionReplica[]): PartitionId[] {
    const serving = opened.filter(({stopped}) => !stopped)
    const spaces = new Map(serving.map(({space}) => [`${space.id} ${space.uuid} ${space.version}`, space]))
    for (const space of spaces.values()) this.noteSpace(space)
    for (const partition of serving)
      noteIds(this.#highest, {partition: partition.id, node: members(partition.report().membership)})
    return serving.map(({id}) => id)
  }
}
