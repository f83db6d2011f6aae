/** Parses a body as its route asks: a small one at once, a large one in steps between which others are answered. */
import type {Buffer} from 'node:buffer'
import type {FloatList} from '../entity/float-list.js'
import type {StopSignal} from '../entity/stop-signal.js'
import type {Clock} from '../env/clock.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {bindFault} from './envelope.js'
import {parseJsonBody} from './json-body.js'
import {parseInSteps, stepBytes} from './json-steps.js'
import {type BodyTemplates, parseMostlyVectors, parseWithVectors, type VectorPlace} from './json-vectors.js'
import {BodyPieces, wholeBytesMax} from './list-cutter.js'

export interface BodySpec {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /**
   * `required` (the default for POST and PUT): an empty body is a 400. `optional`: it may be empty. `raw`: it is not
   * parsed.
   */
  readonly body?: 'required' | 'optional' | 'raw'
  /** A key of the body whose value is a list. If the body is large, the list is parsed in pieces. */
  readonly list?: string
  /** Lists of numbers and base64 strings in this place may reach the handler as a `FloatList`. */
  readonly vectors?: VectorPlace
  /** Set if many bodies differ only in their one vector. */
  readonly templates?: BodyTemplates
}

export interface ParsedBody {
  /** The parsed body; undefined if there was none, or if the route takes the body raw. */
  readonly body: unknown
  /** The elements of the route's `list`, if the body is so large that they are not in `body`; otherwise null. */
  readonly pieces: AsyncIterable<readonly unknown[]> | null
  /** Set if `body` is one of the route's `templates`. */
  readonly vector?: FloatList | undefined
}

const noBody = {body: undefined, pieces: null}
/** This many bytes of vectors are read in one step of about 2 ms. */
const vectorBytesMax = 1024 * 1024

/** Whether the body is one for `parseLargeBody`. */
export function isLargeBody(bytes: Buffer, spec: BodySpec): boolean {
  return spec.body !== 'raw' && bytes.length > stepBytes
}

export async function parseLargeBody(
  bytes: Buffer,
  spec: BodySpec,
  clock: Clock,
  stop: StopSignal,
): Promise<ParsedBody> {
  const turn = async () => {
    await threadShare(clock).step()
    stop.throwIfAborted()
  }
  if (spec.list === undefined) {
    if (spec.vectors !== undefined && bytes.length <= vectorBytesMax) {
      await turn()
      const body = parseMostlyVectors(bytes, spec.vectors, stepBytes)
      if (body !== null) return {body, pieces: null}
    }
    const body = await parseInSteps(bytes, turn).catch((thrown: unknown) => {
      throw thrown instanceof SyntaxError ? bindFault(thrown.message) : thrown
    })
    return {body, pieces: null}
  }
  await turn()
  if (bytes.length <= wholeBytesMax) return parseBody(bytes, spec)
  const pieces = await BodyPieces.of(bytes, spec.list, turn)
  return {body: pieces.rest, pieces}
}

export function parseBody(bytes: Buffer, spec: BodySpec): ParsedBody {
  if (spec.body === 'raw') return noBody
  if (bytes.length === 0) {
    const required =
      spec.body === 'required' || (spec.body === undefined && (spec.method === 'POST' || spec.method === 'PUT'))
    if (required) throw bindFault('EOF')
    return noBody
  }
  try {
    if (spec.templates !== undefined) return spec.templates.parse(bytes)
    return {
      body: spec.vectors === undefined ? parseJsonBody(bytes) : parseWithVectors(bytes, spec.vectors),
      pieces: null,
    }
  } catch (thrown) {
    throw bindFault((thrown as Error).message)
  }
}
