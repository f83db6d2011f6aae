/**
 * Backups of documents to a storage (`src/backup`).
 *
 * The leader of each partition stores its newest state, so a backup has one state for each partition, with everything that was
 * acknowledged before the backup began. The record of the backup is written when all of them are stored. If a server dies
 * meanwhile, its partition is stored again, and only new blocks are uploaded.
 */
import {blocksIn, readBackup, readStoredPartition, writeBackup} from '../../backup/backup-catalogue.js'
import {type BackedUpSpace, type BackupName, isVersion, recordKey, schemaKey} from '../../backup/backup-layout.js'
import {removeBackup} from '../../backup/backup-removal.js'
import {partitionLayout} from '../../backup/log/log-index.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import {openObjectStore} from '../../backup/object-store.js'
import {addToIndex} from '../../backup/version-index.js'
import type {BackupStorage, PartitionSummary, SpaceBackup} from '../../entity/backup.js'
import {encodeJson, stringifyJson, withoutUndefined} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import {fieldsVersionOf, identityOf, isBeingCreated, type Space} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import {type CodedError, paramError, toCodedError} from '../../errors/coded-error.js'
import {type Call, type Dependencies, findCreatedSpace, findDb, findDbName, rereadSpace} from '../dependencies.js'
import {callLeader, onAll} from '../servers/partition-servers.js'
import {tellPartitions} from '../spaces/tell-partitions.js'
import {BackedUpBytes} from './backed-up-bytes.js'
import type {BackupTasks, RunningTask} from './backup-tasks.js'
import {RemovalFence} from './removal-fence.js'

export interface BackupRequest {
  readonly storage: BackupStorage
  readonly backupId?: number
  readonly version?: string
  /** A full backup instead of an incremental one. */
  readonly isFull: boolean
  /** The rate limit of each partition server's upload. */
  readonly bytesPerSecond?: number
  /** Makes the backup fail, with its reason. */
  readonly signal?: AbortSignal
}

/** Vearch's answer to a request that begins a backup or a restore. */
export type BegunBackup = Pick<SpaceBackup, 'backup_id' | 'version_id'>

/** The maximum number of rounds; a backup takes another one if indexes or partitions have changed meanwhile. */
const roundsMax = 5
const backupIdBelow = 2 ** 31

