/** The answering end of one connection. Its requests run concurrently. */

import type {StopSignal} from '../entity/stop-signal.js'
import type {Env} from '../env/env.js'
import {type Connection, type ConnectionEvents, outgoingBytesMax} from '../env/net/connection.js'
import {type Frame, FrameKind, frameBytesMax, frameHeaderBytes} from '../env/net/frame.js'
import {InFlight} from '../env/tasks/in-flight.js'
import {CodedError} from '../errors/coded-error.js'
import {answerToWire} from './answer-codec.js'
import {CallContext, reportHandlerFailure} from './call-context.js'
import {decodeRequest, encodeBody, encodeError, type RequestMessage} from './message.js'

/** Every function of this object is a method, and is called with the decoded request. */
export type RpcHandlers = Readonly<Record<string, RpcHandler>>
export type RpcHandler = (request: never, context: {readonly signal: StopSignal}) => Promise<unknown>

export interface SessionHost {
  readonly env: Pick<Env, 'clock' | 'log'>
  readonly handlers: RpcHandlers
  readonly inFlightMax: number
  /** Counts a request as admitted and returns null, or returns why it is refused. */
  admit(): string | null
  release(): void
  closed(session: RpcSession): void
}

export class RpcSession implements ConnectionEvents {
  readonly #calls = new InFlight<CallContext>()

  constructor(
    readonly connection: Connection,
    private readonly host: SessionHost,
  ) {}

  /** Aborts the requests under way, and closes the connection once all answers are sent. */
  end(): void {
    this.#abortAll(new CodedError('CANCELED', 'the server is stopping'))
    this.connection.end()
  }

  frame({id, kind, payload}: Frame): void {
    if (kind === FrameKind.request) void this.#answer(id, payload)
    else if (kind === FrameKind.cancel) this.#calls.get(id)?.cancel()
    else if (kind !== FrameKind.ping)
      this.connection.destroy(new CodedError('RPC_PARAM_ERROR', `unknown frame type ${kind}`))
  }

  async #answer(id: number, payload: Buffer): Promise<void> {
    const refusal = this.#refusal(id) ?? this.host.admit()
    if (refusal !== null) return this.#fail(id, new CodedError('SERVICE_UNAVAILABLE', refusal, {retryable: true}))
    let context: CallContext | null = null
    try {
      const request = decodeRequest(payload)
      context = new CallContext(this.host.env.clock, request.timeoutMs)
      this.#calls.add(id, context)
      const answer = encodeBody(answerToWire(request.method, await this.#handle(request, context)))
      if (answer.length + frameHeaderBytes > frameBytesMax) throw answerTooLong(request.method, answer.length)
      this.connection.send(id, FrameKind.response, answer)
    } catch (thrown) {
      this.#fail(id, reportHandlerFailure(this.host.env.log, thrown))
    } finally {
      context?.finish()
      this.#calls.take(id)
      this.host.release()
    }
  }

  async #handle({method, body}: RequestMessage, context: CallContext): Promise<unknown> {
    const {handlers} = this.host
    const handler = method in Object.prototype ? undefined : handlers[method]
    if (typeof handler !== 'function') throw new CodedError('METHOD_NOT_IMPLEMENT', method)
    return handler.call(handlers, body as never, context)
  }

  #refusal(id: number): string | null {
    if (this.#calls.get(id) !== undefined) return `request id ${id} is already in use`
    if (this.#calls.size >= this.host.inFlightMax)
      return `too many calls: ${this.#calls.size} of this connection are already running`
    return this.connection.outgoingBytes > outgoingBytesMax ? 'the client does not read its responses' : null
  }

  #fail(id: number, error: CodedError): void {
    this.connection.send(id, FrameKind.error, encodeError(error))
  }

  closed(): void {
    this.#abortAll(new CodedError('CANCELED', 'the client closed the connection'))
    this.host.closed(this)
  }

  #abortAll(reason: CodedError): void {
    for (const call of this.#calls.values()) call.abort(reason)
  }
}

/** The work was done, so the outcome is `unknown` and the caller cannot take this for a refusal. */
function answerTooLong(method: string, bytes: number): CodedError {
  return new CodedError(
    'RPC_PARAM_ERROR',
    `the response of ${method} has ${bytes} bytes, but at most ${frameBytesMax} are allowed`,
    {
      outcome: 'unknown',
      hint: 'Ask for fewer documents or fewer fields at once.',
    },
  )
}
