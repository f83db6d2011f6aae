import type {BackupSchedule} from '../../entity/backup-schedule.js'
import type {Db} from '../../entity/db.js'
import type {FieldSpec} from '../../entity/field.js'
import {asText, stringifyJson} from '../../entity/json.js'
import {nameFault} from '../../entity/names.js'
import type {SpaceInfo} from '../../entity/report.js'
import type {Space} from '../../entity/space.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import type {Operation} from '../../meta/store.js'
import {amend, asRead} from '../amend.js'
import {type Call, type Dependencies, findCreatedSpace, findDb, findSpace, spaceOrNull} from '../dependencies.js'
import {changesPartitions, type PartitionChanges, type PartitionUpdate} from '../repartition/partition-changes.js'
import type {Aliases} from './aliases.js'
import type {Deletions} from './deleted/deletions.js'
import type {SpaceRemoval} from './space-removal.js'
import {describeSpaces} from './space-report.js'
import {tellPartitions} from './tell-partitions.js'

/** The body of `PUT /dbs/:db/spaces/:space`. Absent settings stay as they are. */
export interface SpaceUpdate extends PartitionUpdate {
  readonly name?: string
  readonly enabled?: boolean
  readonly replica_num?: number
  readonly fields?: unknown
}

const removalAttemptsMax = 8

export class Spaces {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly removal: SpaceRemoval,
    private readonly partitionChanges: PartitionChanges,
    private readonly deletions: Deletions,
    private readonly aliases: Aliases,
  ) {}

  async describe(dbName: string, name: string, detail: boolean, call: Call): Promise<SpaceInfo> {
    const db = await findDb(this.dependencies, dbName, call)
    const {value: space, modRevision: atLeast} = await findSpace(this.dependencies, db, name, call)
    const [info] = await describeSpaces(this.dependencies, [{dbName: db.value.name, space}], {detail, atLeast}, call)
    if (info === undefined) throw new CodedError('SPACE_NOT_EXIST', `db:[${dbName}] space:[${name}]`)
    return info
  }

  async list(dbName: string, detail: boolean, call: Call): Promise<SpaceInfo[]> {
    const db = await findDb(this.dependencies, dbName, call)
    const {items} = await this.dependencies.repository.spacesOf(db.value.id, call)
    const spaces = items.map(({value: space}) => ({dbName: db.value.name, space}))
    const atLeast = Math.max(0, ...items.map(({modRevision}) => modRevision))
    return describeSpaces(this.dependencies, spaces, {detail, atLeast}, call)
  }

  /** The space can be undeleted for a while, unless `isPurge` is set. */
  async delete(dbName: string, name: string, call: Call, {isPurge = false} = {}): Promise<void> {
    const db = await findDb(this.dependencies, dbName, call)
    for (let attempt = 1; attempt <= removalAttemptsMax; attempt++) {
      const space = await findCreatedSpace(this.dependencies, db, name, call)
      const aliases = await this.aliases.bind(db.value, space, call)
      if (aliases === null) continue
      if (isPurge || this.deletions.graceSeconds === 0) {
        if (await this.removal.remove(space, call)) return this.deletions.purgeRanges(space.value.id, call)
      } else if (await this.#keep(db.value, space, aliases, call)) return
    }
    throw new CodedError('META_REFUSED', `space:[${name}] was changed by other requests; try again`, {retryable: true})
  }

  /** Returns false if the space or its settings have changed. */
  async #keep(db: Db, stored: Stored<Space>, aliases: readonly {name: string}[], call: Call): Promise<boolean> {
    const {repository, log} = this.dependencies
    const {id, name} = stored.value
    const config = await repository.spaceConfig(db.id, id, call)
    const keeping = await this.deletions.keeping(
      db,
      stored.value,
      {aliases, ...(config && {config: config.value})},
      call,
    )
    const configKey = repository.keys.spaceConfig(db.id, id)
    const gone = [stored.key, configKey].map((key) => ({type: 'delete', key}) as const)
    const compare = [unchanged(stored), ...asRead(configKey, config)]
    const {succeeded} = await repository.store.transact({compare, then: [...gone, keeping]}, call)
    if (!succeeded) return false
    log.info('master.space.deleted', {space: name, id, graceSeconds: this.deletions.graceSeconds})
    await this.deletions.follow(stored.value, call)
    return true
  }

  /**
   * Renames the space, sets `enabled`, or changes its partitions. A new name must be free, and the aliases of the space
   * follow it. Routers learn of it through their watch.
   */
  async update(dbName: string, name: string, update: SpaceUpdate, call: Call): Promise<Space> {
    if (changesPartitions(update)) {
      if ((update.name || name) === name) return this.partitionChanges.change(dbName, name, update, call)
      throw paramError('one request can not both rename a space and change its partitions; send one for each')
    }
    const {repository} = this.dependencies
    const space = await amend(repository.store, call, async () => {
      const db = await findDb(this.dependencies, dbName, call)
      const stored = await findCreatedSpace(this.dependencies, db, name, call)
      const fault = updateFault(stored.value, update)
      if (fault !== null) throw paramError(fault)
      const newName = update.name ?? name
      if (newName !== name && (await spaceOrNull(this.dependencies, db.value, newName, call)) !== null)
        throw new CodedError('SPACE_EXIST', `db:[${db.value.name}] space:[${newName}] already exists`)
      const space: Space = {
        ...stored.value,
        name: newName,
        enabled: update.enabled ?? stored.value.enabled,
        version: stored.value.version + 1,
      }
      const aliases = newName === name ? null : await this.aliases.renaming(db.value, stored.value, newName, call)
      const schedule = newName === name ? [] : await this.#scheduleCopy(db.value.name, name, newName, call)
      // Every creation and renaming compares the db's record, so two spaces of a db cannot take the same name.
      return {
        transaction: {
          compare: [unchanged(stored), unchanged(db), ...(aliases?.compare ?? [])],
          then: [putRecord(stored.key, space), putRecord(db.key, db.value), ...(aliases?.then ?? []), ...schedule],
        },
        result: space,
      }
    })
    await tellPartitions(this.dependencies, space, call)
    return space
  }

  /** A space keeps its schedule of backups under its new name, unless that has one. The former name keeps it for its next space. */
  async #scheduleCopy(db: string, from: string, to: string, call: Call): Promise<Operation[]> {
    const {repository} = this.dependencies
    const scheduleOf = (name: string) =>
      repository.record<BackupSchedule>(repository.keys.backupSchedule(db, name), call)
    const [own, other] = await Promise.all([scheduleOf(from), scheduleOf(to)])
    if (own === null || other !== null) return []
    return [putRecord(repository.keys.backupSchedule(db, to), {...own.value, space_name: to})]
  }
}

