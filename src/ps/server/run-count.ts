/**
 * Detects that a data directory was rolled back to an old copy.
 *
 * Such a copy has forgotten writes that the node acknowledged and votes that it cast. With it, a quorum that lacks acknowledged
 * writes could elect a leader, and they would be lost on the other replicas too. So the server counts its starts and stops beside
 * its log, and the metadata has the last count. A copy that was made while the node ran, and put back after it crashed in the same
 * run, has the same count and is not noticed.
 *
 * A copy whose partitions have no other replicas endangers nothing, and may be the last one. It is used.
 */
import {join} from 'node:path'
import type {NodeId} from '../../entity/ids.js'
import {sentence} from '../../entity/sentence.js'
import type {Registration, StartedServer} from '../../entity/server.js'
import {shellWord} from '../../entity/shell-word.js'
import type {Disk} from '../../env/disk.js'
import {readSealed, writeSealed} from '../../env/files/sealed-file.js'
import {dataCorrupt} from '../../errors/coded-error.js'
import type {MetaRepository} from '../../meta/repository.js'
import {raftDirectory} from './node-identity.js'

interface RunCount {
  readonly runs: number
}

const recordTimeoutMs = 2_000

const countPath = (directory: string) => join(raftDirectory(directory), 'runs.json')

/** Null if the file is damaged, which says nothing about the age of the other files. */
async function runsIn(disk: Disk, directory: string): Promise<number | null> {
  return readSealed<RunCount>(disk, countPath(directory)).then(
    (file) => file?.runs ?? 0,
    () => null,
  )
}

/** Counts a start or a stop, and returns the count that is on disk. A full disk keeps the former one. */
export async function countRun(disk: Disk, directory: string): Promise<number> {
  const runs = (await runsIn(disk, directory)) ?? 0
  return writeSealed(disk, countPath(directory), {runs: runs + 1} satisfies RunCount).then(
    () => runs + 1,
    () => runs,
  )
}

/**
 * Errors: DATA_CORRUPT if the node has run with newer data and shares partitions with others. The check passes if the metadata
 * cannot be read.
 */
export async function assertCurrent(
  disk: Disk,
  directory: string,
  node: NodeId,
  {spaces}: Pick<Registration, 'spaces'>,
  {repository, signal}: {readonly repository: MetaRepository; readonly signal: AbortSignal},
): Promise<void> {
  const replicas = spaces.flatMap(({partitions}) => partitions.map((partition) => partition.replicas ?? []))
  if (!replicas.some((nodes) => nodes.includes(node) && nodes.length > 1)) return
  const key = repository.keys.startedServer(node)
  const call = {signal, timeoutMs: recordTimeoutMs}
  const record = await repository.record<StartedServer>(key, call).catch(() => null)
  const found = await runsIn(disk, directory)
  if (found === null || found >= (record?.value.runs ?? 0)) return
  throw dataCorrupt(
    sentence`${directory} is an old copy of the data of node ${node}: it lacks what the node acknowledged since`,
    sentence`put the current directory back; if that is lost, start the server with an empty one and run vearchctl node replace ${node} --to NEW. After that, a server on other ports can start with the copy, for partitions that are nowhere else. Only if all servers go back to copies of one moment, and lose all later writes: vearchctl meta delete ${shellWord(key)}`,
  )
}
