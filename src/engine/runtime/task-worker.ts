/**
 * One worker, as the runtime sees it. A task settles only when the worker has reported its end or has ended itself, so that its
 * caller may then release its memory and files. The worker keeps the process alive only while it has tasks.
 */
import type {Clock, Timer} from '../../env/clock.js'
import {type StartedThread, startThread, type ThreadProgram} from '../../env/process/threads.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Task, TaskOptions} from './runtime.js'
import {thrownFrom, type WorkerOrder, type WorkerReport, type WorkerStart} from './worker-messages.js'

/** Callers are asked at this interval whether they still wait, so that a task needs neither a timer nor a listener. */
export const callerCheckMs = 50
/** A worker is killed if a task goes on for this long after it was canceled. */
const hungMs = 60_000
/** A worker ends after this time without a task, which returns its heap. */
const idleMs = 30_000
/** The worker's cache of values (`Packing`) is emptied at this size, because most of them then describe segments that are gone. */
const keptMax = 8_192

interface RunningTask {
  readonly options: TaskOptions
  /** Counted in checks, so that the time in which the whole process stood still does not count. */
  canceledForMs: number
  resolve(output: unknown): void
  reject(error: Error): void
}

export class TaskWorker {
  /** Resolves with the cause if the worker was lost, and with null if it was stopped or idle. */
  readonly ended: Promise<string | null>
  readonly #thread: StartedThread<WorkerOrder>
  readonly #ordersSent = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  readonly #hasSmallRequests = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  readonly #tasks = new Map<number, RunningTask>()
  readonly #kept = new Map<object, number>()
  #lastId = 0
  #loadMicros = 0
  #state: 'starting' | 'ready' | 'stopped' | 'hung' = 'starting'
  #timer: Timer | null = null
  #isChecking = false

  constructor(
    private readonly clock: Clock,
    program: ThreadProgram,
    start: Omit<WorkerStart, 'ordersSent' | 'hasSmallRequests'>,
  ) {
    const whole: WorkerStart = {ordersSent: this.#ordersSent, hasSmallRequests: this.#hasSmallRequests, ...start}
    this.#thread = startThread(program, whole, (report: WorkerReport) => this.#receive(report))
    this.ended = this.#thread.ended.then((cause) => this.#end(cause))
    this.#check()
  }

  get state() {
    return this.#state
  }

  get tasks(): number {
    return this.#tasks.size
  }

  /** The sum of the estimates of its tasks. */
  get loadMicros(): number {
    return this.#loadMicros
  }

  /** Errors: those of the task; SERVICE_UNAVAILABLE if the worker ends meanwhile. */
  run<Input>({name, packing}: Task<Input, unknown>, input: Input, options: TaskOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const id = ++this.#lastId
      if (this.#kept.size >= keptMax) this.#kept.clear()
      this.send(['run', id, name, packing === undefined ? input : packing.pack(input, this.#keyOf)])
      this.#tasks.set(id, {options, canceledForMs: 0, resolve, reject})
      this.#loadMicros += options.expectedMicros
      if (!this.#isChecking) this.#check()
    })
  }

  send(order: WorkerOrder): void {
    this.#thread.send(order)
    Atomics.add(this.#ordersSent, 0, 1)
  }

  stop(): void {
    this.#kill('stopped')
  }

  readonly #keyOf = (value: object): number => {
    const key = this.#kept.get(value) ?? this.#kept.size
    if (key < this.#kept.size) return key
    this.send(['keep', key, value])
    this.#kept.set(value, key)
    return key
  }

  #kill(state: 'stopped' | 'hung'): void {
    this.#state = state
    this.#timer?.cancel()
    this.#thread.keepAlive(true)
    this.#thread.kill()
  }

  #receive(report: WorkerReport): void {
    if (report[0] === 'ready') {
      if (this.#state === 'starting') this.#state = 'ready'
      return
    }
    const task = this.#tasks.get(report[1])
    if (task === undefined) return
    this.#tasks.delete(report[1])
    this.#loadMicros = this.#tasks.size === 0 ? 0 : this.#loadMicros - task.options.expectedMicros
    if (report[0] === 'done') task.resolve(report[2])
    else task.reject(thrownFrom(report[2]))
  }

  #check(): void {
    this.#isChecking = this.#tasks.size > 0
    this.#thread.keepAlive(this.#isChecking)
    Atomics.store(this.#hasSmallRequests, 0, Number(threadShare(this.clock).hasSmallRequests))
    this.#timer?.cancel()
    this.#timer = this.#isChecking
      ? this.clock.after(callerCheckMs, () => this.#cancelAbandoned())
      : this.clock.after(idleMs, () => this.stop())
  }

  #cancelAbandoned(): void {
    this.#check()
    for (const [id, task] of this.#tasks) {
      if (!task.options.caller?.aborted) continue
      if (task.canceledForMs === 0) this.send(['cancel', id])
      task.canceledForMs += callerCheckMs
      if (task.canceledForMs > hungMs) this.#kill('hung')
    }
  }

  #end(exit: string): string | null {
    const causes = {starting: exit, ready: exit, stopped: null, hung: `a task did not end within ${hungMs / 1_000} s`}
    const cause = causes[this.#state]
    this.#state = 'stopped'
    this.#timer?.cancel()
    const detail = `a thread of the engine has ended: ${cause ?? 'the server stops'}`
    for (const {reject} of this.#tasks.values())
      reject(new CodedError('SERVICE_UNAVAILABLE', detail, {retryable: true}))
    this.#tasks.clear()
    return cause
  }
}
