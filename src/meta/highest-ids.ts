/**
 * The highest ids that the records of the metadata mention. A sequence can be behind them, for instance after a restore,
 * so whoever takes an id begins above them. Servers may hold still higher ones (`rpc/ids-on-servers.ts`).
 */
import {isObject, type JsonObject} from '../entity/json.js'
import {type Keys, type ParsedKey, type SequenceName, sequences} from './keys.js'
import {decodeRecord} from './repository.js'
import type {CallOptions, KeyValue, MetaStore} from './store.js'

/** For each sequence; 0 if there is none. */
export type HighestIds = Record<SequenceName, number>

type FoundIds = Readonly<Partial<Record<SequenceName, unknown>>>

export function noIds(): HighestIds {
  return {node: 0, space: 0, db: 0, partition: 0}
}

/** Raises `highest` to these ids, or lists of ids. They come from outside, so whatever is no id is passed over. */
export function noteIds(highest: HighestIds, found: FoundIds): void {
  for (const sequence of sequences) {
    for (const id of [found[sequence]].flat(2))
      if (Number.isSafeInteger(id)) highest[sequence] = Math.max(highest[sequence], Number(id))
  }
}

/** Raises `highest` to the ids of a record. If its value cannot be read, the ids in its key still count. */
export function noteRecord(highest: HighestIds, key: ParsedKey, value: () => unknown): void {
  noteIds(highest, idsOfRecord(key, value))
}

function idsOfRecord(key: ParsedKey, value: () => unknown): FoundIds {
  const read = () => {
    try {
      return value()
    } catch {
      return null
    }
  }
  const record = () => fieldsOf(read())
  switch (key.kind) {
    case 'db':
    case 'dbName':
      return {db: key.id}
    case 'dbId':
      return {db: read()}
    case 'spaceConfig':
      return {db: key.dbId, space: key.id}
    case 'space': {
      const {partitions, partition_change: change} = record()
      const all = [...listOf(partitions), ...listOf(fieldsOf(change).partitions)]
      const [partition, node] = [all.map(({id}) => id), all.map(({replicas}) => replicas)]
      return {db: key.dbId, space: key.id, partition, node}
    }
    case 'partition':
    case 'replicaChange': {
      const {db_id: db, space_id: space, replicas, add, remove} = record()
      return {db, space, partition: key.id, node: [replicas, add, remove]}
    }
    case 'deletion': {
      const {db_id: db, partitions} = fieldsOf(record().space)
      return {db, space: key.id, partition: listOf(partitions).map(({id}) => id)}
    }
    case 'removal': {
      const {db_id: db, pending} = record()
      const all = listOf(pending)
      return {db, space: key.id, partition: all.map(({partition}) => partition), node: all.map(({nodes}) => nodes)}
    }
    case 'server':
      return {node: key.id, partition: record().p_ids}
    case 'failServer':
      return {node: key.id, partition: fieldsOf(record().server).p_ids}
    case 'startedServer':
    case 'cordon':
      return {node: key.id}
    default:
      return {}
  }
}

export async function highestIdsIn(keys: Keys, kvs: AsyncIterable<KeyValue> | Iterable<KeyValue>): Promise<HighestIds> {
  const highest = noIds()
  for await (const {key, value} of kvs) noteRecord(highest, keys.parse(key), () => decodeRecord(value))
  return highest
}

/** Reads all records of the cluster. */
export async function highestStoredIds(store: MetaStore, keys: Keys, options: CallOptions): Promise<HighestIds> {
  return highestIdsIn(keys, (await store.range(keys.all, options)).kvs)
}

function fieldsOf(value: unknown): JsonObject {
  return isObject(value) ? value : {}
}

function listOf(value: unknown): readonly JsonObject[] {
  return Array.isArray(value) ? value.map(fieldsOf) : []
}
