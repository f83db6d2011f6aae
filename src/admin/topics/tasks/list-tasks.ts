/** Everything that runs in a cluster, from its records and the reports of its servers. Pure. */
import type {BackupTask} from '../../../entity/backup.js'
import type {Partition} from '../../../entity/partition.js'
import {partitionChangeUnderWay} from '../../../entity/partition-change.js'
import {isUnderWay, type ReplicaChange} from '../../../entity/replica-change.js'
import type {RollingRestart, RunningPlan} from '../../../entity/routine.js'
import type {Space} from '../../../entity/space.js'
import type {ParsedKey} from '../../../meta/keys.js'
import type {Metadata} from '../../session/records/metadata.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {docsOf, hasLeader} from '../../snapshot/observed-partition.js'
import {indexStatesOf, running} from '../../snapshot/replica-facts.js'

export interface ClusterTask {
  /** What `tasks cancel` takes: the kind, and for most kinds a colon and the subject. */
  readonly id: string
  readonly kind: 'move' | 'split' | 'backup' | 'restore' | 'index' | 'plan' | 'restart'
  readonly what: string
  readonly state: string
  /** Null if the task has no measure, or no server tells it. */
  readonly progress: {readonly done: number; readonly of: number; readonly unit: string} | null
  readonly waitsFor: string | null
  /** Null for an index, which has no record of its build. */
  readonly since: string | null
}

type TaskFields = Pick<ClusterTask, 'what' | 'state'> & Partial<Pick<ClusterTask, 'progress' | 'waitsFor'>>

function task(kind: ClusterTask['kind'], subject: string, sinceMs: number | null, fields: TaskFields): ClusterTask {
  const {what, state, progress = null, waitsFor} = fields
  const since = sinceMs === null || Number.isNaN(sinceMs) ? null : new Date(sinceMs).toISOString()
  return {id: subject ? `${kind}:${subject}` : kind, kind, what, state, progress, waitsFor: waitsFor || null, since}
}

function recordsOf<T, Kind extends ParsedKey['kind']>({others, keys}: Metadata, kind: Kind) {
  return others.flatMap(({key, value}) => {
    const parsed = keys.parse(key)
    return parsed.kind === kind ? {parsed: parsed as ParsedKey & {kind: Kind}, value: value as T} : []
  })
}

/** Oldest first. */
export function listTasks(snapshot: ClusterSnapshot): ClusterTask[] {
  const {metadata} = snapshot
  return [
    ...recordsOf<RollingRestart, 'restart'>(metadata, 'restart').map(({value}) => restartTask(value)),
    ...recordsOf<RunningPlan, 'runningPlan'>(metadata, 'runningPlan').map(({parsed, value}) =>
      task('plan', parsed.id, value.sinceMs, {
        what: `${value.action}, from ${value.place}`,
        state: value.cancelled ? 'cancelling' : 'running',
        progress: {done: value.done, of: value.of, unit: 'steps'},
      }),
    ),
    ...recordsOf<ReplicaChange, 'replicaChange'>(metadata, 'replicaChange').flatMap(({value}) =>
      isUnderWay(value) ? moveTask(value, snapshot) : [],
    ),
    ...runningBackups(metadata),
    ...[...metadata.spaces.values()].flatMap(({value}) => [...splits(value, snapshot), ...builds(value, snapshot)]),
  ].sort((a, b) => (a.since ?? '').localeCompare(b.since ?? ''))
}

/** Backups and restores. One whose claim is gone has ended with its master. */
export function runningBackups(metadata: Metadata): ClusterTask[] {
  const claims = new Set(metadata.locks.map(({key}) => key))
  return recordsOf<BackupTask, 'backupTask'>(metadata, 'backupTask').flatMap(({parsed, value}) => {
    const {status, claim, stored_bytes, total_bytes, completed_tasks, total_tasks} = value
    if (status !== 'running' || !claims.has(claim)) return []
    return task(parsed.task, `${parsed.db}/${parsed.space}`, value.began * 1_000, {
      what: `version ${value.version_id}, ${value.place}`,
      state: value.cancelled ? 'cancelling' : status,
      progress: total_bytes
        ? {done: stored_bytes ?? 0, of: total_bytes, unit: 'bytes'}
        : {done: completed_tasks, of: total_tasks, unit: parsed.task === 'backup' ? 'partitions' : 'replicas'},
      waitsFor: value.waits_for ?? null,
    })
  })
}

function restartTask({version, steps, at, sinceMs}: RollingRestart): ClusterTask {
  return task('restart', '', sinceMs, {
    what: version === null ? 'all processes' : `upgrade to ${version}`,
    state: steps[at]?.name ?? 'begin',
    progress: {done: Math.max(0, at), of: steps.length, unit: 'processes'},
  })
}

function moveTask(change: ReplicaChange, {partitions}: ClusterSnapshot): ClusterTask {
  const {partition_id: id, add, remove, reason, state, step} = change
  const observed = partitions.get(id)
  const done = add === undefined ? undefined : observed?.replicas.get(add)?.info?.doc_num
  const of = observed === undefined ? null : docsOf(observed)
  return task('move', String(id), change.began * 1_000, {
    what: `${[remove && `from node ${remove}`, add && `to node ${add}`].filter(Boolean).join(' ')} (${reason})`,
    state: state === 'running' ? step : state,
    progress: done === undefined || of === null ? null : {done, of, unit: 'documents'},
    waitsFor: change.waits_for,
  })
}

function splits(space: Space, snapshot: ClusterSnapshot): ClusterTask[] {
  const change = partitionChangeUnderWay(space)
  if (change === null) return []
  const {partitions, replaces = [], state, began} = change
  const documents = (ids: readonly Partition['id'][]) =>
    ids.reduce<number>((sum, id) => {
      const observed = snapshot.partitions.get(id)
      return sum + ((observed && docsOf(observed)) ?? Number.NaN)
    }, 0)
  const [done, of] = [documents(partitions.map(({id}) => id)), documents(replaces)]
  const leaderless = [...replaces, ...partitions.map(({id}) => id)].filter((id) => {
    const observed = snapshot.partitions.get(id)
    return observed !== undefined && !hasLeader(observed, snapshot)
  })
  return [
    task('split', spaceName(snapshot, space), began * 1_000, {
      what: `${partitions.length} new partitions for ${replaces.length}`,
      state,
      progress: Number.isNaN(done + of) ? null : {done, of, unit: 'documents'},
      waitsFor: leaderless.length === 0 ? null : `a leader of partition ${leaderless.join(', ')}`,
    }),
  ]
}

function builds(space: Space, snapshot: ClusterSnapshot): ClusterTask[] {
  const states = space.partitions.flatMap(({id}) => {
    const observed = snapshot.partitions.get(id)
    return observed === undefined ? [] : running(observed).map(({info}) => indexStatesOf(observed, info))
  })
  const building = states.flatMap((byName) => Object.keys(byName).filter((name) => byName[name] === 'BUILDING'))
  return [...new Set(building)].map((name) =>
    task('index', `${spaceName(snapshot, space)}/${name}`, null, {
      what: `index ${name}`,
      state: 'building',
      progress: {done: states.filter((one) => one[name] === 'READY').length, of: states.length, unit: 'replicas'},
    }),
  )
}
