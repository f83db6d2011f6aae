/**
 * Opens the log of a node, and first replaces it if it is damaged.
 *
 * Everything that can be read goes into a new log in `repaired/`. When that is complete, `damage.json` says that it takes
 * the place of the damaged one, and what each group has lost. Then the damaged segments are moved to `damaged-<n>/`, and the
 * new ones to where they were. A crash before `damage.json` is written leaves the damaged log as it was, and the next start
 * begins again; a crash after it leaves moves that the next start completes.
 */
import {join} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import {type Disk, isDiskFull} from '../../env/disk.js'
import {isDamage, writeSealed} from '../../env/files/sealed-file.js'
import {exhausted} from '../../errors/coded-error.js'
import {BatchedAppends} from '../batched-appends.js'
import type {GroupLog, StoredHardState} from '../log.js'
import type {GroupState} from './group-state.js'
import {LogDamage, readDamage, suspectFile, writeDamage} from './log-damage.js'
import {segmentNames} from './segment.js'
import {type GroupDamage, Survey} from './survey.js'
import {type LogEnv, WriteAheadLog, type WriteAheadLogOptions, withLog} from './write-ahead-log.js'

export interface SharedLogOptions extends WriteAheadLogOptions {
  /** Returns the partitions on disk. One that a damaged log does not mention may have lost everything it had there. */
  readonly partitions: () => Promise<readonly PartitionId[]>
}

export interface OpenSharedLog {
  readonly log: WriteAheadLog
  readonly damage: LogDamage
}

/** What is known about a directory with damaged segments, in a file in it. */
export interface DamagedLogNote {
  /** Seconds since the epoch. */
  readonly time_stamp: number
}

export const damagedLogNote = 'note.json'
const damagedName = /^damaged-(\d+)$/
/** More elections than can have taken place between two records of a group. */
const forgottenElectionsMax = 2 ** 32

/** Errors: those of `WriteAheadLog.start`; DATA_CORRUPT only if the list of damaged groups is damaged itself. */
export async function openSharedLog(env: LogEnv, options: SharedLogOptions): Promise<OpenSharedLog> {
  const {disk} = env
  const {directory} = options
  if ((await readDamage(disk, directory)).replacing !== null) {
    await locked(disk, directory, () => replace(env, directory))
  }
  const open = async () => {
    const log = new WriteAheadLog(env, options)
    await log.start()
    return {log, damage: new LogDamage(disk, directory, (await readDamage(disk, directory)).groups)}
  }
  try {
    if (!(await disk.exists(suspectFile(directory)))) return await open()
  } catch (thrown) {
    if (!isDamage(thrown)) throw thrown
    env.log.error('wal.damaged', {directory, error: String(thrown)})
  }
  await locked(disk, directory, () => repair(env, options))
  return open()
}

/** Returns the directories with damaged segments that were replaced, oldest first. */
export async function damagedLogs(disk: Disk, directory: string): Promise<string[]> {
  const names = (await disk.list(directory)).filter((name) => damagedName.test(name))
  return names.sort((a, b) => numberOf(a) - numberOf(b)).map((name) => join(directory, name))
}

async function locked(disk: Disk, directory: string, task: () => Promise<void>): Promise<void> {
  const lock = await disk.lock(directory)
  await task().finally(() => lock.release())
}

