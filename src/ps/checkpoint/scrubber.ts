/**
 * Scrubs the files of all partitions: reads them periodically, at a limited rate, and compares them with their checksums.
 *
 * The engine verifies only the blocks that it reads, and all checkpoints share its files. Without this, damage in a block
 * that nobody reads would be found only when it is needed, perhaps after the other replicas have been lost.
 */
import type {PartitionId} from '../../entity/ids.js'
import type {Env} from '../../env/env.js'
import type {SharedCheckpoints} from './shared-checkpoints.js'
import {TokenBucket} from './token-bucket.js'

const bytesPerSecond = 8 * 1024 * 1024
/** A server that has just started has more urgent work. */
const firstPassMs = 3_600_000
const betweenPassesMs = 24 * 3_600_000

interface Scrubbed {
  readonly id: PartitionId
  readonly checkpoints: Pick<SharedCheckpoints, 'scrub'>
}

export class Scrubber {
  #dueAtMs: number

  constructor(
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly partitions: () => readonly Scrubbed[],
  ) {
    this.#dueAtMs = env.clock.nowMs() + firstPassMs
  }

  /** Begins a pass if one is due, and returns its completion, or null. The pass ends early if the signal is aborted. */
  tick(signal: AbortSignal): Promise<void> | null {
    if (this.env.clock.nowMs() < this.#dueAtMs) return null
    this.#dueAtMs = Number.POSITIVE_INFINITY
    return this.#pass(signal)
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const {clock, log} = this.env
    const rate = new TokenBucket(clock, bytesPerSecond)
    const startedAtMs = clock.nowMs()
    let bytes = 0
    const pace = (count: number) => {
      bytes += count
      return rate.take(count, signal)
    }
    for (const {id, checkpoints} of this.partitions()) {
      await checkpoints.scrub(pace).catch((thrown: unknown) => {
        if (!signal.aborted) log.warn('partition.scrub.failed', {partitionId: id, error: String(thrown)})
      })
      if (signal.aborted) return
    }
    log.info('ps.scrubbed', {bytes, ms: Math.round(clock.nowMs() - startedAtMs)})
    this.#dueAtMs = clock.nowMs() + betweenPassesMs
  }
}
