/**
 * Moves a replica out of use without deleting it. Its data goes to `<root>/aside/<id>-<n>/`, which has the layout of a
 * complete data directory, including the group's log, so it can be read on its own.
 *
 * A note with the reason is written first, beside the partition's small files, which are moved last: a start that finds
 * the note completes the move. At the end the note is in the quarantine directory. The vote that the node cast in the
 * group stays in the log, because a replica that returns must not vote twice in a term.
 */
import {join} from 'node:path'
import {type PartitionId, partitionId} from '../../entity/ids.js'
import type {QuarantinedReplica} from '../../entity/report.js'
import type {SpaceIdentity} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import {readSealed, writeSealed} from '../../env/files/sealed-file.js'
import {BatchedAppends} from '../../raftstore/batched-appends.js'
import type {GroupLog, SharedLog} from '../../raftstore/log.js'
import {withLog} from '../../raftstore/wal/write-ahead-log.js'
import {PartitionFiles} from '../replica/partition-files.js'
import type {PartitionHost} from '../replica/partition-opening.js'
import {isSameOwner, storedOwner} from '../replica/replica-owner.js'
import {logTail} from './quarantined-log.js'

/** Limit for each partition of a space; the oldest copy is removed when a newer one is added. */
const keptMax = 2
export const quarantineNoteName = 'aside.json'

export interface QuarantineParts extends Pick<PartitionHost, 'sharedLog' | 'damage'> {
  readonly env: Pick<Env, 'disk' | 'clock' | 'random' | 'log' | 'failpoints'>
}

/**
 * Moves the partition into quarantine and returns its directory there. The partition must not be open. The copy `spared` is
 * kept, however old it is.
 */
export async function quarantine(
  parts: QuarantineParts,
  files: PartitionFiles,
  reason: string,
  spared: string | null = null,
  shelved?: QuarantinedReplica['shelved'],
): Promise<string> {
  const {disk, clock} = parts.env
  const taken = (await numbersOf(files)).at(-1) ?? 0
  const directory = join('aside', `${files.id}-${taken + 1}`)
  const lostThrough = parts.damage?.of(files.id)?.through ?? 0
  // A read error must not stop the move. A restore replays the log even without this count.
  const tail = await logTail(files, parts.sharedLog.group(files.id), lostThrough).catch(() => null)
  await disk.makeDirectory(join(files.root, directory))
  await files.writeQuarantineNote({
    partition_id: files.id,
    directory,
    reason,
    time_stamp: Math.floor(clock.wallMs() / 1_000),
    ...(shelved && {shelved}),
    ...(tail && {tail}),
    ...(lostThrough > 0 && {lostThrough}),
    ...(spared !== null && {spared}),
  })
  return finishQuarantine(parts, files)
}

/** Completes the move that the note describes. */
export async function finishQuarantine(parts: QuarantineParts, files: PartitionFiles): Promise<string> {
  const {env, sharedLog} = parts
  const {disk, log} = env
  const note = await files.readQuarantineNote()
  if (note === null) throw new Error(`${files.meta} contains no quarantine note`)
  const target = new PartitionFiles(disk, join(files.root, note.directory), files.id)
  for (const path of [join(target.data, '..'), join(target.meta, '..')]) await disk.makeDirectory(path)
  // Without its files, the log may be all that is left of the replica.
  if ((await disk.exists(files.data)) || sharedLog.group(files.id).lastIndex > 0) {
    await copyLog(parts, files.id, join(target.root, 'raft'))
    await moveDurably(parts, files.data, target.data)
  }
  await forgetLog(sharedLog.group(files.id), sharedLog)
  await writeSealed(disk, join(target.root, quarantineNoteName), note)
  await moveDurably(parts, files.meta, target.meta)
  await target.removeQuarantined()
  log.warn('ps.partition.aside', {...note, directory: target.root})
  await forgetOld(files, await storedOwner(target), note.spared)
  return target.root
}

/** Removes every copy of a partition that belongs to a deleted space. */
export async function removeQuarantined(
  files: PartitionFiles,
  isDeleted: (owner: SpaceIdentity) => Promise<boolean>,
): Promise<void> {
  for (const {directory, owner} of await copiesOf(files))
    if (owner !== null && (await isDeleted(owner))) await files.disk.remove(directory)
}

