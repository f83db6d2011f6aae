import {defaultMemoryLimit, defaultRequestLimit, defaultSlowSearchIsolation} from '../../../entity/cluster-config.js'
import type {DbId, NodeId, SpaceId} from '../../../entity/ids.js'
import {isObject} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {Space} from '../../../entity/space.js'
import {misuse} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {Listing} from '../../session/listing.js'
import {objectOrNull, objectsAmong} from '../../session/loose-json.js'
import type {Metadata} from '../../session/records/metadata.js'
import {brokenWarnings, named, readableRecord, recordsUnder} from '../../session/records/records.js'
import {separateIndexes} from './space-definition.js'

export interface SpaceRow {
  readonly id: SpaceId
  /** `#7` if the db has no readable record. */
  readonly db: string
  readonly dbId: DbId
  readonly name: string
  /** Null while the space is being created. */
  readonly enabled: boolean | null
  readonly partitions: number
  readonly replicas: number
  readonly nodes: readonly NodeId[]
  readonly fields: number
  readonly version: number
  readonly key: string
  readonly modRevision: number
  readonly record: Space
}

/** Lists all spaces, or those of one db. */
export async function listSpaces(meta: MetaReading, db: string | null = null): Promise<Listing<SpaceRow>> {
  const metadata = await recordsUnder(meta, [meta.keys.dbPrefix, meta.keys.spacePrefix])
  const rows = spaceRows(metadata).filter((row) => db === null || row.db === db)
  return {rows, source: sourceOf(meta), warnings: brokenWarnings(metadata)}
}

export function spaceRows(metadata: Pick<Metadata, 'dbs' | 'spaces'>): SpaceRow[] {
  return [...metadata.spaces.values()].map(({value: record, key, modRevision}): SpaceRow => {
    const {id, db_id: dbId, name, enabled, partitions, replica_num: replicas, version} = record
    return {
      id,
      db: metadata.dbs.get(dbId)?.value.name ?? `#${dbId}`,
      dbId,
      name,
      enabled,
      partitions: partitions.length,
      replicas,
      nodes: [...new Set(partitions.flatMap(({replicas: nodes = []}) => nodes))].sort((a, b) => a - b),
      fields: Array.isArray(record.fields) ? record.fields.length : 0,
      version,
      key,
      modRevision,
      record,
    }
  })
}

export interface SpaceName {
  readonly db: string
  readonly space: string
}

/** Errors: USAGE. */
export function spaceNamed(text: string): SpaceName {
  const [, db, space] = /^([^/]+)\/([^/]+)$/.exec(text) ?? []
  if (db !== undefined && space !== undefined) return {db, space}
  throw misuse(sentence`${text} is not a space name`, sentence`write DB/SPACE`)
}

/** Errors: NOT_FOUND, USAGE. */
export async function showSpace(meta: MetaReading, text: string): Promise<Listing<SpaceRow>> {
  const {db, space} = spaceNamed(text)
  const {rows, ...rest} = await listSpaces(meta, db)
  return {...rest, rows: [named(rows, ({name}) => name === space, {what: `space ${text}`, meta})]}
}

export interface FieldRow {
  readonly field: string
  readonly type: string
  readonly dimension: number | null
  readonly index: string | null
  readonly params: unknown
  /** All that `space create` needs: the field as it was defined, and those of its indexes that are defined apart from it. */
  readonly definition: unknown
  readonly indexes: readonly unknown[]
}

/** Lists the fields of a space with their indexes. Errors: NOT_FOUND, USAGE. */
export async function showSchema(meta: MetaReading, text: string): Promise<Listing<FieldRow>> {
  const {rows: spaces, ...rest} = await showSpace(meta, text)
  const rows = spaces.flatMap(({record}) => {
    const [fields, indexes] = [objectsAmong(record.fields), objectsAmong(record.indexes)]
    const separate = separateIndexes({fields, indexes} as unknown as Space)
    return fields.map((field): FieldRow => {
      const name = String(field.name)
      const separateIndex = indexes.find((index) => index.field_name === name)
      const index = isObject(field.index) ? field.index : (separateIndex ?? null)
      return {
        field: name,
        type: String(field.type),
        dimension: typeof field.dimension === 'number' ? field.dimension : null,
        index: index === null ? null : String(index.type),
        params: index?.params ?? null,
        definition: field,
        indexes: separate.filter(({field_name, field_names}) => field_name === name || field_names?.includes(name)),
      }
    })
  })
  return {...rest, rows}
}

/** Errors: NOT_FOUND, USAGE, DATA_CORRUPT. */
export async function getSpaceConfig(
  meta: MetaReading,
  text: string,
): Promise<Listing<{readonly key: string; readonly value: unknown}>> {
  const {rows: spaces, warnings} = await showSpace(meta, text)
  const records = await Promise.all(spaces.map(({dbId, id}) => meta.get(meta.keys.spaceConfig(dbId, id))))
  const rows = records.flatMap((kv) =>
    kv === null ? [] : Object.entries(readableRecord(kv)).map(([key, value]) => ({key, value})),
  )
  return {rows, source: sourceOf(meta), warnings}
}

/** The limits that apply to a space: those of the cluster, and the space's partitions that accept no more documents. */
export interface LimitRow {
  readonly limit: string
  readonly value: unknown
  readonly origin: 'metadata' | 'default'
}

/** Errors: NOT_FOUND, USAGE, DATA_CORRUPT. */
export async function spaceLimits(meta: MetaReading, text: string): Promise<Listing<LimitRow>> {
  const {keys} = meta
  const {rows: spaces, warnings} = await showSpace(meta, text)
  const settings: readonly (readonly [string, object])[] = [
    [keys.requestLimit, defaultRequestLimit],
    [keys.memoryLimit, defaultMemoryLimit],
    [keys.slowSearchIsolation, defaultSlowSearchIsolation],
  ]
  const rows: LimitRow[] = []
  for (const [key, fallback] of settings) {
    const kv = await meta.get(key)
    const values = kv === null ? fallback : readableRecord(kv)
    const origin = kv === null ? 'default' : 'metadata'
    for (const [limit, value] of Object.entries(values)) rows.push({limit, value, origin})
  }
  const full: number[] = []
  for (const {id} of spaces.flatMap(({record}) => record.partitions)) {
    const kv = await meta.get(keys.partition(id))
    // A record that cannot be read counts as not exhausted.
    if (objectOrNull(kv?.value ?? null)?.resourceExhausted === true) full.push(id)
  }
  rows.push({limit: 'partitions_resource_exhausted', value: full, origin: 'metadata'})
  return {rows, source: sourceOf(meta), warnings}
}
