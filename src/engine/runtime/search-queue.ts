/**
 * Limits the searches that workers have at once. Short and long ones wait apart, so that a short one never waits for the end of a
 * long one: it shares a worker with it, if no other is free.
 */
import {type Caller, type EngineReader, ReadTurns} from '../read-turns.js'
import {slots} from './mailbox.js'
import type {TaskOptions} from './runtime.js'

const waitingMax = 10_000
/** A worker has some short searches in stock, so that it does not wait for the calling thread after each one. */
const shortPerWorker = 4
const longMicrosMin = 5_000

/** Whether it is a short search of a small request. */
export function isForMailbox({expectedMicros, caller}: TaskOptions): boolean {
  return expectedMicros < longMicrosMin && caller?.share === undefined
}

export class SearchQueue {
  readonly #posted: ReadTurns
  readonly #short: ReadTurns
  readonly #long: ReadTurns
  /** While small requests keep coming, the searches of large ones wait here first, and take half of the workers at most. */
  readonly #givingWay: ReadTurns
  readonly #readers = new WeakMap<Caller, EngineReader>()

  constructor(workers: number, mailboxes: number) {
    this.#posted = new ReadTurns({running: mailboxes * slots, waiting: waitingMax})
    this.#short = new ReadTurns({running: workers * shortPerWorker, waiting: waitingMax})
    this.#long = new ReadTurns({running: workers, waiting: waitingMax})
    this.#givingWay = new ReadTurns({running: Math.ceil(workers / 2), waiting: waitingMax})
  }

  /** As `run`, for a search of which `isForMailbox` holds. */
  post<T>({caller = null}: TaskOptions, search: () => Promise<T>): Promise<T> {
    return this.#posted.run({caller, turns: 0}, search)
  }

  /** Errors: those of `search` and of `ReadTurns.run`. */
  run<T>({expectedMicros, caller}: TaskOptions, search: () => Promise<T>): Promise<T> {
    const reader = this.#readerOf(caller ?? null)
    const turns = expectedMicros < longMicrosMin ? this.#short : this.#long
    if (caller?.share?.hasSmallRequests) return this.#givingWay.run(reader, () => turns.run(reader, search))
    return turns.run(reader, search)
  }

  /** Only a large request makes so many searches that its turns are worth counting. */
  #readerOf(caller: Caller | null): EngineReader {
    if (caller?.share === undefined) return {caller, turns: 0}
    return this.#readers.getOrInsertComputed(caller, () => ({caller, turns: 0}))
  }
}
