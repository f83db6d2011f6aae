/**
 * Tells the operator what a node is waiting for while it starts.
 *
 * The roles wait for each other and for etcd without a limit, repeat what failed, and log every attempt. This class
 * reads these events, so that every such wait is reported, whichever part of the node it is in. A report ends with the
 * attempts, because it depends on nothing else.
 */
import {Sentence, type Text} from '../entity/sentence.js'
import type {Clock} from '../env/clock.js'
import {type LineLevel, type Log, type LogFields, makeLog} from '../env/log.js'

/** Something that the start has been waiting for. */
export interface NodeWait {
  readonly seconds: number
  readonly reason: Text
  /** Null if there is none, or if the last report had the same. */
  readonly hint: Text | null
}

/** The events of attempts that failed and will be repeated. Their reason is in the field `reason` or `error`. */
const attempts = new Set([
  'etcd.waiting',
  'master.start.retry',
  'meta.call.retry',
  'meta.lease.not_registered',
  'meta.watch.interrupted',
  'ps.identity.retry',
  'ps.register.retry',
  'router.register.retry',
])
/** Shorter waits are normal when several nodes start together. */
const reportAfterMs = 1_000
const reportEveryMs = 5_000
/** After a longer pause, an attempt belongs to another wait. */
const pauseMsMax = 15_000

export class StartWaits {
  #beganAtMs: number | null = null
  #lastAtMs = 0
  #reportedAtMs = Number.NEGATIVE_INFINITY
  #hint: string | null = null
  #hasEnded = false

  constructor(
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly onWait: (wait: NodeWait) => void,
  ) {}

  /** Returns a log that writes to `log` and is read here. */
  reading(log: Log): Log {
    const write = (level: LineLevel, event: string, fields: LogFields = {}): void => {
      if (!this.#hasEnded && attempts.has(event)) this.#attempted(fields)
      log[level](event, fields)
    }
    return makeLog(write, (fields) => this.reading(log.child(fields)))
  }

  /** The start has made progress, so whatever it waited for is there. */
  over(): void {
    this.#beganAtMs = null
    this.#reportedAtMs = Number.NEGATIVE_INFINITY
    this.#hint = null
  }

  /** The start has ended, and nothing is reported any more. */
  end(): void {
    this.#hasEnded = true
  }

  /** `seconds` is how long this wait has lasted already, if the event says so. */
  #attempted({reason, error, hint = null, seconds = 0}: LogFields): void {
    const now = this.clock.nowMs()
    if (now - this.#lastAtMs > pauseMsMax) this.over()
    this.#lastAtMs = now
    this.#beganAtMs ??= now - Number(seconds) * 1_000
    const waitedMs = now - this.#beganAtMs
    if (waitedMs < reportAfterMs || now - this.#reportedAtMs < reportEveryMs) return
    this.#reportedAtMs = now
    const isNew = hint !== null && String(hint) !== this.#hint
    this.#hint = hint === null ? null : String(hint)
    this.onWait({
      seconds: Math.round(waitedMs / 1_000),
      reason: reason instanceof Sentence ? reason : withoutErrorName(String(reason ?? error)),
      hint: isNew ? (hint instanceof Sentence ? hint : this.#hint) : null,
    })
  }
}

/** The messages of errors begin with the name of the error, for the clients of the REST interface. */
function withoutErrorName(message: string): string {
  return message.replace(/^[a-z]+(?:_[a-z]+)+:/, '')
}
