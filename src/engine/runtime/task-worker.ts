/**
 * One worker, as the runtime sees it. A task settles only when the worker has reported its end or has ended itself, so that its
 * caller may then release its memory and files. The worker keeps the process alive only while it has tasks.
 */

import type {Clock, Timer} from '../../env/clock.js'
import {type StartedThread, startThread, type ThreadProgram} from '../../env/process/threads.js'
import {InFlight} from '../../env/tasks/in-flight.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {CodedError} from '../../errors/coded-error.js'
import {Mailbox, runtimeSide, type Slot, workerSide} from './mailbox.js'
import type {Awaitable, Task, TaskOptions} from './runtime.js'
import {thrownFrom, type WorkerOrder, type WorkerReport, type WorkerStart} from './worker-messages.js'

/** Callers are asked at this interval whether they still wait, so that a task needs neither a timer nor a listener. */
export const callerCheckMs = 50
/** A worker is killed if a task goes on for this long after it was canceled. */
const hungMs = 60_000
/** A worker ends after this time without a task, which returns its heap. */
const idleMs = 30_000
/** A worker keeps this many tasks for itself, so that it has work while the calling thread helps. */
const tasksInStock = 2
const idMax = 2 ** 31 - 1

/** The calling thread, as one that runs tasks. */
export interface CallingThread {
  mayRun(options: TaskOptions): boolean
  run<Input, Output>(task: Task<Input, Output>, input: Input, options: TaskOptions): Awaitable<Output>
}

interface RunningTask {
  readonly id: number
  readonly task: Task<unknown, unknown>
  /** It keeps the worker's copies of its values alive. */
  readonly input: unknown
  readonly options: TaskOptions
  /** Null if the task was sent as a message. */
  readonly slot: Slot | null
  /** Counted in checks, so that the time in which the whole process stood still does not count. */
  canceledForMs: number
  resolve(output: unknown): void
  reject(error: unknown): void
}

export class TaskWorker {
  /** Resolves with the cause if the worker was lost, and with null if it was stopped or idle. */
  readonly ended: Promise<string | null>
  readonly #thread: StartedThread<WorkerOrder>
  readonly #ordersSent = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  readonly #hasSmallRequests = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  readonly #tasks = new InFlight<RunningTask>()
  readonly #mailbox = new Mailbox()
  readonly #freeSlots = [...this.#mailbox.slots]
  readonly #keys = new WeakMap<object, number>()
  readonly #unused = new FinalizationRegistry<number>((key) => this.send(['forget', key]))
  #lastKey = 0
  #isLooking = false
  #hasPosted = false
  #lastId = 0
  #loadMicros = 0
  #state: 'starting' | 'ready' | 'stopped' | 'hung' = 'starting'
  #timer: Timer | null = null
  #isChecking = false

