/**
 * Returns freed memory to the operating system while the process is idle. glibc keeps what the engine and buffers have freed,
 * unless `malloc_trim` is called, for which Node.js has no function.
 */
import type {Timer} from '../clock.js'
import type {Env} from '../env.js'
import {libc} from './libc.js'

const intervalMs = 10_000
/** Above this share of a core, the process counts as busy: it would soon need the memory again. */
const busyShare = 0.1
/** If the resident size has grown by less since the start, there is nothing worth releasing. */
const growthBytesMin = 32 * 1024 * 1024

export class MemoryRelease {
  readonly #startBytes = process.memoryUsage.rss()
  #timer: Timer | null = null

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
      startTrim()
    } catch (thrown) {
      this.stop()
      this.env.log.info('memory.release.unavailable', {error: String(thrown)})
    }
  }
}

/** `malloc_trim(0)` can take long, so it is the start routine of a new thread. Does nothing if no thread can be created. */
function startTrim(): void {
  const create = libc().getFunction('pthread_create', {arguments: ['ptr', 'ptr', 'ptr', 'ptr'], return: 'i32'})
  const thread = new BigUint64Array(1)
  if (create(thread, null, libc().getSymbol('malloc_trim'), null) !== 0) return
  libc().getFunction('pthread_detach', {arguments: ['u64']})(thread[0] as bigint)
}
