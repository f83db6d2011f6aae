/**
 * Restores spaces from a storage (`src/backup`).
 *
 * A restore creates a space whose replicas begin with the files of the backup. The space is published when all of them
 * have their documents; until then it is a creation like any other, which is undone if it fails or its master dies.
 */
import {backupNames, damageOnly, newestBackup, readBackup, readListedBackup} from '../../backup/backup-catalogue.js'
import {type BackedUpSpace, recordKey, trackPrefix} from '../../backup/backup-layout.js'
import {type LogRun, laterWritesUntil, readLogIndex} from '../../backup/log/log-index.js'
import {restorePoint} from '../../backup/log/restore-point.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import {openObjectStore} from '../../backup/object-store.js'
import type {BackupStorage, SpaceBackup} from '../../entity/backup.js'
import type {NodeId} from '../../entity/ids.js'
import {isBeingCreated, type Space} from '../../entity/space.js'
import {refreshIntervalMsDefault, type SpacePlan} from '../../entity/space-request.js'
import type {Env} from '../../env/env.js'
import {CodedError, dataCorrupt, paramError, refused, toCodedError, tolerating} from '../../errors/coded-error.js'
import {type Call, type Dependencies, findDb, requireValidName, spaceOrNull} from '../dependencies.js'
import {callServer} from '../servers/partition-servers.js'
import type {MasterSession} from '../session.js'
import type {SpaceContent, SpaceCreation} from '../spaces/space-creation.js'
import type {BackupTasks, RunningTask} from './backup-tasks.js'
import type {BegunBackup} from './backups.js'

export interface RestoreRequest {
  readonly storage: BackupStorage
  /** The newest one by default. */
  readonly version?: string
  /** The second since the epoch up to which the shipped log is applied; none of it by default. */
  readonly at?: number
  /** The cluster, db and space of the backup, where they differ from those of the new space. */
  readonly source: Partial<BackedUpSpace>
  /** As in the backup by default. */
  readonly replicaNum?: number
}

/** `log_until`: a restore to this second would have writes that this one leaves out. */
type BegunRestore = BegunBackup & {readonly log_until?: number | undefined}

/** `left_out`: the spaces in the storage that lack the version, or a complete backup. */
type BegunRestores = BegunBackup & {readonly left_out?: readonly string[]}

interface Origin {
  readonly source: BackedUpSpace
  readonly backup: SpaceBackup
  /** The run of the log that continues the backup; null unless a time was asked for. */
  readonly run: LogRun | null
}

const unfinished = 'is still being restored or created; if its master has died, it is removed in about a minute'

