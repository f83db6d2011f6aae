/**
 * Finds the revision of the metadata at a given time. The store counts changes but records no times. So the revision is
 * found by the dates in records (the registration of partitions, the beginning of replica changes, failures and
 * cordons) and in this machine's journal.
 *
 * The result is the last revision at which no record is dated later than the given time. It may include a change
 * without a date that was made after that time, which commands point out.
 */
import {CodedError, notFound, tolerating} from '../../errors/coded-error.js'
import type {MetaReading} from '../../meta/reading.js'
import {fieldsIn} from '../../meta/repository.js'
import type {JournalledChange} from './changes/journal.js'

export interface RevisionSearch {
  /** Wall-clock milliseconds. */
  readonly timeMs: number
  /** Null for the current revision. */
  readingAt(revision: number | null): Promise<MetaReading>
  readonly journal: readonly JournalledChange[]
}

/** Errors: META_COMPACTED if the time is too long ago; NOT_FOUND if there are no dates. */
export async function revisionAt({timeMs, readingAt, journal}: RevisionSearch): Promise<number> {
  const now = await readingAt(null)
  const latestNow = await latestDate(now)
  const [least, most] = journalBounds(journal, timeMs, now.revision)
  if (latestNow === null && journal.length === 0)
    throw notFound('the metadata contains no times', 'give a revision instead')
  const dateAt = async (revision: number) => (revision === now.revision ? latestNow : latestAt(revision, readingAt))
  const isLater = (date: LatestDate) => typeof date === 'number' && date > timeMs
  // Compacted revisions come first, then those that fit, then the later ones.
  const found = await lastBefore(least, most, async (revision) => isLater(await dateAt(revision)))
  const date = await dateAt(found)
  if (date !== 'compacted' && !isLater(date)) return found
  throw new CodedError('META_COMPACTED', `the history in etcd starts after ${new Date(timeMs).toISOString()}`, {
    hint: 'read an older snapshot or backup with --snapshot FILE',
  })
}

/**
 * The last revision that is known to be older than the time; null if there is none. Unlike that of `revisionAt`, it has no change
 * without a date that may be later.
 */
export async function revisionBefore(search: RevisionSearch): Promise<number | null> {
  const {timeMs, readingAt, journal} = search
  const upper = await orIfNoHistory(revisionAt(search), null)
  if (upper === null) return null
  const [least] = journalBounds(journal, timeMs, upper)
  const dateMs = await latestDate(await readingAt(upper))
  const isDated = async (revision: number) => (await latestAt(revision, readingAt)) === dateMs
  // The revision that brought the latest of the dates.
  const dated = dateMs === null || (await isDated(least)) ? least : 1 + (await lastBefore(least, upper, isDated))
  return dated > 1 ? dated : null
}

/** A backup contains only its own revision. */
function orIfNoHistory<T, const Otherwise>(read: Promise<T>, otherwise: Otherwise): Promise<T | Otherwise> {
  return read.catch(tolerating('META_COMPACTED', otherwise)).catch(tolerating('NOT_FOUND', otherwise))
}

/** Binary search for the revision before the first one for which `holds` is true; at least `least`. */
export async function lastBefore(
  least: number,
  most: number,
  holds: (revision: number) => Promise<boolean>,
): Promise<number> {
  let [low, high] = [least, most]
  while (low < high) {
    const middle = Math.ceil((low + high) / 2)
    if (await holds(middle)) high = middle - 1
    else low = middle
  }
  return low
}

/** The bounds that the journal proves: a revision that existed at the given time, and one that did not exist yet. */
function journalBounds(
  journal: readonly JournalledChange[],
  timeMs: number,
  now: number,
): [least: number, most: number] {
  let [least, most] = [1, now]
  for (const {end} of journal) {
    if (end?.phase !== 'done' || end.revision === null) continue
    if (Date.parse(end.at) <= timeMs) least = Math.max(least, end.revision)
    else most = Math.min(most, end.revision - 1)
  }
  return least <= most ? [least, most] : [1, now]
}

type LatestDate = number | null | 'compacted'

async function latestAt(revision: number, readingAt: RevisionSearch['readingAt']): Promise<LatestDate> {
  return orIfNoHistory(readingAt(revision).then(latestDate), 'compacted')
}

/** The latest date in wall-clock milliseconds; null if there is none. */
async function latestDate(meta: MetaReading): Promise<number | null> {
  const {keys} = meta
  let latest: number | null = null
  for (const prefix of [keys.partitionPrefix, keys.replicaChangePrefix, keys.failServerPrefix, keys.cordonPrefix]) {
    for await (const {value} of meta.scan(prefix)) {
      for (const ms of datesIn(value)) latest = Math.max(latest ?? 0, ms)
    }
  }
  return latest
}

function datesIn(value: Uint8Array): number[] {
  const {update_time: ns, since, time_stamp: failed, sinceMs} = fieldsIn(value)
  const dates = [scaled(ns, 1e-6), scaled(since, 1_000), scaled(failed, 1_000), scaled(sinceMs, 1)]
  return dates.filter((ms) => ms > 0)
}

function scaled(value: unknown, toMs: number): number {
  return typeof value === 'number' || typeof value === 'bigint' ? Number(value) * toMs : 0
}
