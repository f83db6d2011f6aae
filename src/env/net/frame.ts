/**
 * A frame is the unit of every connection between nodes: `u32 length | u32 request id | u8 kind | payload`,
 * little-endian. The length counts everything after itself.
 */
import {CodedError} from '../../errors/coded-error.js'

export const FrameKind = {hello: 1, request: 2, response: 3, error: 4, cancel: 5, ping: 6, packet: 7} as const
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

/** Limit on the size of a whole frame. */
export const frameBytesMax = 64 * 1024 * 1024
export const frameHeaderBytes = 9
const lengthBytes = 4
const headBytes = frameHeaderBytes - lengthBytes

export interface Frame {
  readonly id: number
  readonly kind: number
  /** A view of the received bytes, which stays valid if it is kept. */
  readonly payload: Buffer
}

export function writeFrameHeader(target: Buffer, offset: number, id: number, kind: FrameKind, bytes: number): void {
  target.writeUInt32LE(headBytes + bytes, offset)
  target.writeUInt32LE(id, offset + 4)
  target[offset + 8] = kind
}

/**
 * Splits a stream of chunks into frames. A frame that does not end within its chunk is assembled in one buffer of its
 * own size, so that each byte is copied at most once.
 */
export class FrameParser {
  readonly #lengthSoFar = Buffer.alloc(lengthBytes)
  #lengthDone = 0
  #body: Buffer | null = null
  #bodyDone = 0

  /** `frameBytesMax` is raised after the peer has authenticated: until then it can make this process buffer only a small frame. */
  constructor(public frameBytesMax: number) {}

  /**
   * Calls `onFrame` for each frame that `chunk` completes. Throws RPC_PARAM_ERROR for a length that no frame can have.
   */
  push(chunk: Buffer, onFrame: (frame: Frame) => void): void {
    let at = 0
    while (at < chunk.length) {
      if (this.#body !== null) {
        const copied = chunk.copy(this.#body, this.#bodyDone, at)
        this.#bodyDone += copied
        at += copied
        if (this.#bodyDone < this.#body.length) return
        const body = this.#body
        this.#body = null
        onFrame(frameOf(body))
        continue
      }
      if (this.#lengthDone === 0 && chunk.length - at >= lengthBytes) {
        const length = this.#checked(chunk.readUInt32LE(at))
        at += lengthBytes
        if (chunk.length - at >= length) {
          onFrame(frameOf(chunk.subarray(at, at + length)))
          at += length
        } else {
          this.#assemble(length)
        }
        continue
      }
      const copied = chunk.copy(this.#lengthSoFar, this.#lengthDone, at)
      this.#lengthDone += copied
      at += copied
      if (this.#lengthDone === lengthBytes) {
        this.#lengthDone = 0
        this.#assemble(this.#checked(this.#lengthSoFar.readUInt32LE(0)))
      }
    }
  }

  #assemble(length: number): void {
    this.#body = Buffer.allocUnsafeSlow(length)
    this.#bodyDone = 0
  }

  #checked(length: number): number {
    if (length >= headBytes && length + lengthBytes <= this.frameBytesMax) return length
    throw new CodedError(
      'RPC_PARAM_ERROR',
      `invalid message length ${length}, the maximum is ${this.frameBytesMax} bytes`,
    )
  }
}

function frameOf(body: Buffer): Frame {
  return {id: body.readUInt32LE(0), kind: body[4] ?? 0, payload: body.subarray(headBytes)}
}