async function repair(env: LogEnv, options: SharedLogOptions): Promise<void> {
  const {disk, log} = env
  const {directory} = options
  const repaired = join(directory, 'repaired')
  await disk.remove(repaired)
  const survey = await Survey.of(disk, directory)
  const before = await readDamage(disk, directory)
  const found: GroupDamage[] = []
  try {
    await withLog(env, {...options, directory: repaired, after: survey.lastSequence}, async (copy) => {
      for (const group of survey.state.groups.values()) {
        const damage = await copyGroup(survey, group, copy.group(group.id as PartitionId))
        if (damage !== null) found.push(damage)
      }
      for (const id of survey.mayLackGroups ? await options.partitions() : []) {
        if (survey.state.groups.has(id)) continue
        await copy.group(id).saveHardState({...inUnusedTerm(0), commit: 0})
        found.push({group: id, lost: [], through: 0, mayLackEntries: true})
      }
    })
  } catch (thrown) {
    await disk.remove(repaired)
    if (isDiskFull(thrown))
      throw exhausted(`the disk has no room for a new log in place of the damaged one in ${directory}`, {cause: thrown})
    throw thrown
  } finally {
    await survey.state.closeSegments()
  }
  const kept = (await damagedLogs(disk, directory)).at(-1) ?? ''
  const into = `damaged-${numberOf(kept) + 1}`
  const {cutBytes, lastSequence: upTo} = survey
  const groups = union(before.groups, cutBytes === 0 ? found : found.map((damage) => ({...damage, cutBytes})))
  await writeDamage(disk, directory, {groups, replacing: {upTo, into}})
  for (const damage of found) log.error('wal.group.damaged', {...damage})
  await replace(env, directory)
}

/** Completes a replacement that was decided. */
async function replace({disk, clock, log}: LogEnv, directory: string): Promise<void> {
  const {groups, replacing} = await readDamage(disk, directory)
  if (replacing === null) return
  const {upTo, into} = replacing
  const kept = join(directory, into)
  const repaired = join(directory, 'repaired')
  const isDamaged = (name: string) => Number.parseInt(name, 10) <= upTo
  await disk.makeDirectory(kept)
  const note: DamagedLogNote = {time_stamp: Math.floor(clock.wallMs() / 1_000)}
  await writeSealed(disk, join(kept, damagedLogNote), note)
  await move(disk, segmentNames(await disk.list(directory)).filter(isDamaged), directory, kept)
  await move(disk, segmentNames(await disk.list(repaired)), repaired, directory)
  await disk.remove(repaired)
  await disk.remove(suspectFile(directory))
  await disk.syncDirectory(directory)
  await writeDamage(disk, directory, {groups, replacing: null})
  log.warn('wal.repaired', {directory, damagedLog: kept, groups: groups.map(({group}) => group)})
}

/** An earlier start may have moved them all, and have removed `from`. */
async function move(disk: Disk, names: readonly string[], from: string, to: string): Promise<void> {
  for (const name of names) await disk.rename(join(from, name), join(to, name))
  await disk.syncDirectory(to)
  if (await disk.exists(from)) await disk.syncDirectory(from)
}

async function copyGroup(survey: Survey, group: GroupState, to: GroupLog): Promise<GroupDamage | null> {
  const before = group.firstIndex - 1
  if (before > 0) await to.truncatePrefix(before, group.termAt(before) ?? 0)
  const appends = new BatchedAppends(to)
  const entries = survey.entriesOf(group)
  let next = await entries.next()
  for (; next.done !== true; next = await entries.next()) await appends.add(next.value)
  await appends.flush()
  const {term, vote, commit} = group.hardState
  const promises = survey.mayLackVote(group) ? inUnusedTerm(Math.max(term, group.lastTerm)) : {term, vote}
  await to.saveHardState({...promises, commit: Math.min(commit, group.lastIndex)})
  return next.value
}

/** The promises of a member that may have forgotten its last votes: it skips every term in which it may have voted. */
export function inUnusedTerm(term: number): Pick<StoredHardState, 'term' | 'vote'> {
  return {term: term + forgottenElectionsMax, vote: 0}
}

/** A group that was damaged before has lost what it lacked then, and what it lacks now. */
function union(before: readonly GroupDamage[], found: readonly GroupDamage[]): GroupDamage[] {
  const all = new Map(before.map((damage) => [damage.group, damage]))
  for (const damage of found) {
    const earlier = all.get(damage.group) ?? {lost: [], through: 0, mayLackEntries: false}
    all.set(damage.group, {
      ...earlier,
      ...damage,
      lost: [...earlier.lost, ...damage.lost].sort(([a], [b]) => a - b),
      through: Math.max(earlier.through, damage.through),
      mayLackEntries: earlier.mayLackEntries || damage.mayLackEntries,
    })
  }
  return [...all.values()]
}

function numberOf(path: string): number {
  return Number(/(\d+)$/.exec(path)?.[1] ?? 0)
}
