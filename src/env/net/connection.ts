/**
 * A stream of frames between two nodes. The dialling and the listening side use the same class.
 *
 * Frames that are queued together leave in one write. Each side sends pings at an interval,
 * whether or not there is other traffic, and closes the connection if nothing at all has arrived for longer than that.
 * A ping is not answered, because the answer could be stuck behind bulk data in the same direction.
 */

import {CodedError} from '../../errors/coded-error.js'
import type {Clock, Timer} from '../clock.js'
import {type Frame, FrameKind, FrameParser, frameBytesMax, frameHeaderBytes, writeFrameHeader} from './frame.js'
import {helloBytesMax} from './handshake.js'
import type {Stream} from './network.js'

export const pingIntervalMs = 5_000
/** The time beyond the ping interval after which a silent connection is closed. */
export const silenceMarginMs = 3_000
/** Backpressure: with more unsent bytes than this, new work is refused. */
export const outgoingBytesMax = 64 * 1024 * 1024
/**
 * If more bytes than this are waiting, a peer that does not read is disconnected. The difference leaves room for
 * replies to the requests that it was allowed to make.
 */
const outgoingBytesFatal = 4 * outgoingBytesMax
/** Payloads up to this size are copied into one buffer; longer ones are written separately. */
const joinedPayloadBytesMax = 16 * 1024

export interface ConnectionEvents {
  frame(frame: Frame): void
  /** Called once, whichever side closed the connection; `cause` is null for an orderly end. */
  closed(cause: Error | null): void
}

export class Connection {
  readonly #parser = new FrameParser(helloBytesMax)
  #queue: {id: number; kind: FrameKind; payload: Uint8Array}[] = []
  #pingTimer: Timer | null = null
  #receivedAtMs: number
  #cause: Error | null = null

  constructor(
    private readonly stream: Stream,
    private readonly clock: Clock,
    private readonly events: ConnectionEvents,
  ) {
    this.#receivedAtMs = clock.nowMs()
    stream.on('data', (chunk: Buffer) => this.#receive(chunk))
    stream.on('error', (error) => {
      this.#cause ??= error
    })
    stream.on('close', () => {
      this.#pingTimer?.cancel()
      events.closed(this.#cause)
    })
  }

  /** The peer is authenticated: it may send frames of any size, and the connection is closed if it stays silent. */
  trust(): void {
    this.#parser.frameBytesMax = frameBytesMax
    this.#ping(this.clock.nowMs())
  }

  get outgoingBytes(): number {
    return this.stream.writableLength
  }

  /** Sends the frame before the next event is handled, unless it joins a batch that `sendSoon` has started. */
  send(id: number, kind: FrameKind, payload: Uint8Array): void {
    if (this.#queue.push({id, kind, payload}) === 1) queueMicrotask(() => this.#flush())
  }

  /** Sends the frame at the end of this turn of the event loop, in one write with the other frames queued during the turn. */
  sendSoon(id: number, kind: FrameKind, payload: Uint8Array): void {
    if (this.#queue.push({id, kind, payload}) === 1) this.clock.soon(() => this.#flush())
  }

  /** Sends what is queued, then closes. */
  end(): void {
    this.#flush()
    this.stream.end()
  }

  destroy(cause?: Error): void {
    this.#cause ??= cause ?? null
    this.stream.destroy()
  }

  #receive(chunk: Buffer): void {
    this.#receivedAtMs = this.clock.nowMs()
    try {
      this.#parser.push(chunk, (frame) => {
        if (!this.stream.destroyed) this.events.frame(frame)
      })
    } catch (thrown) {
      this.destroy(thrown instanceof Error ? thrown : new Error(String(thrown)))
    }
  }

  #flush(): void {
    const queue = this.#queue
    this.#queue = []
    if (queue.length === 0 || this.stream.destroyed || this.stream.writableEnded) return
    let joinedBytes = 0
    for (const {payload} of queue) joinedBytes += frameHeaderBytes + joinedSize(payload)
    const joined = Buffer.allocUnsafe(joinedBytes)
    let written = 0
    let at = 0
    this.stream.cork()
    for (const {id, kind, payload} of queue) {
      writeFrameHeader(joined, at, id, kind, payload.length)
      at += frameHeaderBytes
      if (joinedSize(payload) > 0) {
        joined.set(payload, at)
        at += payload.length
      } else if (payload.length > 0) {
        this.stream.write(joined.subarray(written, at))
        this.stream.write(payload)
        written = at
      }
    }
    if (written < at) this.stream.write(joined.subarray(written, at))
    this.stream.uncork()
    if (this.outgoingBytes > outgoingBytesFatal) this.destroy(callFailed('the other node does not read its data'))
  }

  #ping(plannedMs: number): void {
    const nowMs = this.clock.nowMs()
    // If this process was paused, data from the peer may still wait unread in the socket, so the silence is judged at
    // the next ping.
    const paused = nowMs - plannedMs > silenceMarginMs / 2
    if (!paused && nowMs - this.#receivedAtMs > pingIntervalMs + silenceMarginMs) {
      this.destroy(callFailed(`the other node has sent nothing for ${Math.round(nowMs - this.#receivedAtMs)} ms`))
      return
    }
    this.send(0, FrameKind.ping, noBytes)
    this.#pingTimer = this.clock.after(pingIntervalMs, () => this.#ping(nowMs + pingIntervalMs))
  }
}

const noBytes = new Uint8Array(0)

function joinedSize(payload: Uint8Array): number {
  return payload.length <= joinedPayloadBytesMax ? payload.length : 0
}

/** The other node may have received the request. */
export function callFailed(detail: string, cause?: unknown): CodedError {
  return new CodedError('CALL_RPCCLIENT_FAILED', detail, {outcome: 'unknown', retryable: true, cause})
}
