/**
 * The settings that an operator made for one replica alone, and whether the replica refuses upserts: either the operator
 * closed it, or its memory or disk is exhausted.
 */
import {isDeepStrictEqual} from 'node:util'
import type {Config} from '../../config/config.js'
import type {Space, SpaceConfig} from '../../entity/space.js'
import type {Disk} from '../../env/disk.js'
import type {Log} from '../../env/log.js'
import {Turns} from '../../env/tasks/turns.js'
import {diskRoom, isExhausted} from '../server/resources.js'
import type {PartitionFiles, PartitionSettings} from './partition-files.js'

/** After this many bytes of upserts the free disk space is measured, in addition to the regular measurements. */
const unmeasuredBytesMax = 4 * 1024 * 1024
/** Vearch's default. */
const refreshIntervalDefaultMs = 1_000

export class ReplicaSettings {
  #stored: PartitionSettings = {config: {}, exhausted: false}
  /** The last result of the resource measurements. */
  #outOfResources = false
  #unmeasuredBytes = 0
  /** Two writers would lose each other's change, and mix their bytes in the temporary file. */
  readonly #turns = new Turns()

  constructor(
    private readonly files: PartitionFiles,
    private readonly host: {readonly env: {readonly disk: Disk}; readonly config: Config},
    private readonly events: Log,
  ) {}

  async load(): Promise<void> {
    this.#stored = (await this.files.readSettings()) ?? this.#stored
  }

  /** Returns the interval in force: that of this replica, or else that of its space. */
  refreshIntervalMs(space: Space): number {
    return this.#stored.config.refresh_interval ?? space.refresh_interval ?? refreshIntervalDefaultMs
  }

  configure(changes: SpaceConfig): Promise<void> {
    return this.#turns.run(() => this.#storeConfig(changes))
  }

  /** Adopts the space's current settings from `read`, unless the master sends newer ones meanwhile. Never rejects. */
  async follow(read: () => Promise<SpaceConfig | null>): Promise<void> {
    const {config} = this.#stored
    try {
      const current = await read()
      if (current === null || isDeepStrictEqual({...config, ...current}, config)) return
      await this.#turns.run(async () => {
        if (this.#stored.config !== config) return
        await this.#storeConfig(current)
        this.events.info('partition.settings', {...current})
      })
    } catch (thrown) {
      this.events.warn('partition.settings.unsaved', {error: String(thrown)})
    }
  }

  /** Whether an operator has marked the replica as exhausted, so that it refuses new documents. */
  get isMarked(): boolean {
    return this.#stored.exhausted
  }

  get isOutOfResources(): boolean {
    return this.#outOfResources
  }

  get exhausted(): boolean {
    return this.#stored.exhausted || this.#outOfResources
  }

  /** An operator's setting: `true` closes the partition to upserts, even after a restart; `false` reopens it. */
  async setExhausted(exhausted: boolean): Promise<void> {
    await this.#turns.run(() => this.#store({...this.#stored, exhausted}))
    if (!exhausted) this.#outOfResources = false
  }

  measured(outOfResources: boolean): void {
    if (outOfResources === this.#outOfResources) return
    this.#outOfResources = outOfResources
    this.events.warn('partition.resources', {exhausted: outOfResources})
  }

  /** Counts the size of an upsert, and returns whether the disk must be measured before it. */
  mustMeasure(upsertBytes: number): boolean {
    this.#unmeasuredBytes += upsertBytes
    return this.#unmeasuredBytes > unmeasuredBytesMax
  }

  async measureDisk(): Promise<void> {
    this.#unmeasuredBytes = 0
    const {env, config} = this.host
    const room = await diskRoom(env.disk, this.files.root)
    if (isExhausted([room], config.global.resource_limit_rate)) this.measured(true)
  }

  #storeConfig({path: _, ...config}: SpaceConfig): Promise<void> {
    return this.#store({...this.#stored, config: {...this.#stored.config, ...config}})
  }

  async #store(settings: PartitionSettings): Promise<void> {
    await this.files.writeSettings(settings)
    this.#stored = settings
  }
}
