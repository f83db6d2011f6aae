/** The workers for one kind of work. They start when there is work for them, and a task goes to the one that can begin it first. */
import type {Env} from '../../env/env.js'
import {kernelModule} from '../../env/process/kernel-module.js'
import type {ThreadProgram} from '../../env/process/threads.js'
import type {Arenas} from './arenas.js'
import {workCanceled} from './canceled.js'
import type {Task, TaskOptions} from './runtime.js'
import {type CallingThread, TaskWorker} from './task-worker.js'
import type {WorkerOrder, WorkerStart} from './worker-messages.js'

/** A worker that is not ready yet counts as having this much work. */
const startMicros = 30_000
/** To wake a worker costs both threads time, so one that is awake gets a task unless it has this much work. */
const wakeMicros = 200

export interface WorkerPoolParts {
  readonly env: Pick<Env, 'clock' | 'log'>
  readonly program: ThreadProgram
  readonly arenas: Arenas
  readonly work: WorkerStart['work']
  /** The workers have the thread numbers from this one on. */
  readonly firstNumber: number
  readonly size: number
  readonly callingThread: CallingThread
}

export class WorkerPool {
  /** How many workers have ended without being asked to. */
  losses = 0
  /** By thread number. A worker keeps its number until it has ended. */
  readonly #workers = new Map<number, TaskWorker>()
  #isStopped = false

  constructor(private readonly parts: WorkerPoolParts) {}

  get isIdle(): boolean {
    for (const {tasks} of this.#workers.values()) if (tasks > 0) return false
    return true
  }

  get hasReadyWorker(): boolean {
    for (const {state} of this.#workers.values()) if (state === 'ready') return true
    return false
  }

  /** Errors: those of `TaskWorker.run`; CANCELED after `stop`. */
  async run<Input, Output>(task: Task<Input, Output>, input: Input, options: TaskOptions): Promise<Output> {
    while (!this.#isStopped) {
      const worker = this.#choose(this.parts.size)
      if (worker !== null) return worker.run(task, input, options) as Promise<Output>
      await Promise.race([...this.#workers.values()].map(({ended}) => ended))
    }
    throw workCanceled()
  }

  /** Starts the first worker ahead of its tasks. */
  prepare(): void {
    if (this.#workers.size === 0 && !this.#isStopped) this.#start()
  }

  /** As `TaskWorker.post`, to one of the first `workers`. Returns null if that is not ready or has no room. */
  post<Input, Output>(task: Task<Input, Output>, input: Input, options: TaskOptions, workers: number) {
    const worker = this.#isStopped ? null : this.#choose(workers)
    return worker?.state === 'ready' ? (worker.post(task, input, options) as Promise<Output> | null) : null
  }

  tellAll(order: WorkerOrder): void {
    for (const worker of this.#workers.values()) worker.send(order)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    for (const worker of this.#workers.values()) worker.stop()
    await Promise.all([...this.#workers.values()].map(({ended}) => ended))
  }

  /** Chooses among the first `count` workers. Returns null if all of them are about to end. */
  #choose(count: number): TaskWorker | null {
    let best: TaskWorker | null = null
    let leastMicros = Infinity
    let isAnotherNeeded = this.#freeNumber() < this.parts.firstNumber + count
    for (const [number, worker] of this.#workers) {
      const {state, tasks, loadMicros} = worker
      if ((state !== 'ready' && state !== 'starting') || number >= this.parts.firstNumber + count) continue
      const delayMicros = state === 'starting' ? startMicros : tasks === 0 ? wakeMicros : 0
      const micros = loadMicros + delayMicros
      if (micros < leastMicros) [best, leastMicros] = [worker, micros]
      if (loadMicros < wakeMicros) isAnotherNeeded = false
    }
    if (!isAnotherNeeded) return best
    const another = this.#start()
    return startMicros < leastMicros ? another : best
  }

  #freeNumber(): number {
    let number = this.parts.firstNumber
    while (this.#workers.has(number)) number++
    return number
  }

  #start(): TaskWorker {
    const {env, program, arenas, work, callingThread} = this.parts
    const number = this.#freeNumber()
    const start = {number, work, kernels: kernelModule(), arenas: arenas.memories()}
    const worker = new TaskWorker(env.clock, program, start, callingThread)
    // The names of these events and their fields are from releases whose engines had processes of their own.
    const fields = {enginePid: process.pid, group: work}
    if (this.#workers.size === 0) env.log.info('engine.process.started', fields)
    this.#workers.set(number, worker)
    void worker.ended.then((cause) => {
      this.#workers.delete(number)
      if (cause === null) return
      this.losses++
      env.log.error('engine.process.lost', {cause, ...fields})
    })
    return worker
  }
}
