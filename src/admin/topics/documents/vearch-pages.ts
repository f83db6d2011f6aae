/**
 * Pages of all documents from routers of Vearch, which have no scroll. They give documents by their positions in a partition, so a page is
 * the next few positions, up to the last one that the partition had when the pages reached it. Filters and the choice of fields are applied
 * here: Vearch ignores a filter beside positions, and with `fields` it answers the position in place of the `_id`.
 *
 * Positions differ between replicas. The leader answers, so a partition must have the same leader at its end as at its beginning.
 */
import {filterTest} from '../../../engine/filter/evaluate.js'
import {numberReaders} from '../../../engine/filter/number-readers.js'
import {type ClientFilter, parseFilter} from '../../../engine/filter/parse.js'
import type {FieldValue} from '../../../entity/document.js'
import {FieldType} from '../../../entity/field.js'
import {isObject} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {Space} from '../../../entity/space.js'
import {CodedError, isError, refused} from '../../../errors/coded-error.js'
import {objectsIn} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import {cachePath, spacePath} from '../entities/master-request.js'
import type {SpaceName} from '../entities/space-row.js'
import {type DocumentPage, type DocumentRecord, idsAtOnce, type Selection} from './read-documents.js'

interface Position {
  readonly partition: number
  readonly leader: number
  readonly from: number
  readonly to: number
}

/** The beginning of these cursors, by which they are told from those of a scroll. */
export const vearchCursor = 'positions.'
/** Bounds an answer to some 10 MB. */
const numbersAtOnce = 1_000_000

/** The record of each space that is being read, from the router's cache. */
const records = new WeakMap<SpaceName, Space>()

/** Errors: SERVICE_UNAVAILABLE while a partition does not answer; GUARD_FAILED if it has another leader; PARAM_ERROR for the filter, or an unreadable document. */
export async function vearchPage(
  calls: MasterCalls,
  name: SpaceName,
  selection: Selection,
  cursor: string | null,
): Promise<DocumentPage> {
  const space = (cursor === null ? null : records.get(name)) ?? (await spaceRecord(calls, name))
  records.set(name, space)
  const isWanted = filterOf(space, selection.filters)
  const [first] = partitionsAfter(space, 0)
  if (first === undefined) return {documents: [], cursor: null}
  const at = cursor === null ? await beginningOf(calls, name, first) : positionIn(cursor)
  const {shown, hasVectors} = projectionOf(space, selection)
  const numbers = hasVectors ? space.fields.reduce((sum, {dimension = 0}) => sum + dimension, 0) : 0
  const end = Math.min(at.to, at.from + Math.min(idsAtOnce, Math.ceil(numbersAtOnce / (numbers + 1))))
  const found = await documentsAt(calls, name, {...at, to: end}, hasVectors)
  const documents = found.filter(isWanted).map(shown)
  if (end < at.to) return {documents, cursor: cursorOf({...at, from: end})}
  if ((await beginningOf(calls, name, at.partition)).leader !== at.leader) {
    throw refused(
      sentence`partition ${at.partition} got another leader while it was read, and Vearch orders documents differently on each replica`,
      sentence`run the command again`,
    )
  }
  const [next] = partitionsAfter(space, at.partition)
  return {documents, cursor: next === undefined ? null : cursorOf(await beginningOf(calls, name, next))}
}

async function spaceRecord(calls: MasterCalls, {db, space}: SpaceName): Promise<Space> {
  const {data} = await calls.get(cachePath(db, space))
  if (isObject(data) && Array.isArray(data.partitions) && isObject(data.space_properties))
    return data as unknown as Space
  throw new CodedError('INTERNAL_ERROR', sentence`the router has no record of ${`${db}/${space}`}`)
}

function partitionsAfter({partitions}: Space, last: number): number[] {
  return partitions.flatMap(({id}) => (id > last ? [id] : [])).sort((a, b) => a - b)
}

async function beginningOf(calls: MasterCalls, {db, space}: SpaceName, partition: number): Promise<Position> {
  const {data} = await calls.get(spacePath(db, space))
  const info = objectsIn(data, 'partitions').find(({pid}) => pid === partition)
  // A partition that does not answer is left out, or has no status.
  if (!info?.status) throw unavailable(partition, 'no report')
  return {partition, leader: Number(info.node_id), from: 0, to: Number(info.max_docid) + 1}
}

