/**
 * The payloads of frames: msgpack, in which a `Uint8Array` is sent as raw bytes (and received as a view of the frame,
 * not as a copy), a bigint as a 64-bit integer or, if it is larger, as an extension, and a number never becomes a bigint.
 */
import {Packr} from 'msgpackr'
import {CodedError} from '../errors/coded-error.js'
import {errorData, errorFrom} from '../errors/error-data.js'

export interface RequestMessage {
  readonly method: string
  /** The time that the caller has left. It is relative, because the clocks of nodes differ. */
  readonly timeoutMs: number
  readonly body: unknown
}

/** Without records, a message can be decoded independently of earlier ones. */
const packr = new Packr({useRecords: false, int64AsType: 'bigint', useBigIntExtension: true, copyBuffers: false})

/** After a longer message, the buffer in which the library writes it is replaced: it would keep that for ever. */
const keptBytesMax = 1024 * 1024
const firstBytes = 64 * 1024

export function encodeBody(body: unknown): Buffer {
  const packed = packr.pack(body)
  if (packed.length > keptBytesMax) packr.useBuffer(Buffer.allocUnsafeSlow(firstBytes))
  return packed
}

export function encodeRequest({method, timeoutMs, body}: RequestMessage): Buffer {
  return encodeBody([method, timeoutMs, body])
}

/** Throws RPC_PARAM_ERROR. */
export function decodeRequest(payload: Buffer): RequestMessage {
  const message = decodeBody(payload)
  if (Array.isArray(message) && message.length === 3) {
    const [method, timeoutMs, body]: unknown[] = message
    if (typeof method === 'string' && typeof timeoutMs === 'number' && typeof body === 'object' && body !== null) {
      return {method, timeoutMs, body}
    }
  }
  throw new CodedError('RPC_PARAM_ERROR', 'invalid request: expected [method, timeoutMs, body]')
}

/** Throws RPC_PARAM_ERROR. */
export function decodeBody(payload: Buffer): unknown {
  try {
    return packr.unpack(payload)
  } catch (thrown) {
    throw new CodedError('RPC_PARAM_ERROR', 'invalid request: not msgpack', {cause: thrown})
  }
}

export function encodeError(error: CodedError): Buffer {
  return packr.pack(errorData(error))
}

/** The error as the server threw it, or UNKNOWN_ERROR if the payload is not an error. */
export function decodeError(payload: Buffer): CodedError {
  return errorFrom(decodeBody(payload))
}
