/**
 * What all engines of a process share: WebAssembly memory for their indexes, and threads that search and build.
 *
 * Work that may run on another thread is a `Task`: a function of plain data, which reaches large things by reference
 * (a `Region` of memory, a `FileSection` of a file, a `SharedArrayBuffer`). Its caller keeps these alive until it has ended.
 */
import type {Disk} from '../../env/disk.js'
import type {Caller} from '../read-turns.js'
import type {Slot} from './mailbox.js'

export type Awaitable<T> = T | Promise<T>

/** Bytes in one arena, aligned to 64, with 64 readable bytes on either side. */
export interface Region {
  readonly arena: number
  readonly address: number
  readonly bytes: number
}

/** The size of the scratch area that each thread has in each arena. Pages that are never touched cost nothing. */
export const scratchBytes = 16 * 1024 * 1024

/** One thread's access to an arena. The object stays the same while the arena exists, so a `WeakMap` may use it as a key. */
export interface AttachedArena {
  /** The whole memory, which never grows. */
  readonly buffer: SharedArrayBuffer
  /** This thread's instance of the kernels, with globals of its own. */
  readonly kernels: WebAssembly.Exports
  /** The address of this thread's scratch area, which is zero at first. Other tasks use it during every `await`. */
  readonly scratch: number
}

/** Lets other work run. It throws CANCELED if the result is no longer wanted, and is cheap if no pause is due. */
export type TaskPause = () => Awaitable<void>

/** What a task finds on the thread that runs it. */
export interface TaskThread {
  readonly disk: Disk
  /** Without a region, an arena that always exists, for work that needs only kernels and scratch. */
  attach(region?: Region): AttachedArena
  /** Long tasks await this about once in a millisecond. */
  readonly pause: TaskPause
}

/** Workers find a task by its name in `tasks.ts`. Input and output must survive a structured clone. */
export interface Task<Input, Output> {
  readonly name: string
  run(input: Input, thread: TaskThread): Awaitable<Output>
  /** Lets a short task reach a worker through its mailbox. */
  readonly packing?: Packing<Input, Output>
}

/** A task as a worker has it, which cannot know its input. */
export type AnyTask = Omit<Task<never, unknown>, 'packing'> & {readonly packing?: Packing<unknown, unknown>}

/** Input and output as numbers. `keyOf` stands for plain data that never changes: a worker gets it once, and finds it with `kept`. */
export interface Packing<Input, Output> {
  putInput(input: Input, slot: Slot, keyOf: (value: object) => number): void
  nextInput(slot: Slot, kept: <Value>(key: number) => Value): Input
  /** It overwrites the input. */
  putOutput(output: Output, slot: Slot): void
  nextOutput(slot: Slot): Output
}

export interface TaskOptions {
  /** A rough estimate of the processor time. A short task runs on the calling thread. */
  readonly expectedMicros: number
  readonly caller?: Caller | null | undefined
}

export interface EngineRuntime {
  /** The calling thread. */
  readonly here: TaskThread
  /** The number of builds that run at once. */
  readonly builders: number
  /** Returns memory that is zero. Errors: PARTITION_RESOURCE_EXHAUSTED. */
  allocate(bytes: number): Region
  release(region: Region): void
  /** Returns a pause for long work of this caller on the calling thread. */
  pauseFor(caller: Caller | null | undefined): TaskPause
  /** Runs a read. Errors: those of the task; CANCELED if the caller has gone; SERVICE_UNAVAILABLE if too many wait. */
  search<Input, Output>(task: Task<Input, Output>, input: Input, options: TaskOptions): Awaitable<Output>
  /**
   * Runs background work, which yields to searches, and settles only when the task has ended. An urgent task does not wait
   * for other builds, because writes wait for it. Errors: those of the task; CANCELED if the caller has gone.
   */
  build<Input, Output>(
    task: Task<Input, Output>,
    input: Input,
    options: TaskOptions & {readonly isUrgent?: boolean},
  ): Promise<Output>
}
