/** Chooses the backup and the part of the shipped log that give a space as it was at a second. */
import type {SpaceBackup} from '../../entity/backup.js'
import {isSameSpace} from '../../entity/space.js'
import {paramError, tolerating} from '../../errors/coded-error.js'
import {backupNames, readListedBackup} from '../backup-catalogue.js'
import type {BackedUpSpace} from '../backup-layout.js'
import type {ObjectStore} from '../object-calls.js'
import {type LogRun, readLogIndex, restorablePeriods, runContinuing, secondText, shippedUntil} from './log-index.js'

/** What a replica applies after the state of a backup: of these entries, those before the second `at`. */
export interface LogReplay {
  readonly prefix: string
  readonly after: number
  readonly index: number
  readonly at: number
}

/**
 * Takes the latest backup that reaches the second, or the one with this version. Errors: PARAM_ERROR, which gives the reason and the
 * nearest times that are possible; DATA_CORRUPT.
 */
export async function restorePoint(
  store: ObjectStore,
  space: BackedUpSpace,
  {at, version}: {readonly at: number; readonly version?: string | undefined},
): Promise<{readonly backup: SpaceBackup; readonly run: LogRun}> {
  const runs = await readLogIndex(store, space)
  const backups: SpaceBackup[] = []
  for (const name of await backupNames(store, space)) {
    if ((version ?? name.version) !== name.version) continue
    // Every backup that reaches the second gives the same documents, so a damaged one matters only if it is named.
    const reading = readListedBackup(store, name)
    const backup = await (version === undefined ? reading.catch(tolerating('DATA_CORRUPT', null)) : reading)
    if (backup !== null) backups.push(backup)
  }
  const periodsOf = (backup: SpaceBackup) => restorablePeriods(backup, runs)
  backups.sort((a, b) => a.ended - b.ended)
  const backup = backups.findLast((one) => periodsOf(one).some(([from, to]) => from <= at && at <= to))
  const run = backup && runContinuing(backup, runs)
  if (backup !== undefined && run !== undefined) return {backup, run}
  const earlier = backups.findLast(({ended}) => ended <= at * 1_000)
  // A later space of the same name has other documents.
  const own = backups.filter(({space}) => earlier === undefined || isSameSpace(space, earlier.space))
  const bounds = own.flatMap(periodsOf).flat()
  const nearest = [Math.max(...bounds.filter((one) => one < at)), Math.min(...bounds.filter((one) => one > at))]
  const possible = nearest.filter(Number.isFinite).map(secondText).join(' or ')
  throw paramError(
    `${store.place} cannot restore db:[${space.db}] space:[${space.space}] of cluster ${space.cluster} as it was at ${secondText(at)}: ${obstacle(earlier, runs, at)}${possible === '' ? '' : `; the nearest time that it can restore is ${possible}`}`,
  )
}

function obstacle(backup: SpaceBackup | undefined, runs: readonly LogRun[], at: number): string {
  if (backup === undefined) return 'no backup was complete by then'
  const run = runContinuing(backup, runs)
  if (run === undefined)
    return `it has no log that continues backup ${backup.version_id}; the log has expired, or no schedule has shipped it`
  if (at <= shippedUntil(run))
    return 'a leader changed or the log was shipped late, so the times of the writes around then are not known'
  return run.ended === undefined ? 'the log is not shipped that far' : `the log ends earlier, because ${run.ended}`
}
