import {Buffer} from 'node:buffer'
import type {IncomingMessage} from 'node:http'
import type {ThreadShare} from '../env/thread-share.js'
import {errorCodes} from '../errors/codes.js'
import type {BodyMemory} from './body-memory.js'
import {HttpFault} from './envelope.js'

export interface BodyBounds {
  readonly bytesMax: number
  /** How many bytes of memory one byte of the body takes until its request is answered. */
  readonly weight: number
  readonly memory: BodyMemory
  readonly thread: ThreadShare
}

/** While small requests come, a body waits for its turn after this many bytes. */
const turnBytes = 512 * 1024

/** Reads a body whose memory is reserved first. Throws a fault with status 400, 413 or 503. */
export async function readBody(
  request: IncomingMessage,
  {bytesMax, weight, memory, thread}: BodyBounds,
): Promise<Buffer> {
  const tooLarge = () =>
    new HttpFault(413, errorCodes.PARAM_ERROR.code, `param_error:request body is larger than ${bytesMax} bytes`)
  const {'content-length': header} = request.headers
  const announced = header === undefined ? null : Number(header)
  if (announced !== null && announced > bytesMax) throw tooLarge()
  memory.reserve(request, (announced ?? 0) * weight)
  const chunks: Buffer[] = []
  // To join the chunks of a large body at its end would hold up everybody else.
  const whole = announced !== null && announced > turnBytes ? Buffer.allocUnsafe(announced) : null
  let received = 0
  return new Promise((resolve, reject) => {
    const fail = (fault: HttpFault) => {
      request.removeAllListeners('data')
      chunks.length = 0
      reject(fault)
    }
    request.on('data', (chunk: Buffer) => {
      received += chunk.length
      try {
        if (received > bytesMax) throw tooLarge()
        if (announced === null) memory.reserve(request, chunk.length * weight)
      } catch (thrown) {
        return fail(thrown as HttpFault)
      }
      if (whole === null) chunks.push(chunk)
      else chunk.copy(whole, received - chunk.length)
      if (received % turnBytes >= chunk.length || !thread.hasSmallRequests) return
      request.pause()
      void thread.step().then(() => request.resume())
    })
    request.once('end', () => resolve(whole?.subarray(0, received) ?? Buffer.concat(chunks, received)))
    request.once('error', ({message}) =>
      fail(new HttpFault(400, errorCodes.PARAM_ERROR.code, `param_error:${message}`)),
    )
  })
}
