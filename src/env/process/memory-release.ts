/**
 * Returns freed memory to the operating system while the process is idle. glibc keeps what the engine and buffers have freed,
 * unless `malloc_trim` is called, for which Node.js has no function.
 */
import type {Timer} from '../clock.js'
import type {Env} from '../env.js'
import {libcFunction} from './libc.js'

const intervalMs = 10_000
/** Above this share of a core, the process counts as busy: it would soon need the memory again. */
const busyShare = 0.1
/** If the resident size has grown by less since the start, there is nothing worth releasing. */
const growthBytesMin = 32 * 1024 * 1024

export class MemoryRelease {
  readonly #startBytes = process.memoryUsage.rss()
  #timer: Timer | null = null
  #trim: ReturnType<typeof libcFunction> | null = null

  constructor(private readonly env: Pick<Env, 'clock' | 'log'>) {}

  start(): void {
    if (process.platform !== 'linux') return
    const before = process.cpuUsage()
    this.#timer = this.env.clock.after(intervalMs, () => {
      const {user, system} = process.cpuUsage(before)
      const isIdle = (user + system) / 1_000 < intervalMs * busyShare
      this.start()
      if (isIdle && process.memoryUsage.rss() - this.#startBytes >= growthBytesMin) this.#release()
    })
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #release(): void {
    try {
      this.#trim ??= libcFunction('int malloc_trim(size_t)')
      // On another thread.
      this.#trim.async(0, () => {})
    } catch (thrown) {
      this.stop()
      this.env.log.info('memory.release.unavailable', {error: String(thrown)})
    }
  }
}
