/** One gRPC call over HTTP/2: it sends one message, receives one or many, and finds the status in the trailers. */
import {Buffer} from 'node:buffer'
import type {ClientHttp2Session, IncomingHttpHeaders} from 'node:http2'

/** The server answered with an error status instead of a message. */
export class GrpcFault extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message)
  }
}

export interface GrpcCall {
  /** `/etcdserverpb.KV/Range` */
  readonly path: string
  readonly message: Buffer
  readonly metadata: Readonly<Record<string, string>>
  readonly signal: AbortSignal
}

const prefixBytes = 5
/** A page of a thousand keys of the largest size that etcd allows is smaller. */
const replyBytesMax = 2_000_000_000

/** Errors: GrpcFault; those of the connection; the signal's reason. */
export function grpcCall(session: ClientHttp2Session, call: GrpcCall): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const {stream, fault} = begun(session, call)
    const pieces: Buffer[] = []
    let bytes = 0
    stream.on('data', (piece: Buffer) => {
      pieces.push(piece)
      bytes += piece.length
      if (bytes > replyBytesMax) stream.destroy(new Error(`the response is larger than ${replyBytesMax} bytes`))
    })
    stream.on('end', () => {
      const failure = fault()
      const reply = Buffer.concat(pieces)
      if (failure !== null) reject(failure)
      else if (reply.length < prefixBytes) reject(new Error('the response is empty'))
      else resolve(reply.subarray(prefixBytes, prefixBytes + reply.readUInt32BE(1)))
    })
    // The reason for a failed connection is more useful than the fact that the call was cancelled.
    stream.on('error', (error: Error) => reject(call.signal.aborted ? call.signal.reason : (error.cause ?? error)))
    // If a stream is reset without an error, this is its only event.
    stream.on('close', () => reject(new Error('the connection was closed')))
  })
}

/** The messages of a call that has many answers, as they arrive. Errors: those of `grpcCall`. */
export async function* grpcMessages(session: ClientHttp2Session, call: GrpcCall): AsyncGenerator<Buffer> {
  const {stream, fault} = begun(session, call)
  let waiting = Buffer.alloc(0)
  for await (const piece of stream as AsyncIterable<Buffer>) {
    waiting = Buffer.concat([waiting, piece])
    for (let message = firstIn(waiting); message !== null; message = firstIn(waiting)) {
      waiting = waiting.subarray(prefixBytes + message.length)
      yield message
    }
  }
  const failure = fault()
  if (failure !== null) throw failure
}

/** Sends the request. Once the stream has ended, `fault` gives what its headers and trailers report. */
function begun(session: ClientHttp2Session, {path, message, metadata, signal}: GrpcCall) {
  const headers = {':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...metadata}
  const stream = session.request(headers, {signal})
  const received: IncomingHttpHeaders = {}
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(received, more))
  stream.end(framed(message))
  return {stream, fault: () => faultIn(received)}
}

function firstIn(bytes: Buffer): Buffer | null {
  if (bytes.length < prefixBytes) return null
  const end = prefixBytes + bytes.readUInt32BE(1)
  return bytes.length < end ? null : bytes.subarray(prefixBytes, end)
}

function framed(message: Buffer): Buffer {
  const prefix = Buffer.alloc(prefixBytes)
  prefix.writeUInt32BE(message.length, 1)
  return Buffer.concat([prefix, message])
}

function faultIn(headers: IncomingHttpHeaders): Error | null {
  const status = headers['grpc-status']
  if (status === '0') return null
  if (status === undefined && headers[':status'] === undefined) return new Error('no response')
  if (status === undefined) return new Error(`not a gRPC response (HTTP status ${headers[':status']})`)
  return new GrpcFault(Number(status), decodeURIComponent(String(headers['grpc-message'] ?? '')))
}
