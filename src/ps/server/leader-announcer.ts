/**
 * Reports to the masters who leads each partition, which members it has and which of them keep up. Each report is retried until a
 * master has accepted it; otherwise a lost report would leave the partition without a leader in the
 * metadata for ever.
 *
 * The queue holds partitions, not messages: a record is read when it is sent, so only the newest of several changes is
 * sent, and the queue is never longer than the number of partitions. A record is sent when it differs from the last one
 * that was reported. In addition all records are regularly compared with the metadata, and those that differ are sent
 * again. The metadata keeps the record with the newest term.
 */
import {once} from 'node:events'
import type {PartitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import type {LeaderReport, Partition as PartitionRecord} from '../../entity/partition.js'
import type {Env} from '../../env/env.js'
import {BackOff} from '../../env/tasks/back-off.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {MetaRepository} from '../../meta/repository.js'
import type {Partitions} from '../partitions.js'
import type {PartitionReplica} from '../replica/partition-replica.js'
import type {MasterClient} from './master-client.js'

const pause = {firstMs: 100, mostMs: 10_000}
const reconcileMs = 30_000
/**
 * Interval between two checks whether the members of the partitions that this node leads, or their states, have
 * changed.
 */
const pollMs = 1_000
/** Limit on the partitions compared in one call. */
const comparedMax = 100
/** Limit on concurrent reports. */
const inFlightMax = 8

export class LeaderAnnouncer {
  readonly #waiting = new Map<PartitionId, PartitionReplica>()
  /** The last record that a master answered, by partition. */
  readonly #announced = new Map<PartitionId, string>()
  readonly #stop = new AbortController()
  #loops: Promise<unknown> = Promise.resolve()
  #unsubscribe: () => void = () => {}
  /** Aborted when there is something new to report. */
  #changed = new AbortController()

  constructor(
    private readonly partitions: Partitions,
    private readonly masters: MasterClient,
    private readonly repository: MetaRepository,
    private readonly env: Env,
  ) {}

  start(): void {
    this.#unsubscribe = this.partitions.onLeadership((partition) => this.#announce(partition))
    for (const partition of this.partitions.opened()) this.#announce(partition)
    this.#loops = Promise.all([
      this.#send(),
      this.#repeat(pollMs, () => this.#announceChanges()),
      this.#repeat(reconcileMs, () => this.#compareAll()),
    ])
  }

  async stop(): Promise<void> {
    this.#unsubscribe()
    this.#stop.abort()
    this.#changed.abort()
    await this.#loops
  }

  /** Partitions whose record no master has answered yet. */
  get waiting(): readonly PartitionId[] {
    return [...this.#waiting.keys()]
  }

  #announce(partition: PartitionReplica): void {
    this.#waiting.set(partition.id, partition)
    // `abort` creates an error with its stack trace even if the signal is aborted already, and many leaders may change at once.
    if (!this.#changed.signal.aborted) this.#changed.abort()
  }

  async #send(): Promise<void> {
    const backOff = new BackOff(this.env, pause)
    const {signal} = this.#stop
    while (!signal.aborted) {
      this.#changed = new AbortController()
      if (this.#waiting.size === 0) await once(this.#changed.signal, 'abort')
      else if (await this.#sendSome()) backOff.reset()
      // Failed reports queue behind new ones and do not delay them.
      else await backOff.wait(AbortSignal.any([signal, this.#changed.signal])).catch(() => {})
    }
  }

  /** Returns false if some of the reports must be retried. */
  async #sendSome(): Promise<boolean> {
    const batch = [...this.#waiting.values()].slice(0, inFlightMax)
    for (const {id} of batch) this.#waiting.delete(id)
    const delivered = await Promise.all(batch.map((partition) => this.#register(partition)))
    const failed = batch.filter((partition, index) => !delivered[index] && !this.#waiting.has(partition.id))
    for (const partition of failed) this.#waiting.set(partition.id, partition)
    return failed.length === 0
  }

  /** Returns false if the report must be retried. */
  async #register(partition: PartitionReplica): Promise<boolean> {
    const fields = {partitionId: partition.id}
    try {
      const record = partition.record()
      if (record === null) {
        this.#announced.delete(partition.id)
        return true
      }
      const report: LeaderReport = {space_uuid: partition.space.uuid ?? '', ...record}
      const answer = await this.masters.call('/register_partition', report, this.#stop.signal)
      this.#announced.set(partition.id, stringifyJson(record))
      if (answer.accepted)
        this.env.log.info('ps.leader.announced', {...fields, term: record.term, master: answer.master})
      // A refusal is a final answer: the metadata has a newer term, or the space was deleted. The next comparison shows
      // whether the record must be sent again.
      else this.env.log.warn('ps.leader.refused', {...fields, master: answer.master, reason: answer.msg})
      return true
    } catch (thrown) {
      if (this.#stop.signal.aborted) return true
      this.env.log.warn('ps.leader.unannounced', {...fields, error: toCodedError(thrown).message})
      return false
    }
  }

  async #repeat(everyMs: number, task: () => Promise<void> | void): Promise<void> {
    const {signal} = this.#stop
    while (!signal.aborted) {
      await this.env.clock.sleep(everyMs, signal).catch(() => {})
      await task()
    }
  }

  /** A separate function, as is the next one: the locals of a suspended async function would retain deleted partitions. */
  #announceChanges(): void {
    for (const partition of this.partitions.opened()) {
      const record = partition.record()
      if (record !== null && this.#announced.get(partition.id) !== stringifyJson(record)) this.#announce(partition)
    }
  }

  /** Ends early if the metadata cannot be reached. */
  async #compareAll(): Promise<void> {
    const {signal} = this.#stop
    const led = this.partitions.opened().filter((partition) => partition.record() !== null)
    try {
      for (let from = 0; from < led.length && !signal.aborted; from += comparedMax) {
        const some = led.slice(from, from + comparedMax)
        const ids = some.map(({id}) => id)
        const stored = await this.repository.partitionsOf(ids, {signal})
        for (const [at, partition] of some.entries()) {
          const ours = partition.record()
          if (ours !== null && mustAnnounce(ours, stored[at]?.value ?? null)) this.#announce(partition)
        }
      }
    } catch (thrown) {
      if (!signal.aborted) this.env.log.warn('ps.leader.uncompared', {error: toCodedError(thrown).message})
    }
  }
}

/** Whether this node's record should replace the one in the metadata. */
export function mustAnnounce(ours: PartitionRecord, stored: PartitionRecord | null): boolean {
  if (stored === null) return true
  const [ourTerm, storedTerm] = [ours.term ?? 0, stored.term ?? 0]
  if (storedTerm > ourTerm) return false
  // If our record has no replica states, those in the metadata are ignored.
  const announcedPart = ({leader_name, replicas = [], status = {}, resourceExhausted}: PartitionRecord) =>
    stringifyJson([leader_name, [...replicas].sort((a, b) => a - b), ours.status && status, resourceExhausted])
  return storedTerm < ourTerm || announcedPart(stored) !== announcedPart(ours)
}
