/** Limits the concurrency and the disk usage of a server's conversions. */
import {conversionBytes, conversionsMax, type OldEngine} from '../../conversion/old-engine.js'
import type {Clock} from '../../env/clock.js'
import {bytesBelow, type Disk} from '../../env/disk.js'
import {Pool} from '../../env/tasks/pool.js'
import {exhausted} from '../../errors/coded-error.js'
import type {PartitionFiles} from '../replica/partition-files.js'
import {diskRoom, reservedShare} from '../server/resources.js'
import type {FoundState} from './old-states.js'

/** Larger than the number of partitions that a server may have. */
const waitingMax = 10_000
const pollMs = 1_000

export class ConversionTurns {
  readonly #pool = new Pool('conversions', {running: conversionsMax, waiting: waitingMax})
  /** The disk space reserved for the running conversions. */
  #claimedBytes = 0

  constructor(
    readonly oldEngine: OldEngine,
    private readonly clock: Clock,
  ) {}

  /** Changes nothing. Errors: CONFIG_ERROR without zvec; PARTITION_RESOURCE_EXHAUSTED. */
  async assertPossible({disk, data}: PartitionFiles, state: FoundState): Promise<void> {
    if (state.image.documents > 0) this.oldEngine.assertInstalled()
    const {free, needed} = await roomFor(disk, data, await bytesFor(disk, state))
    if (free >= needed) return
    throw exhausted(
      `its data is of version 0.3 or earlier and was left as it is: converting it needs ${needed} bytes free on the disk of ${data}, which has ${free}`,
      {hint: 'Free some disk space, or use a larger disk. The conversion then begins by itself.'},
    )
  }

  /** Errors: those of `assertPossible` and of `convert`; that of the signal. */
  run<T>(files: PartitionFiles, state: FoundState, convert: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#pool.run(async () => {
      const bytes = await this.#claimRoom(files, state, signal)
      try {
        return await convert()
      } finally {
        this.#claimedBytes -= bytes
      }
    }, signal)
  }

  /** Reserves disk space. If there is too little, waits while other conversions hold reservations, which they will release. */
  async #claimRoom(files: PartitionFiles, state: FoundState, signal: AbortSignal): Promise<number> {
    const bytes = await bytesFor(files.disk, state)
    for (;;) {
      if (this.#claimedBytes === 0) await this.assertPossible(files, state)
      const {free, needed} = await roomFor(files.disk, files.data, bytes)
      if (this.#claimedBytes === 0 || free >= needed + this.#claimedBytes) break
      await this.clock.sleep(pollMs, signal)
    }
    this.#claimedBytes += bytes
    return bytes
  }
}

async function bytesFor(disk: Disk, {image, directory}: FoundState): Promise<number> {
  return image.documents === 0 ? 0 : conversionBytes(await bytesBelow(disk, directory))
}

async function roomFor(disk: Disk, directory: string, bytes: number): Promise<{free: number; needed: number}> {
  const {total, free} = await diskRoom(disk, directory)
  return {free, needed: bytes + Math.ceil(total * reservedShare)}
}
