/**
 * Counts the memory of request bodies as their bytes arrive; what a client only announces costs nothing.
 *
 * When the memory is used up, no body waits for another, so half-read bodies cannot block each other. Bodies that are
 * still arriving are refused to make room, if their senders are slow, or if they hold more than the other body needs
 * in all. If that is not enough, the body that needs the room is refused. A refused body frees its memory at once.
 */
import type {IncomingMessage, ServerResponse} from 'node:http'
import {getHeapStatistics} from 'node:v8'
import {errorCodes} from '../errors/codes.js'
import {HttpFault} from './envelope.js'
import {disconnectIfUnread} from './exchange.js'

/** The part of the heap that bodies may fill, with the values that they are parsed to. */
const heapShare = 0.5
/** Bodies below this size are not counted, because there cannot be enough of them. */
export const countedFrom = 64 * 1024
/** A sender is slow below about 1 MiB in a second. What it has sent faster makes up for a pause of `creditMsMax`. */
const slowBytesPerMs = 1024
const creditMsMax = 1_000

/** A body that is being read. */
export interface ArrivingBody {
  /** How many bytes of memory one byte of the body takes until its request is answered. */
  readonly weight: number
  /** Null if the client has not announced a length. */
  readonly announced: number | null
  /** Stops reading, drops what was read, and answers with the fault. */
  refuse(fault: HttpFault): void
}

interface Reservation {
  bytes: number
  /** From this time on, the sender is slow unless more has arrived. */
  slowFromMs: number
}

export class BodyMemory {
  readonly #reservations = new WeakMap<IncomingMessage, Reservation>()
  readonly #arriving = new Map<Reservation, ArrivingBody>()
  #reserved = 0

  constructor(private readonly bytesMax = getHeapStatistics().heap_size_limit * heapShare) {}

  get reserved(): number {
    return this.#reserved
  }

  /** Must be called when a request begins. Its memory is free again when its answer is sent or its client has gone. */
  follow(request: IncomingMessage, response: ServerResponse): void {
    const {'content-length': length, 'transfer-encoding': encoding} = request.headers
    if (encoding === undefined && !(Number(length) >= countedFrom)) return
    this.#reservations.set(request, {bytes: 0, slowFromMs: 0})
    response.once('close', () => this.release(request))
    disconnectIfUnread(response)
  }

  /**
   * Counts bytes of a body that have arrived. Throws a fault with status 503. A request that is alone is always
   * admitted: it is bounded by the limit of its body.
   */
  reserve(request: IncomingMessage, body: ArrivingBody, received: number, nowMs: number): void {
    const own = this.#reservations.get(request)
    if (own === undefined) return
    const bytes = received * body.weight
    own.slowFromMs = Math.min(Math.max(own.slowFromMs, nowMs) + received / slowBytesPerMs, nowMs + creditMsMax)
    const lacking = Math.min(this.#reserved + bytes - this.bytesMax, this.#reserved - own.bytes)
    if (lacking > 0)
      this.#makeRoom(own, lacking, Math.max((body.announced ?? 0) * body.weight, own.bytes + bytes), nowMs)
    this.#arriving.set(own, body)
    own.bytes += bytes
    this.#reserved += bytes
  }

  /** The body has arrived, so it keeps its memory. */
  complete(request: IncomingMessage): void {
    const own = this.#reservations.get(request)
    if (own !== undefined) this.#arriving.delete(own)
  }

  /** Frees the memory of a request. Idempotent. */
  release(request: IncomingMessage): void {
    const own = this.#reservations.get(request)
    if (own !== undefined) this.#free(own)
    this.#reservations.delete(request)
  }

  #makeRoom(own: Reservation, lacking: number, neededInAll: number, nowMs: number): void {
    const isSlow = ({slowFromMs}: Reservation) => slowFromMs < nowMs
    const yielding = [...this.#arriving]
      .filter(([other]) => other !== own && (isSlow(other) || other.bytes > neededInAll))
      .sort(([a], [b]) => Number(isSlow(b)) - Number(isSlow(a)) || b.bytes - a.bytes)
    if (yielding.reduce((sum, [{bytes}]) => sum + bytes, 0) < lacking) throw this.#usedUp(own)
    const reservedMax = this.#reserved - lacking
    for (const [other, body] of yielding) {
      if (this.#reserved <= reservedMax) return
      const fault = this.#usedUp(other, isSlow(other) ? ', and this body arrives too slowly' : '')
      this.#free(other)
      body.refuse(fault)
    }
  }

  #free(reservation: Reservation): void {
    this.#arriving.delete(reservation)
    this.#reserved -= reservation.bytes
    reservation.bytes = 0
  }

  #usedUp({bytes}: Reservation, more = ''): HttpFault {
    const others = Math.ceil((this.#reserved - bytes) / 2 ** 20)
    const text = `memory for requests is used up: ${others} MiB are reserved for others${more}`
    return new HttpFault(503, errorCodes.INTERNAL_ERROR.code, text)
  }
}

/** All servers of a process share its heap. */
export const bodyMemory = new BodyMemory()
