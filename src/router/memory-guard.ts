/** Refuses a request whose body would take the process beyond its share of the machine's memory, or of its own heap. */
import {getHeapStatistics} from 'node:v8'
import {defaultMemoryLimit} from '../entity/cluster-config.js'
import {isObject} from '../entity/json.js'
import type {Clock} from '../env/clock.js'
import type {MachineMemory} from '../env/process/machine-memory.js'
import type {LiveView} from '../meta/live-view.js'
import {overLimit} from './refusal.js'

/** How long a sample is used: reading the memory usage costs more than a small request. */
const sampleMs = 200

/** Only the router's own use counts: it must go on with reads and deletes when a server beside it has filled the memory. */
export class MemoryGuard {
  readonly #totalBytes: number
  #usedBytes = 0
  #usedHeapShare = 0
  #sampledAtMs = Number.NEGATIVE_INFINITY

  constructor(
    private readonly view: LiveView,
    private readonly clock: Clock,
    private readonly memory: Pick<MachineMemory, 'totalBytes' | 'ownBytes'>,
  ) {
    this.#totalBytes = memory.totalBytes()
  }

  /** Throws a Refusal. */
  admit(bodyBytes: number): void {
    const percent = this.#limitPercent()
    if (percent === null) return
    const limitBytes = Math.floor((this.#totalBytes * percent) / 100)
    this.#sample()
    if (this.#usedBytes + bodyBytes <= limitBytes && this.#usedHeapShare * 100 <= percent) return
    throw overLimit('overloaded', `memory usage have reached limit ${limitBytes} before execute request`)
  }

  #sample(): void {
    const nowMs = this.clock.nowMs()
    if (nowMs - this.#sampledAtMs < sampleMs) return
    this.#usedBytes = this.memory.ownBytes()
    const {used_heap_size: used, heap_size_limit: limit} = getHeapStatistics()
    this.#usedHeapShare = used / limit
    this.#sampledAtMs = nowMs
  }

  #limitPercent(): number | null {
    const record = this.view.records.get(this.view.keys.memoryLimit)
    const limit = isObject(record) ? {...defaultMemoryLimit, ...record} : defaultMemoryLimit
    const percent = limit.router_memory_limit
    return limit.memory_limit_enabled === true && typeof percent === 'number' && percent > 0 ? percent : null
  }
}