  constructor(
    private readonly clock: Clock,
    program: ThreadProgram,
    start: Omit<WorkerStart, 'mailbox' | 'ordersSent' | 'hasSmallRequests'>,
    private readonly callingThread: CallingThread,
  ) {
    const shared = {
      mailbox: this.#mailbox.memory,
      ordersSent: this.#ordersSent,
      hasSmallRequests: this.#hasSmallRequests,
    }
    const whole: WorkerStart = {...shared, ...start}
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
  run<Input>(task: Task<Input, unknown>, input: Input, options: TaskOptions): Promise<unknown> {
    const id = this.#nextId()
    this.send(['run', id, task.name, input])
    return this.#add(id, task, input, options, null)
  }

  /**
   * As `run`, through the mailbox. If this thread runs out of work while the worker has more than enough, it may run the task itself.
   * Returns null if the mailbox has no room for it.
   */
  post<Input>(task: Task<Input, unknown>, input: Input, options: TaskOptions): Promise<unknown> | null {
    const slot = this.#freeSlots.at(-1)
    if (slot === undefined || task.packing === undefined) return null
    slot.rewind().put(this.#keyOf(task, task.name))
    task.packing.putInput(input, slot, this.#keyOf)
    if (slot.hasOverflowed) return null
    this.#freeSlots.pop()
    const id = this.#nextId()
    this.#mailbox.post(slot, id)
    if (this.#mailbox.setAsleep(workerSide, false)) this.send(['wake'])
    this.#hasPosted = true
    this.#lookSoon()
    return this.#add(id, task, input, options, slot)
  }

  send(order: WorkerOrder): void {
    this.#thread.send(order)
    Atomics.add(this.#ordersSent, 0, 1)
  }

  stop(): void {
    this.#kill('stopped')
  }

  #nextId(): number {
    this.#lastId = (this.#lastId % idMax) + 1
    return this.#lastId
  }

  #add(id: number, task: Task<unknown, unknown>, input: unknown, options: TaskOptions, slot: Slot | null) {
    return new Promise((resolve, reject) => {
      this.#tasks.add(id, {id, task, input, options, slot, canceledForMs: 0, resolve, reject})
      this.#loadMicros += options.expectedMicros
      if (!this.#isChecking) this.#check()
    })
  }

  #remove(id: number): RunningTask | undefined {
    const running = this.#tasks.take(id)
    if (running === undefined) return undefined
    this.#loadMicros = this.#tasks.size === 0 ? 0 : this.#loadMicros - running.options.expectedMicros
    if (running.slot !== null) this.#freeSlots.push(running.slot)
    return running
  }

  readonly #keyOf = (object: object, value: unknown = object): number => {
    const known = this.#keys.get(object)
    if (known !== undefined) return known
    const key = ++this.#lastKey
    this.send(['keep', key, value])
    this.#keys.set(object, key)
    this.#unused.register(object, key)
    return key
  }

  #lookSoon(): void {
    if (this.#isLooking) return
    this.#isLooking = true
    this.#mailbox.setAsleep(runtimeSide, false)
    this.clock.soon(this.#look)
  }

  /** Runs at the end of each turn of the event loop, for as long as those turns bring work. */
  readonly #look = (): void => {
    let isBusy = this.#collect() || this.#hasPosted || this.#takeBack()
    this.#hasPosted = this.#isLooking = false
    if (!isBusy) {
      this.#mailbox.setAsleep(runtimeSide, true)
      isBusy = this.#collect()
    }
    if (isBusy && this.#freeSlots.length < this.#mailbox.slots.length) this.#lookSoon()
  }

  /** Returns whether the mailbox had an output. */
  #collect(): boolean {
    const before = this.#tasks.size
    for (const {id, task, slot} of this.#tasks.values()) {
      if (slot !== null && this.#mailbox.isAnswered(slot))
        this.#remove(id)?.resolve(task.packing?.nextOutput(slot.rewind()))
    }
    return this.#tasks.size < before
  }

  /** Returns whether a task was waiting. */
  #takeBack(): boolean {
    const running = this.#tasks.size > tasksInStock ? this.#tasks.get(this.#mailbox.firstWaiting()) : undefined
    if (running === undefined || !this.callingThread.mayRun(running.options)) return false
    if (this.#mailbox.take(running.id) === undefined) return true
    this.#remove(running.id)
    try {
      running.resolve(this.callingThread.run(running.task, running.input, running.options))
    } catch (thrown) {
      running.reject(thrown)
    }
    return true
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
    if (report[0] === 'wake') {
      this.#collect()
      if (this.#freeSlots.length < this.#mailbox.slots.length) this.#lookSoon()
    } else if (report[0] === 'done') this.#remove(report[1])?.resolve(report[2])
    else this.#remove(report[1])?.reject(thrownFrom(report[2]))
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
    for (const task of this.#tasks.values()) {
      if (!task.options.caller?.aborted) continue
      if (task.canceledForMs === 0) this.send(['cancel', task.id])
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
    for (const {reject} of this.#tasks.takeAll())
      reject(new CodedError('SERVICE_UNAVAILABLE', detail, {retryable: true}))
    return cause
  }
}
