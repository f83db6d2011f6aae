/**
 * The runtime of a server. Work that is too long for the thread that answers requests goes to one of three pools:
 *
 * ```
 *             short enough?        waits in          runs on
 * search  ->  InlineBudget     ->  SearchQueue   ->  short: a worker, through its Mailbox, or the calling thread
 *                                                    others: a worker for each core
 * build   ->  by its estimate  ->  BuildQueue    ->  urgent: workers of their own
 *                                                    others: a worker for each core, with a low priority
 * ```
 *
 * Every worker knows every arena, so a task carries addresses and no data. A server with little to do has no worker.
 *
 * Reading order: `runtime.ts`, `arena.ts`, `arenas.ts`, this file, `worker-pool.ts`, `task-worker.ts`, `mailbox.ts`, and for the
 * other side `serve-tasks.ts`.
 */
import {availableParallelism} from 'node:os'
import {join} from 'node:path'
import {nextTurn} from '../../env/clock.js'
import type {Env} from '../../env/env.js'
import {GarbageSweep} from '../../env/process/garbage-sweep.js'
import {packageRoot} from '../../env/process/package-root.js'
import {hasThreadPriorities, readThreadProgram} from '../../env/process/threads.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {assert} from '../../errors/assert.js'
import type {Caller} from '../read-turns.js'
import {arenaThreadsMax} from './arena.js'
import {Arenas} from './arenas.js'
import {BuildQueue} from './build-queue.js'
import {throwIfGone} from './canceled.js'
import {InlineBudget} from './inline-budget.js'
import type {Awaitable, EngineRuntime, Region, Task, TaskOptions, TaskPause, TaskThread} from './runtime.js'
import {isForMailbox, SearchQueue} from './search-queue.js'
import type {CallingThread} from './task-worker.js'
import {timedPause} from './timed-pause.js'
import type {WorkerOrder, WorkerStart} from './worker-messages.js'
import {WorkerPool} from './worker-pool.js'

/** Together with the calling thread, these are as many as an arena has scratch areas for. */
const workersMax = {searches: 32, 'urgent builds': 6, builds: 24}
/** A shorter build runs on the calling thread; so does a somewhat longer one if a worker would have to start for it. */
const [inlineBuildMicrosMax, coldBuildMicrosMax] = [2_000, 20_000]
/** Shorter builds have a queue of their own, so that small merges go on while large graphs are built. */
const longBuildMicrosMin = 1_000_000

export interface ThreadedRuntimeOptions {
  readonly cores?: number
  /** The path of a bundle that calls `serveTasks`; by default that of `worker-main.ts`. */
  readonly program?: string
}

export class ThreadedRuntime implements EngineRuntime {
  readonly here: TaskThread
  readonly builders: number
  readonly #arenas: Arenas
  readonly #pools: Readonly<Record<WorkerStart['work'], WorkerPool>>
  readonly #inline: InlineBudget
  readonly #searches: SearchQueue
  /** How many workers get searches by their mailboxes. The calling thread helps with those, and needs a core for that. */
  readonly #mailboxes: number
  readonly #builds: Readonly<Record<'urgent' | 'short' | 'givingWay' | 'long', BuildQueue>>
  readonly #sweep: GarbageSweep
  readonly #callingThread: CallingThread = {
    mayRun: ({expectedMicros}) => this.#inline.fits(expectedMicros / 1_000),
    run: (task, input, {expectedMicros, caller}) => {
      throwIfGone(caller)
      const beganMs = this.env.clock.nowMs()
      try {
        return task.run(input, this.#threadFor(caller))
      } finally {
        const tookMs = this.env.clock.nowMs() - beganMs
        this.#inline.spend(expectedMicros / 1_000, tookMs)
        caller?.share?.charge(tookMs)
      }
    },
  }

