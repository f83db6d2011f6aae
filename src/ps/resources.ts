/** Checks whether a node has room for more documents, in memory and on disk. */
import type {Config} from '../config/config.js'
import type {Room} from '../env/control-groups.js'
import type {Disk} from '../env/disk.js'
import type {Env} from '../env/env.js'
import type {Log} from '../env/log.js'
import {CodedError} from '../errors/coded-error.js'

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

/**
 * The share of a disk that large writes must leave free. If an engine's mapped pages find no room on the disk, the
 * process is killed (SIGBUS).
 */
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
  throw new CodedError(
    'PARTITION_RESOURCE_EXHAUSTED',
    `the disk of ${directory} is too full${bytes > 0 ? ` to write another ${bytes} bytes` : ''}`,
    {
      retryable: true,
      hint: 'Free some disk space, for example by deleting documents or spaces, or use a larger disk.',
    },
  )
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

/**
 * Delays writes to an engine while its disk is almost full. The delayed entries are in the log, and are applied when
 * there is room again.
 */
export class WriteRoom {
  readonly #closing = new AbortController()
  #measuredAt = Number.NEGATIVE_INFINITY
  #isHolding = false

  constructor(private readonly parts: WriteRoomParts) {}

  /** Something waits for room: whoever would add to it should be refused. */
  get isHolding(): boolean {
    return this.#isHolding
  }

  /** Resolves when there is room. Errors: PARTITION_IS_CLOSED. */
  async wait(): Promise<void> {
    const {env, directory, events, blocked} = this.parts
    const {clock, disk} = env
    let isBlocked = false
    while (clock.nowMs() - this.#measuredAt >= pollMs) {
      const room = await diskRoom(disk, directory)
      if (leavesReserve(room, 0)) this.#measuredAt = clock.nowMs()
      else {
        if (!isBlocked) {
          isBlocked = true
          this.#isHolding = true
          events.warn('partition.apply.held', {freeBytes: room.free, totalBytes: room.total})
          blocked()
        }
        await clock.sleep(pollMs, this.#closing.signal)
      }
    }
    if (!isBlocked) return
    this.#isHolding = false
    events.info('partition.apply.resumed')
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
