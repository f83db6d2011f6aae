/** Ships a partition's log to the storage of its backups, with the second of each entry (`src/backup/log/log-index.ts`). */

import {type ShippedEntry, writeLogChunk} from '../../backup/log/log-chunks.js'
import type {Period, ShippedPosition} from '../../backup/log/log-index.js'
import {openObjectStore} from '../../backup/object-store.js'
import type {PartitionId} from '../../entity/ids.js'
import {partitionRole} from '../../entity/partition-change.js'
import {fieldsVersionOf} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import {CodedError} from '../../errors/coded-error.js'
import {commandOf, decodeEntry} from '../../raftstore/group/entry-payload.js'
import type {RaftReplica} from '../../raftstore/group/raft-replica.js'
import type {GroupLog, LogEntry} from '../../raftstore/log.js'
import type {StateMachine} from '../../raftstore/state-machine.js'
import type {PsRequest, PsResponse} from '../../rpc/ps-api.js'
import {type Command, decodeCommand} from '../state/command.js'
import type {CommandResult, PartitionStateMachine} from '../state/partition-state-machine.js'
import {assertShared} from './partition-backup.js'

const chunkBytes = 8 * 1024 * 1024
/** One call ships no more, so that it ends in time. */
const shipmentBytesMax = 32 * chunkBytes
/** The seconds with writes that a replica remembers. Older entries that are not shipped yet become a hole. */
const secondsMax = 3_600
/** After a shipment, the entries that follow it are not truncated for this long. */
const holdMs = 900_000
const noCommand = new Uint8Array(0)

type Shipment = PsResponse<'shipLog'>

interface Leader {
  readonly replica: RaftReplica<CommandResult>
  readonly state: PartitionStateMachine
}

export class LogShipping {
  /** The first entry that was applied in each second. */
  readonly #seconds: {readonly index: number; readonly second: number}[] = []
  #hold = {index: 0, untilMs: -Infinity}

  constructor(
    private readonly env: Env,
    private readonly log: GroupLog,
  ) {}

  /** Returns the same machine, and notes when it applies entries. That is after they were sent, and before they are acknowledged. */
  timing<Result>(machine: StateMachine<Result>): StateMachine<Result> {
    return {
      get appliedIndex() {
        return machine.appliedIndex
      },
      apply: (entries) => {
        const second = Math.floor(this.env.clock.wallMs() / 1_000)
        if (second > (this.#seconds.at(-1)?.second ?? -1)) this.#seconds.push({index: machine.appliedIndex + 1, second})
        if (this.#seconds.length > secondsMax) this.#seconds.shift()
        return machine.apply(entries)
      },
    }
  }

  /** Lowers the index up to which the log may be truncated. Entries that pin the WAL by themselves go anyway: the disk comes first. */
  releasable(index: number, isPinning: boolean): number {
    const isHeld = this.env.clock.nowMs() < this.#hold.untilMs && !(isPinning && this.log.firstIndex > this.#hold.index)
    return isHeld ? Math.min(index, this.#hold.index) : index
  }

  /** The replica must lead at the call. Errors: PARTITION_NO_LEADER if it loses that; those of the storage. */
  async ship({replica, state}: Leader, request: PsRequest<'shipLog'>, signal: AbortSignal): Promise<Shipment> {
    const {clock} = this.env
    const {term} = replica.leadership
    const until = Math.floor(clock.wallMs() / 1_000)
    await replica.readBarrier()
    if (replica.leadership.term !== term)
      throw new CodedError('PARTITION_NO_LEADER', `partition ${request.partitionId}`)
    const [index, timeMs] = [state.appliedIndex, clock.wallMs()]
    const end = {index, term: replica.appliedStateAt(index).term, until}
    if (request.from === undefined && !(state.takesWrites && fieldsVersionOf(state.space) === request.fieldsVersion))
      throw new CodedError('PARTITION_IS_INVALID', `partition ${request.partitionId} waits for a change of its space`)
    const {from = end} = request
    this.#hold = {index: from.index, untilMs: clock.nowMs() + holdMs}
    const shipped = await this.#store(request, {from, end, term}, signal)
    return {timeMs, ...shipped}
  }

  async #store(
    {partitionId, storage, prefix, mark, fieldsVersion}: PsRequest<'shipLog'>,
    {from, end, term}: {readonly from: ShippedPosition; readonly end: ShippedPosition; readonly term: number},
    signal: AbortSignal,
  ): Promise<Omit<Shipment, 'timeMs'>> {
    const lost = `partition ${partitionId} no longer had the entries that were to be shipped`
    if (from.index > end.index || this.log.term(from.index) !== from.term) return {position: from, ended: lost}
    if (from.index === end.index) return {position: end}
    const store = openObjectStore(storage, this.env)
    await assertShared(store, {partitionId, storage, mark}, signal)
    let [position, bytes, storedBytes] = [from, 0, 0]
    let hole: Period | undefined
    let ended: string | undefined
    const entries: ShippedEntry[] = []
    const flush = async () => {
      if (entries.length > 0) await writeLogChunk(store, prefix, {entries: entries.splice(0), term}, signal)
      storedBytes = bytes
    }
    for await (const entry of this.log.read(from.index + 1)) {
      const {second, isExact} = this.#timeOf(entry, term)
      if (isExact) position = {...position, until: Math.min(second, end.until)}
      const command = decodeCommand(commandOf(decodeEntry(entry)).payload)
      ended = endOfRun(command, partitionId, fieldsVersion)
      if (ended !== undefined) break
      const payload = command.kind === 'upsert' || command.kind === 'delete' ? entry.payload : noCommand
      if (!isExact && payload.length > 0 && second > from.until) hole = [from.until + 1, second]
      entries.push({index: entry.index, second, payload})
      position = entry.index === end.index ? end : {index: entry.index, term: entry.term, until: position.until}
      bytes += payload.length
      if (bytes - storedBytes >= chunkBytes) await flush()
      if (position === end || bytes >= shipmentBytesMax || this.log.firstIndex > entry.index + 1) break
    }
    await flush()
    return {position, ...(hole === undefined ? {} : {hole}), ...(ended === undefined ? {} : {ended})}
  }

  /** An entry of another term, or from before the remembered seconds, may have been acknowledged earlier than `second`. */
  #timeOf({index, term}: LogEntry, ledTerm: number): {readonly second: number; readonly isExact: boolean} {
    const known = this.#seconds.findLast((first) => first.index <= index)
    const second = (known ?? this.#seconds[0])?.second ?? Math.floor(this.env.clock.wallMs() / 1_000)
    return {second, isExact: known !== undefined && term === ledTerm}
  }
}

/** Why the commands after this one cannot be applied to a backup from before it; undefined if they can. */
function endOfRun(command: Command, id: PartitionId, fieldsVersion: number): string | undefined {
  const changed = (what: string) => `the ${what} of the space changed`
  if (command.kind === 'take') return changed('partitions')
  if (command.kind !== 'updateSpace' && command.kind !== 'changeIndexes') return undefined
  if (fieldsVersionOf(command.space) > fieldsVersion) return changed('fields')
  if (command.kind === 'changeIndexes')
    return command.add.length + command.remove.length > 0 ? changed('indexes') : 'the space was undeleted or recovered'
  const role = partitionRole(command.space, id)
  return role === 'serving' || role === 'copied' ? undefined : changed('partitions')
}
