/** The deleted spaces and date ranges that are in their grace period, and the requests that end it. */
import {isoTime} from '../../../entity/date.js'
import {byDeletionTime, type DeletionRecord, isInGrace} from '../../../entity/deletion.js'
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {Listing} from '../../session/listing.js'
import {brokenWarnings, recordsUnder} from '../../session/records/records.js'
import {type MasterRequest, spacePath} from './master-request.js'
import {spaceNamed} from './space-row.js'

export interface DeletedRow {
  readonly id: number
  readonly db: string
  readonly name: string
  /** Null for a whole space. */
  readonly range: string | null
  readonly partitions: number
  readonly deleted: string
  readonly until: string
}

/** Oldest first. */
export async function listDeleted(meta: MetaReading, db: string | null = null): Promise<Listing<DeletedRow>> {
  const metadata = await recordsUnder(meta, [meta.keys.spacePrefix, meta.keys.deletionPrefix])
  const rows = metadata.others
    .map(({value}) => value as DeletionRecord)
    .filter((deletion) => isInGrace(deletion) && deletion.db_name === (db ?? deletion.db_name))
    .sort(byDeletionTime)
    .map(({db_name, space: {id, name, partitions}, range, time_stamp, kept_until}) => ({
      ...{id, db: db_name, name: metadata.spaces.get(id)?.value.name ?? name, range: range?.name ?? null},
      ...{partitions: partitions.length, deleted: isoTime(time_stamp), until: isoTime(kept_until)},
    }))
  return {rows, source: sourceOf(meta), warnings: brokenWarnings(metadata)}
}

interface Choice {
  readonly range?: string | undefined
  readonly id?: number | undefined
  readonly as?: string | undefined
}

/** The request for the newest deletion that matches. Errors: NOT_FOUND, USAGE. */
export async function endGrace(
  meta: MetaReading,
  how: 'undelete' | 'purge',
  text: string,
  {range, id, as}: Choice,
): Promise<MasterRequest> {
  const {db, space} = spaceNamed(text)
  const {rows} = await listDeleted(meta, db)
  const row = rows.findLast((one) => one.name === space && one.range === (range ?? null) && one.id === (id ?? one.id))
  const what = range === undefined ? text : `${text} --range ${range}`
  if (row === undefined) {
    const detail = sentence`${what} is not among the deleted; it may be back already, or its grace period may have ended`
    throw notFound(detail, 'vearchctl space list --deleted')
  }
  const query = new URLSearchParams({id: `${row.id}`, ...(range && {range}), ...(as !== undefined && {name: as})})
  return {
    action: `space ${how}`,
    step: `${how} ${what}${as === undefined ? '' : ` as ${as}`} (space ${row.id}, deleted at ${row.deleted})`,
    method: how === 'purge' ? 'DELETE' : 'POST',
    path: `${spacePath(db, space)}/${how === 'purge' ? 'deleted' : 'undelete'}?${query}`,
    isDestructive: how === 'purge',
  }
}
