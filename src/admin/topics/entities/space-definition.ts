/** The body that creates a space like one that exists, from its record or from what a command or a master has printed of it. Pure. */
import type {FieldSpec, IndexSpec} from '../../../entity/field.js'
import {inlineIndexes} from '../../../entity/index-rules.js'
import {isObject, type JsonObject} from '../../../entity/json.js'
import {tally} from '../../../entity/maps.js'
import type {PartitionRule, Space} from '../../../entity/space.js'
import type {SpaceRequest} from '../../../entity/space-request.js'
import {objectsAmong} from '../../session/loose-json.js'

export interface SpaceDefinition extends Omit<SpaceRequest, 'name'> {
  readonly fields: readonly FieldSpec[]
  /** Without those that the fields define. */
  readonly indexes?: readonly IndexSpec[]
  readonly partition_rule?: PartitionRule
}

const settings = [
  ...['desc', 'resource_name', 'partition_num', 'replica_num'],
  ...['refresh_interval', 'enable_id_cache', 'enable_realtime'],
] as const

export function spaceDefinition(space: Pick<Space, 'fields'> & Partial<Space>): SpaceDefinition {
  const {fields, partition_rule: rule} = space
  const indexes = separateIndexes(space)
  const {divisions: _, partitions: __, ...ownRule} = rule ?? {type: '', ranges: []}
  return {
    ...Object.fromEntries(settings.flatMap((key) => (key in space ? [[key, (space as JsonObject)[key]]] : []))),
    fields,
    ...(indexes.length === 0 ? {} : {indexes}),
    ...(rule == null ? {} : {partition_rule: ownRule}),
  }
}

/** A record lists the indexes of its fields again, among the others. */
export function separateIndexes({fields, indexes}: Pick<Space, 'fields' | 'indexes'>): IndexSpec[] {
  const inline = inlineIndexes(fields)
  return (indexes ?? []).filter(
    (one) => !inline.some(({type, field_name}) => type === one.type && field_name === one.field_name),
  )
}

/** Understands the output of `space show` and `space schema`, a record, and the answer of `GET /dbs/DB/spaces/SPACE`. Null for anything else. */
export function printedDefinition(printed: unknown): SpaceDefinition | null {
  const content = isObject(printed) && !('fields' in printed) && 'data' in printed ? printed.data : printed
  const rows = objectsAmong(Array.isArray(content) ? content : [content])
  const [first] = rows
  if (first === undefined) return null
  if (rows.every(({definition}) => isObject(definition))) {
    const indexes = new Map(rows.flatMap((row) => objectsAmong(row.indexes)).map((index) => [index.name, index]))
    return definitionIn({fields: rows.map(({definition}) => definition), indexes: [...indexes.values()]})
  }
  if (rows.length > 1) return null
  if (isObject(first.record)) return definitionIn(first.record)
  if (isObject(first.schema)) return definitionIn({...first, ...first.schema, ...perRange(first)})
  return 'space_properties' in first ? definitionIn(first) : null
}

function definitionIn(space: JsonObject): SpaceDefinition | null {
  const isList = (value: unknown) => Array.isArray(value) && value.every(isObject)
  return isList(space.fields) && isList(space.indexes ?? []) ? spaceDefinition(space as unknown as Space) : null
}

/** In the description of a space with date ranges, our masters count the partitions of all ranges. */
function perRange({partitions, partition_rule: rule}: JsonObject): JsonObject {
  if (!isObject(rule)) return {}
  const counts = tally(objectsAmong(partitions).map(({name}) => name))
  return counts.size === 0 ? {} : {partition_num: Math.max(...counts.values())}
}
