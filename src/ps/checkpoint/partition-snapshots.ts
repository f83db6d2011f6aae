/**
 * Raft snapshots of a partition: the member that needs one fetches the newest checkpoint.
 *
 * A received state does not replace the open one directly. It becomes the newest checkpoint, the log continues after
 * it, and the partition is opened again from there.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {SpaceIdentity} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import type {Address} from '../../env/net/network.js'
import type {Pool} from '../../env/tasks/pool.js'
import {CodedError} from '../../errors/coded-error.js'
import type {SnapshotMeta} from '../../raft/entry.js'
import type {Snapshots} from '../../raftstore/snapshots.js'
import type {PsCaller} from '../../rpc/ps-api.js'
import {fetchIntact} from './checkpoint-transfer.js'
import type {ReplicaRecords} from './checkpoints.js'
import {TokenBucket} from './token-bucket.js'

export interface Peers {
  rpc(node: NodeId): Address | null
}

export interface PartitionSnapshotsParts extends ReplicaRecords {
  readonly id: PartitionId
  readonly owner: SpaceIdentity
  readonly node: NodeId
  readonly env: Pick<Env, 'disk' | 'failpoints' | 'clock'>
  readonly rpc: PsCaller
  readonly peers: Peers
  /** Limits the checkpoints that the node sends to or fetches from other servers: `ps.raft_snap_concurrency`. */
  readonly transfers: Pool
  /**
   * Returns the transfer rate for checkpoints of the partition, in bytes per second, as the operator set it for a
   * replica move; null for no limit.
   */
  readonly rateOf: (id: PartitionId) => Promise<number | null>
  /** Makes a checkpoint if something has changed. */
  checkpoint(): Promise<void>
  /** Makes a checkpoint even if nothing has changed since the last one. */
  renew(): Promise<void>
  /** There is a newer state on disk, so the partition must be opened again. */
  superseded(): void
  /** Errors: DATA_TOO_NEW if the member's version cannot read a checkpoint of this one. */
  assertReadable?(member: NodeId, signal: AbortSignal): Promise<void>
}

/** The timeout of a transfer. The next attempt resumes it. */
const transferTimeoutMs = 600_000

export class PartitionSnapshots implements Snapshots {
  readonly #stop = new AbortController()
  #newest: SnapshotMeta | null = null
  #sendingCount = 0

  constructor(private readonly parts: PartitionSnapshotsParts) {}

  /** A checkpoint is complete and will be sent to members that need one. */
  noteCheckpoint(meta: SnapshotMeta): void {
    this.#newest = meta
  }

  /** A checkpoint is damaged, and must not be sent. */
  withdraw(index: number): void {
    if (this.#newest?.index === index) this.#newest = null
  }

  newest(): SnapshotMeta | null {
    return this.#newest !== null && this.#newest.index + 1 >= this.parts.log.firstIndex ? this.#newest : null
  }

  /** Whether another member is fetching a checkpoint from this one. */
  get isSending(): boolean {
    return this.#sendingCount > 0
  }

  wanted(): void {
    const {events, checkpoint} = this.parts
    checkpoint().catch((thrown: unknown) => events.error('partition.snapshot.failed', {error: String(thrown)}))
  }

  async send(to: NodeId, {index}: SnapshotMeta): Promise<void> {
    const {id, owner, node, env, checkpoints, rpc, peers, transfers, events} = this.parts
    const {signal} = this.#stop
    const transfer = async () => {
      const [peer, from] = [peers.rpc(to), peers.rpc(node)]
      if (peer === null || from === null)
        throw new CodedError('PARTITION_SERVER_NOT_EXIST', `the address of node ${to} is unknown`)
      await this.parts.assertReadable?.(to, signal)
      events.info('partition.snapshot.sending', {to, index})
      await env.failpoints.hit('snapshot.send.before')
      await rpc.call(
        peer,
        'takeCheckpoint',
        {partitionId: id, owner, index, from},
        {timeoutMs: transferTimeoutMs, signal},
      )
      events.info('partition.snapshot.sent', {to, index})
    }
    this.#sendingCount++
    try {
      await transfers.run(() => checkpoints.whileKept(index, transfer), signal)
    } finally {
      this.#sendingCount--
    }
  }

  /** Runs on the member that needs the checkpoint; resolves when it has arrived completely. */
  async take(index: number, from: Address, signal: AbortSignal): Promise<void> {
    const {id, rpc, env, checkpoints, rateOf, events} = this.parts
    const anySignal = AbortSignal.any([signal, this.#stop.signal])
    const bytesPerSecond = await rateOf(id)
    const rate = bytesPerSecond === null ? null : new TokenBucket(env.clock, bytesPerSecond)
    const startedAtMs = env.clock.nowMs()
    const fetch = {env, rpc, from, partitionId: id, index, rate, signal: anySignal}
    const {files, linkedBytes} = await fetchIntact(fetch, checkpoints)
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0)
    const ms = Math.round(env.clock.nowMs() - startedAtMs)
    events.info('partition.snapshot.fetched', {index, bytes, linkedBytes, ms, bytesPerSecond})
  }

  /**
   * Returns the newest checkpoint for a member that has lost its own state and wants to fetch one. Errors:
   * PARTITION_IS_INVALID.
   */
  async offer(atLeast: number): Promise<Pick<SnapshotMeta, 'index' | 'term'>> {
    const {id, renew} = this.parts
    if ((this.newest()?.index ?? -1) < atLeast) await renew()
    const newest = this.newest()
    if (newest !== null && newest.index >= atLeast) return {index: newest.index, term: newest.term}
    const detail = `partition ${id} has no checkpoint that includes entry ${atLeast} yet`
    throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true})
  }

  async install({index, term}: SnapshotMeta): Promise<void> {
    const {env, checkpoints, log, superseded, events} = this.parts
    await checkpoints.adopt(index)
    await log.truncatePrefix(index, term)
    await env.failpoints.hit('snapshot.install.after')
    events.info('partition.snapshot.arrived', {index})
    superseded()
  }

  stop(): void {
    this.#stop.abort(new CodedError('PARTITION_IS_CLOSED', `partition ${this.parts.id}`, {retryable: true}))
  }
}
