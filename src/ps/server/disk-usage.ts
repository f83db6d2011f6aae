/** The disk usage of each partition on a server, including quarantined data. */
import type {PartitionId} from '../../entity/ids.js'
import type {PartitionBytes} from '../../entity/report.js'
import {bytesBelow, type Disk} from '../../env/disk.js'
import {listQuarantined} from '../recovery/quarantine.js'
import {locatePartitions, partitionsOnDisk} from '../replica/partition-files.js'

/** `logBytesOf` returns the size of a partition's entries in the shared log; null if the log is not open. */
export async function diskUsage(
  disk: Disk,
  roots: readonly string[],
  logBytesOf: (id: PartitionId) => number | null,
): Promise<PartitionBytes[]> {
  const quarantined = new Map<PartitionId, number>()
  for (const {partition_id: id, directory} of await listQuarantined(disk, roots)) {
    quarantined.set(id, (quarantined.get(id) ?? 0) + (await bytesBelow(disk, directory)))
  }
  const present = await partitionsOnDisk(disk, roots)
  const ids = [...new Set([...present, ...quarantined.keys()])].sort((a, b) => a - b)
  const filesOf = await locatePartitions(disk, roots)
  const usage: PartitionBytes[] = []
  for (const id of ids) {
    const {data, live, checkpoints} = filesOf(id)
    // A file that checkpoints share with the engine counts for the engine.
    const counted = new Set<string>()
    const liveBytes = await bytesBelow(disk, live, counted)
    const checkpointBytes = await bytesBelow(disk, checkpoints, counted)
    usage.push({
      partition_id: id,
      engine_bytes: liveBytes + (await bytesBelow(disk, data, counted)),
      checkpoint_bytes: checkpointBytes,
      log_bytes: logBytesOf(id),
      quarantined_bytes: quarantined.get(id) ?? 0,
    })
  }
  return usage
}
