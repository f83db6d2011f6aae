import {Buffer} from 'node:buffer'
import type {IncomingMessage} from 'node:http'
import type {Clock} from '../env/clock.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {type ArrivingBody, type BodyMemory, countedFrom} from './body-memory.js'
import {type HttpFault, paramFault} from './envelope.js'
import {hasBody} from './exchange.js'

export interface BodyBounds {
  readonly bytesMax: number
  /** How many bytes of memory one byte of the body takes until its request is answered. */
  readonly weight: number
  readonly memory: BodyMemory
  readonly clock: Clock
}

/** While small requests come, a body waits for its turn after this many bytes. */
const turnBytes = 512 * 1024
/**
 * An announced length is allocated when it is at most this many times what has arrived. To copy a large body near its
 * end would hold up everybody else, and the system provides the pages only when they are written.
 */
const announcedFactorMax = 32
/** Other values of `Content-Encoding` are ignored, because some clients name a character set there. */
const compression = /^(?:gzip|deflate|br|zstd)$/i
const nothing = Buffer.alloc(0)

/** Reads a body, and reserves its memory as it arrives. That of a GET is ignored. Throws a fault with status 400, 413, 415 or 503. */
export function readBody(request: IncomingMessage, bounds: BodyBounds): Buffer | Promise<Buffer> {
  if (request.method === 'GET' || !hasBody(request)) return nothing
  const {'content-length': header, 'content-encoding': encoding = ''} = request.headers
  if (compression.test(encoding)) throw paramFault(415, `the body is compressed with ${encoding}; send it uncompressed`)
  const announced = header === undefined ? null : Number(header)
  if (announced !== null && announced > bounds.bytesMax) throw tooLarge(bounds.bytesMax)
  // A small body has usually come with its headers.
  if (announced === request.readableLength && announced < countedFrom) return request.read()
  return readArriving(request, announced, bounds)
}

function tooLarge(bytesMax: number): HttpFault {
  return paramFault(413, `request body is larger than ${bytesMax} bytes`)
}

function readArriving(
  request: IncomingMessage,
  announced: number | null,
  {bytesMax, weight, memory, clock}: BodyBounds,
): Promise<Buffer> {
  const thread = threadShare(clock)
  let bytes = nothing
  let received = 0
  const append = (chunk: Buffer) => {
    const needed = received + chunk.length
    if (needed > bytes.length) {
      const isCredible = announced !== null && announced <= needed * announcedFactorMax
      const larger = Buffer.allocUnsafe(isCredible ? announced : Math.min(2 * needed, bytesMax))
      if (received > 0) bytes.copy(larger, 0, 0, received)
      bytes = larger
    }
    received += chunk.copy(bytes, received)
  }
  return new Promise((resolve, reject) => {
    const refuse = (fault: HttpFault) => {
      request.removeAllListeners('data')
      bytes = nothing
      memory.release(request)
      reject(fault)
    }
    const body: ArrivingBody = {weight, announced, refuse}
    request.on('data', (chunk: Buffer) => {
      try {
        if (received + chunk.length > bytesMax) throw tooLarge(bytesMax)
        memory.reserve(request, body, chunk.length, clock.nowMs())
        append(chunk)
      } catch (thrown) {
        return refuse(thrown as HttpFault)
      }
      if (received % turnBytes >= chunk.length || !thread.hasSmallRequests) return
      request.pause()
      void thread.step().then(() => request.resume())
    })
    request.once('end', () => {
      memory.complete(request)
      resolve(received === bytes.length ? bytes : bytes.subarray(0, received))
    })
    request.once('error', ({message}) => refuse(paramFault(400, message)))
  })
}