export class Restores {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly env: Pick<Env, 'disk' | 'clock' | 'random'>,
    private readonly tasks: BackupTasks,
    private readonly creation: SpaceCreation,
    private readonly session: MasterSession,
    private readonly cluster: string,
  ) {}

  /** Resolves when the backup is found and the name is free; the restore goes on after that. */
  async begin(dbName: string, spaceName: string, request: RestoreRequest, call: Call): Promise<BegunRestore> {
    requireValidName('space', spaceName)
    const {value: db} = await findDb(this.dependencies, dbName, call)
    const present = await spaceOrNull(this.dependencies, db, spaceName, call)
    const state = present !== null && isBeingCreated(present.value) ? unfinished : 'already exists'
    if (present !== null) throw new CodedError('SPACE_EXIST', `db:[${db.name}] space:[${spaceName}] ${state}`)
    const store = openObjectStore(request.storage, this.env)
    const source = {cluster: this.cluster, db: db.name, space: spaceName, ...request.source}
    const {at, version} = request
    const {backup, run} =
      at === undefined
        ? {backup: await foundBackup(store, source, version), run: null}
        : await restorePoint(store, source, {at, version})
    // A log that cannot be read must not prevent the restore that does without it.
    const unapplied = at === undefined ? await readLogIndex(store, source).catch(() => []) : []
    const {version_id, backup_id} = backup
    const subject = {
      db_name: db.name,
      space_name: spaceName,
      version_id,
      backup_id,
      source: recordKey({...source, version: version_id}),
    }
    const task = await this.tasks.begin({kind: 'restore', ...subject, place: store.place}, call)
    task.run(async (own) => {
      const plan = planFor(backup.space, spaceName, request.replicaNum)
      task.plan(backup.partitions.length * plan.replica_num)
      await this.creation.createPlanned(db.name, plan, this.#contentOf({backup, run, source}, request, task), own)
    })
    return {backup_id, version_id, log_until: laterWritesUntil(backup, unapplied)}
  }

  /** Restores every space that has the requested version in the storage; without a version, every space from its newest backup. */
  async beginAll(dbName: string, request: RestoreRequest, call: Call): Promise<BegunRestores> {
    const {value: db} = await findDb(this.dependencies, dbName, call)
    const store = openObjectStore(request.storage, this.env)
    const source = {cluster: this.cluster, db: db.name, ...request.source}
    const found = await backupNames(store, {...source, space: null})
    const spaces = new Set<string>()
    for (const name of found.filter(({version}) => request.version === undefined || version === request.version)) {
      // Whether a damaged record matters shows when its space is restored.
      const isListed = () => readListedBackup(store, name).then(Boolean, tolerating('DATA_CORRUPT', true))
      if (!spaces.has(name.space) && (await isListed())) spaces.add(name.space)
    }
    for (const space of spaces) {
      if ((await spaceOrNull(this.dependencies, db, space, call)) !== null)
        throw new CodedError('SPACE_EXIST', `db:[${db.name}] space:[${space}] already exists, so no space was restored`)
    }
    let begun: BegunBackup | null = null
    for (const space of spaces) {
      begun = await this.begin(dbName, space, {...request, source: {...request.source, space}}, call)
    }
    if (begun === null) throw noBackup(store, `db:[${source.db}] of cluster ${source.cluster}`, request.version, [])
    const left_out = [...new Set(found.map(({space}) => space))].filter((space) => !spaces.has(space))
    return {backup_id: begun.backup_id, version_id: begun.version_id, ...(left_out.length > 0 && {left_out})}
  }

  #contentOf({backup, run, source}: Origin, {storage, at}: RestoreRequest, task: RunningTask): SpaceContent {
    // One replica that cannot be restored ends the transfers of all others.
    const failed = new AbortController()
    return {
      session: this.session,
      slots: backup.space.partitions.map(({partition_slot}) => partition_slot),
      createReplica: async (node, space, position, call) => {
        const partition = space.partitions[position]
        const {state, partition_id: former = 0} = backup.partitions[position] ?? {}
        if (partition === undefined || state === undefined) throw dataCorrupt('the backup has no such partition')
        const own = {...call, signal: AbortSignal.any([call.signal, failed.signal])}
        const track = run?.tracks[former]
        const replay = run &&
          track &&
          at && {prefix: trackPrefix(source, run.id, former), after: track.after, index: track.index, at}
        const request = {partitionId: partition.id, space, storage, source, state, ...(replay && {replay})}
        const attempt = async () => {
          // After this master has lost its lease, the space may be removed already, and the replica would stay as an orphan.
          await task.assertClaimed(own).catch((thrown: unknown) => failed.abort(thrown))
          own.signal.throwIfAborted()
          return callServer(this.dependencies, node, 'restorePartition', request, own).catch(lackOfRoom(node))
        }
        try {
          const what = `partition ${partition.id} on node ${node}`
          const {replaysLog} = await task.persistently(what, own, attempt)
          if (at !== undefined && !replaysLog)
            throw refused(`node ${node} runs an earlier version, which can not restore to a time`)
          task.oneDone({space_id: space.id})
        } catch (thrown) {
          failed.abort(thrown)
          throw thrown
        }
      },
    }
  }
}

/** For `catch`. A lack of room is final: each attempt would fill the disk again, beside replicas that serve. */
const lackOfRoom = (node: NodeId) => (thrown: unknown) => {
  const {errorName, detail} = toCodedError(thrown)
  if (errorName !== 'PARTITION_RESOURCE_EXHAUSTED' && !detail.startsWith('ENOSPC')) throw thrown
  throw new CodedError('PARTITION_RESOURCE_EXHAUSTED', `node ${node} has no room for the restore: ${detail}`)
}

/** Errors: PARAM_ERROR, which lists the versions that exist; DATA_CORRUPT. */
async function foundBackup(store: ObjectStore, source: BackedUpSpace, wanted: string | undefined) {
  const reading =
    wanted === undefined ? newestBackup(store, source) : readListedBackup(store, {...source, version: wanted})
  const found = await reading.catch(damageOnly)
  if (found instanceof CodedError)
    throw dataCorrupt(`${found.detail}; restore this space from another version: see vearchctl backup list`)
  if (found !== null) return found
  const complete: string[] = []
  for (const name of wanted === undefined ? [] : await backupNames(store, source)) {
    if ((await readBackup(store, name)) !== null) complete.push(name.version)
  }
  const what = `db:[${source.db}] space:[${source.space}] of cluster ${source.cluster}`
  throw noBackup(store, what, wanted, complete)
}

function noBackup({place}: ObjectStore, what: string, version: string | undefined, complete: readonly string[]) {
  const which = version === undefined ? 'no complete backup' : `no complete backup ${version}`
  const others = complete.length === 0 ? '' : `; there are ${complete.join(', ')}`
  return paramError(`${place} has ${which} of ${what}${others}`)
}

/** The settings of the backed-up space, without its ids and placement, which are assigned anew. */
function planFor(space: Space, name: string, replicaNum: number | undefined): SpacePlan {
  const {id: _, db_id: __, version: ___, enabled: ____, partition_change: _____, partitions, ...settings} = space
  return {
    refresh_interval: refreshIntervalMsDefault,
    enable_id_cache: false,
    enable_realtime: false,
    indexes: [],
    ...settings,
    name,
    replica_num: replicaNum ?? space.replica_num,
    partitionNames: partitions.map((partition) => partition.name),
  }
}
