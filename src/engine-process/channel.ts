/** The connection between a server and its engine process. The size of a message has no limit. */
import type {Duplex} from 'node:stream'
import {type Frame, type FrameKind, FrameParser, frameHeaderBytes, writeFrameHeader} from '../env/net/frame.js'
import {CodedError} from '../errors/coded-error.js'
import {errorData, errorFrom} from '../errors/error-data.js'
import {decodeBody, encodeBody} from '../rpc/message.js'

/** The file descriptor that the channel has in the engine process. */
export const channelDescriptor = 3

/**
 * Must be raised with any change of the calls. After an upgrade of the files, a server that still runs may start the engine
 * process of the next version.
 */
export const channelVersion = '1'

export type Receiver = (id: number, kind: Frame['kind'], message: unknown) => void

export class EngineChannel {
  constructor(
    private readonly stream: Duplex,
    receive: Receiver,
  ) {
    const parser = new FrameParser(Number.POSITIVE_INFINITY)
    const onFrame = ({id, kind, payload}: Frame) => receive(id, kind, decodeBody(payload))
    stream.on('data', (chunk: Buffer) => parser.push(chunk, onFrame))
    // A channel breaks only if one of the two processes has ended, which the other one notices by itself.
    stream.on('error', () => {})
  }

  /** Writes at once, so that the other process can work while this one goes on. */
  send(id: number, kind: FrameKind, message: unknown): void {
    const payload = encodeBody(message)
    const frame = Buffer.allocUnsafe(frameHeaderBytes + payload.length)
    writeFrameHeader(frame, 0, id, kind, payload.length)
    frame.set(payload, frameHeaderBytes)
    this.stream.write(frame)
  }
}

/** Errors without a name of ours stay such errors, because each caller has its own name for them. */
export function thrownToMessage(thrown: unknown): object {
  if (thrown instanceof CodedError) return {coded: errorData(thrown)}
  const {message = String(thrown), code} = Object(thrown) as NodeJS.ErrnoException
  return {message, code}
}

export function thrownFromMessage(data: unknown): Error {
  const {coded, message, code} = data as {coded?: object; message?: string; code?: string}
  return coded === undefined ? Object.assign(new Error(message), {code}) : errorFrom(coded)
}