function updateFault(space: Space, {name, replica_num, fields}: SpaceUpdate): string | null {
  if (replica_num !== undefined && replica_num !== 0 && replica_num !== space.replica_num) {
    return `replica_num can not be changed from ${space.replica_num} to ${replica_num} here`
  }
  return (name === undefined ? null : nameFault('space', name)) ?? fieldsChangeFault(space.fields, fields)
}

/** Fields are changed by routes of their own, but a client may send the same fields again. */
function fieldsChangeFault(current: readonly FieldSpec[], sent: unknown): string | null {
  if (sent === undefined || sent === null) return null
  if (!Array.isArray(sent)) return 'fields should be a list'
  const byName = new Map(current.map((field) => [field.name, field]))
  for (const field of sent as Partial<FieldSpec>[]) {
    const before = byName.get(field?.name ?? '')
    if (before === undefined)
      return `field addition not supported for field:[${asText(field?.name)}] here; use POST …/fields`
    byName.delete(before.name)
    if (field.type !== before.type || (field.dimension ?? 0) !== (before.dimension ?? 0)) {
      return `field:[${before.name}] can not change its type or dimension`
    }
    if (stringifyJson(field.index ?? undefined) !== stringifyJson(before.index)) {
      return `field:[${before.name}] index can not be changed here, use the indexes API`
    }
  }
  const [missing] = byName.keys()
  return missing === undefined ? null : `field:[${missing}] can not be removed`
}
