/** A server's quarantine, which holds data that is no longer used: removed replicas and damaged logs. */

import {join} from 'node:path'
import {addTo} from '../../entity/maps.js'
import type {QuarantinedData} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {bytesBelow, type Disk} from '../../env/disk.js'
import {readSealed} from '../../env/files/sealed-file.js'
import {paramError} from '../../errors/coded-error.js'
import {type DamagedLogNote, damagedLogNote, damagedLogs} from '../../raftstore/wal/open-shared-log.js'
import {PartitionFiles} from '../replica/partition-files.js'
import {storedOwner} from '../replica/replica-owner.js'
import {raftDirectory} from '../server/node-identity.js'
import {listQuarantined} from './quarantine.js'
import {contentIn} from './quarantined-state.js'

const daySeconds = 86_400

/** Returns everything in quarantine below the data directories, oldest first, except what can be undeleted at `nowMs`. */
export async function quarantinedData(
  disk: Disk,
  roots: readonly string[],
  nowMs = Number.POSITIVE_INFINITY,
): Promise<QuarantinedData[]> {
  const found: QuarantinedData[] = []
  for (const replica of await listQuarantined(disk, roots)) {
    if ((replica.shelved?.until ?? 0) * 1_000 > nowMs) continue
    found.push({...replica, bytes: await bytesBelow(disk, replica.directory), ...(await contentIn(disk, replica))})
  }
  for (const directory of await damagedLogs(disk, raftDirectory(roots[0] ?? ''))) {
    const note = await readSealed<DamagedLogNote>(disk, join(directory, damagedLogNote)).catch(() => null)
    const reason = 'segments of a damaged log, which a new one has replaced'
    const bytes = await bytesBelow(disk, directory)
    found.push({partition_id: null, directory, reason, time_stamp: note?.time_stamp ?? 0, bytes})
  }
  return found.sort((a, b) => a.time_stamp - b.time_stamp)
}

/** Groups the data by space, because a copy from one space does not supersede one from another space with the same partition id. */
export async function bySpace(disk: Disk, data: readonly QuarantinedData[]): Promise<QuarantinedData[][]> {
  const groups = new Map<string, QuarantinedData[]>()
  for (const item of data) {
    const {partition_id: id, directory} = item
    const owner = id === null ? null : await storedOwner(new PartitionFiles(disk, directory, id))
    addTo(groups, `${owner?.id} ${owner?.uuid}`, item)
  }
  return [...groups.values()]
}

/**
 * Returns what is older than `days`. The newest copy of each partition is kept, as is one of unknown age. Damaged logs are kept while a
 * partition still lacks something that was in them. With 0 days nothing expires.
 */
export function expired(
  data: readonly QuarantinedData[],
  {nowMs, days, isLogWhole}: {readonly nowMs: number; readonly days: number; readonly isLogWhole: boolean},
): QuarantinedData[] {
  if (days === 0) return []
  const newest = new Map(
    data.toSorted((a, b) => a.time_stamp - b.time_stamp).map(({partition_id, directory}) => [partition_id, directory]),
  )
  return data.filter(({partition_id, directory, time_stamp}) => {
    const isOld = nowMs / 1_000 - time_stamp > days * daySeconds
    return isOld && (partition_id === null ? isLogWhole : time_stamp > 0 && newest.get(partition_id) !== directory)
  })
}

/** Deletes directories that are in quarantine. Errors: PARAM_ERROR, before anything is deleted, if one is not. */
export async function clearQuarantine(
  disk: Disk,
  roots: readonly string[],
  directories: readonly string[],
): Promise<QuarantinedData[]> {
  const present = await quarantinedData(disk, roots)
  const chosen = directories.map((directory) => {
    const data = present.find((item) => item.directory === directory)
    if (data === undefined) throw paramError(sentence`${directory} is not in quarantine`)
    return data
  })
  for (const {directory} of chosen) {
    await disk.remove(directory)
    await disk.syncDirectory(join(directory, '..'))
  }
  return chosen
}
