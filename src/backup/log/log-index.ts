/**
 * The index of a space's shipped log, and the times to which it can restore. All times are seconds since the epoch. The state at a
 * second has every write that was acknowledged before it, and none that was sent after it.
 *
 * - A run is a stretch of time in which the space kept its partitions, fields and indexes, and no entry of any partition was missed.
 *   It continues every backup that was made during it. Anything else ends the run, and the next one needs a new backup.
 * - Entries have no time in raft. The leader that proposed one knows when it applied it. If another leader ships it, only bounds are
 *   known, and the seconds between them are a hole.
 * - The index is written after the chunks that it names (`log-chunks.ts`), and before they are removed.
 */

import type {SpaceBackup} from '../../entity/backup.js'
import {isoTime} from '../../entity/date.js'
import {identityOf, type Space} from '../../entity/space.js'
import {readSealedRecord, writeSealedRecord} from '../backup-catalogue.js'
import {type BackedUpSpace, logIndexKey} from '../backup-layout.js'
import type {ObjectStore} from '../object-calls.js'

/** Both seconds are included. */
export type Period = readonly [from: number, to: number]

/** The last shipped entry of a partition. Everything that was acknowledged before `until` is shipped. */
export interface ShippedPosition {
  readonly index: number
  readonly term: number
  readonly until: number
}

export interface LogTrack extends ShippedPosition {
  /** The chunks have the entries after this index. */
  readonly after: number
  /** States of the partition from this time on have all commands up to `after`. */
  readonly sinceMs: number
}

export interface LogRun {
  /** Increases from run to run. */
  readonly id: number
  readonly layout: string
  /** `Space.discards`. Neither the layout nor the logs show that a range came and went, or that a partition lost entries. */
  readonly discards?: number | undefined
  readonly fieldsVersion: number
  /** By partition id. */
  readonly tracks: Readonly<Record<string, LogTrack>>
  readonly holes: readonly Period[]
  /** Why it has ended. */
  readonly ended?: string
}

/** Returns the runs, the newest last. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readLogIndex(store: ObjectStore, space: BackedUpSpace): Promise<readonly LogRun[]> {
  return (await readSealedRecord<readonly LogRun[]>(store, logIndexKey(space), 'runs')) ?? []
}

export function writeLogIndex(store: ObjectStore, space: BackedUpSpace, runs: readonly LogRun[]): Promise<void> {
  return writeSealedRecord(store, logIndexKey(space), 'runs', runs)
}

/** Changes if the space is replaced, or if documents get another partition. */
export function partitionLayout(space: Space): string {
  const partitions = space.partitions.map(({id, partition_slot}) => `${id}:${partition_slot}`)
  return [...Object.values(identityOf(space)), ...partitions].join()
}

export function isRunOf(space: Space, {layout}: LogRun): boolean {
  return layout.startsWith(`${partitionLayout({...space, partitions: []})},`)
}

export function shippedUntil({tracks}: LogRun): number {
  return Math.min(...Object.values(tracks).map(({until}) => until))
}

/** The run during which the backup was made. */
export function runContinuing(backup: SpaceBackup, runs: readonly LogRun[]): LogRun | undefined {
  const layout = partitionLayout(backup.space)
  const hadBegun = ({tracks}: LogRun) =>
    backup.partitions.every(({partition_id, time}) => time >= (tracks[partition_id]?.sinceMs ?? Infinity))
  return runs.findLast((run) => run.layout === layout && hadBegun(run))
}

/** The seconds to which the backup and the log after it can restore, in their order. */
export function restorablePeriods(backup: SpaceBackup, runs: readonly LogRun[]): Period[] {
  const run = runContinuing(backup, runs)
  if (run === undefined) return []
  const until = shippedUntil(run)
  const periods: Period[] = []
  let from = Math.ceil(backup.ended / 1_000)
  for (const [first, last] of [...run.holes.toSorted(([a], [b]) => a - b), [until + 1, until + 1] as const]) {
    const to = Math.min(first - 1, until)
    if (from <= to) periods.push([from, to])
    from = Math.max(from, last + 1)
  }
  return periods
}

/** The last second to which the backup and the log can restore; undefined if the log has no entry after the backup. */
export function laterWritesUntil(backup: SpaceBackup, runs: readonly LogRun[]): number | undefined {
  const {tracks = {}} = runContinuing(backup, runs) ?? {}
  const hasMore = backup.partitions.some((one) => (tracks[one.partition_id]?.index ?? 0) > one.applied_index)
  return hasMore ? restorablePeriods(backup, runs).at(-1)?.[1] : undefined
}

export function secondText(second: number): string {
  return isoTime(second).replace('.000', '')
}
