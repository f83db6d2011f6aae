/**
 * Limits the reads that run at once in the engine, and shares its turns between the requests that wait: who has had few
 * of them comes before those who have had many. So a small request waits for the reads that run, and not for the
 * thousands that a large one still has to make.
 */

import type {PoolLimits} from '../env/tasks/pool.js'
import type {ThreadShare} from '../env/tasks/thread-share.js'
import {CodedError} from '../errors/coded-error.js'

/** What a request waits with. An `AbortSignal` is one. */
export interface Caller {
  /** Nobody waits for the request any more, so no further read is made for it. */
  readonly aborted: boolean
  /** Present if the request is a large one, which gives way to small ones. */
  readonly share?: ThreadShare
}

/** The reads of one request. */
export interface EngineReader {
  readonly caller: Caller | null
  turns: number
}

/** A request that has had this many turns is a large one. */
const turnsOfSmall = 8
/** One turn in so many goes to a large request first, so that small ones cannot hold it up for ever. */
const turnsBetween = 4

interface Waiting {
  readonly reader: EngineReader
  begin(): void
  leave(error: CodedError): void
}

export class ReadTurns {
  #running = 0
  #given = 0
  readonly #small: Waiting[] = []
  readonly #large: Waiting[] = []

  constructor(private readonly limits: PoolLimits) {}

  /** Errors, both before `read` began: SERVICE_UNAVAILABLE if too many reads wait; CANCELED if the caller has gone. */
  async run<T>(reader: EngineReader, read: () => Promise<T>): Promise<T> {
    if (reader.caller?.aborted) throw gone()
    if (this.#running < this.limits.running) this.#running++
    else await this.#turn(reader)
    reader.turns++
    try {
      return await read()
    } finally {
      this.#next()
    }
  }

  #turn(reader: EngineReader): Promise<void> {
    const waiting = this.#small.length + this.#large.length
    if (waiting >= this.limits.waiting) {
      const detail = `too many reads of the engine: ${this.#running} are running and ${waiting} are waiting`
      throw new CodedError('SERVICE_UNAVAILABLE', detail, {retryable: true})
    }
    return new Promise((begin, leave) => {
      const queue = reader.turns < turnsOfSmall ? this.#small : this.#large
      queue.push({reader, begin, leave})
    })
  }

  /** Hands the place of a read that has ended to another one, so `#running` does not change then. */
  #next(): void {
    for (;;) {
      const isLargeFirst = ++this.#given % turnsBetween === 0
      const [first, second] = isLargeFirst ? [this.#large, this.#small] : [this.#small, this.#large]
      const next = first.shift() ?? second.shift()
      if (next === undefined) {
        this.#running--
        return
      }
      if (!next.reader.caller?.aborted) {
        next.begin()
        return
      }
      next.leave(gone())
    }
  }
}

function gone(): CodedError {
  return new CodedError('CANCELED', 'nobody waits for the read any more')
}
