/**
 * The changes that give the target the databases, spaces, aliases and accounts of the source. They follow from the metadata of both, so a
 * second run plans only what has changed. What the target had before the migration is changed only with `--force=existing`, and is never
 * deleted for being absent from the source.
 */

import {isDeepStrictEqual} from 'node:util'
import {indexMetric} from '../../../engine/metric.js'
import {standsFor} from '../../../entity/alias.js'
import {FieldType, fieldTypeOf, type IndexSpec, isNormalised} from '../../../entity/field.js'
import {mergedIndexes} from '../../../entity/index-rules.js'
import {stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {isBeingCreated, type PartitionRange, type Space, type SpaceConfig} from '../../../entity/space.js'
import {refreshIntervalMsDefault, slowSearchMsDefault, spaceFault} from '../../../entity/space-request.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import type {Objection} from '../../session/changes/proposal.js'
import {isVearch} from '../../session/product/product.js'
import type {Metadata, StoredRecord} from '../../session/records/metadata.js'
import type {MasterRequest} from '../entities/master-request.js'
import {addRange, dropRange} from '../entities/partition-requests.js'
import {createAlias, createDb, createSpace, deleteNamed, deleteSpace, setSpaceConfig} from '../entities/requests.js'
import {addIndex, dropIndex} from '../entities/schema-requests.js'
import type {SpaceDefinition} from '../entities/space-definition.js'
import {type SpaceName, type SpaceRow, spaceNamed, spaceRows} from '../entities/space-row.js'
import type {MigrationState} from './migration-state.js'
import {targetSpace} from './target-space.js'

/** Accounts are written as records, because masters take no hash of a password. */
export interface RecordChange {
  readonly step: string
  readonly key: string
  /** 0 if the key does not exist. */
  readonly modRevision: number
  readonly value: () => Promise<object>
}

export type MigrationChange = (MasterRequest | RecordChange) & {
  /** The object that this change creates or takes over, as in `MigrationState.owned`. */
  readonly owns?: string
}

export interface MigratedSpace extends SpaceName {
  /** In the source. */
  readonly record: Space
  /** Whether this run creates it. */
  readonly isNew: boolean
  /** When its partitions were last registered, which tells them from those of a cluster that was set up again in the same way. */
  readonly registered: string
}

export interface MigrationChoices {
  /** `DB` or `DB/SPACE`; all if empty. */
  readonly names: readonly string[]
  readonly replicas: number | null
}

/** Collects the plan. */
export class MigrationPlan {
  readonly changes: MigrationChange[] = []
  readonly spaces: MigratedSpace[] = []
  /** What will not be as in the source. */
  readonly differences: string[] = []
  readonly objections: Objection[] = []

  constructor(
    readonly source: Metadata,
    readonly target: Metadata,
    private readonly owned: MigrationState['owned'],
  ) {}

  isOwned(object: string, {createRevision}: Pick<StoredRecord<unknown>, 'createRevision'>): boolean {
    return this.owned[object] === null || this.owned[object] === createRevision
  }

  /** Objects to a change of a record that the migration has not created. */
  claim(object: string, record: Pick<StoredRecord<unknown>, 'createRevision'> | undefined): void {
    if (record === undefined || this.isOwned(object, record)) return
    const reason = sentence`${object} exists in the target, and would be made equal to that of the source`
    this.objections.push({guard: 'existing', reason})
  }
}

/** The records of the target that a migration can own, by their names in `MigrationState.owned`. */
export function ownableRecords(target: Metadata): Map<string, StoredRecord<unknown>> {
  const spaces = spaceRows(target).map(({id, db, name}) => [`${db}/${name}`, target.spaces.get(id)] as const)
  const byKind = {space: spaces, alias: target.aliases, user: target.users, role: target.roles}
  const records = new Map<string, StoredRecord<unknown>>()
  for (const [kind, named] of Object.entries(byKind)) {
    for (const [name, record] of named) if (record !== undefined) records.set(`${kind} ${name}`, record)
  }
  return records
}

/** Errors: NOT_FOUND for a name that the source does not have; GUARD_FAILED for a space that cannot be created here. */
export function planSpaces(plan: MigrationPlan, {names, replicas}: MigrationChoices): void {
  const {source, target} = plan
  const isWanted = (db: string, space: string) =>
    names.length === 0 || names.includes(db) || names.includes(`${db}/${space}`)
  const [rows, present] = [spaceRows(source), spaceRows(target)]
  const dbs = [...source.dbs.values()].map(({value}) => value)
  const unknown = names.find((name) =>
    name.includes('/') ? findSpace(rows, spaceNamed(name)) === undefined : !dbs.some((db) => db.name === name),
  )
  if (unknown !== undefined)
    throw notFound(sentence`the source has no ${unknown}`, 'vearchctl space list --context SOURCE')
  for (const {name, ps = []} of dbs) {
    if (names.length > 0 && !names.some((wanted) => wanted.split('/')[0] === name)) continue
    if (target.dbIds.has(name)) continue
    plan.changes.push(createDb(name))
    if (ps.length > 0) plan.differences.push(`db ${name} is not bound to the servers ${ps.join(', ')}`)
  }
  for (const row of present) {
    const [object, record] = [`space ${row.db}/${row.name}`, target.spaces.get(row.id)]
    const isGone = findSpace(rows, {db: row.db, space: row.name}) === undefined && isWanted(row.db, row.name)
    if (isGone && record !== undefined && plan.isOwned(object, record)) plan.changes.push(deleteSpace(row, target.keys))
  }
  for (const {db, name: space, record} of rows.filter(({db, name}) => isWanted(db, name))) {
    if (isBeingCreated(record)) plan.differences.push(`${db}/${space} is left out, because it is still being created`)
    else planSpace(plan, {db, space}, record, findSpace(present, {db, space}), replicas)
  }
  planAliases(plan, isWanted)
}

function findSpace(rows: readonly SpaceRow[], {db, space}: SpaceName): SpaceRow | undefined {
  return rows.find((row) => row.db === db && row.name === space)
}

function planSpace(
  plan: MigrationPlan,
  name: SpaceName,
  record: Space,
  present: SpaceRow | undefined,
  replicas: number | null,
) {
  const {source, target, changes} = plan
  const [text, owns] = [`${name.db}/${name.space}`, `space ${name.db}/${name.space}`]
  const {definition, differences} = targetSpace(record, target, {isOfVearch: isVearch(source), replicas})
  const fault = spaceFault({...definition, name: name.space}, {limitedReplicaNum: false})
  if (fault !== null)
    throw refused(
      sentence`${text} cannot be created in the target: ${fault}`,
      sentence`name the spaces to migrate without it`,
    )
  plan.claim(owns, present && target.spaces.get(present.id))
  // A master removes a space whose creation was interrupted, and the request for a new one fails until then.
  const isWhole = present !== undefined && !isBeingCreated(present.record)
  const losesEveryRange = present?.record.partition_rule?.ranges.every((old) => conflicts(old, definition))
  const isKept = isWhole && !losesEveryRange && shapeOf(present.record) === shapeOf(definition)
  const registered = record.partitions.map(({id}) => source.partitions.get(id)?.value.update_time).join()
  plan.spaces.push({...name, record, isNew: !isKept, registered})
  const settings = settingsOf(record, source)
  const had = isKept ? settingsOf(present.record, target) : settingsOf(record, {...source, others: []})
  const setting = isDeepStrictEqual(settings, had) ? [] : [setSpaceConfig(name, settings)]
  if (isKept) {
    changes.push(...newIndexes(definition, present), ...newRanges(definition, present, target), ...setting)
    const staying = (['partition_num', 'desc'] as const).filter(
      (key) => (record[key] ?? '') !== (present.record[key] ?? ''),
    )
    return void plan.differences.push(...staying.map((key) => `${text}: its ${key} stays as it is in the target`))
  }
  if (present !== undefined) {
    const deletion = deleteSpace(present, target.keys)
    changes.push({...deletion, step: `${deletion.step}, because it is not defined as in the source`})
  }
  changes.push({...createSpace(name, stringifyJson(definition)), owns}, ...setting)
  plan.differences.push(...differences.map((difference) => `${text}: ${difference}`))
}

/** All of a definition that cannot be changed while the documents stay. */
function shapeOf({fields, indexes, partition_rule: rule}: Space | SpaceDefinition): string {
  const binary = mergedIndexes(fields, indexes ?? []).filter(({type}) => type === 'BINARYIVF')
  const shapes = fields.map((field) => {
    const {name, dimension, format, nullable, dynamic, embedding} = field
    const {model, fields: embedded} = Object(embedding)
    const type = fieldTypeOf(field)
    const ofVector = [dimension, isNormalised(format), binary.some((one) => one.field_name === name), model, embedded]
    return stringifyJson([name, type, !nullable, !dynamic, type === FieldType.vector ? ofVector : null])
  })
  return stringifyJson([shapes.sort(), rule?.field ?? null])
}

/**
 * Indexes that only the target has are kept, as are other types and parameters. One is dropped if it has another metric or analyser,
 * or if its name is needed for other fields.
 */
function newIndexes({fields, indexes = []}: SpaceDefinition, present: SpaceRow): MasterRequest[] {
  const subject = ({type, field_name, field_names}: IndexSpec) =>
    stringifyJson([type === 'FTS', field_name || field_names])
  const meaning = ({type, params}: IndexSpec) =>
    type === 'FTS' ? (params?.analyzer ?? 'basic') : params?.metric_type || indexMetric({type, params: {}})
  const {db, name: space, record} = present
  const [wanted, had] = [mergedIndexes(fields, indexes), record.indexes ?? []]
  const isInTheWay = (old: IndexSpec) =>
    wanted.some((index) =>
      subject(index) === subject(old) ? meaning(index) !== meaning(old) : index.name === old.name,
    )
  const kept = had.filter((old) => !isInTheWay(old)).map(subject)
  const add = (index: IndexSpec) => ({...addIndex(present, index), step: `add index ${index.name} to ${db}/${space}`})
  const missing = wanted.filter((index) => !kept.includes(subject(index)))
  return [...had.filter(isInTheWay).map(({name}) => dropIndex(present, name)), ...missing.map(add)]
}

/** Whether the range has to be dropped before those of the definition are added, because one of them has its name or its end. */
function conflicts(old: PartitionRange, {partition_rule: rule}: SpaceDefinition): boolean {
  return rule?.ranges.some(({name, value}) => (name === old.name) !== (value === old.value)) ?? false
}

/** New ranges come first, because the last one cannot be dropped. One whose name stays and whose end changes is dropped first. */
function newRanges(definition: SpaceDefinition, present: SpaceRow, {keys}: Metadata): MasterRequest[] {
  const [wanted, had] = [definition.partition_rule?.ranges ?? [], present.record.partition_rule?.ranges ?? []]
  const notIn = (others: readonly PartitionRange[]) => (range: PartitionRange) =>
    !others.some(({name, value}) => name === range.name && value === range.value)
  const [added, dropped] = [wanted.filter(notIn(had)), had.filter(notIn(wanted))]
  const drop = ({name}: PartitionRange) => dropRange(present, name, keys)
  return [
    ...dropped.filter((old) => conflicts(old, definition)).map(drop),
    ...added.map(({name, value}) => addRange(present, name, value)),
    ...dropped.filter((old) => !conflicts(old, definition)).map(drop),
  ]
}

/** The engine settings that have an effect here. Without a record among `others`, they are those of a new space. */
function settingsOf({id, db_id, refresh_interval: initial}: Space, {keys, others}: Metadata) {
  const config: SpaceConfig = Object(others.find(({key}) => key === keys.spaceConfig(db_id, id))?.value)
  const {slow_search_time = slowSearchMsDefault, refresh_interval = initial ?? refreshIntervalMsDefault} = config
  return {slow_search_time, refresh_interval}
}

function planAliases(plan: MigrationPlan, isWanted: (db: string, space: string) => boolean): void {
  const {source, target, changes} = plan
  for (const [name, record] of target.aliases) {
    const isGone = !source.aliases.has(name) && isWanted(record.value.db_name, record.value.space_name)
    if (isGone && plan.isOwned(`alias ${name}`, record)) changes.push(deleteNamed('alias', name, target.keys))
  }
  for (const [name, {value}] of source.aliases) {
    const {db_name: db, space_name: space} = value
    if (!isWanted(db, space)) continue
    const migrated = plan.spaces.find((one) => one.db === db && one.space === space)
    if (migrated === undefined || !standsFor(value, migrated.record)) {
      plan.differences.push(`alias ${name} is left out, because its space ${db}/${space} was deleted`)
      continue
    }
    const present = target.aliases.get(name)
    if (present?.value.db_name === db && present.value.space_name === space && !migrated.isNew) continue
    plan.claim(`alias ${name}`, present)
    const request = {...createAlias(name, {db, space}), owns: `alias ${name}`}
    changes.push(
      present === undefined ? request : {...request, method: 'PUT', step: `point alias ${name} at ${db}/${space}`},
    )
  }
}
