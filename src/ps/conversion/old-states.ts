/**
 * Finds the states of a partition that the versions up to 0.3 have left, whose documents are in zvec.
 *
 *     data/<id>/live/ with clean.json     the state at a clean stop; without that file, `live` is of no use
 *     data/<id>/checkpoints/<index>/      a checkpoint whose engine has files, but no manifest
 *
 * Such a checkpoint may also have come from a leader of such a version, from its backup, or from a replica in quarantine.
 */
import {dirname, join} from 'node:path'
import {manifestName} from '../../engine/segments/manifest.js'
import type {Disk} from '../../env/disk.js'
import {type FileSummary, fileSummaries} from '../../env/files/file-summary.js'
import {readSealed} from '../../env/files/sealed-file.js'
import {tolerating} from '../../errors/coded-error.js'
import {type Checkpoint, type Checkpoints, engineDirectoryOf} from '../checkpoint/checkpoints.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import type {SavedImage} from '../state/partition-state-machine.js'

export interface FoundState {
  readonly image: SavedImage
  readonly isOld: boolean
  /** Null for the state of a clean stop. */
  readonly checkpoint: Checkpoint | null
  /** The directory of the engine's files. */
  readonly directory: string
  /** Absent if they have no checksums. */
  readonly files?: readonly FileSummary[] | undefined
}

export function cleanStopPath({data}: Pick<PartitionFiles, 'data'>): string {
  return join(data, 'clean.json')
}

/** Null if there is none, or if its description is damaged. Errors: DATA_TOO_NEW. */
export async function oldCleanStop(files: PartitionFiles): Promise<FoundState | null> {
  const image = await readable<SavedImage>(files.disk, cleanStopPath(files))
  return image === null ? null : {image, isOld: true, checkpoint: null, directory: files.live}
}

/** Links the files of a clean stop, which no version opens any more, into `directory`; returns them. */
export async function linkCleanStop({disk, live}: PartitionFiles, directory: string): Promise<readonly FileSummary[]> {
  const files = await fileSummaries(disk, live)
  for (const {path} of files) {
    await disk.makeDirectory(dirname(join(directory, path)))
    await disk.link(join(live, path), join(directory, path))
  }
  return files
}

/**
 * Converts an old clean stop to the current layout: a checkpoint and a marker file. A replica with a damaged log needs that before
 * it can be converted.
 */
export async function adoptCleanStop(files: PartitionFiles, checkpoints: Checkpoints): Promise<void> {
  const clean = await oldCleanStop(files)
  if (clean === null) return
  const {image} = clean
  await checkpoints.write(async (directory) => ({image, files: await linkCleanStop(files, directory)}))
  await files.markStopped({appliedIndex: image.appliedIndex})
  await files.disk.remove(cleanStopPath(files))
  await files.disk.syncDirectory(files.data)
}

/**
 * Returns all states whose descriptions are readable, old and new, the newest first. A checkpoint comes before a clean stop at
 * the same entry, because it has checksums. Errors: DATA_TOO_NEW.
 */
export async function statesOf(partition: PartitionFiles, checkpoints: Checkpoints): Promise<FoundState[]> {
  const {disk} = partition
  const states: FoundState[] = []
  for (const checkpoint of await checkpoints.list()) {
    const stored = await readable<SavedImage & Pick<FoundState, 'files'>>(
      disk,
      join(checkpoint.directory, 'state.json'),
    )
    if (stored === null) continue
    const {files, ...image} = stored
    const directory = engineDirectoryOf(checkpoint)
    const names = files?.map(({path}) => path) ?? (await disk.files(directory))
    const isEmpty = names.length === 0 && image.documents === 0
    states.push({image, isOld: !isEmpty && !names.includes(manifestName), checkpoint, directory, files})
  }
  const clean = await oldCleanStop(partition)
  if (clean !== null) states.push(clean)
  return states.sort((a, b) => b.image.appliedIndex - a.image.appliedIndex)
}

function readable<T extends object>(disk: Disk, path: string): Promise<T | null> {
  return readSealed<T>(disk, path).catch(tolerating('DATA_CORRUPT', null))
}