/** Returns the notes of all replicas in quarantine below the data directories. A damaged note has the time 0. */
export async function listQuarantined(disk: Env['disk'], roots: readonly string[]): Promise<QuarantinedReplica[]> {
  const notes: QuarantinedReplica[] = []
  for (const root of roots) {
    for (const name of await disk.list(join(root, 'aside'))) {
      const directory = join(root, 'aside', name)
      const note = await readSealed<QuarantinedReplica>(disk, join(directory, quarantineNoteName)).catch(() =>
        damagedNote(name),
      )
      if (note !== null) notes.push({...note, directory})
    }
  }
  return notes
}

/** The note of the partition's newest copy; null if there is none, or it is damaged. */
export async function newestNote(files: PartitionFiles): Promise<QuarantinedReplica | null> {
  const number = (await numbersOf(files)).at(-1)
  if (number === undefined) return null
  const directory = quarantinePath(files, number)
  const note = await readSealed<QuarantinedReplica>(files.disk, join(directory, quarantineNoteName)).catch(() => null)
  return note && {...note, directory}
}

function damagedNote(directory: string): QuarantinedReplica | null {
  const [, id] = /^(\d+)-\d+$/.exec(directory) ?? []
  return id === undefined
    ? null
    : {partition_id: partitionId(Number(id)), directory, reason: 'its note is damaged', time_stamp: 0}
}

async function copyLog({env, sharedLog}: QuarantineParts, id: PartitionId, directory: string): Promise<void> {
  await env.disk.remove(directory)
  await withLog(env, {directory}, (copy) => copyGroupLog(sharedLog.group(id), copy.group(id)))
}

/** `to` must have no entries. */
export async function copyGroupLog(from: GroupLog, to: GroupLog): Promise<void> {
  const before = from.firstIndex - 1
  if (before > 0) await to.truncatePrefix(before, from.term(before) ?? 0)
  const appends = new BatchedAppends(to)
  for await (const entry of from.read(from.firstIndex)) await appends.add(entry)
  await appends.flush()
  await to.saveHardState(from.hardState)
}

/**
 * Removes the group from the log except for its vote: a member that returns with an empty log must not vote twice in a
 * term. Both changes are part of one write.
 */
export async function forgetLog(log: GroupLog, sharedLog: SharedLog): Promise<void> {
  const {term, vote} = log.hardState
  const dropped = sharedLog.dropGroup(log.group)
  await Promise.all([dropped, term > 0 ? log.saveHardState({term, vote, commit: 0}) : null])
}

export async function moveDurably({env: {disk}}: QuarantineParts, from: string, to: string): Promise<void> {
  if (!(await disk.exists(from))) return
  await disk.remove(to)
  await disk.rename(from, to)
  await disk.syncDirectory(join(to, '..'))
  await disk.syncDirectory(join(from, '..'))
}

async function forgetOld(files: PartitionFiles, owner: SpaceIdentity | null, spared?: string): Promise<void> {
  const copies = (await copiesOf(files)).filter((copy) => isSameOwner(copy.owner, owner))
  for (const {directory} of copies.slice(0, -keptMax)) if (directory !== spared) await files.disk.remove(directory)
}

/** Oldest first. Copies with one partition id may belong to different spaces. */
async function copiesOf(files: PartitionFiles): Promise<{directory: string; owner: SpaceIdentity | null}[]> {
  const copies = []
  for (const number of await numbersOf(files)) {
    const directory = quarantinePath(files, number)
    copies.push({directory, owner: await storedOwner(new PartitionFiles(files.disk, directory, files.id))})
  }
  return copies
}

async function numbersOf({disk, root, id}: PartitionFiles): Promise<number[]> {
  // An operator may have put a backup such as `1-2.bak` there.
  const own = new RegExp(`^${id}-(\\d+)$`)
  const numbers = (await disk.list(join(root, 'aside'))).flatMap((name) => own.exec(name)?.[1] ?? [])
  return numbers.map(Number).sort((a, b) => a - b)
}

function quarantinePath({root, id}: PartitionFiles, number: number): string {
  return join(root, 'aside', `${id}-${number}`)
}