async function documentsAt(
  calls: MasterCalls,
  name: SpaceName,
  at: Position,
  hasVectors: boolean,
): Promise<DocumentRecord[]> {
  const {partition, from, to} = at
  if (from >= to) return []
  const reply = await calls
    .call('POST', '/document/query', {
      ...{db_name: name.db, space_name: name.space, partition_id: partition, vector_value: hasVectors},
      document_ids: Array.from({length: to - from}, (_, offset) => String(from + offset)),
    })
    .catch((thrown: unknown) => {
      // Vearch answers without a body if a vector contains an infinite number.
      if (hasVectors && isError(thrown, 'SERVICE_UNAVAILABLE') && thrown.detail.includes('status 200')) return null
      throw thrown
    })
  if (reply === null) return inHalves(calls, name, at)
  const items = objectsIn(reply.data, 'documents')
  const total = isObject(reply.data) ? Number(reply.data.total) : 0
  // A document may have fields named `code` and `msg` too; `total` confirms what is taken for an error.
  const errors = items.filter(
    ({_id: _, code, msg, ...rest}) => [404, 500].includes(code as number) && msg && Object.keys(rest).length === 0,
  )
  const deleted = total === items.length ? [] : errors.filter(({msg}) => msg === 'document_not_exist')
  if (items.length === to - from && items.length - deleted.length === total)
    return items.filter((item) => !deleted.includes(item))
  const failure = errors.find((item) => !deleted.includes(item))?.msg
  throw unavailable(
    partition,
    String(failure ?? `${items.length} answers and ${total} documents for ${to - from} positions`),
  )
}

/** Finds the document whose vector Vearch cannot return. Errors: PARAM_ERROR, which names it. */
async function inHalves(calls: MasterCalls, name: SpaceName, at: Position): Promise<DocumentRecord[]> {
  const half = (from: number, to: number) => documentsAt(calls, name, {...at, from, to}, true)
  const middle = Math.floor((at.from + at.to) / 2)
  if (middle > at.from) return [...(await half(at.from, middle)), ...(await half(middle, at.to))]
  const [id, space] = [String((await documentsAt(calls, name, at, false))[0]?._id), `${name.db}/${name.space}`]
  const detail = sentence`Vearch cannot return document ${id} of ${space}, whose vector has a number that is not finite`
  throw new CodedError('PARAM_ERROR', detail, {hint: sentence`write its vector again, or delete it`})
}

function unavailable(partition: number, reason: string): CodedError {
  return new CodedError('SERVICE_UNAVAILABLE', sentence`partition ${partition} cannot be read: ${reason}`, {
    hint: `vearchctl why partition ${partition}`,
  })
}

function filterOf(space: Space, filters: unknown): (document: DocumentRecord) => boolean {
  const filter = filters === null ? null : parseFilter(filters as ClientFilter, space)
  if (filter === null) return () => true
  const scalars = Object.entries(space.space_properties).filter(([, {field_type}]) => field_type !== FieldType.vector)
  const test = filterTest(filter, new Map(scalars.map(([name, {field_type: type}]) => [name, {type}])))
  return (document) =>
    test({
      _id: String(document._id),
      ...Object.fromEntries(scalars.map(([name, {field_type}]) => [name, storedValue(document[name], field_type)])),
    })
}

/** What a scalar in an answer stands for. Clusters may write the same number or instant in different ways. */
export function storedValue(value: unknown, type: FieldType): FieldValue {
  return value == null ? null : (numberReaders.get(type)?.read(value) ?? (value as FieldValue))
}

function projectionOf({space_properties: properties}: Space, {fields, hasVectors}: Selection) {
  if (fields === null) return {shown: (document: DocumentRecord) => document, hasVectors}
  const names = ['_id', ...fields]
  return {
    shown: (document: DocumentRecord) => Object.fromEntries(names.map((name) => [name, document[name]])),
    hasVectors: fields.some((name) => properties[name]?.field_type === FieldType.vector),
  }
}

function cursorOf({partition, leader, from, to}: Position): string {
  return `${vearchCursor}${[partition, leader, from, to].join('.')}`
}

function positionIn(cursor: string): Position {
  const [partition = 0, leader = 0, from = 0, to = 0] = cursor.slice(vearchCursor.length).split('.').map(Number)
  return {partition, leader, from, to}
}
