/** Checks whether a node has room for more documents, in memory and on disk. */
import type {Config} from '../../config/config.js'
import {type Disk, isDiskFull} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import type {Log} from '../../env/log.js'
import type {Room} from '../../env/process/control-groups.js'
import {CodedError, exhausted} from '../../errors/coded-error.js'

/** `rate` is the share of each resource that may be in use. */
export function isExhausted(rooms: readonly Room[], rate: number): boolean {
  return rooms.some(({total, free}) => total > 0 && total - free >= total * rate)
}

/** Whether memory, or the disk of `directory`, is exhausted. */
export async function isOutOfResources({env, config}: Limits, directory: string): Promise<boolean> {
  const rooms = await Promise.all([env.memory.room(), diskRoom(env.disk, directory)])
  return isExhausted(rooms, config.global.resource_limit_rate)
}

interface Limits {
  readonly env: Pick<Env, 'disk' | 'memory'>
  readonly config: {readonly global: Pick<Config['global'], 'resource_limit_rate'>}
}

/** The share of a disk that the engines must leave free, so that the log can still take deletes, votes and membership changes. */
export const reservedShare = 0.02

function leavesReserve({total, free}: Room, bytes: number): boolean {
  return free - bytes >= total * reservedShare
}

/**
 * Errors: PARTITION_RESOURCE_EXHAUSTED if writing `bytes` would leave less than the reserve free on the disk of
 * `directory`.
 */
export async function assertDiskRoom(disk: Disk, directory: string, bytes: number): Promise<void> {
  if (leavesReserve(await diskRoom(disk, directory), bytes)) return
  throw exhausted(`the disk of ${directory} is too full${bytes > 0 ? ` to write another ${bytes} bytes` : ''}`, {
    hint: 'Free some disk space, for example by deleting documents or spaces, or use a larger disk.',
  })
}

export interface WriteRoomParts {
  readonly env: Pick<Env, 'clock' | 'disk'>
  readonly directory: string
  readonly events: Log
  /** Called when a write begins to wait. */
  readonly blocked: () => void
}

/** A measurement of the disk is valid for this long; a full disk is measured again at this interval. */
const pollMs = 100
/** A flush that has failed on a full disk is retried less often, because it writes data before it fails. */
const flushRetryMs = 1_000

/**
 * Delays writes to an engine while its disk is almost full. The delayed entries are in the log, and are applied when
 * there is room again.
 */
export class WriteRoom {
  readonly #closing = new AbortController()
  #measuredAt = Number.NEGATIVE_INFINITY
  #isHolding = false

  constructor(private readonly parts: WriteRoomParts) {}

  /** Backpressure: a write waits for disk space, so new ones should be refused. */
  get isHolding(): boolean {
    return this.#isHolding
  }

  /**
   * Resolves when there is disk space and `prepare` has succeeded; it is retried while the disk is full. Errors:
   * PARTITION_IS_CLOSED; all others of `prepare`.
   */
  async wait(prepare: () => Promise<void>): Promise<void> {
    const {env, directory, events, blocked} = this.parts
    for (let waitMs = await this.#attempt(prepare); waitMs > 0; waitMs = await this.#attempt(prepare)) {
      if (!this.#isHolding) {
        this.#isHolding = true
        const {free, total} = await diskRoom(env.disk, directory)
        events.warn('partition.apply.held', {freeBytes: free, totalBytes: total})
        blocked()
      }
      await env.clock.sleep(waitMs, this.#closing.signal)
    }
    if (!this.#isHolding) return
    this.#isHolding = false
    events.info('partition.apply.resumed')
  }

  /** Returns the time until the next attempt; 0 if the write may go on. */
  async #attempt(prepare: () => Promise<void>): Promise<number> {
    const {env, directory} = this.parts
    if (env.clock.nowMs() - this.#measuredAt >= pollMs) {
      if (!leavesReserve(await diskRoom(env.disk, directory), 0)) return pollMs
      this.#measuredAt = env.clock.nowMs()
    }
    try {
      await prepare()
      return 0
    } catch (thrown) {
      if (isDiskFull(thrown)) return flushRetryMs
      throw thrown
    }
  }

  /** Rejects the waiting writes. */
  close(): void {
    this.#closing.abort(new CodedError('PARTITION_IS_CLOSED', `${this.parts.directory} is closed`, {retryable: true}))
  }
}

export async function diskRoom(disk: Disk, directory: string): Promise<Room> {
  const {totalBytes, freeBytes} = await disk.space(directory)
  return {total: totalBytes, free: freeBytes}
}
