/** Reads the state of a quarantined replica, and initialises a new replica from it. */

import {join} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import type {QuarantinedData, QuarantinedReplica} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {fieldsVersionOf, identityOf, isSameSpace, type Space} from '../../entity/space.js'
import {bytesBelow, type Disk} from '../../env/disk.js'
import {noFailpoints} from '../../env/failpoints.js'
import {CodedError, dataCorrupt, refused, toCodedError} from '../../errors/coded-error.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import {type ReplayHost, replayLog} from '../checkpoint/log-replay.js'
import {emptyState, type FirstState} from '../checkpoint/partition-backup.js'
import {linkCleanStop, oldCleanStop} from '../conversion/old-states.js'
import {PartitionFiles} from '../replica/partition-files.js'
import type {SavedImage} from '../state/partition-state-machine.js'
import {commandsAfter, replayableImage} from './quarantined-log.js'

interface QuarantinedImage {
  readonly image: SavedImage
  /** The directory of the engine's files. */
  readonly directory: string
  /** Reads all files. Errors: DATA_CORRUPT. */
  verify?(): Promise<unknown>
  readonly writeEngine: FirstState['writeEngine']
}

/** Returns the newest state in the directory that matches its image; null if there is none. */
export async function newestImage(disk: Disk, directory: string, id: PartitionId): Promise<QuarantinedImage | null> {
  const files = new PartitionFiles(disk, directory, id)
  const clean = await oldCleanStop(files)
  if (clean !== null) return {...clean, writeEngine: (target) => linkCleanStop(files, target)}
  const checkpoints = new Checkpoints({disk, failpoints: noFailpoints}, files.checkpoints)
  for (const checkpoint of await checkpoints.list()) {
    const image = await checkpoints.image(checkpoint).catch(() => null)
    if (image === null) continue
    const writeEngine = (target: string) => checkpoints.linkEngine(checkpoint, target)
    return {image, directory: checkpoint.directory, verify: () => checkpoints.verify(checkpoint), writeEngine}
  }
  return null
}

/** Empty if the directory has no usable state. */
export async function contentIn(disk: Disk, copy: QuarantinedReplica): Promise<Partial<QuarantinedData>> {
  const found = await newestImage(disk, copy.directory, copy.partition_id).catch(() => null)
  if (found === null) return {}
  const {documents, space, term = 0, appliedIndex} = found.image
  const tail = (await keepsLog(disk, copy)) ? copy.tail : undefined
  const {writes, ...last} = tail ?? {writes: 0, term, index: appliedIndex}
  return {documents, log_writes: writes, position: {space: identityOf(space), ...last}}
}

/** An operator moves a damaged log away to restore the checkpoint alone. */
function keepsLog(disk: Disk, {directory}: QuarantinedReplica): Promise<boolean> {
  return disk.exists(join(directory, 'raft'))
}

/**
 * The initial state of a group that is recreated after `term`. Its log begins after that state, so replicas that join later get a
 * checkpoint. Errors: DATA_CORRUPT if the directory has no usable state, or its files are damaged; GUARD_FAILED if it belongs to
 * another space, or has other fields that no later change of the space explains. An engine adopts the current fields and indexes
 * when it is opened.
 */
export async function firstStateIn(
  host: ReplayHost,
  {copy, space, term}: {copy: QuarantinedReplica | null; space: Space; term: number},
): Promise<FirstState> {
  if (copy === null) return {...emptyState, appliedIndex: 1, term}
  const {disk} = host.env
  const {directory, partition_id: id} = copy
  const found = await newestImage(disk, directory, id)
  if (found === null) throw dataCorrupt(sentence`${directory} has no usable state of partition ${id}`)
  const {image, writeEngine} = found
  if (!isSameSpace(image.space, space)) {
    throw refused(
      sentence`the documents in ${directory} belong to another space: ${image.space.name}, with the id ${image.space.id}`,
    )
  }
  const changed = changedFields(image.space, space)
  if (changed.length > 0 && fieldsVersionOf(image.space) >= fieldsVersionOf(space)) {
    throw refused(
      sentence`the documents in ${directory} have other fields than space ${space.name}: ${changed.join(', ')}`,
      sentence`restore a backup of its space, or let it begin without documents: vearchctl partitions restore ${id} --empty`,
    )
  }
  // Verified now, because the caller quarantines its present replica before it uses this state.
  await found.verify?.().catch((cause) => {
    const {errorName, detail} = toCodedError(cause)
    const hint = sentence`this copy cannot be used. If vearchctl partitions quarantine lists one on another node, choose it with --node. Otherwise load the documents again, from a backup or their source. If the partition does not serve, first run: vearchctl partitions restore ${id} --empty --force=last-copy`
    throw errorName === 'DATA_CORRUPT' ? new CodedError(errorName, detail, {hint, cause}) : cause
  })
  const canReplay =
    (await keepsLog(disk, copy)) && (await replayableImage(new PartitionFiles(disk, directory, id))) !== null
  const advance = (target: string) => replayLog(host, target, image, commandsAfter(host.env, copy, image), id)
  return {
    appliedIndex: Math.max(1, copy.tail?.index ?? image.appliedIndex),
    term: Math.max(term, copy.tail?.term ?? image.term ?? 0),
    nextDocid: image.nextDocid,
    documents: image.documents,
    bytes: await bytesBelow(disk, found.directory),
    writeEngine,
    ...(canReplay && {advance}),
  }
}

/** The names of fields that only one of the spaces has, or that differ in more than their index. */
function changedFields(before: Space, after: Space): readonly string[] {
  const [old, current] = [before, after].map(
    ({fields}) => new Map(fields.map(({index: _, ...field}) => [field.name, stringifyJson(field)])),
  )
  const names = new Set([...(old?.keys() ?? []), ...(current?.keys() ?? [])])
  return [...names].filter((name) => old?.get(name) !== current?.get(name))
}
