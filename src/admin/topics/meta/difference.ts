/** The differences between the metadata at two points in time, by record and field. */
import {keyValuesUnder, type MetaReading, sourceOf} from '../../../meta/reading.js'
import {type FieldChange, recordChanges} from '../../session/changes/field-change.js'
import type {Listing} from '../../session/listing.js'
import {kindOf} from '../../session/records/record-kinds.js'

export interface RecordDifference extends FieldChange {
  readonly kind: string
  /** The key without the cluster's prefix, because the two clusters may have different names. */
  readonly key: string
  readonly change: 'added' | 'removed' | 'changed'
}

/**
 * The exit status is `different` if there is a difference. Records that differ only in their encoding count as equal.
 */
export async function metaDifference(before: MetaReading, after: MetaReading): Promise<Listing<RecordDifference>> {
  const kvs = await keyValuesUnder(before, before.keys.all)
  const old = new Map(kvs.map(({key, value}) => [before.keys.relative(key), value]))
  const rows: RecordDifference[] = []
  const difference = (key: string, was: Uint8Array | null, is: Uint8Array | null) => {
    const kind = kindOf(after.keys.parse(`${after.keys.all}${key}`))
    const change = was === null ? 'added' : is === null ? 'removed' : 'changed'
    for (const field of recordChanges(was, is)) rows.push({kind, key, change, ...field})
  }
  for await (const {key: whole, value} of after.scan(after.keys.all)) {
    const key = after.keys.relative(whole)
    difference(key, old.get(key) ?? null, value)
    old.delete(key)
  }
  for (const [key, value] of old) difference(key, value, null)
  const exit = rows.length === 0 ? 'ok' : 'different'
  return {rows, source: `${sourceOf(before)} → ${sourceOf(after)}`, warnings: [], exit}
}
