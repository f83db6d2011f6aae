/** Has the leaders of a space ship their logs, and keeps the index of what they have shipped (`src/backup/log/log-index.ts`). */
import {type BackedUpSpace, logIndexKey, logOf, trackPrefix} from '../../backup/backup-layout.js'
import {logChunkNamed} from '../../backup/log/log-chunks.js'
import {
  isRunOf,
  type LogRun,
  partitionLayout,
  readLogIndex,
  runContinuing,
  shippedUntil,
  writeLogIndex,
} from '../../backup/log/log-index.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import type {BackupStorage, SpaceBackup} from '../../entity/backup.js'
import {stringifyJson} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import {fieldsVersionOf, identityOf, type Space} from '../../entity/space.js'
import {Turns} from '../../env/tasks/turns.js'
import {CodedError} from '../../errors/coded-error.js'
import {type Call, type Dependencies, rereadSpace} from '../dependencies.js'
import {callLeader, firstFailure, onAll, onEach} from '../servers/partition-servers.js'

const shipmentTimeoutMs = 120_000

export class ShippedLog {
  /** Serialises the changes of the index. */
  readonly #turns = new Turns()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly source: BackedUpSpace,
    private readonly storage: BackupStorage,
    private readonly store: ObjectStore,
  ) {}

  /** Ships what is new, and returns the run that goes on. If a partition fails, the progress of the others is kept. */
  ship(space: Space, call: Call): Promise<LogRun> {
    return this.#turns.run(async () => {
      let runs = await readLogIndex(this.store, this.source)
      const last = runs.at(-1)
      if (last !== undefined && last.ended === undefined) {
        const {run, failure} = await this.#continue(last, space, call)
        runs = await this.#replace(runs, runs.with(-1, run))
        if (failure !== null) throw failure
        if (run.ended === undefined) return run
      }
      const id = Math.max(this.dependencies.clock.wallMs(), (last?.id ?? 0) + 1)
      const run = await this.#begin(Math.floor(id), (await rereadSpace(this.dependencies, space, call)).value, call)
      await this.#replace(runs, [...runs, run])
      return run
    })
  }

  /** Removes the log from before this backup. That of an earlier space with the same name stays, as its backups do. */
  async dropBefore(backup: SpaceBackup, {signal}: Call): Promise<void> {
    const kept = await this.#turns.run(async () => {
      const runs = await readLogIndex(this.store, this.source)
      const own = runContinuing(backup, runs)
      const isNeeded = (run: LogRun) => run === own || run === runs.at(-1) || shippedUntil(run) * 1_000 >= backup.began
      const kept = runs
        .filter((run) => isNeeded(run) || !isRunOf(backup.space, run))
        .map((run) => (run === own ? beginningAt(backup, run) : run))
      return runs.length > 0 ? this.#replace(runs, kept) : kept
    })
    const prefix = logOf(this.source)
    for (const key of await this.store.keys(prefix, signal)) {
      const [id, partition = '', name = ''] = key.slice(prefix.length).split('/')
      const run = kept.find((one) => one.id === Number(id))
      // A run after the last one has begun since the index was read.
      const isDropped = run === undefined && Number(id) < (kept.at(-1)?.id ?? 0)
      const isBefore = (logChunkNamed(name)?.last ?? Infinity) <= (run?.tracks[partition]?.after ?? -1)
      if (isDropped || isBefore) await this.store.remove(key, signal)
    }
  }

  /**
   * A master that was frozen since it read the index must not undo the work of its successor. Storages have no common
   * compare-and-swap, so a freeze during the write itself still can.
   */
  async #replace(read: readonly LogRun[], runs: readonly LogRun[]): Promise<readonly LogRun[]> {
    if (stringifyJson(await readLogIndex(this.store, this.source)) !== stringifyJson(read))
      throw new CodedError('SERVICE_UNAVAILABLE', 'the index of the log has changed meanwhile', {retryable: true})
    await writeLogIndex(this.store, this.source, runs)
    return runs
  }

  async #begin(id: number, space: Space, call: Call): Promise<LogRun> {
    const [layout, fieldsVersion] = [partitionLayout(space), fieldsVersionOf(space)]
    const run = {id, layout, discards: space.discards, fieldsVersion, tracks: {}, holes: []}
    const tracks = await onAll(space.partitions, call, async (partition, own) => {
      const {position, timeMs} = await this.#ask(run, space, partition, own)
      return [partition.id, {after: position.index, sinceMs: timeMs, ...position}] as const
    })
    return {...run, tracks: Object.fromEntries(tracks)}
  }

  async #continue(before: LogRun, space: Space, call: Call): Promise<{run: LogRun; failure: CodedError | null}> {
    let run = before
    const known = space.partitions.filter(({id}) => id in before.tracks)
    const outcomes = await onEach(known, async (partition) => {
      const {position, hole, ended} = await this.#ask(before, space, partition, call)
      const track = before.tracks[partition.id]
      if (track !== undefined) run = {...run, tracks: {...run.tracks, [partition.id]: {...track, ...position}}}
      if (hole !== undefined) run = {...run, holes: [...run.holes, hole]}
      if (ended !== undefined) run = {...run, ended}
    })
    // Read afterwards, this proves that no other partition had documents of the space at the times that were answered.
    const {value: now} = await rereadSpace(this.dependencies, space, call)
    if (partitionLayout(now) === run.layout && now.discards === run.discards)
      return {run, failure: firstFailure(outcomes)}
    const ended = 'the space was replaced, or its partitions changed or were restored'
    return {run: {...before, ended}, failure: null}
  }

  #ask({id, fieldsVersion, tracks}: LogRun, space: Space, partition: Partition, call: Call) {
    const {storage, source} = this
    const from = tracks[partition.id]
    const place = {storage, prefix: trackPrefix(source, id, partition.id), mark: logIndexKey(source)}
    const request = {partitionId: partition.id, owner: identityOf(space), fieldsVersion, ...place, ...(from && {from})}
    const own = {...call, remainingMs: () => Math.min(call.remainingMs(), shipmentTimeoutMs)}
    return callLeader(this.dependencies, partition, 'shipLog', request, own)
  }
}

/** The run without what the backup makes needless. It no longer continues earlier backups. */
function beginningAt({partitions, began}: SpaceBackup, run: LogRun): LogRun {
  const tracks = {...run.tracks}
  for (const {partition_id: id, applied_index: applied, time} of partitions) {
    const track = tracks[id]
    if (track) tracks[id] = {...track, after: Math.min(Math.max(track.after, applied), track.index), sinceMs: time}
  }
  return {...run, tracks, holes: run.holes.filter(([, to]) => to * 1_000 >= began)}
}