  constructor(
    private readonly env: Pick<Env, 'clock' | 'disk' | 'log'>,
    options: ThreadedRuntimeOptions = {},
  ) {
    const {clock} = env
    const {cores = availableParallelism()} = options
    const program = readThreadProgram(options.program ?? join(packageRoot, 'dist', 'engine-worker.cjs'))
    const half = Math.ceil(cores / 2)
    const searchers = Math.min(workersMax.searches, cores)
    const flushers = Math.min(workersMax['urgent builds'], half)
    this.builders = Math.min(workersMax.builds, hasThreadPriorities ? cores : half)
    const threads = 1 + searchers + flushers + this.builders
    assert(threads <= arenaThreadsMax, 'every thread has a scratch area')

    this.#sweep = new GarbageSweep(clock, () => threadShare(clock).hasSmallRequests)
    this.#arenas = new Arenas(threads, {
      added: (id, memory) => this.#tellAll(['add', id, memory]),
      dropped: (id) => {
        this.#tellAll(['drop', id])
        this.#sweep.request()
      },
    })
    const pool = (work: WorkerStart['work'], firstNumber: number, size: number) =>
      new WorkerPool({env, program, arenas: this.#arenas, work, firstNumber, size, callingThread: this.#callingThread})
    this.#pools = {
      searches: pool('searches', 1, searchers),
      'urgent builds': pool('urgent builds', 1 + searchers, flushers),
      builds: pool('builds', 1 + searchers + flushers, this.builders),
    }
    this.#inline = new InlineBudget(clock, cores)
    this.#mailboxes = Math.max(1, searchers - 1)
    this.#searches = new SearchQueue(searchers, this.#mailboxes)
    this.#builds = {
      // An urgent build waits for the disk much of its time.
      urgent: new BuildQueue(clock, 2 * flushers),
      short: new BuildQueue(clock, this.builders),
      // Leaves a core to small requests.
      givingWay: new BuildQueue(clock, Math.max(1, this.builders - 1)),
      long: new BuildQueue(clock, this.builders),
    }
    this.here = this.#threadFor(null)
  }

  /** The size of all regions. */
  get allocatedBytes(): number {
    return this.#arenas.allocatedBytes
  }

  /** How many workers have crashed or hung. */
  get crashes(): number {
    return Object.values(this.#pools).reduce((sum, {losses}) => sum + losses, 0)
  }

  allocate(bytes: number): Region {
    return this.#arenas.allocate(bytes)
  }

  release(region: Region): void {
    this.#arenas.release(region)
  }

  pauseFor(caller: Caller | null | undefined): TaskPause {
    return timedPause(this.env.clock, caller)
  }

  search<Input, Output>(task: Task<Input, Output>, input: Input, options: TaskOptions): Awaitable<Output> {
    throwIfGone(options.caller)
    const pool = this.#pools.searches
    const expectedMs = options.expectedMicros / 1_000
    if (this.#inline.allows(expectedMs, pool.isIdle)) return this.#callingThread.run(task, input, options)
    if (task.packing === undefined || !isForMailbox(options))
      return this.#searches.run(options, () => pool.run(task, input, options))
    if (!pool.hasReadyWorker && this.#inline.allowsDuringStart(expectedMs)) {
      pool.prepare()
      return this.#callingThread.run(task, input, options)
    }
    const post = () => pool.post(task, input, options, this.#mailboxes) ?? pool.run(task, input, options)
    return this.#searches.post(options, post)
  }

  build<Input, Output>(
    task: Task<Input, Output>,
    input: Input,
    options: TaskOptions & {readonly isUrgent?: boolean},
  ): Promise<Output> {
    const {expectedMicros, caller, isUrgent = false} = options
    const pool = this.#pools[isUrgent ? 'urgent builds' : 'builds']
    const short = threadShare(this.env.clock).hasSmallRequests ? 'givingWay' : 'short'
    const queue = this.#builds[isUrgent ? 'urgent' : expectedMicros < longBuildMicrosMin ? short : 'long']
    const isInline = expectedMicros <= (pool.hasReadyWorker ? inlineBuildMicrosMax : coldBuildMicrosMax)
    return queue.run(caller, async () => {
      // A flush leaves the shared memory of its tail behind.
      if (!isInline) return pool.run(task, input, options).finally(() => isUrgent && this.#sweep.request())
      await nextTurn(this.env.clock)
      return task.run(input, this.#threadFor(caller))
    })
  }

  /** Ends all workers, whose tasks fail. Engines are closed before. */
  async stop(): Promise<void> {
    await Promise.all(Object.values(this.#pools).map((pool) => pool.stop()))
    this.#sweep.stop()
  }

  #threadFor(caller: Caller | null | undefined): TaskThread {
    return {disk: this.env.disk, attach: (region) => this.#arenas.attach(region), pause: this.pauseFor(caller)}
  }

  #tellAll(order: WorkerOrder): void {
    for (const pool of Object.values(this.#pools)) pool.tellAll(order)
  }
}