export class Backups {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly env: Pick<Env, 'disk' | 'clock' | 'random'>,
    readonly tasks: BackupTasks,
    private readonly cluster: string,
  ) {}

  /** Resolves when the storage has accepted the first object; the backup goes on after that. */
  async begin(dbName: string, spaceName: string, request: BackupRequest, call: Call): Promise<BegunBackup> {
    const db = await findDb(this.dependencies, dbName, call)
    const {value: space} = await findCreatedSpace(this.dependencies, db, spaceName, call)
    const store = openObjectStore(request.storage, {...this.env, signal: call.signal})
    const source = {cluster: this.cluster, db: db.value.name, space: space.name}
    const name = {...source, version: await this.#newVersion(store, source, request.version)}
    const subject = {
      db_name: name.db,
      space_name: name.space,
      version_id: name.version,
      backup_id: request.backupId ?? this.env.random.below(backupIdBelow),
    }
    const task = await this.tasks.begin({kind: 'backup', ...subject, place: store.place}, call)
    await task.orFailed(async () => {
      await store.write(schemaKey(name), encodeJson(space), call.signal)
      await addToIndex(store, source, name.version)
    })
    task.run(async (own) => {
      task.plan(space.partitions.length)
      const passFence = async () => this.#fenceOf(name, request.storage)?.passed(task.waits, own)
      await task.persistently('the metadata', own, passFence)
      const began = this.env.clock.wallMs()
      const {partitions, space: stored} = await this.#storePartitions(name, space, {request, task}, own)
      const backup: SpaceBackup = {
        cluster: name.cluster,
        ...subject,
        began,
        ended: this.env.clock.wallMs(),
        documents: partitions.reduce((sum, {documents}) => sum + documents, 0),
        bytes: partitions.reduce((sum, {bytes}) => sum + bytes, 0),
        space: stored,
        partitions,
      }
      await task.persistently('the storage', own, async () => {
        if (!(await task.isClaimed(own))) return
        // This store has no signal: an abandoned write of the record could take effect after the claim has ended.
        await writeBackup(openObjectStore(request.storage, this.env), name, backup, own.signal)
      })
      // If the claim was lost, a deletion may have removed blocks after this backup had found them present.
      await task.assertClaimed(own)
    }, request.signal)
    return {backup_id: subject.backup_id, version_id: subject.version_id}
  }

  /** Begins a backup of every space of the db, all with the same version. Throws the first failure. */
  async beginAll(dbName: string, request: BackupRequest, call: Call): Promise<BegunBackup> {
    const db = await findDb(this.dependencies, dbName, call)
    const {items} = await this.dependencies.repository.spacesOf(db.value.id, call)
    const names = items.filter(({value}) => !isBeingCreated(value)).map(({value}) => value.name)
    const [first, ...rest] = names
    if (first === undefined) throw paramError(`db:[${dbName}] has no spaces`)
    const begun = await this.begin(dbName, first, request, call)
    const same = {...request, version: begun.version_id, backupId: begun.backup_id}
    for (const name of rest) await this.begin(dbName, name, same, call)
    return begun
  }

  /** Removes a version, also that of a space that does not exist any more. Returns the number of removed objects, 0 if there is none. */
  async remove(named: Omit<BackupName, 'cluster'>, storage: BackupStorage, call: Call): Promise<number> {
    const name = {cluster: this.cluster, ...named, db: await findDbName(this.dependencies, named.db, call)}
    if (!isVersion(name.version)) throw badVersion(name.version)
    const store = openObjectStore(storage, this.env)
    return this.tasks.withoutBackups(name, this.#fenceOf(name, storage), call, async (lock) => {
      await this.tasks.assertNotRestored(recordKey(name), call)
      const forget = () => this.tasks.forget(name.db, name.space, name.version)
      const removed = await removeBackup(store, name, lock).catch(async (thrown: unknown) => {
        // A partly deleted backup no longer counts as completed.
        if (toCodedError(thrown).outcome === 'unknown') await forget().catch(() => {})
        throw thrown
      })
      if (removed > 0) await forget()
      return removed
    })
  }

  /** A directory needs none, because its files are removed at once or never. */
  #fenceOf(name: Omit<BackupName, 'cluster'>, {kind}: BackupStorage): RemovalFence | null {
    return kind === 'directory' ? null : new RemovalFence(this.dependencies, name)
  }

  async #newVersion(store: ObjectStore, source: BackedUpSpace, wanted: string | undefined): Promise<string> {
    const isThere = async (version: string) => (await readBackup(store, {...source, version})) !== null
    if (wanted !== undefined) {
      if (!isVersion(wanted)) throw badVersion(wanted)
      if (await isThere(wanted)) throw paramError(`version_id:[${wanted}] already exists in ${store.place}`)
      return wanted
    }
    for (let at = this.env.clock.wallMs(); ; at += 1_000) {
      const version = versionAt(at)
      if (!(await isThere(version))) return version
    }
  }

  /** Backs up all partitions, and repeats until they all have the same indexes and the space's partitions did not change meanwhile. */
  async #storePartitions(
    name: BackupName,
    begun: Space,
    {request, task}: {readonly request: BackupRequest; readonly task: RunningTask},
    call: Call,
  ): Promise<Pick<SpaceBackup, 'space' | 'partitions'>> {
    const {version: _, ...source} = name
    const {storage, isFull, bytesPerSecond} = request
    const asked = {storage, source, mark: schemaKey(name), isFull, ...withoutUndefined({bytesPerSecond})}
    const blocks = blocksIn(openObjectStore(storage, {...this.env, signal: call.signal}), name)
    const reread = () => rereadSpace(this.dependencies, begun, call)
    const current = async () => (await task.persistently('the metadata', call, reread)).value
    let uneven: string[] = []
    for (let round = 1; round <= roundsMax; round++) {
      const space = await current()
      const hasOtherPartitions = async () => partitionLayout(await current()) !== partitionLayout(space)
      const owned = {...asked, owner: identityOf(space)}
      task.plan(space.partitions.length)
      const bytes = new BackedUpBytes(this.dependencies, space.partitions, task)
      /** Returns no summary if the partition fails and the space has other partitions by now. The next round stores those. */
      const storeOne = async (partition: Partition, own: Call): Promise<PartitionSummary[]> => {
        try {
          const one = {partitionId: partition.id, ...owned}
          const summary = await callLeader(this.dependencies, partition, 'backUpPartition', one, own)
          task.oneDone()
          bytes.complete(partition.id, summary.bytes)
          return [summary]
        } catch (thrown) {
          if (await hasOtherPartitions()) return []
          throw thrown
        }
      }
      const summaries = await bytes.shownDuring(call, () =>
        onAll(space.partitions, call, (partition, own) =>
          task.persistently(`partition ${partition.id}`, own, () => storeOne(partition, own)),
        ),
      )
      const partitions = summaries.flat()
      const schemas = new Map<string, Space>()
      for (const {state} of partitions) {
        const read = () => readStoredPartition(blocks, state)
        const {space: found} = await task.persistently('the storage', call, read)
        schemas.set(stringifyJson([found.fields, found.indexes, found.field_changes]), found)
      }
      const [schema] = schemas.values()
      const names = [...schemas.values()].map(({indexes = []}) => indexes.map((index) => index.name ?? ''))
      uneven = [...new Set(names.flat())].filter((index) => !names.every((own) => own.includes(index)))
      const hasMissedFields = [...schemas.values()].some((one) => fieldsVersionOf(one) < fieldsVersionOf(space))
      if (hasMissedFields) await tellPartitions(this.dependencies, space, call)
      if (schema === undefined || schemas.size > 1 || hasMissedFields) continue
      if (partitions.length < space.partitions.length || (await hasOtherPartitions())) continue
      const {fields, space_properties, indexes = [], field_changes = noFieldChanges} = schema
      const hasChanges = (schema.field_changes ?? space.field_changes) !== undefined
      const stored = {...space, name: begun.name, fields, space_properties, indexes}
      return {space: hasChanges ? {...stored, field_changes} : stored, partitions}
    }
    const reason =
      uneven.length > 0
        ? `only some partitions have the index [${uneven}]; if adding or dropping it was interrupted, repeat that first`
        : 'the indexes or the partitions of the space kept changing during the backup'
    throw paramError(reason, {retryable: true})
  }
}

/** Versions are times, as Vearch's are, but with seconds and in UTC. */
export function versionAt(wallMs: number): string {
  return new Date(wallMs).toISOString().replace(/\D/g, '').slice(0, 14)
}

const noFieldChanges = {version: 0, added: {}, dropped_vectors: {}}

function badVersion(version: string): CodedError {
  return paramError(`version_id:[${version}] should have only letters, digits, dots, dashes and underscores`)
}
