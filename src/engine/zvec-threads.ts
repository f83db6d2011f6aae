/**
 * zvec's threads, and the limit on concurrent reads. Both belong to the process, not to an engine.
 *
 * A read runs on one of libuv's threads, which copies of checkpoints need too, so reads use at most half of them. Two reads
 * for each core run at once, because their threads wait for each other: 128-dimensional searches on 2 cores ran at
 * 3,200 a second one at a time, 5,400 two at a time, and 7,600 four at a time.
 *
 * zvec 0.7.0 joins the rows of several segments in Arrow's thread pool, and each such read holds one thread while it
 * waits for another. With as many reads as threads all of them deadlock (within 200 reads, however many threads zvec
 * itself has). With one thread more, none did in 300,000 reads, 2 to 16 at a time. Arrow therefore gets more threads
 * than there may be concurrent reads.
 */
import {readdirSync} from 'node:fs'
import {availableParallelism, setPriority} from 'node:os'
import {ZVecInitialize, ZVecLogLevel} from '@zvec/zvec'
import {ReadTurns} from './read-turns.js'

export const cores = availableParallelism()
const libuvThreads = Number(process.env.UV_THREADPOOL_SIZE) || 4
export const readsMax = Math.min(2 * cores, Math.ceil(libuvThreads / 2))
/** Limit on waiting reads; above it a read is refused. */
const readsWaitingMax = 10_000
/** Threads of Arrow's pool beyond those for reads: for index builds and for work on the main thread. */
const sparePoolThreads = 4

export const readTurns = new ReadTurns({running: readsMax, waiting: readsWaitingMax})
/** Reads that give way wait here first, so that together they take half of the cores at most. */
export const givingWay = new ReadTurns({running: Math.ceil(cores / 2), waiting: readsWaitingMax})

/**
 * With this priority an index build gets about a tenth of the processor time of a request, and all time that is
 * otherwise idle.
 */
const buildNiceness = 10

let started = false

/** The first call configures the threads; later ones change nothing. */
export function startZvec(): void {
  if (started) return
  started = true
  // Arrow reads these variables at its first use, and creates its threads when it needs them.
  process.env.OMP_NUM_THREADS = String(readsMax + sparePoolThreads)
  delete process.env.OMP_THREAD_LIMIT
  // Only Linux has a priority for each thread. Elsewhere, half of the cores are left to requests.
  const optimizeThreads = process.platform === 'linux' ? cores : Math.max(1, Math.floor(cores / 2))
  const before = new Set(threadIds())
  ZVecInitialize({queryThreads: cores, optimizeThreads, logLevel: ZVecLogLevel.FATAL})
  // zvec creates the threads of its two pools during this call, those for index builds last
  const made = threadIds().filter((id) => !before.has(id))
  for (const id of made.slice(-optimizeThreads)) lowerPriority(id)
}

function lowerPriority(threadId: number): void {
  try {
    setPriority(threadId, buildNiceness)
  } catch {
    // the sandbox forbids it, so builds compete with requests at the same priority
  }
}

/** Returns the ids of this process's threads, oldest first; none on systems other than Linux. */
function threadIds(): number[] {
  if (process.platform !== 'linux') return []
  return readdirSync('/proc/self/task')
    .map(Number)
    .sort((a, b) => a - b)
}
